import { statusOf } from '../../../api/status-of-error.ts';
import { within } from '../../../shared/async/within.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Reader } from '../../memory/pinned-views.ts';
import { pacing } from '../../pacer/pacer.ts';
import { sizes } from '../memory/call-memory.ts';
import type { Reservation, Share } from '../memory/memory-queue.ts';
import type { Transfer } from '../memory/stall-detector.ts';
import type { TransportCall } from './transport-call.ts';

const limits = {
  /** Bytes that the caller has not read yet. One message more may be written. */
  unreadBytesMax: 256 * 1024,
  /** A caller that reads nothing for this long has stalled, even if nobody waits for its memory. */
  idleMsMax: 30_000,
  idlePollMs: 1000,
  /** When views pin too much, calls that have read nothing for this long are cancelled first. */
  stalledReaderMs: 500,
  /** What a waiting response takes beside its bytes, about. */
  responseBytes: 256,
  /** Room that is not used within this time goes to others. */
  unusedMs: 500,
} as const;

/** The part of a streaming call that a ResponseStream needs. */
interface StreamingCall<Response> {
  readonly cancelled: boolean;
  readonly transport: Transfer & Pick<TransportCall, 'memory' | 'responseCopies' | 'cutOff'>;
  sendHead(): void;
  write(response: Response, read: () => void): void;
  once(event: 'cancelled' | 'breakOff', listener: () => void): unknown;
}

/** The responses of a streaming call, written no faster than the caller reads them. */
export class ResponseStream<Response> {
  readonly #call: StreamingCall<Response>;
  readonly #cancelled: Promise<void>;
  #unreadBytes = 0;
  #unreadResponses = 0;
  /** The memory of the unread responses, and that which `room` has reserved for the next one. */
  #unread: Reservation | undefined;
  #next: Reservation | undefined;
  #read: PromiseWithResolvers<true> | undefined;
  #room: Promise<void> | undefined;

  constructor(call: StreamingCall<Response>) {
    this.#call = call;
    this.#cancelled = new Promise((resolve) => call.once('cancelled', resolve));
    void this.#cancelled.then(() => {
      this.#wake();
      this.#next?.[Symbol.dispose]();
    });
  }

  /** Whether the caller has disconnected or its deadline has passed. Nothing that is written arrives then. */
  get cancelled(): boolean {
    return this.#call.cancelled;
  }

  /** The call as the holder of a view of the store. */
  get reader(): Reader {
    return {
      cancel: (error) => this.#call.transport.cutOff(statusOf(error)),
      isStalled: () => (this.#unread?.idleMs ?? 0) >= limits.stalledReaderMs,
    };
  }

  /**
   * Resolves when `cancelled` becomes true. A call that waits for that has begun, and says so: the clients of some
   * languages give their program the stream only when its headers have arrived.
   */
  whenCancelled(): Promise<void> {
    this.#call.sendHead();
    return this.#cancelled;
  }

  /** Calls the listener before the server ends an endless call. One last response arrives if no other is under way. */
  beforeBreakOff(listener: () => void): void {
    this.#call.once('breakOff', listener);
  }

  /** Whether the caller has read enough for the next write. While memory is scarce, that is nearly all. */
  get isReady(): boolean {
    if (this.#unreadBytes >= limits.unreadBytesMax) return false;
    return this.#unreadBytes <= pacing.smallBytesMax || this.#unread?.share.hasRoom(0) !== false;
  }

  /** Whether responses wait for the caller, and it has read nothing for 30 seconds. */
  isStalled(): boolean {
    return (this.#unread?.idleMs ?? 0) >= limits.idleMsMax;
  }

  /** @returns whether the caller keeps up: when false, await `drained` before the next write. */
  write(response: Response, sizeBytes: number): boolean {
    const { transport } = this.#call;
    const huge =
      sizeBytes > sizes.largeBytesMax
        ? transport.memory.forResponse(sizeBytes).take(sizeBytes).dependOn(transport)
        : undefined;
    this.#takeRoom();
    this.#count(sizeBytes, 1);
    this.#call.write(response, () => {
      huge?.[Symbol.dispose]();
      this.#count(-sizeBytes, -1);
      this.#wake();
    });
    return this.isReady;
  }

  /**
   * Resolves when the caller has read enough or has disconnected. Rejects with RESOURCE_EXHAUSTED if it reads nothing
   * for 30 seconds.
   */
  async drained(): Promise<void> {
    while (!this.cancelled && !this.isReady) {
      if ((await within(limits.idlePollMs, this.#nextRead())) || !this.isStalled()) continue;
      const seconds = limits.idleMsMax / 1000;
      throw new MokvError('RESOURCE_EXHAUSTED', `the caller read nothing for ${seconds} s`);
    }
  }

  /**
   * In place of `drained`, for a call that may wait for its caller for ever. It also waits for the memory of a response
   * of this size. Undefined while the call may write.
   */
  room(bytes = 0): Promise<void> | undefined {
    if (this.cancelled || (this.isReady && this.#hasMemory(bytes))) return undefined;
    this.#room ??= this.#untilRoom(bytes).finally(() => {
      this.#room = undefined;
    });
    return this.#room;
  }

  async #untilRoom(bytes: number): Promise<void> {
    while (!this.cancelled && !this.isReady) await this.#nextRead();
    if (this.cancelled || bytes <= sizes.freeBytes) return;
    this.#takeRoom();
    const next = this.#shareFor(bytes).reserve(bytes * this.#call.transport.responseCopies);
    this.#next = next;
    await next.turn;
    setTimeout(() => next[Symbol.dispose](), limits.unusedMs).unref();
  }

  #hasMemory(bytes: number): boolean {
    return bytes <= sizes.freeBytes || this.#takeRoom() || this.#shareFor(bytes).hasRoom(bytes);
  }

  /** Returns whether `room` had been granted some. */
  #takeRoom(): boolean {
    const next = this.#next;
    if (next === undefined || next.turn !== undefined) return false;
    const isHeld = next.bytes > 0;
    next[Symbol.dispose]();
    this.#next = undefined;
    return isHeld;
  }

  #count(bytes: number, responses: number): void {
    this.#unreadBytes += bytes;
    this.#unreadResponses += responses;
    const heldBytes = this.#unreadBytes + this.#unreadResponses * limits.responseBytes;
    const share = heldBytes > sizes.freeBytes ? this.#shareFor(heldBytes) : undefined;
    const { transport } = this.#call;
    if (this.#unread?.share !== share) {
      this.#unread?.[Symbol.dispose]();
      this.#unread = share?.take(0).dependOn(transport);
    }
    // More than the part of a connection is a huge response, or values that a pipeline has not copied from the store yet.
    if (share)
      this.#unread?.resize(
        Math.min(heldBytes * transport.responseCopies, Math.ceil(share.queue.capacity / 2)),
      );
  }

  #shareFor(bytes: number): Share {
    return this.#call.transport.memory.forResponse(Math.min(bytes, sizes.largeBytesMax));
  }

  /** Resolves as soon as the caller reads something or disconnects. */
  #nextRead(): Promise<true> {
    this.#read ??= Promise.withResolvers();
    return this.#read.promise;
  }

  #wake(): void {
    this.#read?.resolve(true);
    this.#read = undefined;
  }
}
