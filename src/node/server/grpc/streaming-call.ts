import { Duplex } from 'node:stream';
import { type CallStatus, statusOf } from '../../../api/status-of-error.ts';
import type { MokvError } from '../../../shared/errors.ts';
import { heavyStep } from '../heavy-steps.ts';
import type { LastingKind } from './lasting-calls.ts';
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
  readonly dialect?: Dialect | undefined;
  /** Whether the request may have so many parts that it waits for a `heavyStep`. */
  readonly isHeavy?: ((bytes: Buffer) => boolean) | undefined;
}

/**
 * A call that streams its responses, its requests or both. It has the interface of such a call in grpc-js: messages
 * are written and read, `end` means success, and an 'error' event with a status means failure.
 */
export class StreamingCall<Request, Response> extends Duplex {
  readonly #transport: TransportCall;
  readonly #codec: MessageCodec<Request, Response>;
  #isReading = false;
  #isAsked = false;
  #readMore: (() => void) | undefined;

  constructor(transport: TransportCall, codec: MessageCodec<Request, Response>) {
    super({ objectMode: true, readableHighWaterMark: limits.requestsAheadMax });
    this.#transport = transport;
    this.#codec = codec;
    this.on('error', (failure: CallStatus | Error) => {
      transport.sendStatus(failure instanceof Error ? statusOf(failure) : failure);
    });
    transport.onCancelled(() => {
      this.emit('cancelled');
      this.destroy();
    });
  }

  get cancelled(): boolean {
    return this.#transport.cancelled;
  }

  get clusterId(): string | undefined {
    return this.#transport.clusterId;
  }

  get asksToForward(): boolean {
    return this.#transport.asksToForward;
  }

  get requiresLeader(): boolean {
    return this.#transport.requiresLeader;
  }

  sendClusterId(id: string): void {
    this.#transport.sendClusterId(id);
  }

  countAsLasting(user: string, kind: LastingKind): void {
    this.#transport.countAsLasting(user, kind);
  }

  get memory(): UserMemory {
    return this.#transport.memory;
  }

  getDeadline(): number {
    return this.#transport.getDeadline();
  }

  getPeer(): string {
    return this.#transport.getPeer();
  }

  getAuthContext(): ReturnType<TransportCall['getAuthContext']> {
    return this.#transport.getAuthContext();
  }

  sendHead(): void {
    this.#transport.sendHead();
  }

  sendStatus(failure: CallStatus): void {
    this.#transport.sendStatus(failure);
  }

  stalledMs(): number {
    return this.#transport.stalledMs();
  }

  /** Ends a call that has no end of its own. A listener of 'breakOff' can write a last response. */
  breakOff(reason: string): void {
    this.emit('breakOff');
    this.#transport.breakOff(reason);
  }

  override _read(): void {
    this.#isAsked = true;
    this.#readMore?.();
    this.#readMore = undefined;
    if (this.#isReading) return;
    this.#isReading = true;
    void this.#readAll();
  }

  override _write(message: Response, _: string, done: (error?: Error) => void): void {
    this.#send([message], done);
  }

  override _writev(writes: { chunk: Response }[], done: (error?: Error) => void): void {
    this.#send(
      writes.map(({ chunk }) => chunk),
      done,
    );
  }

  override _final(done: () => void): void {
    this.#transport.sendStatus(undefined);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#readMore?.();
    done(error);
  }

  /** Passes requests on no faster than they are taken. */
  async #readAll(): Promise<void> {
    try {
      for await (const bytes of this.#transport.messages()) {
        if (this.#codec.isHeavy?.(bytes)) await heavyStep(this.getPeer());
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
  #send(messages: readonly Response[], done: (error?: Error) => void): void {
    const frames: Buffer[] = [];
    let bytes = 0;
    try {
      for (const message of messages) {
        const encoded = this.#codec.serialize(message);
        frames.push(answerFrameOf(encoded, this.#codec.dialect?.responseBytesMax));
        bytes += encoded.length;
        if (bytes >= limits.sendBytesMin) break;
      }
    } catch (error) {
      // A handler that waits for nothing but its caller must learn that the call is over.
      this.#transport.cutOff(statusOf(errorOf(error)));
      done();
      return;
    }
    const [first] = frames;
    const only = frames.length === 1 && first !== undefined;
    this.#transport.sendFrames(only ? first : Buffer.concat(frames), () => {
      if (frames.length === messages.length || this.cancelled) done();
      else
        void heavyStep(this.getPeer()).then(() => this.#send(messages.slice(frames.length), done));
    });
  }
}
