import { toCallStatus } from '../../../api/error-status.ts';
import { within } from '../../../shared/async/within.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { Reader } from '../../runtime/memory/pinned-views.ts';
import { pacing } from '../../runtime/pacer/pacer.ts';
import type { Actor } from '../actor.ts';
import { sizes } from '../memory/call-memory.ts';
import type { Reservation, Share } from '../memory/memory-queue.ts';
import type { Transfer } from '../memory/stall-detector.ts';
import type { TransportCall } from './transport-call.ts';

export const limits = {
  /** High-water mark for bytes that the client has not read. May be exceeded by one message. */
  unreadBytesMax: 256 * 1024,
  /** A client that reads nothing for this long counts as stalled, even without memory pressure. */
  idleMsMax: 30_000,
  idlePollMs: 1000,
  /**
   * A client that has read nothing for this long counts as a stalled reader. Streaming reads use point-in-time views of
   * the store, which keep overwritten values in memory. When the views retain too much memory, stalled readers are
   * canceled first.
   */
  stalledReaderMs: 500,
  /** Approximate memory overhead per queued response. */
  responseBytes: 256,
  /** Memory reserved for the next response is released if it is not used within this time. */
  unusedMs: 500,
} as const;

/** The part of a streaming call that a ResponseStream needs. */
interface StreamingCall<Response> {
  readonly cancelled: boolean;
  readonly transport: Transfer & Pick<TransportCall, 'memory' | 'responseCopies' | 'cutOff'>;
  sendHead(): void;
  write(response: Response, read: () => void): void;
  once(event: 'cancelled' | 'terminate', listener: () => void): unknown;
}

/** Writes a streaming call's responses with backpressure. */
export class ResponseStream<Response> {
  readonly #call: StreamingCall<Response>;
  readonly #guard: Actor | undefined;
  readonly #cancelled: Promise<void>;
  #denial: unknown;
  #unreadBytes = 0;
  #unreadResponses = 0;
  /** Memory reserved for responses that the client has not read yet. */
  #unread: Reservation | undefined;
  /** Memory reserved by `waitForCapacity` for the next response. */
  #next: Reservation | undefined;
  #read: PromiseWithResolvers<true> | undefined;
  #capacityWait: Promise<void> | undefined;

  /** `guard` is checked before each response, and cancels the call if it throws. */
  constructor(call: StreamingCall<Response>, guard?: Actor) {
    this.#call = call;
    this.#guard = guard;
    this.#cancelled = new Promise((resolve) => call.once('cancelled', resolve));
    void this.#cancelled.then(() => {
      this.#wake();
      this.#next?.[Symbol.dispose]();
    });
  }

  /** Whether the client has disconnected or the deadline has passed. Later writes are discarded. */
  get cancelled(): boolean {
    return this.#call.cancelled;
  }

  /**
   * Adapts the call to the `Reader` interface, so that the call can be canceled if the point-in-time view that it reads
   * from keeps too much overwritten data in memory.
   */
  get reader(): Reader {
    return {
      cancel: (error) => this.#call.transport.cutOff(toCallStatus(error)),
      isStalled: () => (this.#unread?.idleMs ?? 0) >= limits.stalledReaderMs,
    };
  }

  /**
   * Resolves when `cancelled` becomes true. Also sends the response headers, because some client libraries do not
   * return the stream until they arrive.
   */
  whenCancelled(): Promise<void> {
    this.#call.sendHead();
    return this.#cancelled;
  }

  /**
   * Calls the listener before the server terminates an open-ended call. It can send one last response if no other is in
   * flight.
   */
  beforeTerminate(listener: () => void): void {
    this.#call.once('terminate', listener);
  }

  /**
   * Whether the client has read enough to allow another write. Under memory pressure it must have read almost
   * everything.
   */
  get isReady(): boolean {
    if (this.#unreadBytes >= limits.unreadBytesMax) return false;
    return (
      this.#unreadBytes <= pacing.smallBytesMax || this.#unread?.share.hasCapacity(0) !== false
    );
  }

  /** Whether responses are pending and the client has read nothing for 30 seconds. */
  isStalled(): boolean {
    return (this.#unread?.idleMs ?? 0) >= limits.idleMsMax;
  }

  /** Lets the access log and the audit log record why the guard canceled the call. */
  throwIfDenied(): void {
    if (this.#denial !== undefined) throw this.#denial;
  }

  /** @returns false if the client is falling behind; await `drained` before the next write. */
  write(response: Response, sizeBytes: number): boolean {
    const { transport } = this.#call;
    try {
      this.#guard?.reauthorize();
    } catch (error) {
      this.#denial = error;
      transport.cutOff(toCallStatus(error));
      return true;
    }
    const huge =
      sizeBytes > sizes.largeBytesMax
        ? transport.memory.forResponse(sizeBytes).take(sizeBytes).dependOn(transport)
        : undefined;
    this.#consumeReservation();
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
      throw new MokvError(
        'RESOURCE_EXHAUSTED',
        `the client has not read from the stream for ${seconds} s`,
      );
    }
  }

  /**
   * Like `drained`, but with no timeout, and also waits for memory for a response of size `bytes`. Returns undefined if
   * the call can write now.
   */
  waitForCapacity(bytes = 0): Promise<void> | undefined {
    if (this.cancelled || (this.isReady && this.#hasMemory(bytes))) return undefined;
    this.#capacityWait ??= this.#reserveNext(bytes).finally(() => {
      this.#capacityWait = undefined;
    });
    return this.#capacityWait;
  }

  async #reserveNext(bytes: number): Promise<void> {
    while (!this.cancelled && !this.isReady) await this.#nextRead();
    if (this.cancelled || bytes <= sizes.freeBytes) return;
    this.#consumeReservation();
    const next = this.#shareFor(bytes).reserve(bytes * this.#call.transport.responseCopies);
    this.#next = next;
    await next.granted;
    setTimeout(() => next[Symbol.dispose](), limits.unusedMs).unref();
  }

  #hasMemory(bytes: number): boolean {
    return (
      bytes <= sizes.freeBytes ||
      this.#consumeReservation() ||
      this.#shareFor(bytes).hasCapacity(bytes)
    );
  }

  /** Releases the reservation made by `waitForCapacity`. Returns whether it had been granted and was still held. */
  #consumeReservation(): boolean {
    const next = this.#next;
    if (next === undefined || next.granted !== undefined) return false;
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
    // Cap the reservation for unread responses at half of the response memory, the most that one connection may use.
    // Unread data above the cap is already accounted for elsewhere: a response over 4 MiB has its own reservation, and
    // values in Pipeline responses share their memory with the store.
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
