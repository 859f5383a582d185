import { MokvError } from '../../../shared/errors.ts';
import { clientCosts } from '../../memory/budget.ts';
import { clientOvershoot, type MemoryPool } from '../../memory/pool.ts';
import { UserSemaphore } from './user-semaphore.ts';

/**
 * Each kind is admitted up to this multiple of the clients' limit. Watches are rejected first, so that no number of
 * them costs a lease or locks an operator out.
 */
const levels = { watch: 1, keepAlive: (1 + clientOvershoot) / 2, connection: clientOvershoot };

/** A call that lasts as long as its caller likes. Whatever waits for changes, such as a lock, counts as a watch. */
export type LastingKind = 'watch' | 'keepAlive';

export interface WatchLimits {
  readonly watchesPerUserMax: number;
  readonly watchesMax: number;
}

/** Connections that yield their slot and their memory to other clients. */
export interface Evictable {
  readonly size: number;
  /** Those that were evicted, and still hold their memory for a moment. */
  readonly closing: number;
  /** Closes one of them, of this address if it is given. Returns false if none can be closed. */
  evictOne(address?: string): boolean;
}

/** Admits and counts what clients keep open: connections, long-lived streams and watches. */
export class ClientMemory {
  /** The unauthenticated connections. Undefined until the node serves clients. */
  evictable: Evictable | undefined;
  connections = 0;
  streams = 0;
  watches = 0;
  /** The streams and watches for which there was no memory. */
  rejections = 0;
  readonly limits: WatchLimits;
  readonly #pool: MemoryPool;
  readonly #watchSlots: UserSemaphore;
  /** The least that the clients have used since the last watch was admitted, up to their limit at that time. */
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

  /** How many more connections fit. The listener rejects others. */
  get freeConnections(): number {
    const freeBytes = this.#limitFor('connection') - this.#pool.used.clients;
    return Math.floor(freeBytes / clientCosts.connectionBytes);
  }

  countConnection(change: 1 | -1): void {
    this.connections += change;
    this.#report();
  }

  /** Counts a long-lived stream until `removeStream`. @throws RESOURCE_EXHAUSTED */
  addStream(kind: LastingKind): void {
    this.#checkRoom(kind);
    this.streams += 1;
    this.#report();
  }

  removeStream(): void {
    this.streams -= 1;
    this.#report();
  }

  /** Counts a watch, or a call that waits for a lock, until the result is disposed of. @throws RESOURCE_EXHAUSTED */
  addWatch(user: string): Disposable {
    this.#checkRoom('watch');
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

  /** Unlike connections, streams and watches are objects on V8's heap. */
  get #heapBytes(): number {
    return this.streams * clientCosts.streamBytes + this.watches * clientCosts.watchBytes;
  }

  /** A growing store lowers the limit below the watches that are open. The other kinds keep their margin above those. */
  #limitFor(kind: keyof typeof levels): number {
    const bytes = this.#pool.limitOf('clients');
    return kind === 'watch' ? bytes : levels[kind] * Math.max(bytes, this.#admittedBytes);
  }

  #report(): void {
    const bytes = this.connections * clientCosts.connectionBytes + this.#heapBytes;
    this.#pool.used.clients = bytes;
    this.#admittedBytes = Math.min(this.#admittedBytes, bytes);
  }

  /** Evictable connections do not count, and one is closed if the memory is full. */
  #checkRoom(kind: LastingKind): void {
    const pool = this.#pool;
    const { size = 0, closing = 0 } = this.evictable ?? {};
    const evictableBytes = (size + closing) * clientCosts.connectionBytes;
    const fits =
      pool.used.clients - evictableBytes < this.#limitFor(kind) &&
      this.#heapBytes < levels[kind] * pool.clientHeapBytesMax;
    if (fits && (this.freeConnections + closing >= 0 || this.evictable?.evictOne())) return;
    this.rejections += 1;
    throw new MokvError(
      'RESOURCE_EXHAUSTED',
      'connections, watches and keep-alives take all memory that this node has for them',
      { hint: 'close some, ask another server, shrink the store, or raise memory-max' },
    );
  }
}
