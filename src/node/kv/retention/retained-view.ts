import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { allRevisions, type RevisionSpan } from '../history/history.ts';
import { isOneKey, type KeyRange, rangeOfKey } from '../key-range.ts';
import { type Stamp, timeOf } from '../stamp.ts';
import { readsOf, type StoreView, treesOf } from '../store-state.ts';
import { type Item, pack } from '../tree/packed-item.ts';
import type { Tree } from '../tree/unshared-bytes.ts';
import { isGap, type RetainedVersion } from './retained-record.ts';

// Reconstructs past state from retained versions. The generators yield after each key so that other requests can run.

/**
 * The result when the retained versions are not enough to reconstruct a past revision. `forgotten` is either a single
 * key whose value is unknown, or a range whose set of keys is unknown.
 */
interface NotRetained {
  readonly forgotten: KeyRange;
}

interface RetainedViewOptions {
  readonly isRelevant?: (key: ByteString) => boolean;
  /** Called with the B-trees held during the reconstruction, so that the caller can account for their memory. */
  readonly track?: (...trees: Tree[]) => void;
}

/**
 * Reconstructs a range at `revision` from retained versions. Leased keys that have changed since are omitted, and keys
 * outside the range have their current values. Keys for which `isRelevant` returns false may also be omitted.
 */
export function* retainedViewAt(
  present: StoreView,
  range: KeyRange,
  revision: number,
  { isRelevant = () => true, track }: RetainedViewOptions = {},
): Generator<void, StoreView | NotRetained> {
  const areKeysKnown = hasAllKeysAt(present, range, revision);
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
    if (!(wasCurrentAt(version, revision) && isRelevant(key))) continue;
    if (isGap(version)) return { forgotten: rangeOfKey(key) };
    items.write(key, pack(key, item));
  }
  const isMissing = isOneKey(range) && items.get(range.start) === undefined;
  if (isMissing && (!areKeysKnown || hasExisted(present.get(range.start), revision)))
    return { forgotten: range };
  return { ...present, ...readsOf(items), revision };
}

function wasCurrentAt({ item, endRevision }: RetainedVersion, revision: number): boolean {
  return item.modRevision <= revision && revision < endRevision;
}

/**
 * Whether the key already existed at `revision`, according to its create revision. Leased keys have no retained
 * versions, so a missing version alone does not prove that the key was absent.
 */
function hasExisted(item: Item | undefined, revision: number): boolean {
  return item !== undefined && item.createRevision <= revision;
}

/**
 * Uses retained versions to find a revision that matches the range's state at `timeMs`. Returns undefined if unknown.
 */
export function* retainedRevisionAt(
  present: StoreView,
  range: KeyRange,
  timeMs: number,
  { first, last }: RevisionSpan = allRevisions,
): Generator<void, number | undefined> {
  if (first === 0 && timeMs < present.retention.restoredMs) return undefined;
  const since = present.retention.sinceOf(range);
  if (since === undefined && !isOneKey(range)) return undefined;
  // Whether retention for this range had already started at `timeMs`. The search is limited to a span of revisions that
  // ends where the wall clock was set back (`last`). If retention started exactly at `last`, its start time may come
  // from after the clock change, so the revision comparison is strict.
  const hasStarted = since !== undefined && since.sinceRevision < last && since.sinceMs <= timeMs;
  let found = Math.max(first, hasStarted ? since.sinceRevision : 0);
  for (const [revision, stamp] of changesOf(present, range)) {
    if (revision > found && revision <= last && stamp && timeOf(stamp) <= timeMs) found = revision;
    yield;
  }
  return found > 0 && (isOneKey(range) || hasAllKeysAt(present, range, found)) ? found : undefined;
}

/** Whether the retained versions prove that a range did not change between two revisions. */
export function* isProvablyUnchanged(
  present: StoreView,
  range: KeyRange,
  first: number,
  last: number,
): Generator<void, boolean> {
  for (const [revision] of changesOf(present, range)) {
    if (revision > first && revision <= last) return false;
    yield;
  }
  return !('forgotten' in (yield* retainedViewAt(present, range, first)));
}

function hasAllKeysAt({ retention }: StoreView, range: KeyRange, revision: number): boolean {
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
