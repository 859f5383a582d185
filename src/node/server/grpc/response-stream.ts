import { MokvError } from '../../../shared/errors.ts';
import type { UserMemory } from './per-user-limits.ts';

const limits = {
  /** Bytes that the caller has not read yet. One message more may be written. */
  unreadBytesMax: 256 * 1024,
  stalledMs: 30_000,
} as const;

/** The part of a streaming call that a ResponseStream needs. */
interface StreamingCall<Response> {
  readonly cancelled: boolean;
  readonly memory: UserMemory;
  sendHead(): void;
  write(response: Response, read: () => void): boolean;
  once(event: 'cancelled' | 'breakOff', listener: () => void): unknown;
}

/** The responses of a streaming call, written no faster than the caller reads them. */
export class ResponseStream<Response> {
  readonly #call: StreamingCall<Response>;
  readonly #stalledMs: number;
  readonly #cancelled: Promise<void>;
  #unreadBytes = 0;
  #readMore: (() => void) | undefined;

  constructor(call: StreamingCall<Response>, stalledMs: number = limits.stalledMs) {
    this.#call = call;
    this.#stalledMs = stalledMs;
    this.#cancelled = new Promise((resolve) => call.once('cancelled', resolve));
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
      await this.#progress();
    }
  }

  async #progress(): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const stalled = new Promise<never>((_, reject) => {
      timer = setTimeout(() => {
        const seconds = this.#stalledMs / 1000;
        reject(new MokvError('RESOURCE_EXHAUSTED', `the caller read nothing for ${seconds} s`));
      }, this.#stalledMs);
    });
    const read = new Promise<void>((resolve) => {
      this.#readMore = resolve;
    });
    try {
      await Promise.race([read, this.#cancelled, stalled]);
    } finally {
      clearTimeout(timer);
      this.#readMore = undefined;
    }
  }
}
