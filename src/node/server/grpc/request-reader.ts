import { prefixBytes } from '../../../api/message-frame.ts';
import { MokvError } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import type { ServerStream, StreamReader } from '../../http2/server-stream.ts';
import { type ConnectionMemory, sizes, stalledRequest } from '../memory/call-memory.ts';
import type { Reservation } from '../memory/memory-queue.ts';
import type { Transfer } from '../memory/stall-detector.ts';
import { copyOf, decompressed, type Frame, FrameReader } from './message-frames.ts';

/** What a piece takes in memory beside its bytes, about. */
const pieceBytes = 128;

/**
 * Reads the messages that the caller of one call sends. A message reserves memory as soon as its prefix tells its size.
 * When that is granted, the caller may send all of it. So whatever has begun to arrive in earnest can be finished.
 */
export class RequestReader implements StreamReader, Transfer {
  movedBytes = 0;
  /** The largest message, before and after decompression. */
  readonly bytesMax: number;
  readonly #stream: Pick<ServerStream, 'read'>;
  readonly #encoding: string | undefined;
  readonly #memory: ConnectionMemory;
  readonly #callerLeft: () => void;
  readonly #frames: FrameReader;
  /** Who waits for the next message. Undefined stands for the end of the requests. */
  #wanted: ((message: Buffer | MokvError | undefined) => void) | undefined;
  /** The memory of the message that is arriving or being served, unless that is tiny. */
  #reservation: Reservation | undefined;
  /** Whether the caller was asked for all of the next message. */
  #isAsked = false;
  /** What has arrived before it was asked for, behind what `#frames` has. */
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
      // A part of what the socket has read would keep all of that in memory.
      this.#early.push(copyOf(bytes));
      this.#earlyBytes += bytes.length + pieceBytes;
    } else this.#frames.push(bytes);
    this.#advance();
  }

  /** Takes a whole message that may have reserved its memory already. */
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

  /** Gives this error to whoever waits for a message. */
  fail(error: MokvError): void {
    this.#failure = error;
    this.#drop();
    this.#hand(error);
  }

  /** Drops what arrives from now on. */
  stop(): void {
    this.#isStopped = true;
    this.#drop();
    this.#hand(undefined);
  }

  /** Hands over the memory of the message that is being served. */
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

  /** @throws like FrameReader.take */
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

  /** Passes early pieces on until `#frames` has so many bytes. */
  #feed(bytes: number): void {
    while (this.#early !== undefined && this.#frames.heldBytes < bytes) {
      const piece = this.#early.shift();
      invariant(piece !== undefined, 'a list of early pieces is not empty');
      if (this.#early.length === 0) this.#early = undefined;
      this.#earlyBytes -= piece.length + pieceBytes;
      this.#frames.push(piece);
    }
  }

  /** Lets the caller send the next message, unless that must wait for memory. */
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

  /** @throws RESOURCE_EXHAUSTED */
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

  /** A message that is being served keeps its memory. */
  #drop(): void {
    if (this.#wanted !== undefined) this.#reservation?.[Symbol.dispose]();
    this.#backlog?.[Symbol.dispose]();
    this.#early = undefined;
    this.#earlyBytes = 0;
    this.#frames.clear();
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
