import type { Footprint } from '../kv/footprint.ts';
import type { MemoryBudget } from './budget.ts';
import type { MemoryPool } from './pool.ts';

const limits = {
  /** What the clients leave is rounded up to one of so many steps, so that few connections change the gossip tag. */
  steps: 64,
  /**
   * A restore next to a small store may take this multiple of the budget. It exceeds the overshoot of writes in flight,
   * which is an estimate, so that the backup of any full store fits.
   */
  restoreOvershoot: 1.3,
  /**
   * Version 0.3.0 gave the store half of what the clients' reservation leaves, and admitted a restore of 1.25 times that
   * next to it. From about 20 GiB on, this is more than the pool has.
   */
  legacyStoresShare: 2.25 / 2,
} as const;

export const { restoreOvershoot } = limits;

/** The footprints that a member has memory for, in bytes. */
export interface StoreSpace {
  readonly storeBytes: number;
  /** The store and the keys of a restore together. */
  readonly withRestoreBytes: number;
}

/** What the store may use on one member. */
export interface MemberBudget {
  readonly member: string;
  readonly heapBytes: number;
  /** Next to its present clients. */
  readonly present: StoreSpace;
  /** Without clients. */
  readonly max: StoreSpace;
  /** It runs version 0.3.0, so its sizes are in the units of `legacyBytes`. */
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

/** The budget of a member that does not depend on its clients, and has no limit for a store and a restore together. */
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
