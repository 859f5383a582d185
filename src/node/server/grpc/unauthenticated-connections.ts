import type { Socket } from 'node:net';
import type { ConnectionScheduler } from '../../runtime/pacer/connection-scheduler.ts';
import type { Evictable } from '../memory/client-memory.ts';
import type { Reservation } from '../memory/memory-queue.ts';

const limits = {
  /**
   * Total memory for in-flight calls and buffers on unauthenticated connections. Enough for about 7,000 concurrent
   * logins.
   */
  busyBytesMax: 64 * 1024 * 1024,
  /**
   * The fraction of the node's budget for call overhead and buffered input that unauthenticated connections may use.
   * The rest is left for authenticated calls.
   */
  backlogShareMax: 1 / 4,
  /** A new connection is not evicted for this long, so that it can present its credential. */
  evictionAgeMsMin: 1000,
  /**
   * Maximum socket reads scheduled at a time for throttled connections, i.e. those that have caused too much work
   * without authenticating. Further reads wait in a separate queue, so that they do not delay authenticated calls.
   */
  throttledReadsMax: 4,
} as const;

export const { busyBytesMax } = limits;

export interface TrackedConnection {
  readonly address: string;
  readonly sinceMs: number;
  /** Approximate memory used by the connection's in-flight calls and buffers. */
  readonly busyBytes: number;
  /** Closes the connection and stops tracking it. */
  evict(): void;
}

/**
 * Tracks connections that have presented neither a certificate nor a valid token. Idle ones stay open until their slot
 * or memory is needed. Eviction picks the oldest connection from the address with the most connections.
 */
export class UnauthenticatedConnections implements Evictable {
  closing = 0;
  readonly #scheduler: Pick<ConnectionScheduler, 'later'>;
  readonly #evictable = new ByAddress();
  readonly #busy = new ByAddress();
  readonly #busyBytesOf = new Map<TrackedConnection, number>();
  readonly #memory: Reservation;
  readonly #throttledReads: (() => void)[] = [];
  #scheduledReads = 0;

  constructor(scheduler: Pick<ConnectionScheduler, 'later'>, memory: Reservation) {
    this.#scheduler = scheduler;
    this.#memory = memory;
  }

  get size(): number {
    return this.#evictable.size;
  }

  /**
   * Makes a connection eligible for eviction. Do not add connections that were accepted over the connection limit,
   * because evicting them would not free a slot.
   */
  addEvictable(connection: TrackedConnection): void {
    this.#evictable.add(connection);
  }

  remove(connection: TrackedConnection): void {
    this.#evictable.delete(connection);
    this.#count(connection, 0);
  }

  countClosing(evicted: Socket): void {
    this.closing += 1;
    evicted.once('close', () => {
      this.closing -= 1;
    });
  }

  evictOne(address?: string): boolean {
    const oldest = this.#evictable.oldest(address);
    if (oldest === undefined || performance.now() - oldest.sinceMs < limits.evictionAgeMsMin)
      return false;
    oldest.evict();
    return true;
  }

  /**
   * Updates a connection's memory usage. If the total exceeds the limit, evicts the connections that have been busy
   * longest, so that unfinished requests cannot block all logins.
   */
  updateMemory(connection: TrackedConnection): void {
    this.#count(connection, connection.busyBytes);
    const backlogBytes = limits.backlogShareMax * this.#memory.share.queue.capacity;
    while (this.#memory.bytes > Math.min(limits.busyBytesMax, backlogBytes)) {
      const oldest = this.#busy.oldest();
      if (oldest === undefined) return;
      const { busyBytes } = oldest;
      // If the connection uses less memory than last recorded, e.g. because its calls finished, update the total and
      // check again before evicting it.
      if (busyBytes < (this.#busyBytesOf.get(oldest) ?? 0)) this.#count(oldest, busyBytes);
      else oldest.evict();
    }
  }

  scheduleRead(read: () => void, isThrottled: boolean): void {
    if (!isThrottled) this.#scheduler.later(read);
    else if (this.#scheduledReads >= limits.throttledReadsMax) this.#throttledReads.push(read);
    else {
      this.#scheduledReads += 1;
      this.#scheduler.later(() => {
        this.#scheduledReads -= 1;
        const next = this.#throttledReads.shift();
        if (next !== undefined) this.scheduleRead(next, true);
        read();
      });
    }
  }

  #count(connection: TrackedConnection, bytes: number): void {
    const countedBytes = this.#busyBytesOf.get(connection) ?? 0;
    if (bytes === countedBytes) return;
    this.#memory.resize(this.#memory.bytes + bytes - countedBytes);
    if (bytes > 0) {
      this.#busyBytesOf.set(connection, bytes);
      this.#busy.add(connection);
    } else {
      this.#busyBytesOf.delete(connection);
      this.#busy.delete(connection);
    }
  }
}

/** A set of connections, grouped by their address in insertion order. */
class ByAddress {
  size = 0;
  readonly #groups = new Map<string, Set<TrackedConnection>>();

  add(connection: TrackedConnection): void {
    const group = this.#groups.get(connection.address) ?? new Set();
    if (group.has(connection)) return;
    this.#groups.set(connection.address, group.add(connection));
    this.size += 1;
  }

  delete(connection: TrackedConnection): void {
    const group = this.#groups.get(connection.address);
    if (!group?.delete(connection)) return;
    if (group.size === 0) this.#groups.delete(connection.address);
    this.size -= 1;
  }

  /** The oldest connection from this address or, by default, from the address with the most connections. */
  oldest(address?: string): TrackedConnection | undefined {
    const [oldest] = (address === undefined ? this.#largest() : this.#groups.get(address)) ?? [];
    return oldest;
  }

  #largest(): Set<TrackedConnection> | undefined {
    let largest: Set<TrackedConnection> | undefined;
    for (const group of this.#groups.values()) {
      if (group.size > (largest?.size ?? 0)) largest = group;
    }
    return largest;
  }
}
