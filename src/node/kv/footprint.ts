import type { BackupSize, ItemTotals } from '../../shared/keys/backup-size.ts';
import { stringBytesMax } from '../../shared/keys/stored-bytes.ts';
import { pageWasteMax } from './tree/leaf-items.ts';
import type { ItemShape } from './tree/packed-item.ts';

/**
 * An upper bound on memory usage. It depends only on the contents, not on how full one node's pages currently are, so
 * it holds for every member, even after overwrites.
 */
export interface Footprint {
  readonly bytes: number;
  /** The portion of `bytes` on the V8 heap. */
  readonly heapBytes: number;
}

export interface StoreFootprint extends Footprint {
  /** The value of `bytes` for a member running 0.3.0, whose pages have more slack. */
  readonly legacyBytes: number;
}

const legacyPageWasteMax = 1.6;

/**
 * Memory costs in bytes. `test/bench/footprint.ts` checks them against measurements of many store shapes. The state
 * machine compares the footprint with its ceiling, so changing these or `pageWasteMax` requires a new cluster version.
 */
const costs = {
  /** Encoded item metadata: tags, lengths, revisions and version; expiry time; lease ID and alias. */
  numbers: 24,
  expiry: 8,
  leaseName: 28,
  /** An item's share of a narrow B-tree leaf and of that leaf's separator key. */
  leafHeap: 32,
  leafNative: 10,
  separatorShare: 1 / 24,
  /** Buffer overhead for a large item, and allocator fragmentation between buffers. */
  bufferHeap: 200,
  bufferNative: 220,
  gapShare: 1 / 16,
  /** A lease stores a copy of each attached key. */
  leasedKeyHeap: 48,
  /** A lease with its alias and owner, and the tree for its keys. */
  leaseHeap: 450,
  leaseTreeHeap: 400,
  /** Minimum heap usage per key and per lease. */
  keyHeapMin: 16,
  leaseHeapMin: 150,
} as const;

/** Returns integers, so that the tree's running totals stay exact. */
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

/** Estimates the footprint from a backup's totals alone. The result is a lower bound, accurate to a few percent. */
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

/** The minimum heap needed to load this many keys and leases. */
export function leastHeapBytes(keys: number, leases: number): number {
  return keys * costs.keyHeapMin + leases * costs.leaseHeapMin;
}
