import { frameOf, MessageSplitter } from '../../../api/message-frame.ts';
import { statusCodes } from '../../../api/status.ts';
import type { CallStatus } from '../../../api/status-of-error.ts';
import type { Pacer } from '../../pacer/pacer.ts';
import type { CallStream } from '../grpc/call-stream.ts';
import type { HttpExchange } from '../grpc/http-exchange.ts';
import { errorOf, type RequestReader } from '../grpc/request-reader.ts';
import type { RequestBody } from './request-body.ts';

const limits = {
  /** A smaller response is one chunk of HTTP/1.1, because some clients take each chunk of a watch for a message. */
  chunkBytes: 8 * 1024 * 1024,
  /** The chunks of a single response are smaller, so that its reader shows progress. */
  singleChunkBytes: 256 * 1024,
  /** Text becomes bytes at this length. A string of a million pieces would hold up the node when it is read. */
  textChars: 16 * 1024,
} as const;

/** A response, or one of a stream. */
export interface Reply {
  readonly status: number;
  readonly contentType: string;
  readonly text: Iterable<string>;
}

/** How the messages of a method look in HTTP. */
export interface HttpForm {
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  requestOf(json: Buffer): Uint8Array;
  replyOf(response: Buffer): Reply;
}

/** Carries a call in an HTTP request and its response, so that the server treats it like one of gRPC. */
export class HttpCall implements CallStream {
  /** The message, and its JSON as text and as bytes. */
  readonly responseCopies = 4;
  readonly #exchange: HttpExchange;
  readonly #body: RequestBody;
  readonly #form: HttpForm;
  readonly #pacer: Pacer;
  readonly #messages = new MessageSplitter((message) => this.#queue(this.#form.replyOf(message)));
  #unreadBytes = 0;
  #allRead: (() => void) | undefined;
  /** Resolves when everything so far has been sent. */
  #sending = Promise.resolve();
  #hasHead = false;
  isOver = false;
  sentBytes = 0;

  constructor(exchange: HttpExchange, body: RequestBody, form: HttpForm, pacer: Pacer) {
    this.#pacer = pacer;
    this.#exchange = exchange;
    this.#body = body;
    this.#form = form;
  }

  readBy(reader: RequestReader): void {
    this.#body.callerLeft = () => {
      if (this.isOver) return;
      this.#stop();
      reader.aborted();
    };
    this.#passRequests(reader).then(
      () => reader.ended(),
      (error: unknown) => reader.fail(errorOf(error)),
    );
  }

  read(bytes: number): void {
    this.#unreadBytes -= bytes;
    if (this.#unreadBytes === 0) this.#allRead?.();
  }

  onClosed(listener: () => void): void {
    this.#exchange.onClosed?.(listener);
  }

  sendFrames(frames: Buffer, sent: (() => void) | undefined): void {
    if (!this.isOver) this.#messages.push(frames);
    this.#sending = this.#sending.then(sent);
  }

  sendEnd(failure: CallStatus | undefined): void {
    this.#stop();
    if (failure !== undefined) this.#queue(replyOfFailure(failure, this.#form));
    void this.#sending.then(() => {
      if (!this.#hasHead) this.#exchange.sendHead(200, {});
      this.#exchange.end();
    });
  }

  giveUp(): void {
    this.#exchange.giveUp();
  }

  #stop(): void {
    this.isOver = true;
    this.#body.drop();
    this.#allRead?.();
  }

  async #passRequests(reader: RequestReader): Promise<void> {
    const slices = this.#pacer.slices('call');
    for await (const json of this.#form.requestStream ? this.#body.each() : this.#body.only()) {
      const frame = frameOf(this.#form.requestOf(json));
      this.#unreadBytes = frame.length;
      await new Promise<void>((resolve) => {
        this.#allRead = resolve;
        reader.receivedWith(frame, this.#body.takeClaim());
      });
      if (slices.isOver()) await slices.next();
    }
  }

  #queue(reply: Reply): void {
    this.#sending = this.#sending.then(() => this.#send(reply));
  }

  async #send(reply: Reply): Promise<void> {
    const slices = this.#pacer.slices('call');
    const chunkBytes = this.#form.responseStream ? limits.chunkBytes : limits.singleChunkBytes;
    const parts: Buffer[] = [];
    let heldBytes = 0;
    let text = '';
    for (const piece of reply.text) {
      if (this.#exchange.isClosed) return;
      if (text.length >= limits.textChars) {
        parts.push(Buffer.from(text));
        heldBytes += text.length;
        text = '';
      }
      if (heldBytes >= chunkBytes) {
        await this.#sendChunk(reply, Buffer.concat(parts.splice(0)), {});
        heldBytes = 0;
      }
      text += piece;
      if (slices.isOver()) await slices.next();
    }
    const last = Buffer.concat([...parts, Buffer.from(text)]);
    const length = this.#form.responseStream ? {} : { 'content-length': `${last.length}` };
    await this.#sendChunk(reply, last, length);
  }

  /** The status and the headers are those of the first chunk. */
  async #sendChunk({ status, contentType }: Reply, bytes: Buffer, headers: object): Promise<void> {
    if (!this.#hasHead)
      this.#exchange.sendHead(status, { 'content-type': contentType, ...headers });
    this.#hasHead = true;
    await this.#exchange.sendData(bytes);
    this.sentBytes += bytes.length;
  }
}

export function jsonReply(status: number, text: Iterable<string>): Reply {
  return { status, contentType: 'application/json', text };
}

export function textReply(status: number, text: string): Reply {
  return { status, contentType: 'text/plain; charset=utf-8', text: [text] };
}

function replyOfFailure(
  { code, details: message }: CallStatus,
  { responseStream }: HttpForm,
): Reply {
  const error = JSON.stringify({ code, message });
  return jsonReply(httpStatuses[code] ?? 500, [responseStream ? `{"error":${error}}\n` : error]);
}

/** As google.rpc.Code maps them. */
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
