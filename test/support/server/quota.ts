import { type Held, StoreQuota } from '../../../src/node/memory/store-quota.ts';

/** The quota of a node with plenty of memory and this `store-bytes-max`. */
export function fixedQuota(store: () => Held, storeBytesMax = 0): StoreQuota {
  return new StoreQuota(store, { member: 'n1', bytes: 2 ** 40, heapBytes: 2 ** 40 }, storeBytesMax);
}
