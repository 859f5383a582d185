import type { ByteString } from '../../../shared/byte-string.ts';
import { isOneKey, type KeyRange, rangeOfKey } from '../key-range.ts';
import { type Stamp, timeOf } from '../stamp.ts';
import { readsOf, type StoreView } from '../store-state.ts';
import type { Items } from '../tree/items.ts';
import { type Item, pack } from '../tree/packed-item.ts';
import { isGap, type KeptVersion } from './kept-record.ts';

// What a view of the present store knows of the past. The generators yield after each key, so that others can be served.

/** What is not known at a revision: one key, or which keys the range had. */
interface Forgotten {
  readonly forgotten: KeyRange;
}

/**
 * The keys of a range as they were at a revision, from the kept versions. Leased keys that have changed since are
 * missing, and keys outside of the range are the present ones. Keys that do not `matter` may be missing, too.
 */
export function* keptViewAt(
  present: StoreView,
  range: KeyRange,
  revision: number,
  matters: (key: ByteString) => boolean,
): Generator<void, StoreView | Forgotten> {
  const since = present.retention.sinceOf(range);
  const areKeysKnown = revision >= (since?.sinceRevision ?? Number.POSITIVE_INFINITY);
  if (!areKeysKnown && !isOneKey(range)) return { forgotten: range };
  const items = yield* unchangedSince(present, range, revision);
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

function* unchangedSince(
  present: StoreView,
  { start, end }: KeyRange,
  revision: number,
): Generator<void, Items> {
  const items = present.items.clone();
  for (const [key, item] of present.entries(start, end)) {
    if (item.modRevision > revision) items.write(key, undefined);
    yield;
  }
  return items;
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
): Generator<void, number | undefined> {
  if (timeMs < present.retention.restoredMs) return undefined;
  const since = present.retention.sinceOf(range);
  const areKeysKnown = since !== undefined && timeMs >= since.sinceMs;
  if (!areKeysKnown && !isOneKey(range)) return undefined;
  let last = areKeysKnown ? since.sinceRevision : 0;
  const see = (revision: number, stamp: Stamp | undefined): void => {
    if (revision > last && stamp && timeOf(stamp) <= timeMs) last = revision;
  };
  for (const [, item] of present.entries(range.start, range.end)) {
    see(item.modRevision, item.stamp);
    yield;
  }
  for (const { item, endRevision, endStamp } of present.retention.kept.in(range)) {
    see(item.modRevision, item.stamp);
    see(endRevision, endStamp);
    yield;
  }
  return last || undefined;
}
