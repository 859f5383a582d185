import { EventEmitter } from 'node:events';
import { toCallStatus } from '../../../api/error-status.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Pacer } from '../../runtime/pacer/pacer.ts';
import { frameResponse } from './message-frames.ts';
import { toRequestError } from './request-reader.ts';
import type { Dialect, TransportCall } from './transport-call.ts';

const limits = {
  /**
   * Queued responses are encoded in batches of about this size. The next batch waits until the previous one is sent.
   */
  sendBytesMin: 256 * 1024,
} as const;

export interface MessageCodec<Request, Response> {
  serialize(response: Response): Buffer;
  deserialize(bytes: Buffer): Request | MokvError;
  /**
   * Set if `serialize` returns already framed responses (`frameResponse`), which many streams can share without
   * copying.
   */
  readonly isFramed?: true | undefined;
  readonly dialect?: Dialect | undefined;
  /** Whether the request may be expensive to decode. If so, decoding is scheduled through `Pacer.heavyStep`. */
  readonly isHeavy?: ((bytes: Buffer) => boolean) | undefined;
}

interface QueuedResponse<Response> {
  readonly response: Response;
  readonly sent: () => void;
}

/** A server-streaming, client-streaming or bidirectional streaming RPC. */
export class StreamingCall<Request, Response> extends EventEmitter {
  readonly transport: TransportCall;
  readonly #codec: MessageCodec<Request, Response>;
  readonly #pacer: Pacer;
  /** Responses queued behind the send in progress; undefined when idle. */
  #waiting: QueuedResponse<Response>[] | undefined;
  #isEnded = false;

  constructor(transport: TransportCall, codec: MessageCodec<Request, Response>, pacer: Pacer) {
    super();
    this.transport = transport;
    this.#codec = codec;
    this.#pacer = pacer;
    transport.onCancelled(() => this.emit('cancelled'));
  }

  get cancelled(): boolean {
    return this.transport.cancelled;
  }

  sendHead(): void {
    this.transport.sendHead();
  }

  /** @param sent called once the response is written to the socket or discarded */
  write(response: Response, sent: () => void): void {
    if (this.#waiting !== undefined) this.#waiting.push({ response, sent });
    else this.#send([{ response, sent }]);
  }

  /** Ends the call with OK once the queued responses are sent. */
  end(): void {
    this.#isEnded = true;
    if (this.#waiting === undefined) this.transport.sendStatus(undefined);
  }

  /** Terminates an open-ended call. Listeners for the 'terminate' event can write one last response. */
  terminate(reason: string): void {
    this.emit('terminate');
    this.transport.terminate(reason);
  }

  /** Iterates over the client's requests. Iteration also ends normally if the client disconnects. */
  requests(): AsyncIterable<Request> {
    return { [Symbol.asyncIterator]: () => ({ next: () => this.#nextRequest() }) };
  }

  async #nextRequest(): Promise<IteratorResult<Request>> {
    const bytes = await this.transport.nextMessage();
    const isRead = Buffer.isBuffer(bytes);
    if (isRead && this.#codec.isHeavy?.(bytes))
      await this.#pacer.heavyStep(this.transport.getPeer());
    if (bytes === undefined || this.cancelled) return { done: true, value: undefined };
    const request = isRead ? this.#codec.deserialize(bytes) : bytes;
    if (request instanceof MokvError) throw request;
    return { done: false, value: request };
  }

  /** Batches queued messages into one write, because a write costs as much as encoding a message. */
  #send(written: QueuedResponse<Response>[]): void {
    const frames = this.#encodeBatch(written);
    const count = frames.length || written.length;
    const waiting = written.slice(count);
    const hasRemainder = waiting.length > 0;
    this.#waiting = waiting;
    const onSent = (): void => {
      for (let at = 0; at < count; at += 1) written[at]?.sent();
      if (hasRemainder)
        void this.#pacer.heavyStep(this.transport.getPeer()).then(() => this.#send(waiting));
      else if (waiting.length > 0) this.#send(waiting);
      else {
        this.#waiting = undefined;
        if (this.#isEnded) this.end();
      }
    };
    const [first] = frames;
    if (first === undefined) onSent();
    else this.transport.sendFrames(count === 1 ? first : Buffer.concat(frames), onSent);
  }

  /** Encodes the next batch of responses. Returns no frames if the call has ended. */
  #encodeBatch(written: readonly QueuedResponse<Response>[]): Buffer[] {
    const { isFramed, dialect } = this.#codec;
    const frames: Buffer[] = [];
    let bytes = 0;
    try {
      for (const { response } of written) {
        if (bytes >= limits.sendBytesMin || this.cancelled) break;
        const encoded = this.#codec.serialize(response);
        frames.push(isFramed ? encoded : frameResponse(encoded, dialect?.responseBytesMax));
        bytes += encoded.length;
      }
      return frames;
    } catch (error) {
      // Cancel the call, so that a handler waiting only on the client wakes up.
      this.transport.cutOff(toCallStatus(toRequestError(error)));
      return [];
    }
  }
}

/**
 * Handles each request in order. Unlike `for await`, this does not keep a request in memory until the next one arrives.
 */
export async function forEachRequest<Request>(
  requests: AsyncIterable<Request>,
  handle: (request: Request) => Promise<void>,
): Promise<void> {
  const iterator = requests[Symbol.asyncIterator]();
  for (let hasMore = true; hasMore;) {
    hasMore = await iterator
      .next()
      .then((next) => !next.done && handle(next.value).then(() => true));
  }
}
