import type { BackupSize, ItemTotals } from '../../shared/keys/backup-size.ts';
import { stringBytesMax } from '../../shared/keys/stored-bytes.ts';
import { pageWasteMax } from './tree/leaf-items.ts';
import type { ItemShape } from './tree/packed-item.ts';

/**
 * An upper bound on the memory needed for some stored data. It is computed from the data alone, not from a node's
 * actual buffer usage, so the bound is valid on every member, even after keys are overwritten.
 */
export interface Footprint {
  readonly bytes: number;
  /** The portion of `bytes` on the V8 heap. */
  readonly heapBytes: number;
}

/**
 * Estimated memory costs in bytes. `test/bench/footprint.ts` checks them against measurements of many store shapes. The
 * state machine uses the footprint to decide when to drop retained versions, so changing these or `pageWasteMax`
 * requires a new cluster version.
 */
const costs = {
  /** Bytes per item for its protobuf tags, lengths, revisions and version. */
  numbers: 24,
  /** Extra bytes for an item with an expiry time. */
  expiry: 8,
  /** Extra bytes for a leased item's lease ID and alias. */
  leaseName: 28,
  /** Heap bytes of B-tree leaf overhead per item, assuming a sparsely filled leaf. */
  leafHeap: 32,
  /** Off-heap bytes of B-tree leaf overhead per item. */
  leafNative: 10,
  /**
   * The B-tree stores one separator key per leaf. That cost is spread over the leaf's items by adding this fraction of
   * each item's key size.
   */
  separatorShare: 1 / 24,
  /** Heap bytes of overhead for a large item, which has its own Buffer. */
  bufferHeap: 200,
  /** Off-heap bytes of overhead for a large item's Buffer. */
  bufferNative: 220,
  /** Allocator fragmentation between buffers, as a fraction of a large item's size. */
  gapShare: 1 / 16,
  /** Heap bytes of overhead per leased key, because the lease stores its own copy of the key. */
  leasedKeyHeap: 48,
  /** Estimated heap bytes per lease, including its alias and owner name. */
  leaseHeap: 450,
  /** Extra heap bytes per lease with attached keys, for the B-tree that holds them. */
  leaseTreeHeap: 400,
  /** Lower bound on the heap bytes per key. */
  keyHeapMin: 16,
  /** Lower bound on the heap bytes per lease. */
  leaseHeapMin: 150,
} as const;

/** Estimates one item's memory usage. The results are integers, so that the tree's running totals stay exact. */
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
  const fixedBytes = heapBytes + costs.leafNative;
  const isPaged = content <= stringBytesMax;
  const bytes = fixedBytes + Math.ceil(isPaged ? pageWasteMax * packed : bufferBytesOf(1, packed));
  return { bytes, heapBytes };
}

function bufferBytesOf(items: number, packedBytes: number): number {
  return (1 + costs.gapShare) * packedBytes + items * costs.bufferNative;
}

/** Estimates the footprint from a backup's totals alone. The result is a lower bound, accurate to a few percent. */
export function estimateMinFootprint({
  shortItems: short,
  longItems: long,
}: BackupSize): Footprint {
  const packedBytesOf = ({ items, bytes, expiring }: ItemTotals): number =>
    bytes + items * costs.numbers + expiring * costs.expiry;
  const items = short.items + long.items;
  const heapBytes = items * costs.leafHeap + long.items * costs.bufferHeap;
  const unpagedBytes =
    heapBytes + items * costs.leafNative + bufferBytesOf(long.items, packedBytesOf(long));
  return {
    bytes: unpagedBytes + pageWasteMax * packedBytesOf(short),
    heapBytes,
  };
}

export function isLarger(one: Footprint, other: Footprint): boolean {
  return one.bytes > other.bytes || one.heapBytes > other.heapBytes;
}

export function addFootprints(one: Footprint, other: Footprint): Footprint {
  return {
    bytes: one.bytes + other.bytes,
    heapBytes: one.heapBytes + other.heapBytes,
  };
}

export function withLeases(items: Footprint, leases: number, withKeys = leases): Footprint {
  const bytes = leases * costs.leaseHeap + withKeys * costs.leaseTreeHeap;
  return addFootprints(items, { bytes, heapBytes: bytes });
}

/** The minimum heap needed to load this many keys and leases. */
export function minHeapBytes(keys: number, leases: number): number {
  return keys * costs.keyHeapMin + leases * costs.leaseHeapMin;
}
