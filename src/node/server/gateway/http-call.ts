import type { CallStatus } from '../../../api/error-status.ts';
import { encodeMessageFrame, MessageSplitter } from '../../../api/message-frame.ts';
import { statusCodes } from '../../../api/status.ts';
import type { Pacer } from '../../runtime/pacer/pacer.ts';
import type { CallStream } from '../grpc/call-stream.ts';
import type { HttpExchange } from '../grpc/http-exchange.ts';
import { type RequestReader, toRequestError } from '../grpc/request-reader.ts';
import type { RequestBody } from './request-body.ts';

const limits = {
  /**
   * Streamed responses up to this size are sent as one HTTP/1.1 chunk, because some watch clients treat each chunk as a
   * message.
   */
  chunkBytes: 8 * 1024 * 1024,
  /**
   * Chunk size for unary responses. Progress is measured per chunk, so small chunks keep a slow client from appearing
   * stalled.
   */
  singleChunkBytes: 256 * 1024,
  /**
   * Response text is concatenated up to this many characters, then converted to a Buffer. Converting a string built
   * from a million pieces in one step would block the event loop.
   */
  textChars: 16 * 1024,
  /** Keep-alive interval for idle streams. Must be below httpx's default read timeout of 5 s. */
  keepAliveMs: 3000,
} as const;

/** An HTTP response, or one message of a streamed response. */
export interface Reply {
  readonly status: number;
  /** In a stream, only the first reply's status and headers are sent. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Iterable<string> | Buffer;
  /** Ends the stream after this reply, even if the handler has more to send. */
  readonly isLast?: boolean;
}

/** Maps an RPC method to HTTP requests and responses. */
export interface HttpBinding {
  /** The path under which the method is registered. */
  readonly method: string;
  readonly responseStream: boolean;
  /**
   * Splits the body into requests. Errors from this and `toRequest` go through the interceptor, like gRPC decoding
   * errors.
   */
  splitBody(body: RequestBody): AsyncIterable<Buffer>;
  toRequest(part: Buffer): Uint8Array;
  toReply(response: Buffer): Reply;
  /**
   * Converts a failed call's status to an HTTP reply. Returning undefined aborts the response instead, so that the
   * client cannot mistake a partial body for a complete one.
   */
  toFailureReply(failure: CallStatus): Reply | undefined;
  /** The reply to send when the stream is idle, possibly before the first response. */
  keepAlive?(): Reply | undefined;
}

/** Adapts an HTTP request and response to `CallStream`, so that the server handles it like a gRPC call. */
export class HttpCall implements CallStream {
  /** Memory multiplier for a response: the protobuf message, plus its JSON as both text and bytes. */
  readonly responseCopies = 4;
  readonly #exchange: HttpExchange;
  readonly #body: RequestBody;
  readonly #binding: HttpBinding;
  readonly #pacer: Pacer;
  readonly #messages = new MessageSplitter((message) => this.#respond(message));
  #reader: RequestReader | undefined;
  #unreadBytes = 0;
  #allRead: (() => void) | undefined;
  /** Resolves when all queued replies have been sent. */
  #sending = Promise.resolve();
  #unsentReplies = 0;
  #keepAlive: NodeJS.Timeout | undefined;
  #hasHead = false;
  isOver = false;
  sentBytes = 0;

  constructor(exchange: HttpExchange, body: RequestBody, binding: HttpBinding, pacer: Pacer) {
    this.#pacer = pacer;
    this.#exchange = exchange;
    this.#body = body;
    this.#binding = binding;
  }

  setReader(reader: RequestReader): void {
    this.#reader = reader;
    if (this.#binding.keepAlive)
      this.#keepAlive = setInterval(() => this.#sendKeepAlive(), limits.keepAliveMs);
    this.#body.limitTo(reader.bytesMax);
    this.#body.onDisconnect = () => {
      if (this.isOver) return;
      this.#stop();
      reader.aborted();
    };
    this.#forwardRequests(reader).then(
      () => reader.ended(),
      (error: unknown) => reader.fail(toRequestError(error)),
    );
  }

  read(bytes: number): void {
    this.#unreadBytes -= bytes;
    if (this.#unreadBytes === 0) this.#allRead?.();
  }

  onClosed(listener: () => void): void {
    this.#exchange.onClosed(listener);
  }

  sendFrames(frames: Buffer, sent: (() => void) | undefined): void {
    if (!this.isOver) this.#messages.push(frames);
    this.#sending = this.#sending.then(sent);
  }

  sendEnd(failure: CallStatus | undefined): void {
    this.#stop();
    const reply = failure && this.#binding.toFailureReply(failure);
    if (reply) this.#queue(reply);
    void this.#sending.then(() => {
      if (!this.#hasHead) this.#exchange.sendHead(200, {});
      if (failure && !reply) this.#exchange.giveUp();
      else this.#exchange.end();
    });
  }

  giveUp(): void {
    this.#exchange.giveUp();
  }

  #respond(message: Buffer): void {
    if (this.isOver) return;
    const reply = this.#binding.toReply(message);
    this.#queue(reply);
    if (!reply.isLast) return;
    this.sendEnd(undefined);
    // Cancel the handler in a microtask, because this code runs inside the handler's own write call.
    queueMicrotask(() => this.#reader?.aborted());
  }

  /** Sends a keep-alive unless replies are pending, so that keep-alives do not pile up for a stalled client. */
  #sendKeepAlive(): void {
    const reply = this.#unsentReplies === 0 && this.#binding.keepAlive?.();
    if (reply) this.#queue(reply);
  }

  #stop(): void {
    this.isOver = true;
    clearInterval(this.#keepAlive);
    this.#body.drop();
    this.#allRead?.();
  }

  async #forwardRequests(reader: RequestReader): Promise<void> {
    await undefined; // yield first, so that a call rejected on its headers never requests the body
    const slices = this.#pacer.slices('call');
    for await (const part of this.#binding.splitBody(this.#body)) {
      const frame = encodeMessageFrame(this.#binding.toRequest(part));
      this.#unreadBytes = frame.length;
      await new Promise<void>((resolve) => {
        this.#allRead = resolve;
        reader.receiveMessage(frame, this.#body.takeReservation());
      });
      if (slices.isOver()) await slices.next();
    }
  }

  #queue(reply: Reply): void {
    this.#unsentReplies += 1;
    this.#sending = this.#sending.then(async () => {
      await this.#send(reply);
      this.#unsentReplies -= 1;
      if (!this.isOver) this.#keepAlive?.refresh();
    });
  }

  async #send(reply: Reply): Promise<void> {
    if (Buffer.isBuffer(reply.body)) return this.#sendRest(reply, reply.body);
    const slices = this.#pacer.slices('call');
    const chunkBytes = this.#binding.responseStream ? limits.chunkBytes : limits.singleChunkBytes;
    const parts: Buffer[] = [];
    let heldBytes = 0;
    let text = '';
    for (const piece of reply.body) {
      if (this.#exchange.isClosed) return;
      if (text.length >= limits.textChars) {
        parts.push(Buffer.from(text));
        heldBytes += text.length;
        text = '';
      }
      if (heldBytes >= chunkBytes) {
        await this.#sendChunk(reply, Buffer.concat(parts.splice(0)));
        heldBytes = 0;
      }
      text += piece;
      if (slices.isOver()) await slices.next();
    }
    const last = Buffer.concat([...parts, Buffer.from(text)]);
    await this.#sendRest(reply, last);
  }

  async #sendRest(reply: Reply, bytes: Buffer): Promise<void> {
    if (this.#binding.responseStream) return this.#sendChunk(reply, bytes);
    const hasLength = reply.status !== 204 && reply.status !== 304;
    this.#sendHead(reply, hasLength ? { 'content-length': `${bytes.length}` } : {});
    for (let at = 0; at < bytes.length; at += limits.singleChunkBytes)
      await this.#sendChunk(reply, bytes.subarray(at, at + limits.singleChunkBytes));
  }

  async #sendChunk(reply: Reply, bytes: Buffer): Promise<void> {
    this.#sendHead(reply, {});
    if (this.#isHeadOnly || this.#exchange.isClosed || bytes.length === 0) return;
    await this.#exchange.sendData(bytes);
    this.sentBytes += bytes.length;
  }

  #sendHead({ status, headers }: Reply, length: Reply['headers']): void {
    if (!this.#hasHead) this.#exchange.sendHead(status, { ...headers, ...length });
    this.#hasHead = true;
  }

  get #isHeadOnly(): boolean {
    return this.#exchange.head.method === 'HEAD';
  }
}

export function jsonReply(status: number, body: Iterable<string>): Reply {
  return { status, headers: { 'content-type': 'application/json' }, body };
}

export function textReply(status: number, text: string): Reply {
  return { status, headers: { 'content-type': 'text/plain; charset=utf-8' }, body: [text] };
}

export function etcdFailureReply(
  { code, details: message }: CallStatus,
  responseStream = false,
): Reply {
  const error = JSON.stringify({ code, message });
  return jsonReply(httpStatuses[code] ?? 500, [responseStream ? `{"error":${error}}\n` : error]);
}

/** Maps gRPC status codes to HTTP statuses, as defined by google.rpc.Code. */
const httpStatuses: Readonly<Record<number, number>> = {
  [statusCodes.CANCELLED]: 499,
  [statusCodes.INVALID_ARGUMENT]: 400,
  [statusCodes.DEADLINE_EXCEEDED]: 504,
  [statusCodes.NOT_FOUND]: 404,
  [statusCodes.ALREADY_EXISTS]: 409,
  [statusCodes.PERMISSION_DENIED]: 403,
  [statusCodes.RESOURCE_EXHAUSTED]: 429,
  [statusCodes.FAILED_PRECONDITION]: 400,
  [statusCodes.OUT_OF_RANGE]: 400,
  [statusCodes.UNIMPLEMENTED]: 501,
  [statusCodes.UNAVAILABLE]: 503,
  [statusCodes.UNAUTHENTICATED]: 401,
};
