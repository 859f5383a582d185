import { isIPv4 } from 'node:net';
import type protobuf from 'protobufjs';
import { statusCodes } from '../../../api/status.ts';
import { MokvError } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { CallServer } from '../grpc/call-server.ts';
import { FileDescriptors } from '../grpc/file-descriptors.ts';
import type { HttpExchange, RequestHead } from '../grpc/http-exchange.ts';
import type { Connection } from '../grpc/transport-call.ts';
import {
  etcdFailureReply,
  type HttpBinding,
  HttpCall,
  jsonReply,
  type Reply,
  textReply,
} from './http-call.ts';
import { jsonToMessage } from './json-to-message.ts';
import { keysBinding } from './keys/key-bindings.ts';
import { errorReply as keysErrorReply } from './keys/replies.ts';
import { messageToJson } from './message-to-json.ts';
import { probeBinding, probeMethodAt } from './probes.ts';
import type { RequestBody } from './request-body.ts';
import { routes } from './routes.ts';

/** Serves /v1/keys and etcd's JSON API. Each HTTP request is converted to a call and dispatched like a gRPC call. */
export class Gateway {
  readonly #server: Pick<CallServer, 'open' | 'pacer'>;
  static #etcdBindings: ReadonlyMap<string, HttpBinding> | undefined;

  constructor(server: Pick<CallServer, 'open' | 'pacer'>) {
    this.#server = server;
  }

  serve(exchange: HttpExchange, body: RequestBody, connection: Connection): void {
    if (exchange.isClosed) return;
    const binding = this.#route(exchange.head, connection);
    if ('method' in binding) {
      const head = {
        ...exchange.head,
        path: binding.method,
        // Ignore the timeout header for /v1/keys. An expired deadline would be reported as a definite failure, although
        // the write may still be applied.
        timeout: isKeysRequest(exchange.head) ? undefined : exchange.head.timeout,
        encoding: undefined,
        clusterId: undefined,
        asksToForward: false,
        isMonitoring: false,
      };
      this.#server.open(
        new HttpCall(exchange, body, binding, this.#server.pacer),
        head,
        connection,
      );
    } else {
      body.drop();
      sendRejection(exchange, binding);
    }
  }

  /** Routes the request. Returns an error reply if it is rejected. */
  #route(head: RequestHead, connection: Connection): HttpBinding | Reply {
    const { method, path: target = '' } = head;
    const originError = checkBrowserOrigin(head);
    if (isKeysRequest(head)) {
      const error = originError ?? checkHost(head, connection);
      return error ? keysErrorReply(error) : keysBinding(head);
    }
    if (originError) return errorReply(403, statusCodes.PERMISSION_DENIED, originError.message);
    const [, path] = /^\/v3(?:beta)?\/([^?]*)/.exec(target) ?? [];
    if (path !== undefined) {
      Gateway.#etcdBindings ??= createEtcdBindings();
      const binding = Gateway.#etcdBindings.get(path);
      if (binding === undefined) return errorReply(404, statusCodes.NOT_FOUND, 'Not Found');
      return method === 'POST'
        ? binding
        : errorReply(501, statusCodes.UNIMPLEMENTED, 'Method Not Allowed');
    }
    const probe = probeMethodAt(target);
    if (probe === undefined) return textReply(404, '404 page not found\n');
    if (method !== 'GET') return textReply(405, 'Method Not Allowed\n');
    return probeBinding(probe, target);
  }
}

function isKeysRequest({ path = '' }: RequestHead): boolean {
  return path.startsWith('/v1/');
}

/** CSRF protection: any web page can make a browser call this node, using the user's client certificate or no TLS. */
function checkBrowserOrigin(head: RequestHead): MokvError | undefined {
  // Check Sec-Fetch-Site too, because image and script requests have no Origin header.
  const { origin, 'sec-fetch-site': site = 'none' } = head.headers;
  if (origin === undefined && (site === 'none' || !isKeysRequest(head))) return undefined;
  const header = origin === undefined ? 'Sec-Fetch-Site' : 'Origin';
  return new MokvError(
    'PERMISSION_DENIED',
    `requests from web pages are not allowed; remove the ${header} header`,
  );
}

/**
 * DNS rebinding protection: without TLS, a site that points its domain at this machine could read keys. Only the Host
 * header distinguishes its requests from curl's.
 */
function checkHost(
  { authority = '' }: RequestHead,
  { access, peer }: Connection,
): MokvError | undefined {
  if (access !== undefined || !/^((::ffff:)?127\.0\.0\.1|::1):\d+$/.test(peer)) return undefined;
  const host = authority.replace(/:\d*$/, '');
  if (!host.includes('.') || isIPv4(host) || host.endsWith('.localhost')) return undefined;
  return new MokvError(
    'PERMISSION_DENIED',
    `host ${quoted(host)} is not allowed for local requests without TLS (DNS rebinding protection)`,
    { hint: 'use localhost or 127.0.0.1' },
  );
}

function createEtcdBindings(): Map<string, HttpBinding> {
  const { root } = new FileDescriptors();
  const bindings = new Map<string, HttpBinding>();
  for (const [service, methods] of Object.entries(routes)) {
    for (const [path, name] of Object.entries(methods))
      bindings.set(
        path,
        jsonBinding(`/${service}/${name}`, root.lookupService(service).methods[name]),
      );
  }
  return bindings;
}

function jsonBinding(name: string, method: protobuf.Method | undefined): HttpBinding {
  const { resolvedRequestType: request, resolvedResponseType: response } = method ?? {};
  invariant(!!method && !!request && !!response, 'every route must be defined in the .proto files');
  const { requestStream = false, responseStream = false } = method;
  return {
    method: name,
    responseStream,
    splitBody: (body) => (requestStream ? body.each() : body.only()),
    toFailureReply: (failure) => etcdFailureReply(failure, responseStream),
    toRequest: (json) => jsonToMessage(request, json),
    toReply: (message) => {
      const json = messageToJson(response, message);
      return jsonReply(200, responseStream ? resultLine(json) : json);
    },
  };
}

function* resultLine(json: Iterable<string>): Iterable<string> {
  yield '{"result":';
  yield* json;
  yield '}\n';
}

function errorReply(status: number, code: number, message: string): Reply {
  return jsonReply(status, [JSON.stringify({ code, message })]);
}

function sendRejection(exchange: HttpExchange, { status, headers, body }: Reply): void {
  const bytes = Buffer.from([...body].join(''));
  const allow = status === 405 ? { allow: 'GET' } : {};
  exchange.sendHead(status, { ...allow, ...headers, 'content-length': `${bytes.length}` });
  if (exchange.head.method !== 'HEAD') void exchange.sendData(bytes);
  exchange.end();
}
