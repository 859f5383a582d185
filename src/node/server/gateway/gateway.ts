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
  HttpCall,
  type HttpForm,
  jsonReply,
  type Reply,
  textReply,
} from './http-call.ts';
import { jsonOfMessage } from './json-of-message.ts';
import { keysForm } from './keys/key-forms.ts';
import { errorReply as keysErrorReply } from './keys/replies.ts';
import { messageOfJson } from './message-of-json.ts';
import { probeForm, probeMethodAt } from './probes.ts';
import type { RequestBody } from './request-body.ts';
import { routes } from './routes.ts';

/** Serves /v1/keys and etcd's JSON API. Each HTTP request is converted to a call and dispatched like a gRPC call. */
export class Gateway {
  readonly #server: Pick<CallServer, 'open' | 'pacer'>;
  #etcdForms: ReadonlyMap<string, HttpForm> | undefined;

  constructor(server: Pick<CallServer, 'open' | 'pacer'>) {
    this.#server = server;
  }

  serve(exchange: HttpExchange, body: RequestBody, connection: Connection): void {
    if (exchange.isClosed) return;
    const form = this.#formOf(exchange.head, connection);
    if ('method' in form) {
      const head = {
        ...exchange.head,
        path: form.method,
        // Ignore the timeout header for /v1/keys. An expired deadline would be reported as a definite failure, although
        // the write may still be applied.
        timeout: isForKeys(exchange.head) ? undefined : exchange.head.timeout,
        encoding: undefined,
        clusterId: undefined,
        asksToForward: false,
        isMonitoring: false,
      };
      this.#server.open(new HttpCall(exchange, body, form, this.#server.pacer), head, connection);
    } else {
      body.drop();
      refuse(exchange, form);
    }
  }

  /** Routes the request. Returns an error reply if it is rejected. */
  #formOf(head: RequestHead, connection: Connection): HttpForm | Reply {
    const { method, path: target = '' } = head;
    const refusal = refusalOfPage(head);
    if (isForKeys(head)) {
      const error = refusal ?? refusalOfHost(head, connection);
      return error ? keysErrorReply(error) : keysForm(head);
    }
    if (refusal) return errorReply(403, statusCodes.PERMISSION_DENIED, refusal.message);
    const [, path] = /^\/v3(?:beta)?\/([^?]*)/.exec(target) ?? [];
    if (path !== undefined) {
      this.#etcdForms ??= etcdForms();
      const form = this.#etcdForms.get(path);
      if (form === undefined) return errorReply(404, statusCodes.NOT_FOUND, 'Not Found');
      return method === 'POST'
        ? form
        : errorReply(501, statusCodes.UNIMPLEMENTED, 'Method Not Allowed');
    }
    const probe = probeMethodAt(target);
    if (probe === undefined) return textReply(404, '404 page not found\n');
    if (method !== 'GET') return textReply(405, 'Method Not Allowed\n');
    return probeForm(probe, target);
  }
}

function isForKeys({ path = '' }: RequestHead): boolean {
  return path.startsWith('/v1/');
}

/** CSRF protection: any web page can make a browser call this node, using the user's client certificate or no TLS. */
function refusalOfPage(head: RequestHead): MokvError | undefined {
  // Check Sec-Fetch-Site too, because image and script requests have no Origin header.
  const { origin, 'sec-fetch-site': site = 'none' } = head.headers;
  if (origin === undefined && (site === 'none' || !isForKeys(head))) return undefined;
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
function refusalOfHost(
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

function etcdForms(): Map<string, HttpForm> {
  const { root } = new FileDescriptors();
  const forms = new Map<string, HttpForm>();
  for (const [service, methods] of Object.entries(routes)) {
    for (const [path, name] of Object.entries(methods))
      forms.set(path, jsonForm(`/${service}/${name}`, root.lookupService(service).methods[name]));
  }
  return forms;
}

function jsonForm(name: string, method: protobuf.Method | undefined): HttpForm {
  const { resolvedRequestType: request, resolvedResponseType: response } = method ?? {};
  invariant(!!method && !!request && !!response, 'every route must be defined in the .proto files');
  const { requestStream = false, responseStream = false } = method;
  return {
    method: name,
    responseStream,
    partsOf: (body) => (requestStream ? body.each() : body.only()),
    replyOfFailure: (failure) => etcdFailureReply(failure, responseStream),
    requestOf: (json) => messageOfJson(request, json),
    replyOf: (message) => {
      const json = jsonOfMessage(response, message);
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

function refuse(exchange: HttpExchange, { status, headers, body }: Reply): void {
  const bytes = Buffer.from([...body].join(''));
  const allow = status === 405 ? { allow: 'GET' } : {};
  exchange.sendHead(status, { ...allow, ...headers, 'content-length': `${bytes.length}` });
  if (exchange.head.method !== 'HEAD') void exchange.sendData(bytes);
  exchange.end();
}
