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
  /** Clients leave the store room to grow by this factor, so they alone never raise its alarm at 80%. */
  storeGrowth: 4 / 3,
  /** They leave an empty store this share of its maximum. */
  storeShareMin: 1 / 3,
  /**
   * Only this share of the unused memory is lent. What a borrower frees stays with the allocator, partly in holes
   * that are too small for the buffers of the next one.
   */
  lentShare: 3 / 4,
  /** The log frees memory only after a snapshot, so it leaves part of the spare memory to calls and views. */
  logSpareShare: 1 / 2,
  /** The allocator keeps what the log has used, so the log grows to at most this multiple of its floor. */
  logGrowthMax: 4,
  clientHeapShare: 1 / 2,
} as const;

/** Connections may exceed the limit of the clients by this factor, so that watches cannot lock an operator out. */
export const clientOvershoot = 17 / 16;

/** Everything that uses the pool, in the order in which it is shown. */
export const consumers = [
  /** Keys, values, leases, retained versions and the keys of an unfinished restore. */
  'store',
  /** The store of a snapshot that is being loaded next to the present one. */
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
 * The one pool that all parts of a node draw from (docs/running/memory.md). It only does the arithmetic: each consumer
 * reports its use, asks for its limit, and applies its own backpressure.
 *
 * The store and the clients cannot be made to give memory back, so they are admitted against the worst case of all
 * others. The log, calls and views can, so they borrow whatever is unused at the moment.
 */
export class MemoryPool {
  /** Bytes. Each consumer keeps its own entry up to date. */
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
  /** The store's budget while clients leave it enough memory. */
  readonly storeMax: Footprint;
  /** The part of the clients' memory that may be on V8's heap. */
  readonly clientHeapBytesMax: number;
  /** What the store and the clients share. */
  readonly longLivedBytes: number;
  readonly #stateLimits: StateLimits;
  readonly #storeBytesMin: number;

  constructor(budget: MemoryBudget, stateLimits: StateLimits) {
    const fittingBytes = longLivedBytesOf(budget, stateLimits);
    // A node that is too small for its settings honors them anyway, and has warned at its start. The smallest store
    // counts twice, for a restore or one slow reader.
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

  /** What nobody uses or has a floor for. It is negative while borrowers have yet to give memory back. */
  get #freeBytes(): number {
    const { used, floors } = this;
    return (
      this.#spareBytes -
      Math.max(used.log - floors.log, 0) -
      Math.max(used.calls - floors.calls, 0) -
      Math.max(used.pinned - floors.pinned, 0)
    );
  }

  /** What the clients leave for the store and a second one next to it: that of a restore, or of a snapshot. */
  get storesBytesMax(): number {
    return Math.floor(this.longLivedBytes - this.used.clients / clientOvershoot);
  }

  /** The unused part of the floors. A store beyond its maximum, as `store-bytes-max` allows, forfeits that guarantee. */
  get promisedBytes(): number {
    const { used, floors } = this;
    if (used.store > this.storeMax.bytes) return 0;
    // The calls' floor counts in full, because a single response may be using all of it.
    return (
      floors.calls + Math.max(floors.log - used.log, 0) + Math.max(floors.pinned - used.pinned, 0)
    );
  }

  /** The bytes that a consumer may use at present, including those that it has. */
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

  /** What can be lent of the memory that the long-lived consumers and the floors leave. */
  get #spareBytes(): number {
    const { used, floors } = this;
    const longLived = used.store + used.incoming + used.history + used.sessions + used.clients;
    const unused = this.bytes - longLived - floors.log - floors.calls - floors.pinned;
    return Math.floor(Math.min(unused, limits.lentShare * unused, this.headroomBytes));
  }

  /** A store beyond its maximum, as `store-bytes-max` allows, is the operator's decision and locks no client out. */
  get #storeReserveBytes(): number {
    const wanted = Math.max(limits.storeGrowth * this.used.store, this.#storeBytesMin);
    return Math.min(wanted, this.storeMax.bytes);
  }
}
