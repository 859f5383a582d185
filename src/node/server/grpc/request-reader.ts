import { prefixBytes } from '../../../api/message-frame.ts';
import { MokvError } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import { unshared } from '../../../shared/keys/byte-string.ts';
import type { ServerStream, StreamReader } from '../http2/server-stream.ts';
import { type ConnectionMemory, sizes, stalledRequestError } from '../memory/call-memory.ts';
import type { Reservation } from '../memory/memory-queue.ts';
import type { Transfer } from '../memory/stall-detector.ts';
import { decompressMessage, type Frame, FrameReader } from './message-frames.ts';

/** Approximate memory overhead per buffered chunk. */
const chunkOverheadBytes = 128;

/**
 * Reads one call's request messages. Memory is reserved as soon as a message's length prefix arrives, and only then
 * does flow control let the client send the rest. An admitted message can therefore always be received in full.
 */
export class RequestReader implements StreamReader, Transfer {
  movedBytes = 0;
  /** Maximum message size, before and after decompression. */
  readonly bytesMax: number;
  readonly #stream: Pick<ServerStream, 'read'>;
  readonly #encoding: string | undefined;
  readonly #memory: ConnectionMemory;
  readonly #onDisconnect: () => void;
  readonly #frames: FrameReader;
  /** Callback for the next message. Called with undefined at the end of the stream. */
  #onMessage: ((message: Buffer | MokvError | undefined) => void) | undefined;
  /** The reservation for the message being received or handled. Tiny messages need none. */
  #reservation: Reservation | undefined;
  /** Whether the flow-control window has been opened for the whole next message. */
  #isWindowOpen = false;
  /** Chunks that arrived before they were requested. They follow the data in `#frames`. */
  #early: Buffer[] | undefined;
  #earlyBytes = 0;
  #backlog: Reservation | undefined;
  #isSingle = false;
  #hasEnded = false;
  #isStopped = false;
  #failure: MokvError | undefined;

  /** `encoding` is the call's grpc-encoding header. */
  constructor(
    stream: Pick<ServerStream, 'read'>,
    { encoding, bytesMax }: { readonly encoding: string | undefined; readonly bytesMax: number },
    memory: ConnectionMemory,
    onDisconnect: () => void,
  ) {
    this.#stream = stream;
    this.#encoding = encoding;
    this.bytesMax = bytesMax;
    this.#frames = new FrameReader(bytesMax);
    this.#memory = memory;
    this.#onDisconnect = onDisconnect;
  }

  get mayHoldMemory(): boolean {
    return !this.#isSingle || this.#reservation !== undefined;
  }

  received(bytes: Buffer): void {
    this.movedBytes += bytes.length;
    if (this.#isStopped || this.#failure !== undefined) {
      this.#stream.read(bytes.length);
      return;
    }
    const isEarly = this.#onMessage === undefined || this.#reservation?.granted !== undefined;
    if (isEarly || this.#early !== undefined) {
      this.#early ??= [];
      // Copy, because a slice would pin the socket's entire read buffer.
      this.#early.push(unshared(bytes));
      this.#earlyBytes += bytes.length + chunkOverheadBytes;
    } else this.#frames.push(bytes);
    this.#advance();
  }

  /** Receives a complete message, along with its memory reservation if it already has one. */
  receiveMessage(frame: Buffer, reservation: Reservation | undefined): void {
    if (this.#onMessage !== undefined && reservation?.granted === undefined) {
      this.#reservation = reservation;
      reservation?.resize(frame.length);
    } else reservation?.[Symbol.dispose]();
    this.received(frame);
  }

  ended(): void {
    this.#hasEnded = true;
    this.#advance();
  }

  aborted(): void {
    this.stop();
    this.#onDisconnect();
  }

  giveUp(): void {
    this.fail(stalledRequestError());
  }

  /** Fails the pending read and all later reads with this error. */
  fail(error: MokvError): void {
    this.#failure = error;
    this.#drop();
    this.#deliver(error);
  }

  /** Stops reading and discards any further data. */
  stop(): void {
    this.#isStopped = true;
    this.#drop();
    this.#deliver(undefined);
  }

  /** Transfers the current message's memory reservation to the caller. */
  takeReservation(): Reservation | undefined {
    if (this.#onMessage !== undefined) return undefined;
    const reservation = this.#reservation;
    this.#reservation = undefined;
    return reservation;
  }

  /**
   * Reads the next request message. Resolves with an error if it cannot be read, or with undefined once the request
   * stream or the call has ended.
   */
  nextMessage(): Promise<Buffer | MokvError | undefined> {
    this.takeReservation()?.[Symbol.dispose]();
    if (this.#isStopped || this.#failure !== undefined) return Promise.resolve(this.#failure);
    return new Promise((resolve) => {
      this.#expect(resolve);
      this.#advance();
    });
  }

  /**
   * Calls `done` with the call's single request message, or with an error. Must be called before any request data
   * arrives.
   */
  onlyMessage(done: (message: Buffer | MokvError) => void): void {
    this.#isSingle = true;
    // V8 allocates a function that is assigned directly to a property in the old generation, where this one would keep
    // the whole call alive until a full GC.
    this.#expect((message) => {
      if (!this.#isStopped) done(message ?? messageCountError());
    });
  }

  #expect(onMessage: (message: Buffer | MokvError | undefined) => void): void {
    this.#onMessage = onMessage;
  }

  #advance(): void {
    let frame: Frame | undefined;
    try {
      frame = this.#onMessage && this.#nextFrame();
      this.#countBacklog();
    } catch (error) {
      this.fail(toRequestError(error));
      return;
    }
    if (frame?.isCompressed) void this.#inflate(frame.bytes);
    else if (frame !== undefined) this.#deliver(frame.bytes);
    else if (this.#hasEnded && this.#onMessage && this.#reservation?.granted === undefined) {
      if (this.#frames.isEmpty) this.#deliver(undefined);
      else this.fail(truncatedError());
    }
  }

  /** Returns the next complete message, if any. Throws the same errors as `FrameReader.take`. */
  #nextFrame(): Frame | undefined {
    const frames = this.#frames;
    this.#feed(prefixBytes);
    const frameBytes = frames.nextBytes;
    if (frameBytes === undefined || !(this.#isWindowOpen || this.#openWindow(frameBytes)))
      return undefined;
    this.#feed(frameBytes);
    if (this.#isSingle && (frames.bufferedBytes > frameBytes || this.#early))
      throw messageCountError();
    if (frames.bufferedBytes < frameBytes || (this.#isSingle && !this.#hasEnded)) return undefined;
    this.#isWindowOpen = false;
    this.#reservation?.dependOn(undefined);
    return frames.take();
  }

  /**
   * Passes chunks that arrived early to the frame parser, until the parser has at least `bytes` bytes or no chunks
   * remain.
   */
  #feed(bytes: number): void {
    while (this.#early !== undefined && this.#frames.bufferedBytes < bytes) {
      const chunk = this.#early.shift();
      invariant(chunk !== undefined, 'the early chunk list must not be empty');
      if (this.#early.length === 0) this.#early = undefined;
      this.#earlyBytes -= chunk.length + chunkOverheadBytes;
      this.#frames.push(chunk);
    }
  }

  /** Opens the flow-control window for the next message. Returns false if it must wait for memory. */
  #openWindow(frameBytes: number): boolean {
    const bytes = this.#frames.contentBytesMax;
    if (this.#reservation === undefined && bytes > sizes.freeBytes) {
      this.#reservation = this.#memory.forRequest(bytes).reserve(bytes);
      void this.#reservation.granted?.then(() => this.#advance());
    }
    if (this.#reservation?.granted !== undefined) return false;
    this.#reservation?.dependOn(this);
    this.#isWindowOpen = true;
    this.#stream.read(frameBytes);
    return true;
  }

  /** Charges the connection for buffered bytes that have no memory reservation yet. @throws RESOURCE_EXHAUSTED */
  #countBacklog(): void {
    const bytes = this.#isWindowOpen ? 0 : this.#frames.bufferedBytes + this.#earlyBytes;
    if (bytes > 0) this.#frames.shrink();
    const more = bytes - (this.#backlog?.bytes ?? 0);
    if (more > 0 && bytes > sizes.freeBytes)
      this.#backlog = this.#memory.addBacklog(more, this.#backlog);
    else this.#backlog?.resize(bytes);
  }

  async #inflate(bytes: Buffer): Promise<void> {
    const onMessage = this.#onMessage;
    this.#onMessage = undefined;
    const message = await decompressMessage(bytes, this.#encoding, this.bytesMax).catch(
      toRequestError,
    );
    const isServed = Buffer.isBuffer(message) && !this.#isStopped;
    this.#reservation?.resize(isServed ? message.length : 0);
    onMessage?.(this.#isStopped ? undefined : message);
  }

  #deliver(message: Buffer | MokvError | undefined): void {
    const onMessage = this.#onMessage;
    this.#onMessage = undefined;
    onMessage?.(message);
  }

  /** Discards buffered data. A message that is already being handled keeps its reservation. */
  #drop(): void {
    if (this.#onMessage !== undefined) this.#reservation?.[Symbol.dispose]();
    this.#backlog?.[Symbol.dispose]();
    this.#early = undefined;
    this.#earlyBytes = 0;
    this.#frames.clear();
  }
}

/** Converts an error to a MokvError. Other error types are assumed to be decoding failures. */
export function toRequestError(error: unknown): MokvError {
  if (error instanceof MokvError) return error;
  return new MokvError('INTERNAL', 'cannot decode the request', { cause: error });
}

function messageCountError(): MokvError {
  return new MokvError('UNIMPLEMENTED', 'this method expects exactly one message');
}

function truncatedError(): MokvError {
  return new MokvError('INTERNAL', 'the last message is truncated');
}
