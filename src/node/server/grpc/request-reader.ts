import { prefixBytes } from '../../../api/message-frame.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { ServerStream, StreamReader } from '../../http2/server-stream.ts';
import { decompressed, type Frame, FrameReader } from './message-frames.ts';
import type { UserMemory } from './per-user-limits.ts';

const limits = {
  /** An incomplete request of a lasting call is counted from this size on, because a user may have thousands of them. */
  smallBytesMax: 4 * 1024,
} as const;

/** Reads the messages that the caller of one call sends. */
export class RequestReader implements StreamReader {
  readonly #stream: Pick<ServerStream, 'read'>;
  readonly #encoding: string | undefined;
  readonly #memory: UserMemory;
  readonly #callerLeft: () => void;
  readonly #frames = new FrameReader();
  /** Bytes that nobody has requested yet. The caller may send as many again only when they are read. */
  #unreadBytes = 0;
  /** Whether everything that arrived has been read and more is awaited. */
  #isWaiting = false;
  #hasEnded = false;
  #isStopped = false;
  /** The bytes of this call that are counted in `#memory`. */
  #counted = 0;
  #freeBytes: number | undefined;
  #failure: MokvError | undefined;
  #only: ((message: Buffer | MokvError) => void) | undefined;
  #onlyFrame: Frame | undefined;
  #wake: (() => void) | undefined;

  /** @param encoding The grpc-encoding of the call. */
  constructor(
    stream: Pick<ServerStream, 'read'>,
    encoding: string | undefined,
    memory: UserMemory,
    callerLeft: () => void,
  ) {
    this.#stream = stream;
    this.#encoding = encoding;
    this.#memory = memory;
    this.#callerLeft = callerLeft;
  }

  received(bytes: Buffer): void {
    if (this.#isStopped) {
      this.#stream.read(bytes.length);
      return;
    }
    this.#frames.push(bytes);
    if (this.#isWaiting) this.#stream.read(bytes.length);
    else this.#unreadBytes += bytes.length;
    if (this.#only === undefined) this.#wake?.();
    else this.#takeOnly(this.#only);
    this.#countHeld();
  }

  ended(): void {
    this.#hasEnded = true;
    if (this.#only === undefined) this.#wake?.();
    else this.#endOnly(this.#only);
  }

  aborted(): void {
    this.stop();
    this.#callerLeft();
  }

  expectSmallRequests(): void {
    this.#freeBytes = limits.smallBytesMax;
  }

  /** Gives this error to whoever waits for a message. */
  fail(error: MokvError): void {
    const done = this.#only;
    this.#failure = error;
    if (done !== undefined) this.stop();
    done?.(error);
    this.#wake?.();
  }

  /** Drops what arrives from now on. */
  stop(): void {
    this.#isStopped = true;
    this.#counted = this.#memory.countArriving(0, this.#counted);
    this.#only = undefined;
    this.#wake?.();
  }

  /** See TransportCall.messages. */
  async *messages(): AsyncGenerator<Buffer, void, void> {
    while (!this.#isStopped) {
      if (this.#failure !== undefined) throw this.#failure;
      const frame = this.#frames.take();
      if (frame !== undefined) {
        this.#isWaiting = false;
        this.#read(Math.min(prefixBytes + frame.bytes.length, this.#unreadBytes));
        this.#countHeld();
        yield frame.isCompressed ? await this.#contentOf(frame) : frame.bytes;
      } else if (this.#hasEnded) {
        if (!this.#frames.isEmpty) throw cutOff();
        return;
      } else {
        await this.#more();
      }
    }
  }

  /** See TransportCall.onlyMessage. It must be called before anything arrives. */
  onlyMessage(done: (message: Buffer | MokvError) => void): void {
    this.#only = done;
    this.#isWaiting = true;
  }

  #more(): Promise<void> {
    this.#isWaiting = true;
    this.#read(this.#unreadBytes);
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  #read(bytes: number): void {
    this.#unreadBytes -= bytes;
    this.#stream.read(bytes);
  }

  #countHeld(): void {
    if (this.#isStopped) return;
    try {
      this.#counted = this.#memory.countArriving(
        this.#frames.heldBytes,
        this.#counted,
        this.#freeBytes,
      );
    } catch (error) {
      this.fail(errorOf(error));
    }
  }

  #takeOnly(done: (message: Buffer | MokvError) => void): void {
    try {
      this.#onlyFrame ??= this.#frames.take();
    } catch (error) {
      this.stop();
      done(errorOf(error));
      return;
    }
    if (this.#onlyFrame === undefined || this.#frames.isEmpty) return;
    this.stop();
    done(notOneMessage());
  }

  #endOnly(done: (message: Buffer | MokvError) => void): void {
    const frame = this.#onlyFrame;
    if (frame === undefined) done(this.#frames.isEmpty ? notOneMessage() : cutOff());
    else if (frame.isCompressed) this.#contentOf(frame).then(done, (error) => done(errorOf(error)));
    else done(frame.bytes);
  }

  #contentOf({ bytes }: Frame): Promise<Buffer> {
    return decompressed(bytes, this.#encoding);
  }
}

/** The error as a MokvError. Any other kind comes from a request that cannot be decoded. */
export function errorOf(error: unknown): MokvError {
  if (error instanceof MokvError) return error;
  return new MokvError('INTERNAL', 'the request cannot be read', { cause: error });
}

function notOneMessage(): MokvError {
  return new MokvError('UNIMPLEMENTED', 'the method takes exactly one message');
}

function cutOff(): MokvError {
  return new MokvError('INTERNAL', 'the last message is cut off');
}
