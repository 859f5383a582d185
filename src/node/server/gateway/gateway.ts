import type protobuf from 'protobufjs';
import { statusCodes } from '../../../api/status.ts';
import { invariant } from '../../../shared/invariant.ts';
import type { CallServer } from '../grpc/call-server.ts';
import { FileDescriptors } from '../grpc/file-descriptors.ts';
import type { HttpExchange, RequestHead } from '../grpc/http-exchange.ts';
import type { Connection } from '../grpc/transport-call.ts';
import { HttpCall, type HttpForm, jsonReply, type Reply, textReply } from './http-call.ts';
import { jsonOfMessage } from './json-of-message.ts';
import { messageOfJson } from './message-of-json.ts';
import { probeForm, probeMethodAt } from './probes.ts';
import type { RequestBody } from './request-body.ts';
import { routes } from './routes.ts';

interface Route {
  /** The name under which the server has the method. */
  readonly method: string;
  readonly form: HttpForm;
}

/** etcd's API as JSON over HTTP. It makes a call of each request, which then goes the way of all calls. */
export class Gateway {
  readonly #server: Pick<CallServer, 'open' | 'pacer'>;
  readonly #routes = new Map<string, Route>();

  constructor(server: Pick<CallServer, 'open' | 'pacer'>) {
    this.#server = server;
    const { root } = new FileDescriptors();
    for (const [service, methods] of Object.entries(routes)) {
      for (const [path, name] of Object.entries(methods)) {
        const form = jsonForm(root.lookupService(service).methods[name]);
        this.#routes.set(path, { method: `/${service}/${name}`, form });
      }
    }
  }

  serve(exchange: HttpExchange, body: RequestBody, connection: Connection): void {
    if (exchange.isClosed) return;
    const route = this.#routeOf(exchange.head);
    if ('form' in route) {
      const head = {
        ...exchange.head,
        path: route.method,
        encoding: undefined,
        clusterId: undefined,
        asksToForward: false,
      };
      this.#server.open(
        new HttpCall(exchange, body, route.form, this.#server.pacer),
        head,
        connection,
      );
    } else {
      body.drop();
      refuse(exchange, route);
    }
  }

  /** The reply is a refusal. */
  #routeOf({ method, path: target = '', hasOrigin }: RequestHead): Route | Reply {
    // A browser lets any web page post to any address, with the certificate of its user or to a node without TLS.
    if (hasOrigin) {
      const message = 'requests of web pages are refused; send none with the header Origin';
      return errorReply(403, statusCodes.PERMISSION_DENIED, message);
    }
    const [, path] = /^\/v3(?:beta)?\/([^?]*)/.exec(target) ?? [];
    if (path !== undefined) {
      const route = this.#routes.get(path);
      if (route === undefined) return errorReply(404, statusCodes.NOT_FOUND, 'Not Found');
      return method === 'POST'
        ? route
        : errorReply(501, statusCodes.UNIMPLEMENTED, 'Method Not Allowed');
    }
    const probe = probeMethodAt(target);
    if (probe === undefined) return textReply(404, '404 page not found\n');
    if (method !== 'GET') return textReply(405, 'Method Not Allowed\n');
    return { method: probe, form: probeForm(target) };
  }
}

function jsonForm(method: protobuf.Method | undefined): HttpForm {
  const { resolvedRequestType: request, resolvedResponseType: response } = method ?? {};
  invariant(!!method && !!request && !!response, 'the .proto files describe every route');
  const { requestStream = false, responseStream = false } = method;
  return {
    requestStream,
    responseStream,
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

function refuse(exchange: HttpExchange, { status, contentType, text }: Reply): void {
  const bytes = Buffer.from([...text].join(''));
  const allow = status === 405 ? { allow: 'GET' } : {};
  exchange.sendHead(status, {
    'content-type': contentType,
    'content-length': `${bytes.length}`,
    ...allow,
  });
  if (exchange.head.method !== 'HEAD') void exchange.sendData(bytes);
  exchange.end();
}
