import type { Footprint } from '../kv/footprint.ts';
import type { StateLimits } from '../kv/state-limits.ts';
import {
  type Floors,
  longLivedBytesOf,
  type MemoryBudget,
  storeBudgetOf,
  storeBytesMin,
} from './budget.ts';

const limits = {
  /**
   * Clients must leave room for the store to grow by this factor, so they cannot trigger its 80% alarm on their own.
   */
  storeGrowth: 4 / 3,
  /** Clients must leave this share of the store's maximum free, even when the store is empty. */
  storeShareMin: 1 / 3,
  /**
   * Only this share of unused memory is lent out. Freed memory stays with the allocator, partly in fragments too small
   * for the next borrower's buffers.
   */
  lentShare: 3 / 4,
  /**
   * The log frees memory only after a snapshot, so it leaves part of the spare memory to calls and views. Borrowing is
   * worthwhile because a larger log needs fewer snapshots, each of which rewrites the whole store.
   */
  logSpareShare: 1 / 2,
  /** The allocator retains memory that the log has freed, so the log is capped at this multiple of its floor. */
  logGrowthMax: 4,
  clientHeapShare: 1 / 2,
} as const;

/** Connections may exceed the client memory limit by this factor, so that watches cannot lock an operator out. */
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
  /** Old pages and values that only snapshots, backups and slow readers still refer to. */
  'pinned',
] as const;

export type Consumer = (typeof consumers)[number];

/**
 * The memory pool shared by all parts of a node (docs/running/memory.md). It only does the accounting: each consumer
 * reports its usage, queries its limit and applies its own backpressure.
 *
 * Memory cannot be reclaimed from the store or clients, so they are admitted against the worst case of all other
 * consumers. The log, calls and views can release memory, so they borrow whatever is currently unused.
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
  /** How much the process can still grow, where that is known. The pool lends no more than this. */
  headroomBytes = Number.POSITIVE_INFINITY;
  readonly bytes: number;
  /** The memory limit of the whole process. */
  readonly processBytes: number;
  readonly floors: Floors;
  /** The store's budget when it is not constrained by clients. */
  readonly storeMax: Footprint;
  /** The part of the clients' memory that may be on V8's heap. */
  readonly clientHeapBytesMax: number;
  /** Memory shared between the store and clients. */
  readonly longLivedBytes: number;
  readonly #stateLimits: StateLimits;
  readonly #storeBytesMin: number;

  constructor(budget: MemoryBudget, stateLimits: StateLimits) {
    const fittingBytes = longLivedBytesOf(budget, stateLimits);
    // A node with too little memory for its settings honors them anyway, and warns at startup. The minimum store size
    // is counted twice to allow for a restore or one slow reader.
    const neededBytes = budget.clientBytes + 2 * storeBytesMin;
    this.longLivedBytes = Math.max(fittingBytes, neededBytes);
    this.bytes = budget.poolBytes + this.longLivedBytes - fittingBytes;
    this.processBytes = budget.bytes;
    this.floors = budget.floors;
    this.storeMax = storeBudgetOf(budget, stateLimits);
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

  /** Memory that is neither used nor reserved by a floor. Negative until borrowers release their excess. */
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

  /** The unused part of the floors. The guarantee is void if `store-bytes-max` lets the store exceed its budget. */
  get promisedBytes(): number {
    const { used, floors } = this;
    if (used.store > this.storeMax.bytes) return 0;
    // The floor for calls is counted in full, because a single response may be using all of it.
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

  /** Memory available for lending, after the long-lived consumers and the floors. */
  get #spareBytes(): number {
    const { used, floors } = this;
    const longLived = used.store + used.incoming + used.history + used.sessions + used.clients;
    const unused = this.bytes - longLived - floors.log - floors.calls - floors.pinned;
    return Math.floor(Math.min(unused, limits.lentShare * unused, this.headroomBytes));
  }

  /**
   * Capped at the store budget, so that a store allowed to exceed it by `store-bytes-max` does not lock clients out.
   */
  get #storeReserveBytes(): number {
    const wanted = Math.max(limits.storeGrowth * this.used.store, this.#storeBytesMin);
    return Math.min(wanted, this.storeMax.bytes);
  }
}
