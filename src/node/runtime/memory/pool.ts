import type { Footprint } from '../../kv/footprint.ts';
import type { StateLimits } from '../../kv/state-limits.ts';
import {
  computeStoreBudget,
  type Floors,
  longLivedBytesOf,
  type MemoryBudget,
  storeBytesMin,
} from './budget.ts';

const limits = {
  /**
   * Memory reserved for the store, as a multiple of its current size. Without this margin, connections and watches
   * could shrink the store's memory limit enough to trigger the alarm for a store that is 80% full.
   */
  storeGrowth: 4 / 3,
  /** Fraction of the store's budget that connections and watches may never use, even when the store is empty. */
  storeShareMin: 1 / 3,
  /**
   * Fraction of unused memory that the Raft log, in-flight calls and store views may borrow. Less than 1 to allow for
   * allocator fragmentation.
   */
  lentShare: 3 / 4,
  /**
   * Fraction of the spare memory that the Raft log may borrow. A larger log needs fewer snapshots, each of which
   * rewrites the whole store. But the log frees memory only after a snapshot, so the rest is left to calls and views.
   */
  logSpareShare: 1 / 2,
  /**
   * The Raft log may use at most this many times its guaranteed memory. The cap exists because the allocator retains
   * memory after the log frees it.
   */
  logGrowthMax: 4,
  clientHeapShare: 1 / 2,
} as const;

/**
 * New connections may exceed the client memory limit by this factor, so that an operator can still connect when watches
 * have used up the limit.
 */
export const clientOvershoot = 17 / 16;

/** The pool's consumers, in display order. */
export const consumers = [
  /** Keys, values, leases, retained versions and the keys of an unfinished restore. */
  'store',
  /** A snapshot being loaded alongside the current store. */
  'incoming',
  'history',
  'sessions',
  /** Connections, long-lived streams and watches. */
  'clients',
  'log',
  /** Requests and responses in flight. */
  'calls',
  /** Overwritten or deleted data that only snapshots, backups and slow readers still reference. */
  'pinned',
] as const;

export type Consumer = (typeof consumers)[number];

/**
 * The memory pool shared by all parts of a node (docs/running/memory.md). It only does the accounting: each consumer
 * reports its usage, queries its limit and applies its own backpressure.
 *
 * Memory cannot be reclaimed from the store or clients, so their limits assume that all other consumers use their full
 * guaranteed amounts. The log, calls and views can release memory, so they borrow whatever is currently unused.
 */
export class MemoryPool {
  /** Usage in bytes. Each consumer updates its own entry. */
  readonly used: Record<Consumer, number> = {
    store: 0,
    incoming: 0,
    history: 0,
    sessions: 0,
    clients: 0,
    log: 0,
    calls: 0,
    pinned: 0,
  };
  /** How much the process can still grow, or Infinity if unknown. Caps the spare memory that consumers may borrow. */
  headroomBytes = Number.POSITIVE_INFINITY;
  readonly bytes: number;
  /** The memory limit of the whole process. */
  readonly processBytes: number;
  readonly floors: Floors;
  /** The store's maximum memory budget, which applies unless clients need the memory. */
  readonly storeMax: Footprint;
  /** Maximum V8 heap usage for clients, in bytes. */
  readonly clientHeapBytesMax: number;
  /** Memory shared between the store and clients. */
  readonly longLivedBytes: number;
  readonly #stateLimits: StateLimits;
  readonly #storeBytesMin: number;

  constructor(budget: MemoryBudget, stateLimits: StateLimits) {
    const fittingBytes = longLivedBytesOf(budget, stateLimits);
    // Always leave room for clients and a minimal store, even if the configured history and session limits then
    // overcommit memory (the node warns at startup). The minimum store size is doubled to allow for a second copy held
    // by a restore or a slow reader.
    const neededBytes = budget.clientBytes + 2 * storeBytesMin;
    this.longLivedBytes = Math.max(fittingBytes, neededBytes);
    this.bytes = budget.poolBytes + this.longLivedBytes - fittingBytes;
    this.processBytes = budget.bytes;
    this.floors = budget.floors;
    this.storeMax = computeStoreBudget(budget, stateLimits);
    this.clientHeapBytesMax = Math.max(
      limits.clientHeapShare * budget.heapBytes,
      budget.clientBytes,
    );
    this.#stateLimits = stateLimits;
    this.#storeBytesMin = Math.min(
      limits.storeShareMin * this.storeMax.bytes,
      this.longLivedBytes - budget.clientBytes,
    );
  }

  /** Memory that is neither in use nor guaranteed to a consumer. Negative if the pool is overcommitted. */
  get #freeBytes(): number {
    const { used, floors } = this;
    return (
      this.#spareBytes -
      Math.max(used.log - floors.log, 0) -
      Math.max(used.calls - floors.calls, 0) -
      Math.max(used.pinned - floors.pinned, 0)
    );
  }

  /** Memory not used by clients, available for the store plus a staged restore or incoming snapshot. */
  get storesBytesMax(): number {
    return Math.floor(this.longLivedBytes - this.used.clients / clientOvershoot);
  }

  /**
   * Memory that must stay available to honor the guaranteed minimums of the Raft log, in-flight calls and store views.
   * 0 if `store-bytes-max` has let the store exceed its budget, because the guarantees then no longer hold.
   */
  get promisedBytes(): number {
    const { used, floors } = this;
    if (used.store > this.storeMax.bytes) return 0;
    // Count the full minimum for in-flight calls (`floors.calls`), not just its unused part: a single large response
    // may be using all of it, and other calls still need memory.
    return (
      floors.calls + Math.max(floors.log - used.log, 0) + Math.max(floors.pinned - used.pinned, 0)
    );
  }

  /** A consumer's current limit in bytes, including what it already uses. */
  limitOf(consumer: Consumer): number {
    const { used, floors } = this;
    switch (consumer) {
      case 'store':
        return Math.min(this.storeMax.bytes, this.storesBytesMax);
      case 'incoming':
        return Math.max(this.storesBytesMax - used.store, 0);
      case 'history':
        return this.#stateLimits.historyBytes;
      case 'sessions':
        return this.#stateLimits.sessionsBytes;
      case 'clients':
        return Math.floor(this.longLivedBytes - this.#storeReserveBytes);
      case 'log':
        return Math.min(
          floors.log + Math.floor(limits.logSpareShare * Math.max(this.#spareBytes, 0)),
          limits.logGrowthMax * floors.log,
        );
      case 'calls':
      case 'pinned': {
        const floor = floors[consumer];
        return Math.max(Math.max(used[consumer], floor) + this.#freeBytes, floor);
      }
    }
  }

  /** Memory that the Raft log, in-flight calls and store views may borrow beyond their guaranteed minimums. */
  get #spareBytes(): number {
    const { used, floors } = this;
    const longLived = used.store + used.incoming + used.history + used.sessions + used.clients;
    const unused = this.bytes - longLived - floors.log - floors.calls - floors.pinned;
    return Math.floor(Math.min(unused, limits.lentShare * unused, this.headroomBytes));
  }

  /**
   * Memory reserved for the store, which clients may not use. Capped at the store budget, so that clients can still
   * connect if `store-bytes-max` lets the store exceed it.
   */
  get #storeReserveBytes(): number {
    const wanted = Math.max(limits.storeGrowth * this.used.store, this.#storeBytesMin);
    return Math.min(wanted, this.storeMax.bytes);
  }
}
