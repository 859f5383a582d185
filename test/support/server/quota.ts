import type { Footprint } from '../../../src/node/kv/footprint.ts';
import type { MemberBudget } from '../../../src/node/runtime/memory/member-budget.ts';
import { type QuotaStore, StoreQuota } from '../../../src/node/runtime/memory/store-quota.ts';

/** The quota of a node with plenty of memory and this `store-bytes-max`. */
export function fixedQuota(store: () => QuotaStore, storeBytesMax = 0): StoreQuota {
  return new StoreQuota(
    store,
    fixedBudget('n1', { bytes: 2 ** 40, heapBytes: 2 ** 40 }),
    storeBytesMax,
  );
}

/** A budget that does not shrink as clients use memory, and does not limit the store and a staged restore together. */
export function fixedBudget(member: string, { bytes, heapBytes }: Footprint): MemberBudget {
  const space = { storeBytes: bytes, withRestoreBytes: Number.POSITIVE_INFINITY };
  return { member, heapBytes, present: space, max: space };
}
