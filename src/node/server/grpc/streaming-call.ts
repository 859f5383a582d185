import { Readable } from 'node:stream';
import { type CallStatus, statusOf } from '../../../api/status-of-error.ts';
import type { MokvError } from '../../../shared/errors.ts';
import type { Pacer } from '../../pacer/pacer.ts';
import { answerFrameOf } from './message-frames.ts';
import type { UserMemory } from './per-user-limits.ts';
import { errorOf } from './request-reader.ts';
import type { Dialect, TransportCall } from './transport-call.ts';

const limits = {
  /** This many requests are read before the handler takes them. */
  requestsAheadMax: 2,
  /** When so much of the waiting responses is encoded, the others wait until that is sent. */
  sendBytesMin: 256 * 1024,
} as const;

export interface MessageCodec<Request, Response> {
  serialize(response: Response): Buffer;
  deserialize(bytes: Buffer): Request | MokvError;
  /** For a stream of responses: `serialize` gives an `answerFrameOf`, which many calls can share without a copy. */
  readonly isFramed?: true | undefined;
  readonly dialect?: Dialect | undefined;
  /** Whether the request may have so many parts that it waits for a `heavyStep`. */
  readonly isHeavy?: ((bytes: Buffer) => boolean) | undefined;
}

interface Written<Response> {
  readonly response: Response;
  readonly sent: () => void;
}

/**
 * A call that streams its responses, its requests or both. It is a Readable of the requests. The responses have a queue
 * of their own, which costs less than a Writable when one change goes to many watchers.
 */
export class StreamingCall<Request, Response> extends Readable {
  readonly transport: TransportCall;
  readonly #codec: MessageCodec<Request, Response>;
  readonly #pacer: Pacer;
  /** Responses that wait until earlier ones are sent; undefined while none is under way. */
  #waiting: Written<Response>[] | undefined;
  #isEnded = false;
  #isReading = false;
  #isAsked = false;
  #readMore: (() => void) | undefined;

  constructor(transport: TransportCall, codec: MessageCodec<Request, Response>, pacer: Pacer) {
    super({ objectMode: true, highWaterMark: limits.requestsAheadMax });
    this.transport = transport;
    this.#codec = codec;
    this.#pacer = pacer;
    this.on('error', (failure: CallStatus | Error) => {
      transport.sendStatus(failure instanceof Error ? statusOf(failure) : failure);
    });
    transport.onCancelled(() => {
      this.emit('cancelled');
      this.destroy();
    });
  }

  get cancelled(): boolean {
    return this.transport.cancelled;
  }

  get memory(): UserMemory {
    return this.transport.memory;
  }

  sendHead(): void {
    this.transport.sendHead();
  }

  /** @param sent is called when the response was handed to the socket, or cannot be sent any more. */
  write(response: Response, sent: () => void): void {
    if (this.#waiting !== undefined) this.#waiting.push({ response, sent });
    else this.#send([{ response, sent }]);
  }

  /** Ends the call with success, after the responses that were written. */
  end(): void {
    this.#isEnded = true;
    if (this.#waiting === undefined) this.transport.sendStatus(undefined);
  }

  stalledMs(): number {
    return this.transport.stalledMs();
  }

  /** Ends a call that has no end of its own. A listener of 'breakOff' can write a last response. */
  breakOff(reason: string): void {
    this.emit('breakOff');
    this.transport.breakOff(reason);
  }

  override _read(): void {
    this.#isAsked = true;
    this.#readMore?.();
    this.#readMore = undefined;
    if (this.#isReading) return;
    this.#isReading = true;
    void this.#readAll();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#readMore?.();
    done(error);
  }

  /** Passes requests on no faster than they are taken. */
  async #readAll(): Promise<void> {
    try {
      for await (const bytes of this.transport.messages()) {
        if (this.#codec.isHeavy?.(bytes)) await this.#pacer.heavyStep(this.transport.getPeer());
        this.#isAsked = false;
        if (this.push(this.#codec.deserialize(bytes)) || this.#isAsked) continue;
        if (this.destroyed) return;
        await new Promise<void>((resolve) => {
          this.#readMore = resolve;
        });
      }
    } catch (error) {
      this.destroy(errorOf(error));
      return;
    }
    this.push(null);
  }

  /**
   * Messages that were written in the meantime are sent together, because a separate write costs as much as a message.
   */
  #send(written: Written<Response>[]): void {
    const frames = this.#framesOf(written);
    const count = frames.length || written.length;
    const waiting = written.slice(count);
    const isCut = waiting.length > 0;
    this.#waiting = waiting;
    const goOn = (): void => {
      for (let at = 0; at < count; at += 1) written[at]?.sent();
      if (isCut)
        void this.#pacer.heavyStep(this.transport.getPeer()).then(() => this.#send(waiting));
      else if (waiting.length > 0) this.#send(waiting);
      else {
        this.#waiting = undefined;
        if (this.#isEnded) this.end();
      }
    };
    const [first] = frames;
    if (first === undefined) goOn();
    else this.transport.sendFrames(count === 1 ? first : Buffer.concat(frames), goOn);
  }

  /** Encodes the first responses, or none if the call is over. */
  #framesOf(written: readonly Written<Response>[]): Buffer[] {
    const { isFramed, dialect } = this.#codec;
    const frames: Buffer[] = [];
    let bytes = 0;
    try {
      for (const { response } of written) {
        if (bytes >= limits.sendBytesMin || this.cancelled) break;
        const encoded = this.#codec.serialize(response);
        frames.push(isFramed ? encoded : answerFrameOf(encoded, dialect?.responseBytesMax));
        bytes += encoded.length;
      }
      return frames;
    } catch (error) {
      // A handler that waits for nothing but its caller must learn that the call is over.
      this.transport.cutOff(statusOf(errorOf(error)));
      return [];
    }
  }
}
