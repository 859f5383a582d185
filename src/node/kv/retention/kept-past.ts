import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { allRevisions, type RevisionSpan } from '../history/history.ts';
import { isOneKey, type KeyRange, rangeOfKey } from '../key-range.ts';
import { type Stamp, timeOf } from '../stamp.ts';
import { readsOf, type StoreView, treesOf } from '../store-state.ts';
import { type Item, pack } from '../tree/packed-item.ts';
import type { Tree } from '../tree/unshared-bytes.ts';
import { isGap, type KeptVersion } from './kept-record.ts';

// What a view of the present store knows of the past. The generators yield after each key, so that others can be served.

/** What is not known at a revision: one key, or which keys the range had. */
interface Forgotten {
  readonly forgotten: KeyRange;
}

interface KeptViewOptions {
  readonly matters?: (key: ByteString) => boolean;
  /** Is given the trees that the steps hold. */
  readonly track?: (...trees: Tree[]) => void;
}

/**
 * The keys of a range as they were at a revision, from the kept versions. Leased keys that have changed since are
 * missing, and keys outside of the range are the present ones. Keys that do not `matter` may be missing, too.
 */
export function* keptViewAt(
  present: StoreView,
  range: KeyRange,
  revision: number,
  { matters = () => true, track }: KeptViewOptions = {},
): Generator<void, StoreView | Forgotten> {
  const areKeysKnown = knowsKeysAt(present, range, revision);
  if (!areKeysKnown && !isOneKey(range)) return { forgotten: range };
  const items = present.items.clone();
  track?.(...treesOf(present), items);
  for (const [key, item] of present.entries(range.start, range.end)) {
    if (item.modRevision > revision) items.write(key, undefined);
    yield;
  }
  for (const version of present.retention.kept.in(range)) {
    const { key, item } = version;
    yield;
    if (!(holdsAt(version, revision) && matters(key))) continue;
    if (isGap(version)) return { forgotten: rangeOfKey(key) };
    items.write(key, pack(key, item));
  }
  const isMissing = isOneKey(range) && items.get(range.start) === undefined;
  if (isMissing && (!areKeysKnown || hasExisted(present.get(range.start), revision)))
    return { forgotten: range };
  return { ...present, ...readsOf(items), revision };
}

function holdsAt({ item, endRevision }: KeptVersion, revision: number): boolean {
  return item.modRevision <= revision && revision < endRevision;
}

/** A leased key keeps no versions, but its item tells whether it has existed. */
function hasExisted(item: Item | undefined, revision: number): boolean {
  return item !== undefined && item.createRevision <= revision;
}

/** A revision at which a range was as at a time, by the kept versions; undefined when they do not tell. */
export function* keptRevisionAt(
  present: StoreView,
  range: KeyRange,
  timeMs: number,
  { first, last }: RevisionSpan = allRevisions,
): Generator<void, number | undefined> {
  if (first === 0 && timeMs < present.retention.restoredMs) return undefined;
  const since = present.retention.sinceOf(range);
  if (since === undefined && !isOneKey(range)) return undefined;
  // At the span's last revision, `sinceMs` may already be by the next clock.
  const hasBegun = since !== undefined && since.sinceRevision < last && since.sinceMs <= timeMs;
  let found = Math.max(first, hasBegun ? since.sinceRevision : 0);
  for (const [revision, stamp] of changesOf(present, range)) {
    if (revision > found && revision <= last && stamp && timeOf(stamp) <= timeMs) found = revision;
    yield;
  }
  return found > 0 && (isOneKey(range) || knowsKeysAt(present, range, found)) ? found : undefined;
}

/** Whether the retained versions prove that a range did not change between two revisions. */
export function* isKeptUnchanged(
  present: StoreView,
  range: KeyRange,
  first: number,
  last: number,
): Generator<void, boolean> {
  for (const [revision] of changesOf(present, range)) {
    if (revision > first && revision <= last) return false;
    yield;
  }
  return !('forgotten' in (yield* keptViewAt(present, range, first)));
}

function knowsKeysAt({ retention }: StoreView, range: KeyRange, revision: number): boolean {
  return revision >= (retention.sinceOf(range)?.sinceRevision ?? Number.POSITIVE_INFINITY);
}

function* changesOf(
  present: StoreView,
  range: KeyRange,
): Generator<readonly [revision: number, stamp: Stamp | undefined]> {
  for (const [, item] of present.entries(range.start, range.end))
    yield [item.modRevision, item.stamp];
  for (const { item, endRevision, endStamp } of present.retention.kept.in(range)) {
    yield [item.modRevision, item.stamp];
    yield [endRevision, endStamp];
  }
}
