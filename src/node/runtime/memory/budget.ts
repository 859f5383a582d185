import type { Footprint } from '../../kv/footprint.ts';
import type { StateLimits } from '../../kv/state-limits.ts';
import { defaultStateLimits, stateBytesMin } from '../../kv/state-limits.ts';

const mebibyte = 1024 * 1024;
const gibibyte = 1024 * mebibyte;

/** The memory available to a node. */
export interface Memory {
  readonly bytes: number;
  /** The V8 heap limit, included in `bytes`. Exceeding it aborts the process. */
  readonly heapBytes: number;
}

/** Bytes guaranteed to the Raft log, in-flight calls and pinned store views, even when the memory pool is full. */
export interface Floors {
  readonly log: number;
  readonly calls: number;
  readonly pinned: number;
}

/** The static division of a node's memory. `MemoryPool` distributes `poolBytes` among its consumers at run time. */
export interface MemoryBudget extends Memory {
  /** Allowance for uncollected garbage. */
  readonly garbageBytes: number;
  /** Size of the memory pool: total memory minus runtime overhead and `garbageBytes`. */
  readonly poolBytes: number;
  readonly floors: Floors;
  /** Memory for connections and watches while the store is small. Their default limits are derived from this. */
  readonly clientBytes: number;
}

const costs = {
  /** Baseline usage of a warmed-up node, including V8's new space and compiler caches. */
  runtimeBytes: 144 * mebibyte,
  /**
   * Memory set aside before the proportional budgets are computed. Without it, a low-memory node would have no room for
   * the allocator fragmentation that short-lived buffers cause.
   */
  baseBytes: 256 * mebibyte,
  /** Minimum memory budget for clients: enough for the 2,048 connections that every node allows. */
  clientBytesMin: 128 * mebibyte,
  /** The share of the heap that the store may use. */
  storeHeapShare: 1 / 4,
} as const;

/** Minimum memory budget for the store, regardless of how much is allocated to history and client sessions. */
export const storeBytesMin = 32 * mebibyte;

/** Approximate memory usage of idle clients. */
export const clientCosts = {
  /** Bytes per connection, mostly TLS state. */
  connectionBytes: 64 * 1024,
  /** Bytes per streaming or long-lived call. */
  streamBytes: 7 * 1024,
  /** Bytes per watch, excluding its stream, which several watches may share. */
  watchBytes: 2 * 1024,
} as const;

export function computeBudget({ bytes, heapBytes }: Memory): MemoryBudget {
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

/**
 * Memory left for the store and clients after subtracting the guaranteed minimums (`floors`) and the history and
 * session limits. May be negative.
 */
export function longLivedBytesOf({ poolBytes, floors }: MemoryBudget, limits: StateLimits): number {
  const floorBytes = floors.log + floors.calls + floors.pinned;
  return poolBytes - floorBytes - limits.historyBytes - limits.sessionsBytes;
}

/** The memory budget for keys, values and leases. A full store still leaves half of `clientBytes` for clients. */
export function computeStoreBudget(memory: MemoryBudget, limits: StateLimits): Footprint {
  const bytes = Math.min(
    (memory.bytes - costs.baseBytes) / 2,
    longLivedBytesOf(memory, limits) - memory.clientBytes / 2,
  );
  return {
    bytes: Math.floor(Math.max(bytes, storeBytesMin)),
    heapBytes: Math.floor(costs.storeHeapShare * memory.heapBytes),
  };
}

/** The default limits, used when neither `history-bytes-max` nor `sessions-bytes-max` is set. */
export function computeStateLimits({ bytes }: Memory): StateLimits {
  const availableBytes = Math.max(Math.floor(scalingBytes(bytes) / 16), stateBytesMin);
  return {
    ...defaultStateLimits,
    sessionsBytes: Math.min(defaultStateLimits.sessionsBytes, availableBytes),
  };
}
