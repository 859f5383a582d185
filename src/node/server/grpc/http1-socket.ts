import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { silentMs } from '../http2/http2-socket.ts';
import { listBytesMax } from '../http2/request-fields.ts';
import type { StreamReader } from '../http2/server-stream.ts';
import type { HttpExchange, RequestHead } from './http-exchange.ts';
import type { Connection } from './transport-call.ts';

const limits = {
  /** Maximum pipelined requests per connection. */
  pipelinedMax: 128,
  unauthenticatedPipelinedMax: 16,
} as const;

/** Serves HTTP/1.1 on a socket from which nothing has been read, one request at a time. */
export class Http1Socket {
  readonly #socket: Socket;
  readonly #connection: Pick<Connection, 'unauthenticated'>;
  readonly #opened: (exchange: HttpExchange) => void;
  /** Idle timer, running from the end of a response until the next request's headers are complete. */
  readonly #idle: NodeJS.Timeout;
  /** Pending responses in request order. Only the first is being served. */
  readonly #responses: ServerResponse[] = [];
  /** The socket's `bytesRead` when the last response completed. */
  #servedBytes = 0;
  #isClosing = false;

  constructor(
    socket: Socket,
    connection: Pick<Connection, 'unauthenticated'>,
    opened: (exchange: HttpExchange) => void,
  ) {
    this.#connection = connection;
    this.#socket = socket;
    this.#opened = opened;
    // Use our own idle timer, because Node's built-in HTTP timeouts work only on a listening server.
    this.#idle = setTimeout(() => this.#endIfIdle(), silentMs).unref();
    socket.once('close', () => clearTimeout(this.#idle));
    // Stop Node from responding on its own to requests with an Expect header or without a Host header. Those responses
    // would bypass our per-connection limits.
    const options = { requireHostHeader: false, keepAliveTimeout: 0, maxHeaderSize: listBytesMax };
    const enqueue = (_: IncomingMessage, response: ServerResponse): void => this.#enqueue(response);
    createServer(options, enqueue)
      .on('checkContinue', enqueue)
      .on('checkExpectation', enqueue)
      .emit('connection', socket);
    socket.resume();
  }

  get openRequests(): number {
    return this.#responses.length;
  }

  get unreadBytes(): number {
    return this.#responses.reduce((sum, { req }) => sum + req.readableLength, 0);
  }

  /** Whether no request is open, and nothing has arrived since the last response. */
  get isIdle(): boolean {
    return this.#responses.length === 0 && this.#socket.bytesRead === this.#servedBytes;
  }

  /** Closes the connection after the response in progress. */
  close(): void {
    this.#isClosing = true;
    const [response] = this.#responses;
    if (response?.headersSent === false) response.setHeader('connection', 'close');
    this.#endIfIdle();
  }

  /** Same as `close`, which already drops queued pipelined requests. */
  dismiss(): void {
    this.close();
  }

  #endIfIdle(): void {
    if (this.#responses.length === 0) this.#socket.destroySoon();
  }

  #enqueue(response: ServerResponse): void {
    const waiting = this.#responses.push(response);
    const { unauthenticated } = this.#connection;
    if (waiting > (unauthenticated ? limits.unauthenticatedPipelinedMax : limits.pipelinedMax))
      this.#socket.destroy();
    else if (waiting === 1) this.#serveFirst();
  }

  #serveFirst(): void {
    const [response] = this.#responses;
    if (response === undefined || !this.#socket.writable) return;
    response.once('close', () => {
      this.#responses.shift();
      this.#servedBytes = this.#socket.bytesRead;
      this.#idle.refresh();
      if (this.#isClosing) this.#socket.destroySoon();
      else this.#serveFirst();
    });
    this.#opened(new Http1Exchange(response.req, response));
  }
}

/**
 * Splits a request target into authority and path. The authority of an absolute-form target overrides Host (RFC 9112
 * §3.2.2). Avoids `URL`, which would resolve dot segments in a key.
 */
function splitTarget(target: string): { authority: string | undefined; path: string } {
  const [, authority, path = target] = /^https?:\/\/([^/?@]+)(\/.*)$/is.exec(target) ?? [];
  return { authority, path };
}

class Http1Exchange implements HttpExchange {
  readonly head: RequestHead;
  isClosed = false;
  readonly #request: IncomingMessage;
  readonly #response: ServerResponse;
  #unreadBytes = 0;
  #sent: (() => void) | undefined;

  constructor(request: IncomingMessage, response: ServerResponse) {
    const { method, url = '', headers } = request;
    const { authority = headers.host, path } = splitTarget(url);
    this.head = {
      method,
      path,
      timeout: headers['grpc-timeout']?.toString(),
      token: (headers.authorization ?? headers['grpc-metadata-token'])?.toString(),
      requiresLeader: headers['grpc-metadata-hasleader'] === 'true',
      userAgent: headers['user-agent'],
      authority,
      headers,
      contentType: headers['content-type'],
      contentLength: headers['content-length'],
      isTooLarge: false, // Node rejects oversized headers itself
    };
    this.#request = request;
    this.#response = response;
  }

  setReader(reader: StreamReader): void {
    this.#request.on('data', (bytes: Buffer) => {
      this.#unreadBytes += bytes.length;
      if (this.#unreadBytes > 0) this.#request.pause();
      reader.received(bytes);
    });
    this.#request.once('end', () => reader.ended());
    this.#response.once('close', () => {
      this.isClosed = true;
      this.#sent?.(); // Node skips write callbacks on a destroyed socket
      if (!this.#response.writableEnded) reader.aborted();
    });
  }

  read(bytes: number): void {
    this.#unreadBytes -= bytes;
    if (this.#unreadBytes <= 0) this.#request.resume();
  }

  onClosed(listener: () => void): void {
    if (this.isClosed) listener();
    else this.#response.once('close', listener);
  }

  sendContinue(): void {
    this.#response.writeContinue();
  }

  sendHead(status: number, headers: Readonly<Record<string, string>>): void {
    this.#response.writeHead(status, headers);
  }

  sendData(bytes: Buffer): Promise<void> {
    return new Promise((sent) => {
      this.#sent = sent;
      this.#response.write(bytes, () => sent());
    });
  }

  giveUp(): void {
    this.#response.destroy();
  }

  end(): void {
    this.#response.end();
  }
}
