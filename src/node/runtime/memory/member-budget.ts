import type { MemoryBudget } from './budget.ts';
import type { MemoryPool } from './pool.ts';

const limits = {
  /**
   * The memory available to the store is rounded up to one of this many levels before it is gossiped, so that the
   * gossip tag does not change with every client connection.
   */
  steps: 64,
  /**
   * A restore may exceed the store's memory budget by this factor, provided that the store it replaces is small. The
   * margin is needed because in-flight writes can push a full store over budget, and a backup of that store must still
   * be restorable.
   */
  restoreOvershoot: 1.3,
  /**
   * The minimum memory for the store and a staged restore together, as a multiple of the memory not reserved for
   * clients (0.5 for the store plus 0.625 for the restore). It lets a large node restore over a full store, and exceeds
   * the memory pool on nodes with more than about 20 GiB of memory.
   */
  withRestoreShareMin: 2.25 / 2,
} as const;

export const { restoreOvershoot } = limits;

/** The maximum memory that a member can use for store data, in bytes. */
export interface StoreSpace {
  readonly storeBytes: number;
  /** Limit for the store and a staged restore combined. */
  readonly withRestoreBytes: number;
}

/** One member's store budget. */
export interface MemberBudget {
  readonly member: string;
  readonly heapBytes: number;
  /** The space available to the store, given the memory that the member's clients currently use. */
  readonly present: StoreSpace;
  /** The space available to the store with no clients connected. Used while the member is down. */
  readonly max: StoreSpace;
}

export function computeMemberBudget(
  member: string,
  pool: MemoryPool,
  { clientBytes }: MemoryBudget,
): MemberBudget {
  const { longLivedBytes, storeMax } = pool;
  const spaceIn = (bytes: number): StoreSpace => {
    const storeBytes = Math.ceil(Math.max(Math.min(storeMax.bytes, bytes), 1));
    const bytesMin = limits.withRestoreShareMin * Math.min(bytes, longLivedBytes - clientBytes);
    const withRestoreBytes = Math.max(bytes, restoreOvershoot * storeBytes, bytesMin);
    return { storeBytes, withRestoreBytes: Math.ceil(withRestoreBytes) };
  };
  const steps = Math.ceil((limits.steps * pool.storesBytesMax) / longLivedBytes);
  return {
    member,
    heapBytes: storeMax.heapBytes,
    present: spaceIn((steps * longLivedBytes) / limits.steps),
    max: spaceIn(longLivedBytes),
  };
}

export function withoutClients(budget: MemberBudget): MemberBudget {
  return { ...budget, present: budget.max };
}
