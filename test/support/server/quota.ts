import { fixedBudget } from '../../../src/node/runtime/memory/member-budget.ts';
import { type QuotaStore, StoreQuota } from '../../../src/node/runtime/memory/store-quota.ts';

/** The quota of a node with plenty of memory and this `store-bytes-max`. */
export function fixedQuota(store: () => QuotaStore, storeBytesMax = 0): StoreQuota {
  return new StoreQuota(
    store,
    fixedBudget('n1', { bytes: 2 ** 40, heapBytes: 2 ** 40 }),
    storeBytesMax,
  );
}
