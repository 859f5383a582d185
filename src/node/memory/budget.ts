import type { Footprint } from '../kv/footprint.ts';
import type { StateLimits } from '../kv/state-limits.ts';
import { defaultStateLimits, stateBytesMin } from '../kv/state-limits.ts';

const mebibyte = 1024 * 1024;
const gibibyte = 1024 * mebibyte;

/** What a node may use. */
export interface Memory {
  readonly bytes: number;
  /** V8 aborts a process whose heap grows beyond this. It is a part of `bytes`. */
  readonly heapBytes: number;
}

/** What the short-lived consumers of the pool can always have, however full it is. */
export interface Floors {
  readonly log: number;
  readonly calls: number;
  readonly pinned: number;
}

/** The fixed sizes of a node's memory. How the pool is shared at run time is up to `MemoryPool`. */
export interface MemoryBudget extends Memory {
  /** Garbage that waits for a collection. */
  readonly garbageBytes: number;
  /** What the runtime and the garbage leave. */
  readonly poolBytes: number;
  readonly floors: Floors;
  /** What connections and watches can have next to a small store. The defaults of their limits follow from it. */
  readonly clientBytes: number;
}

const costs = {
  /** A node that has been under load, with the space for new objects and the caches of the compilers. */
  runtimeBytes: 144 * mebibyte,
  /**
   * Short-lived buffers fragment the allocator's memory, and a small node has no slack for that. So sizes are fractions
   * of the memory above this.
   */
  baseBytes: 256 * mebibyte,
  /** Enough for the 2,048 connections that every node allows. */
  clientBytesMin: 128 * mebibyte,
  /** The share of the heap that the store may use. */
  storeHeapShare: 1 / 4,
} as const;

/** The store gets this much even if history and sessions leave less. */
export const storeBytesMin = 32 * mebibyte;

/** The approximate memory of idle clients. */
export const clientCosts = {
  /** Most of it belongs to TLS. */
  connectionBytes: 64 * 1024,
  /** A streaming or long-lived call. */
  streamBytes: 7 * 1024,
  /** A watch, without the stream that it may share with others. */
  watchBytes: 2 * 1024,
} as const;

export function budgetOf({ bytes, heapBytes }: Memory): MemoryBudget {
  const share = (fraction: number, ceiling: number): number =>
    Math.floor(Math.min(fraction * scalingBytes(bytes), ceiling));
  const garbageBytes = share(1 / 8, 1.5 * gibibyte);
  return {
    bytes,
    heapBytes,
    garbageBytes,
    poolBytes: bytes - costs.runtimeBytes - garbageBytes,
    floors: {
      log: share(1 / 10, 2 * gibibyte),
      calls: share(3 / 32, 1.5 * gibibyte),
      pinned: share(1 / 20, gibibyte),
    },
    clientBytes: Math.floor(
      Math.min(Math.max((bytes * 3) / 16, costs.clientBytesMin), 1.5 * gibibyte),
    ),
  };
}

function scalingBytes(bytes: number): number {
  return Math.max(bytes - costs.baseBytes, bytes / 2);
}

/** What the floors, and history and sessions at their limits, leave to the store and the clients. It may be negative. */
export function longLivedBytesOf({ poolBytes, floors }: MemoryBudget, limits: StateLimits): number {
  const floorBytes = floors.log + floors.calls + floors.pinned;
  return poolBytes - floorBytes - limits.historyBytes - limits.sessionsBytes;
}

/** The most that keys, values and leases may use. A full store leaves the clients half of `clientBytes`. */
export function storeBudgetOf(memory: MemoryBudget, limits: StateLimits): Footprint {
  const bytes = Math.min(
    (memory.bytes - costs.baseBytes) / 2,
    longLivedBytesOf(memory, limits) - memory.clientBytes / 2,
  );
  return {
    bytes: Math.floor(Math.max(bytes, storeBytesMin)),
    heapBytes: Math.floor(costs.storeHeapShare * memory.heapBytes),
  };
}

/** The limits of a node on which neither `history-bytes-max` nor `sessions-bytes-max` is set. */
export function stateLimitsOf({ bytes }: Memory): StateLimits {
  const room = Math.max(Math.floor(scalingBytes(bytes) / 16), stateBytesMin);
  return { ...defaultStateLimits, sessionsBytes: Math.min(defaultStateLimits.sessionsBytes, room) };
}
