import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { compareStored, type StoredBytes } from '../../../shared/keys/stored-bytes.ts';
import type { ItemCursor, ItemRange } from '../../kv/tree/item-range.ts';
import type { Slices } from '../../runtime/pacer/pacer.ts';

const { SortOrder, SortTarget } = pb.RangeRequest;

const limits = {
  /** The sort buffer is trimmed to the request's limit whenever it exceeds twice that limit plus this many entries. */
  unsortedMax: 1024,
  /** Memory per entry in the sort buffer, excluding any copy of its value. */
  sortEntryBytes: 96,
} as const;

/** Called whenever the scan yields, with the sort buffer's entry count and size in bytes. */
type YieldCallback = (entries: number, bytes: number) => Promise<void> | undefined;

export interface Selection {
  readonly entries: ItemRange;
  /** Whether the limit truncated the result. */
  readonly more: boolean;
  /** Number of keys in the range before filters and limit are applied. */
  readonly count: number;
}

/** Filters, sorts and limits a range. If that requires a scan, yields periodically to other calls. */
export function select(
  request: pb.IRangeRequest,
  range: ItemRange,
  slices: Slices,
  onYield: YieldCallback,
): Selection | Promise<Selection> {
  const count = range.length;
  if (request.countOnly) return { entries: range.slice(0, 0), more: false, count };
  const limit = Math.max(request.limit ?? 0, 0) || Number.POSITIVE_INFINITY;
  const isReversed = !request.sortTarget && request.sortOrder === SortOrder.DESCEND;
  const byKey = isReversed ? range.reversed() : range;
  if (request.sortTarget || hasFilter(request))
    return collect({ ...request, limit }, byKey, slices, onYield);
  return { entries: byKey.slice(0, limit), more: count > limit, count };
}

async function collect(
  request: pb.IRangeRequest & { readonly limit: number },
  range: ItemRange,
  slices: Slices,
  onYield: YieldCallback,
): Promise<Selection> {
  const { limit, sortTarget, sortOrder } = request;
  const targetOf = targets[sortTarget ?? SortTarget.KEY];
  const order = sortOrder === SortOrder.DESCEND ? descending : ascending;
  const item = range.cursor();
  let held: SortEntry[] = [];
  let heldBytes = 0;
  let passed = 0;
  for (let position = 0; position < range.length; position += 1) {
    if (slices.isOver()) await Promise.all([slices.next('call'), onYield(held.length, heldBytes)]);
    if (!matchesFilters(request, item.moveTo(position))) continue;
    passed += 1;
    if (!sortTarget && passed > limit) break;
    const entry = { position, target: targetOf(item) };
    held.push(entry);
    heldBytes += bytesOf(entry);
    if (held.length <= 2 * limit + limits.unsortedMax) continue;
    held = held.sort(order).slice(0, limit);
    heldBytes = held.reduce((sum, each) => sum + bytesOf(each), 0);
  }
  if (sortTarget) held = held.sort(order).slice(0, limit);
  const entries = range.pick(held.map(({ position }) => position));
  return { entries, more: passed > limit, count: range.length };
}

export function hasFilter(request: pb.IRangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return Boolean(minModRevision || maxModRevision || minCreateRevision || maxCreateRevision);
}

function matchesFilters(
  request: pb.IRangeRequest,
  { modRevision, createRevision }: ItemCursor,
): boolean {
  return (
    modRevision >= (request.minModRevision ?? 0) &&
    modRevision <= (request.maxModRevision || modRevision) &&
    createRevision >= (request.minCreateRevision ?? 0) &&
    createRevision <= (request.maxCreateRevision || createRevision)
  );
}

/** A range entry and its sort key. Ties keep their original order. */
interface SortEntry {
  readonly position: number;
  readonly target: number | StoredBytes;
}

/**
 * Estimates a sort entry's memory. Short values (strings) are copies and are counted; long values are shared with the
 * store.
 */
function bytesOf({ target }: SortEntry): number {
  return limits.sortEntryBytes + (typeof target === 'string' ? target.length : 0);
}

const targets: Readonly<
  Record<pb.RangeRequest.SortTarget, (item: ItemCursor) => SortEntry['target']>
> = {
  [SortTarget.KEY]: () => 0,
  [SortTarget.VERSION]: (item) => item.version,
  [SortTarget.CREATE]: (item) => item.createRevision,
  [SortTarget.MOD]: (item) => item.modRevision,
  [SortTarget.VALUE]: (item) => item.value(),
};

function ascending({ target: one }: SortEntry, { target: other }: SortEntry): number {
  if (typeof one === 'number' || typeof other === 'number') return Number(one) - Number(other);
  return compareStored(one, other);
}

function descending(one: SortEntry, other: SortEntry): number {
  return ascending(other, one);
}
