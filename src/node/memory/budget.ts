import type { Footprint } from '../kv/footprint.ts';
import type { StateLimits } from '../kv/state-limits.ts';
import { defaultStateLimits, stateBytesMin } from '../kv/state-limits.ts';

const mebibyte = 1024 * 1024;
const gibibyte = 1024 * mebibyte;

/** What a node may take. */
export interface Memory {
  readonly bytes: number;
  /** V8 ends a process whose heap grows beyond this. It is a part of `bytes`. */
  readonly heapBytes: number;
}

/** How a node divides its memory. Each share includes copies and overhead, and its part derives its limits from it. */
export interface MemoryBudget extends Memory {
  /** What waits for a garbage collection. */
  readonly garbageBytes: number;
  /** Connections, with their lasting calls and watches. Brief calls use what those leave free. */
  readonly fleetBytes: number;
  /** Requests, from their first byte until they are answered. */
  readonly requestBytes: number;
  /** Responses, until they are read. */
  readonly responseBytes: number;
  /** The entries of the log, also on their way to the disk and to peers. */
  readonly logBytes: number;
  /** The rest: history, sessions and twice the store. */
  readonly stateBytes: number;
}

const costs = {
  /** A node that has worked, with the space for new objects and what its compilers keep. */
  runtimeBytes: 144 * mebibyte,
  /**
   * Buffers that come and go leave gaps of nearly half their size, which the allocator does not give back. A small node
   * has no slack for those, so the shares of such buffers are taken of this much less memory.
   */
  gapBytes: 256 * mebibyte,
  /** Enough for the 2,048 connections that every node allows. */
  fleetBytesMin: 128 * mebibyte,
  /** A snapshot that is being written keeps old values alive, and one that arrives is loaded beside the store. */
  storesAtOnce: 2,
  /**
   * History and sessions count as no less. A history of this size holds the old values that slow lists keep alive
   * anyway, so a shorter one frees little.
   */
  keptBytesMin: 48 * mebibyte,
  /** The store gets so much even if history and sessions leave less. */
  storeBytesMin: 32 * mebibyte,
  /** Sessions get this share of the memory unless they are set, and no more than their default. */
  sessionsShare: 1 / 16,
  /** The share of the heap that one store may take. */
  storeHeapShare: 1 / 4,
} as const;

/** What clients take while they are idle, about. */
export const fleetCosts = {
  /** Most of it belongs to TLS. */
  connectionBytes: 64 * 1024,
  /** A call that streams or lasts. */
  streamBytes: 7 * 1024,
  /** A watch, beside the stream that it may share with others. */
  watchBytes: 2 * 1024,
} as const;

export function budgetOf({ bytes, heapBytes }: Memory): MemoryBudget {
  const share = (part: number, ceiling: number): number => Math.floor(Math.min(part, ceiling));
  const passing = withoutGaps(bytes);
  const own = {
    garbageBytes: share(passing / 8, 1.5 * gibibyte),
    fleetBytes: share(Math.max((bytes * 3) / 16, costs.fleetBytesMin), 1.5 * gibibyte),
    requestBytes: share(passing / 10, 1.5 * gibibyte),
    responseBytes: share(passing / 20, gibibyte),
    logBytes: share(passing / 10, 2 * gibibyte),
  };
  const left = Object.values(own).reduce((rest, taken) => rest - taken, bytes - costs.runtimeBytes);
  const stateBytes = Math.max(left, costs.storesAtOnce * costs.storeBytesMin);
  return { bytes, heapBytes, ...own, stateBytes };
}

function withoutGaps(bytes: number): number {
  return Math.max(bytes - costs.gapBytes, bytes / 2);
}

/** What history and sessions leave to the store. It may be negative. */
export function storeRoomOf({ stateBytes }: MemoryBudget, limits: StateLimits): number {
  const keptBytes = Math.max(limits.historyBytes + limits.sessionsBytes, costs.keptBytesMin);
  return Math.floor((stateBytes - keptBytes) / costs.storesAtOnce);
}

/** What keys, values and leases may take. */
export function storeBudgetOf(memory: MemoryBudget, limits: StateLimits): Footprint {
  return {
    bytes: Math.max(storeRoomOf(memory, limits), costs.storeBytesMin),
    heapBytes: Math.floor(costs.storeHeapShare * memory.heapBytes),
  };
}

/** What a node has room for if neither `history-bytes-max` nor `sessions-bytes-max` is set. */
export function stateLimitsOf({ bytes }: Memory): StateLimits {
  const room = Math.max(Math.floor(costs.sessionsShare * withoutGaps(bytes)), stateBytesMin);
  return { ...defaultStateLimits, sessionsBytes: Math.min(defaultStateLimits.sessionsBytes, room) };
}
