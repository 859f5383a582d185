import { prefixBytes } from '../../../api/message-frame.ts';
import { MokvError } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import type { ServerStream, StreamReader } from '../../http2/server-stream.ts';
import { type ConnectionMemory, sizes, stalledRequest } from '../memory/call-memory.ts';
import type { Reservation } from '../memory/memory-queue.ts';
import type { Transfer } from '../memory/stall-detector.ts';
import { copyOf, decompressed, type Frame, FrameReader } from './message-frames.ts';

/** Approximate memory overhead per buffered chunk. */
const pieceBytes = 128;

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
  readonly #callerLeft: () => void;
  readonly #frames: FrameReader;
  /** Callback for the next message. Called with undefined at the end of the stream. */
  #wanted: ((message: Buffer | MokvError | undefined) => void) | undefined;
  /** The reservation for the message being received or handled. Tiny messages need none. */
  #reservation: Reservation | undefined;
  /** Whether the flow-control window has been opened for the whole next message. */
  #isAsked = false;
  /** Chunks that arrived before they were requested. They follow the data in `#frames`. */
  #early: Buffer[] | undefined;
  #earlyBytes = 0;
  #backlog: Reservation | undefined;
  #isSingle = false;
  #hasEnded = false;
  #isStopped = false;
  #failure: MokvError | undefined;

  /** `encoding` is the grpc-encoding of the call. */
  constructor(
    stream: Pick<ServerStream, 'read'>,
    { encoding, bytesMax }: { readonly encoding: string | undefined; readonly bytesMax: number },
    memory: ConnectionMemory,
    callerLeft: () => void,
  ) {
    this.#stream = stream;
    this.#encoding = encoding;
    this.bytesMax = bytesMax;
    this.#frames = new FrameReader(bytesMax);
    this.#memory = memory;
    this.#callerLeft = callerLeft;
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
    const isEarly = this.#wanted === undefined || this.#reservation?.turn !== undefined;
    if (isEarly || this.#early !== undefined) {
      this.#early ??= [];
      // Copy, because a slice would pin the socket's entire read buffer.
      this.#early.push(copyOf(bytes));
      this.#earlyBytes += bytes.length + pieceBytes;
    } else this.#frames.push(bytes);
    this.#advance();
  }

  /** Receives a complete message, along with its memory reservation if it already has one. */
  receivedWith(frame: Buffer, reservation: Reservation | undefined): void {
    if (this.#wanted !== undefined && reservation?.turn === undefined) {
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
    this.#callerLeft();
  }

  giveUp(): void {
    this.fail(stalledRequest());
  }

  /** Fails the pending read and all later reads with this error. */
  fail(error: MokvError): void {
    this.#failure = error;
    this.#drop();
    this.#hand(error);
  }

  /** Stops reading and discards any further data. */
  stop(): void {
    this.#isStopped = true;
    this.#drop();
    this.#hand(undefined);
  }

  /** Transfers the current message's memory reservation to the caller. */
  takeReservation(): Reservation | undefined {
    if (this.#wanted !== undefined) return undefined;
    const reservation = this.#reservation;
    this.#reservation = undefined;
    return reservation;
  }

  /** See TransportCall.nextMessage. */
  nextMessage(): Promise<Buffer | MokvError | undefined> {
    this.takeReservation()?.[Symbol.dispose]();
    if (this.#isStopped || this.#failure !== undefined) return Promise.resolve(this.#failure);
    return new Promise((resolve) => {
      this.#wanted = resolve;
      this.#advance();
    });
  }

  /** See TransportCall.onlyMessage. It must be called before anything arrives. */
  onlyMessage(done: (message: Buffer | MokvError) => void): void {
    this.#isSingle = true;
    this.#wanted = (message) => {
      if (!this.#isStopped) done(message ?? notOneMessage());
    };
  }

  #advance(): void {
    let frame: Frame | undefined;
    try {
      frame = this.#wanted && this.#nextFrame();
      this.#countBacklog();
    } catch (error) {
      this.fail(errorOf(error));
      return;
    }
    if (frame?.isCompressed) void this.#inflate(frame.bytes);
    else if (frame !== undefined) this.#hand(frame.bytes);
    else if (this.#hasEnded && this.#wanted && this.#reservation?.turn === undefined) {
      if (this.#frames.isEmpty) this.#hand(undefined);
      else this.fail(cutOff());
    }
  }

  /** Returns the next complete message, if any. Throws the same errors as `FrameReader.take`. */
  #nextFrame(): Frame | undefined {
    const frames = this.#frames;
    this.#feed(prefixBytes);
    const frameBytes = frames.nextBytes;
    if (frameBytes === undefined || !(this.#isAsked || this.#ask(frameBytes))) return undefined;
    this.#feed(frameBytes);
    if (this.#isSingle && (frames.heldBytes > frameBytes || this.#early)) throw notOneMessage();
    if (frames.heldBytes < frameBytes || (this.#isSingle && !this.#hasEnded)) return undefined;
    this.#isAsked = false;
    this.#reservation?.dependOn(undefined);
    return frames.take();
  }

  /** Moves early chunks into `#frames` until it holds at least `bytes`. */
  #feed(bytes: number): void {
    while (this.#early !== undefined && this.#frames.heldBytes < bytes) {
      const piece = this.#early.shift();
      invariant(piece !== undefined, 'the early chunk list must not be empty');
      if (this.#early.length === 0) this.#early = undefined;
      this.#earlyBytes -= piece.length + pieceBytes;
      this.#frames.push(piece);
    }
  }

  /** Opens the flow-control window for the next message. Returns false if it must wait for memory. */
  #ask(frameBytes: number): boolean {
    const bytes = this.#frames.contentBytesMax;
    if (this.#reservation === undefined && bytes > sizes.freeBytes) {
      this.#reservation = this.#memory.forRequest(bytes).reserve(bytes);
      void this.#reservation.turn?.then(() => this.#advance());
    }
    if (this.#reservation?.turn !== undefined) return false;
    this.#reservation?.dependOn(this);
    this.#isAsked = true;
    this.#stream.read(frameBytes);
    return true;
  }

  /** Charges the connection for buffered bytes that have no memory reservation yet. @throws RESOURCE_EXHAUSTED */
  #countBacklog(): void {
    const bytes = this.#isAsked ? 0 : this.#frames.heldBytes + this.#earlyBytes;
    if (bytes > 0) this.#frames.shrink();
    const more = bytes - (this.#backlog?.bytes ?? 0);
    if (more > 0 && bytes > sizes.freeBytes)
      this.#backlog = this.#memory.addBacklog(more, this.#backlog);
    else this.#backlog?.resize(bytes);
  }

  async #inflate(bytes: Buffer): Promise<void> {
    const wanted = this.#wanted;
    this.#wanted = undefined;
    const message = await decompressed(bytes, this.#encoding, this.bytesMax).catch(errorOf);
    const isServed = Buffer.isBuffer(message) && !this.#isStopped;
    this.#reservation?.resize(isServed ? message.length : 0);
    wanted?.(this.#isStopped ? undefined : message);
  }

  #hand(message: Buffer | MokvError | undefined): void {
    const wanted = this.#wanted;
    this.#wanted = undefined;
    wanted?.(message);
  }

  /** Discards buffered data. A message that is already being handled keeps its reservation. */
  #drop(): void {
    if (this.#wanted !== undefined) this.#reservation?.[Symbol.dispose]();
    this.#backlog?.[Symbol.dispose]();
    this.#early = undefined;
    this.#earlyBytes = 0;
    this.#frames.clear();
  }
}

/** Converts an error to a MokvError. Other error types are assumed to be decoding failures. */
export function errorOf(error: unknown): MokvError {
  if (error instanceof MokvError) return error;
  return new MokvError('INTERNAL', 'cannot decode the request', { cause: error });
}

function notOneMessage(): MokvError {
  return new MokvError('UNIMPLEMENTED', 'this method expects exactly one message');
}

function cutOff(): MokvError {
  return new MokvError('INTERNAL', 'the last message is truncated');
}
