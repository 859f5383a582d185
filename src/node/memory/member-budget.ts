import type { Footprint } from '../kv/footprint.ts';
import type { MemoryBudget } from './budget.ts';
import type { MemoryPool } from './pool.ts';

const limits = {
  /**
   * Memory available to the store is rounded up to one of this many steps, so the gossip tag rarely changes as clients
   * connect.
   */
  steps: 64,
  /**
   * If the existing store is small, a restore may use this multiple of the budget. It is higher than the estimated
   * overshoot from in-flight writes, so that a backup of any full store fits.
   */
  restoreOvershoot: 1.3,
  /**
   * Version 0.3.0 gave the store half of the memory not reserved for clients, and admitted a restore of 1.25 times that
   * on top. Above about 20 GiB, this exceeds the pool.
   */
  legacyStoresShare: 2.25 / 2,
} as const;

export const { restoreOvershoot } = limits;

/** The largest footprints a member can hold, in bytes. */
export interface StoreSpace {
  readonly storeBytes: number;
  /** Limit for the store and a staged restore combined. */
  readonly withRestoreBytes: number;
}

/** One member's store budget. */
export interface MemberBudget {
  readonly member: string;
  readonly heapBytes: number;
  /** With the member's current clients. */
  readonly present: StoreSpace;
  /** Without clients. Used while the member is down. */
  readonly max: StoreSpace;
  /** Whether the member runs version 0.3.0, in which case its sizes are compared with `legacyBytes`. */
  readonly isLegacy: boolean;
}

export function memberBudgetOf(
  member: string,
  pool: MemoryPool,
  { clientBytes }: MemoryBudget,
): MemberBudget {
  const { longLivedBytes, storeMax } = pool;
  const spaceIn = (bytes: number): StoreSpace => {
    const storeBytes = Math.ceil(Math.max(Math.min(storeMax.bytes, bytes), 1));
    const legacyBytes = limits.legacyStoresShare * Math.min(bytes, longLivedBytes - clientBytes);
    const withRestoreBytes = Math.max(bytes, restoreOvershoot * storeBytes, legacyBytes);
    return { storeBytes, withRestoreBytes: Math.ceil(withRestoreBytes) };
  };
  const steps = Math.ceil((limits.steps * pool.storesBytesMax) / longLivedBytes);
  return {
    member,
    heapBytes: storeMax.heapBytes,
    present: spaceIn((steps * longLivedBytes) / limits.steps),
    max: spaceIn(longLivedBytes),
    isLegacy: false,
  };
}

/** Creates a budget that ignores clients and has no combined limit for the store and a restore. */
export function fixedBudget(
  member: string,
  { bytes, heapBytes }: Footprint,
  isLegacy = false,
): MemberBudget {
  const space = { storeBytes: bytes, withRestoreBytes: Number.POSITIVE_INFINITY };
  return { member, heapBytes, present: space, max: space, isLegacy };
}

export function withoutClients(budget: MemberBudget): MemberBudget {
  return { ...budget, present: budget.max };
}
