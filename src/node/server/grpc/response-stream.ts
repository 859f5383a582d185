import { MokvError } from '../../../shared/errors.ts';
import { poll } from '../../../shared/poll.ts';
import { within } from '../../../shared/within.ts';
import type { UserMemory } from './per-user-limits.ts';

const limits = {
  /** Bytes that the caller has not read yet. One message more may be written. */
  unreadBytesMax: 256 * 1024,
  stalledMs: 30_000,
  /** How often a call looks whether the other calls of its user have made room. */
  lookMs: 50,
} as const;

/** The part of a streaming call that a ResponseStream needs. */
interface StreamingCall<Response> {
  readonly cancelled: boolean;
  readonly memory: UserMemory;
  sendHead(): void;
  stalledMs(): number;
  write(response: Response, read: () => void): void;
  once(event: 'cancelled' | 'breakOff', listener: () => void): unknown;
}

/** The responses of a streaming call, written no faster than the caller reads them. */
export class ResponseStream<Response> {
  readonly #call: StreamingCall<Response>;
  readonly #stalledMs: number;
  readonly #cancelled: Promise<void>;
  #unreadBytes = 0;
  #readMore: (() => void) | undefined;
  #room: Promise<void> | undefined;

  constructor(call: StreamingCall<Response>, stalledMs: number = limits.stalledMs) {
    this.#call = call;
    this.#stalledMs = stalledMs;
    this.#cancelled = new Promise((resolve) => call.once('cancelled', resolve));
    void this.#cancelled.then(() => this.#readMore?.());
  }

  /** Whether the caller has disconnected or its deadline has passed. Nothing that is written arrives then. */
  get cancelled(): boolean {
    return this.#call.cancelled;
  }

  /** The memory that all calls of this user take together. */
  get memory(): UserMemory {
    return this.#call.memory;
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

  /** Whether the caller has read enough for the next write. */
  get isReady(): boolean {
    return this.#unreadBytes < limits.unreadBytesMax;
  }

  /** Whether responses wait for the caller, and it has read nothing for 30 seconds since this was first asked. */
  isStalled(): boolean {
    return this.#call.stalledMs() >= this.#stalledMs;
  }

  /** @returns whether the caller keeps up: when false, await `drained` before the next write. */
  write(response: Response, sizeBytes: number): boolean {
    this.#unreadBytes += sizeBytes;
    this.memory.unreadBytes += sizeBytes;
    this.#call.write(response, () => {
      this.#unreadBytes -= sizeBytes;
      this.memory.unreadBytes -= sizeBytes;
      this.#readMore?.();
    });
    return this.isReady;
  }

  /**
   * Resolves when the caller has read enough or has disconnected. Rejects with RESOURCE_EXHAUSTED if it reads nothing
   * for 30 seconds.
   */
  async drained(): Promise<void> {
    while (!this.cancelled && !this.isReady) {
      if (await this.#readsWithin(this.#stalledMs)) continue;
      const seconds = this.#stalledMs / 1000;
      throw new MokvError('RESOURCE_EXHAUSTED', `the caller read nothing for ${seconds} s`);
    }
  }

  /**
   * In place of `drained`, for a call that may wait for its caller for ever. Undefined while it may write. Rejects with
   * RESOURCE_EXHAUSTED only if too much has waited for the other calls of its user for 30 seconds.
   */
  room(): Promise<void> | undefined {
    if (this.cancelled || (this.isReady && this.memory.makeRoom())) return undefined;
    this.#room ??= this.#untilRoom().finally(() => {
      this.#room = undefined;
    });
    return this.#room;
  }

  async #untilRoom(): Promise<void> {
    const { memory } = this;
    while (!this.cancelled && !this.isReady) await this.#readsWithin(this.#stalledMs);
    const hasRoom = (): true | undefined => this.cancelled || memory.makeRoom() || undefined;
    if (await poll(this.#stalledMs, hasRoom, limits.lookMs)) return;
    const message = `${memory.unreadBytes} bytes of this user's calls wait for somebody to read`;
    throw new MokvError('RESOURCE_EXHAUSTED', message);
  }

  /** Resolves with true as soon as the caller reads something or disconnects. */
  async #readsWithin(ms: number): Promise<true | undefined> {
    const read = new Promise<true>((resolve) => {
      this.#readMore = () => resolve(true);
    });
    const hasRead = await within(ms, read);
    this.#readMore = undefined;
    return hasRead;
  }
}
