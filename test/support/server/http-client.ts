import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import https from 'node:https';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { SecureContextOptions } from 'node:tls';

export const httpVersions = ['HTTP/1.1', 'HTTP/2'] as const;

type Headers = Readonly<Record<string, string>>;

interface Response {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: Readable;
}

/** An HTTP client for one server, with connection reuse. */
export class HttpClient {
  readonly #url: string;
  readonly #pool: http.Agent | http2.ClientHttp2Session;

  constructor(version: (typeof httpVersions)[number], url: string, tls?: SecureContextOptions) {
    this.#url = url;
    this.#pool =
      version === 'HTTP/2'
        ? http2.connect(url, tls).on('error', () => {}) // errors surface on the requests
        : new (tls ? https : http).Agent({ ...tls, keepAlive: true });
  }

  /** Sends a POST, or a GET if there is no body. JSON responses are parsed; a JSON stream becomes an array. */
  async ask(path: string, body?: string | object, headers: Headers = {}) {
    const { request, response } = this.open(body === undefined ? 'GET' : 'POST', path, headers);
    request.end(typeof body === 'object' ? JSON.stringify(body) : body);
    const { status, headers: head, body: answer } = await response;
    const all = await text(answer);
    if (head['content-type'] !== 'application/json') return { status, body: all };
    const json = all.endsWith('\n') ? `[${all.trim().split('\n')}]` : all;
    return { status, body: JSON.parse(json) };
  }

  /** Starts a streaming POST. `next` returns the next parsed response line, or undefined at the end. */
  stream(path: string) {
    const { request, response } = this.open('POST', path, {});
    const lines = response.then(({ body }) =>
      createInterface(body)
        .on('error', () => {})
        [Symbol.asyncIterator](),
    );
    lines.catch(() => {}); // errors are reported by `next`
    const next = async () => {
      const { done, value } = await (await lines).next();
      return done ? undefined : JSON.parse(value);
    };
    return { request, next };
  }

  [Symbol.dispose](): void {
    this.#pool.destroy();
  }

  open(
    method: string,
    path: string,
    headers: Headers,
  ): { request: Writable; response: Promise<Response> } {
    const agent = this.#pool;
    if (agent instanceof http.Agent) {
      const request = (agent instanceof https.Agent ? https : http).request(this.#url, {
        path,
        method,
        headers,
        agent,
      });
      const response = once(request, 'response').then(([body]) => ({
        status: body.statusCode,
        headers: body.headers,
        body,
      }));
      return { request, response };
    }
    const request = agent.request({ ':method': method, ':path': path, ...headers });
    const response = once(request, 'response').then(([head]) => ({
      status: head[':status'],
      headers: head,
      body: request,
    }));
    return { request, response };
  }
}
