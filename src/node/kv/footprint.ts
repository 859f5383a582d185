import type { BackupSize, ItemTotals } from '../../shared/keys/backup-size.ts';
import { stringBytesMax } from '../../shared/keys/stored-bytes.ts';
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

export interface StoreFootprint extends Footprint {
  /** `bytes` on a member of version 0.3.0, whose pages have more slack. */
  readonly legacyBytes: number;
}

const legacyPageWasteMax = 1.6;

/**
 * In bytes. `test/bench/footprint.ts` compares them with what stores of many shapes take. The store compares its footprint
 * with its ceiling, so these and `pageWasteMax` are rules of the state machine, and change only with a cluster version.
 */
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
} as const;

/** Whole numbers, which the tree adds up and subtracts. */
export function itemFootprint({
  keyBytes,
  valueBytes,
  stampBytes,
  expiresAtMs,
  leaseId,
}: ItemShape): StoreFootprint {
  const content = keyBytes + valueBytes + stampBytes;
  let packed = content + costs.numbers + (expiresAtMs === 0 ? 0 : costs.expiry);
  let heapBytes = costs.leafHeap + Math.ceil(costs.separatorShare * keyBytes);
  if (leaseId !== 0) {
    packed += costs.leaseName;
    heapBytes += costs.leasedKeyHeap + keyBytes;
  }
  if (packed > stringBytesMax) heapBytes += costs.bufferHeap;
  const fixedBytes = heapBytes + costs.leafNative;
  const isPaged = content <= stringBytesMax;
  const bytes = fixedBytes + Math.ceil(isPaged ? pageWasteMax * packed : bufferBytesOf(1, packed));
  const legacyBytes = isPaged ? fixedBytes + Math.ceil(legacyPageWasteMax * packed) : bytes;
  return { bytes, heapBytes, legacyBytes };
}

function bufferBytesOf(items: number, packedBytes: number): number {
  return (1 + costs.gapShare) * packedBytes + items * costs.bufferNative;
}

/** A lower bound for items of which only the totals are known, within a few percent of their footprint. */
export function leastFootprintOf({
  shortItems: short,
  longItems: long,
}: BackupSize): StoreFootprint {
  const packedBytesOf = ({ items, bytes, expiring }: ItemTotals): number =>
    bytes + items * costs.numbers + expiring * costs.expiry;
  const items = short.items + long.items;
  const heapBytes = items * costs.leafHeap + long.items * costs.bufferHeap;
  const unpagedBytes =
    heapBytes + items * costs.leafNative + bufferBytesOf(long.items, packedBytesOf(long));
  return {
    bytes: unpagedBytes + pageWasteMax * packedBytesOf(short),
    heapBytes,
    legacyBytes: unpagedBytes + legacyPageWasteMax * packedBytesOf(short),
  };
}

export function isLarger(one: Footprint, other: Footprint): boolean {
  return one.bytes > other.bytes || one.heapBytes > other.heapBytes;
}

export function together(one: StoreFootprint, other: StoreFootprint): StoreFootprint {
  return {
    bytes: one.bytes + other.bytes,
    heapBytes: one.heapBytes + other.heapBytes,
    legacyBytes: one.legacyBytes + other.legacyBytes,
  };
}

export function withLeases(
  items: StoreFootprint,
  leases: number,
  withKeys = leases,
): StoreFootprint {
  const bytes = leases * costs.leaseHeap + withKeys * costs.leaseTreeHeap;
  return together(items, { bytes, heapBytes: bytes, legacyBytes: bytes });
}

/** So many keys and leases cannot be loaded with less. */
export function leastHeapBytes(keys: number, leases: number): number {
  return keys * costs.keyHeapMin + leases * costs.leaseHeapMin;
}
