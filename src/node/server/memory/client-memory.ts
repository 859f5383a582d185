import { overloadError } from '../../../shared/cluster/leader-errors.ts';
import { clientCosts } from '../../runtime/memory/budget.ts';
import { clientOvershoot, type MemoryPool } from '../../runtime/memory/pool.ts';
import { UserSemaphore } from './user-semaphore.ts';

/**
 * Admission thresholds, as multiples of the client memory limit. Watches are rejected first, so they can never starve
 * lease keep-alives or prevent an operator from connecting.
 */
const levels = { watch: 1, keepAlive: (1 + clientOvershoot) / 2, connection: clientOvershoot };

/** Kinds of long-lived stream. Any call that waits for changes, such as a lock, counts as a watch. */
export type LongLivedKind = 'watch' | 'keepAlive';

export interface WatchLimits {
  readonly watchesPerUserMax: number;
  readonly watchesMax: number;
}

/** Connections that can be evicted to free a slot and memory for other clients. */
export interface Evictable {
  readonly size: number;
  /** Number of evicted connections that have not released their memory yet. */
  readonly closing: number;
  /** Closes one connection, from `address` if given. Returns false if none can be closed. */
  evictOne(address?: string): boolean;
}

/**
 * Admission control and accounting for connections, long-lived streams and watches. They share one memory limit,
 * because on a low-memory node, separate limits would be too small for workloads that mostly use one of the three.
 */
export class ClientMemory {
  /** The unauthenticated connections. Undefined until the node serves clients. */
  evictable: Evictable | undefined;
  connections = 0;
  streams = 0;
  watches = 0;
  /** Number of streams and watches rejected for lack of memory. */
  rejections = 0;
  readonly limits: WatchLimits;
  readonly #pool: MemoryPool;
  readonly #watchSlots: UserSemaphore;
  /**
   * Client memory usage when the last watch was admitted, capped at the limit in effect at that time and lowered as
   * usage falls. If the limit later shrinks below this value, `#limitFor` uses this value instead, so that existing
   * watches do not lock out new connections and lease keep-alives.
   */
  #admittedBytes = 0;

  constructor(pool: MemoryPool, limits: WatchLimits) {
    this.#pool = pool;
    this.limits = limits;
    this.#watchSlots = new UserSemaphore({
      what: 'watches',
      perUserMax: limits.watchesPerUserMax,
      totalMax: limits.watchesMax,
      perUserKey: 'watches-per-user-max',
      totalKey: 'watches-max',
    });
  }

  /** How many more connections fit in memory. The listener rejects any beyond that. */
  get freeConnections(): number {
    const freeBytes = this.#limitFor('connection') - this.#pool.used.clients;
    return Math.floor(freeBytes / clientCosts.connectionBytes);
  }

  countConnection(change: 1 | -1): void {
    this.connections += change;
    this.#report();
  }

  /**
   * Accounts for a long-lived stream until `removeStream` is called.
   * @throws RESOURCE_EXHAUSTED if the client memory limit is reached
   */
  addStream(kind: LongLivedKind): void {
    this.#checkCapacity(kind);
    this.streams += 1;
    this.#report();
  }

  removeStream(): void {
    this.streams -= 1;
    this.#report();
  }

  /**
   * Accounts for a watch or lock waiter until the result is disposed.
   * @throws RESOURCE_EXHAUSTED if the memory or watch limit is reached
   */
  addWatch(user: string): Disposable {
    this.#checkCapacity('watch');
    const slot = this.#watchSlots.take(user);
    this.watches += 1;
    this.#report();
    this.#admittedBytes = Math.min(this.#pool.used.clients, this.#pool.limitOf('clients'));
    return {
      [Symbol.dispose]: () => {
        slot[Symbol.dispose]();
        this.watches -= 1;
        this.#report();
      },
    };
  }

  /** V8 heap memory used by clients. Only streams and watches count, because connection state is off-heap. */
  get #heapBytes(): number {
    return this.streams * clientCosts.streamBytes + this.watches * clientCosts.watchBytes;
  }

  /**
   * Returns the client memory usage, in bytes, at which a new watch, keep-alive stream or connection is rejected. The
   * client memory limit shrinks as the store grows, and can fall below what open watches already use. In that case, the
   * thresholds for keep-alives and connections are computed from that usage instead of the limit, so that they are
   * still admitted.
   */
  #limitFor(kind: keyof typeof levels): number {
    const bytes = this.#pool.limitOf('clients');
    return kind === 'watch' ? bytes : levels[kind] * Math.max(bytes, this.#admittedBytes);
  }

  #report(): void {
    const bytes = this.connections * clientCosts.connectionBytes + this.#heapBytes;
    this.#pool.used.clients = bytes;
    this.#admittedBytes = Math.min(this.#admittedBytes, bytes);
  }

  /**
   * Throws RESOURCE_EXHAUSTED if there is no memory for another stream or watch. Memory used by unauthenticated
   * connections counts as available: if memory is full, one of those connections is evicted.
   */
  #checkCapacity(kind: LongLivedKind): void {
    const pool = this.#pool;
    const { size = 0, closing = 0 } = this.evictable ?? {};
    const evictableBytes = (size + closing) * clientCosts.connectionBytes;
    const fits =
      pool.used.clients - evictableBytes < this.#limitFor(kind) &&
      this.#heapBytes < levels[kind] * pool.clientHeapBytesMax;
    if (fits && (this.freeConnections + closing >= 0 || this.evictable?.evictOne())) return;
    this.rejections += 1;
    throw overloadError(
      "connections, watches and keep-alives have reached this node's memory limit",
      'close some of them, use another server, shrink the store, or raise memory-max',
    );
  }
}
