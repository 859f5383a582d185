import { stringBytesMax } from '../../shared/stored-bytes.ts';
import { pageWasteMax } from './tree/leaf-items.ts';
import type { ItemShape } from './tree/packed-item.ts';

/**
 * The memory that something takes, at most. It follows from the contents alone, and not from how full the pages of one
 * node are today: so it holds for every member, and also after overwrites.
 */
export interface Footprint {
  readonly bytes: number;
  /** The part of `bytes` that lies on V8's heap. */
  readonly heapBytes: number;
}

/** In bytes. `test/bench/footprint.ts` compares them with what stores of many shapes take. */
const costs = {
  /** Tags, lengths, revisions and version of an item; its time of expiry; the id and the alias of its lease. */
  numbers: 24,
  expiry: 8,
  leaseName: 28,
  /** An item's share of a narrow leaf, and of the key that separates it from the next one. */
  leafHeap: 32,
  leafNative: 10,
  separatorShare: 1 / 24,
  /** The Buffer of a long item, and the gaps that the allocator leaves between such. */
  bufferHeap: 200,
  bufferNative: 220,
  gapShare: 1 / 16,
  /** A lease has a copy of each of its keys. */
  leasedKeyHeap: 48,
  /** A lease with its alias and owner, and the tree for its keys. */
  leaseHeap: 450,
  leaseTreeHeap: 400,
  /** What a key and a lease take at least. */
  keyHeapMin: 16,
  leaseHeapMin: 150,
  usualKey: 32,
  usualStamp: 14,
} as const;

/** Whole numbers, which the tree adds up and subtracts. */
export function itemFootprint({
  keyBytes,
  valueBytes,
  stampBytes,
  expiresAtMs,
  leaseId,
}: ItemShape): Footprint {
  const content = keyBytes + valueBytes + stampBytes;
  let packed = content + costs.numbers + (expiresAtMs === 0 ? 0 : costs.expiry);
  let heapBytes = costs.leafHeap + Math.ceil(costs.separatorShare * keyBytes);
  if (leaseId !== 0) {
    packed += costs.leaseName;
    heapBytes += costs.leasedKeyHeap + keyBytes;
  }
  if (packed > stringBytesMax) heapBytes += costs.bufferHeap;
  const native =
    content > stringBytesMax
      ? (1 + costs.gapShare) * packed + costs.bufferNative
      : pageWasteMax * packed;
  return { bytes: heapBytes + costs.leafNative + Math.ceil(native), heapBytes };
}

export function together(one: Footprint, other: Footprint): Footprint {
  return { bytes: one.bytes + other.bytes, heapBytes: one.heapBytes + other.heapBytes };
}

export function withLeases(items: Footprint, leases: number, withKeys = leases): Footprint {
  const added = leases * costs.leaseHeap + withKeys * costs.leaseTreeHeap;
  return { bytes: items.bytes + added, heapBytes: items.heapBytes + added };
}

export interface Contents {
  readonly keys: number;
  /** The size of the keys and values. */
  readonly bytes: number;
}

/** An estimate for items that are not at hand, as if all had the same size. */
export function footprintOf({ keys, bytes }: Contents): Footprint {
  const content = Math.ceil(bytes / Math.max(keys, 1));
  const keyBytes = Math.min(content, costs.usualKey);
  const each = itemFootprint({
    keyBytes,
    valueBytes: content - keyBytes,
    stampBytes: costs.usualStamp,
    expiresAtMs: 0,
    leaseId: 0,
  });
  return { bytes: keys * each.bytes, heapBytes: keys * each.heapBytes };
}

/** So many keys and leases cannot be loaded with less. */
export function leastHeapBytes(keys: number, leases: number): number {
  return keys * costs.keyHeapMin + leases * costs.leaseHeapMin;
}
