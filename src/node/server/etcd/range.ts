import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { compareStored } from '../../../shared/stored-bytes.ts';
import type { TransactionResult } from '../../kv/commands/command.ts';
import { byteOrder } from '../../kv/ordered-map.ts';
import type { Item, ItemEntry } from '../../kv/tree/items.ts';
import type { Slices } from '../../pacer/pacer.ts';

const { SortOrder, SortTarget } = pb.RangeRequest;

const limits = {
  /** A sorted range with a limit is cut down to it whenever it has twice as many keys, and so many more. */
  unsortedMax: 1024,
} as const;

export type RangeResult = Extract<TransactionResult, { type: 'range' }>;

export interface Selection {
  /** To be gone through once. */
  readonly entries: Iterable<ItemEntry>;
  readonly length: number;
  /** Whether the limit has left some out. */
  readonly more: boolean;
  /** The keys of the whole range, whatever filters and limit leave of it. */
  readonly count: number;
}

/** Filters, sorts and limits the entries of a range, with pauses for other calls. Each pause tells how many are held. */
export async function select(
  request: pb.IRangeRequest,
  range: RangeResult,
  slices: Slices,
  paused: (held: number) => Promise<void> | void,
): Promise<Selection> {
  const count = range.count();
  if (request.countOnly) return { entries: [], length: 0, more: false, count };
  const limit = Math.max(request.limit ?? 0, 0) || Number.POSITIVE_INFINITY;
  if (orderOf(request) === undefined && !hasFilter(request)) {
    // A list of the entries would take more memory than the response.
    const entries = count > limit ? firstOf(range.entries, limit) : range.entries;
    return { entries, length: Math.min(count, limit), more: count > limit, count };
  }
  return { ...(await collect({ ...request, limit }, range, slices, paused)), count };
}

async function collect(
  request: pb.IRangeRequest & { readonly limit: number },
  range: RangeResult,
  slices: Slices,
  paused: (held: number) => Promise<void> | void,
): Promise<Omit<Selection, 'count'>> {
  const { limit } = request;
  const order = orderOf(request);
  let entries: ItemEntry[] = [];
  let passed = 0;
  for (const entry of range.entries) {
    if (slices.isOver()) await Promise.all([slices.next('call'), paused(entries.length)]);
    if (!passes(request, entry[1])) continue;
    passed += 1;
    if (order === undefined && passed > limit) break;
    entries.push(entry);
    if (entries.length > 2 * limit + limits.unsortedMax)
      entries = entries.sort(order).slice(0, limit);
  }
  if (order !== undefined) entries = entries.sort(order).slice(0, limit);
  return { entries, length: entries.length, more: passed > limit };
}

function* firstOf(entries: Iterable<ItemEntry>, limit: number): Generator<ItemEntry> {
  let left = limit;
  for (const entry of entries) {
    yield entry;
    left -= 1;
    if (left === 0) return;
  }
}

function hasFilter(request: pb.IRangeRequest): boolean {
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  return Boolean(minModRevision || maxModRevision || minCreateRevision || maxCreateRevision);
}

function passes(request: pb.IRangeRequest, { modRevision, createRevision }: Item): boolean {
  return (
    modRevision >= (request.minModRevision ?? 0) &&
    modRevision <= (request.maxModRevision || modRevision) &&
    createRevision >= (request.minCreateRevision ?? 0) &&
    createRevision <= (request.maxCreateRevision || createRevision)
  );
}

type Order = (one: ItemEntry, other: ItemEntry) => number;

const orders: Readonly<Record<pb.RangeRequest.SortTarget, Order>> = {
  [SortTarget.KEY]: ([one], [other]) => byteOrder(one, other),
  [SortTarget.VERSION]: ([, one], [, other]) => one.version - other.version,
  [SortTarget.CREATE]: ([, one], [, other]) => one.createRevision - other.createRevision,
  [SortTarget.MOD]: ([, one], [, other]) => one.modRevision - other.modRevision,
  [SortTarget.VALUE]: ([, one], [, other]) => compareStored(one.value, other.value),
};

/** Undefined for the order that the store has. Entries that tie stay in that one. */
function orderOf({ sortOrder, sortTarget }: pb.IRangeRequest): Order | undefined {
  const ascending = orders[sortTarget ?? SortTarget.KEY];
  if (sortOrder === SortOrder.DESCEND) return (one, other) => ascending(other, one);
  return sortTarget ? ascending : undefined;
}
