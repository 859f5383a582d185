import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type { Stamp } from '../stamp.ts';
import type { Item, Items } from '../tree/items.ts';
import {
  compareKey,
  contentBytesOf,
  keyOf,
  type PackedItem,
  unpack,
  valueBytesOf,
} from '../tree/packed-item.ts';

export interface KeyEvent {
  readonly key: ByteString;
  /** Undefined when the key was deleted. */
  readonly item: Item | undefined;
  /** Undefined when the key was created. */
  readonly previous: Item | undefined;
  /** The key was deleted because its TTL or lease expired. */
  readonly expired: boolean;
  readonly stamp?: Stamp | undefined;
}

/** An event with packed items. At least one of `item` and `previous` is set. */
export interface PackedEvent {
  readonly item: PackedItem | undefined;
  readonly previous: PackedItem | undefined;
  readonly expired: boolean;
}

/** Keys deleted in bulk. There may be millions, so their events are created lazily. */
export interface Removal {
  readonly removed: Items;
  readonly expired: boolean;
}

export type EventPart = PackedEvent | Removal;

/** The events of one revision, in the order in which they happened. */
export class Events implements Iterable<KeyEvent> {
  readonly parts: readonly EventPart[];
  readonly stamp: Stamp | undefined;
  readonly length: number;

  constructor(parts: readonly EventPart[], stamp?: Stamp) {
    let length = 0;
    for (const part of parts) length += 'removed' in part ? part.removed.size : 1;
    this.parts = parts;
    this.length = length;
    // Drop the author metadata of a revision with no events, because snapshots have nowhere to store it.
    this.stamp = length > 0 ? stamp : undefined;
  }

  /** Total size of the keys and the old and new values. */
  get bytes(): number {
    let bytes = 0;
    for (const part of this.parts) bytes += 'removed' in part ? part.removed.bytes : bytesOf(part);
    return bytes;
  }

  [Symbol.iterator](): Iterator<KeyEvent> {
    return this.between(undefined, undefined);
  }

  /** Yields the events for keys in [start, end). */
  *between(start: ByteString | undefined, end: ByteString | undefined): Generator<KeyEvent> {
    const { stamp } = this;
    for (const part of this.parts) {
      const { expired } = part;
      if ('removed' in part) {
        for (const [key, previous] of part.removed.entries(start, end)) {
          yield { key, item: undefined, previous, expired, stamp };
        }
      } else if (isBetween(eitherItem(part), start, end)) {
        const { item, previous } = part;
        const key = keyOf(eitherItem(part));
        yield {
          key,
          item: item && unpack(item),
          previous: previous && unpack(previous),
          expired,
          stamp,
        };
      }
    }
  }

  /** Counts the events for keys in [start, end) without iterating over bulk deletions. */
  count(start: ByteString, end: ByteString | undefined): number {
    let count = 0;
    for (const part of this.parts) {
      if ('removed' in part) count += part.removed.count(start, end);
      else if (isBetween(eitherItem(part), start, end)) count += 1;
    }
    return count;
  }
}

function keyOfEvent(event: PackedEvent): ByteString {
  return keyOf(eitherItem(event));
}

function eitherItem({ item, previous }: PackedEvent): PackedItem {
  return (item ?? previous) as PackedItem;
}

function isBetween(packed: PackedItem, start?: ByteString, end?: ByteString): boolean {
  if (start !== undefined && compareKey(packed, start) < 0) return false;
  return end === undefined || compareKey(packed, end) < 0;
}

function bytesOf(event: PackedEvent): number {
  const { item, previous } = event;
  if (item === undefined || previous === undefined) return contentBytesOf(eitherItem(event));
  return contentBytesOf(item) + valueBytesOf(previous);
}

/** Merges events into one net change per key, ordered by each key's last change. */
export function mergeEvents(parts: readonly EventPart[]): EventPart[] {
  const merged = new Set<EventPart>();
  const byKey = new Map<ByteString, PackedEvent>();
  const removals: Items[] = [];
  /** Removes the key's earlier event and returns the item as it was before that event. */
  const takeEarlier = (key: ByteString, otherwise: PackedItem | undefined) => {
    const earlier = byKey.get(key);
    if (earlier !== undefined) {
      byKey.delete(key);
      merged.delete(earlier);
      return earlier.previous;
    }
    const removal = otherwise ? undefined : removals.find((each) => each.packed(key));
    const previous = removal?.packed(key) ?? otherwise;
    removal?.write(key, undefined);
    return previous;
  };
  for (const part of parts) {
    if ('removed' in part) {
      const { removed } = part;
      for (const key of [...byKey.keys()].filter((each) => removed.packed(each))) {
        removed.write(key, takeEarlier(key, undefined));
      }
      removals.push(removed);
      merged.add(part);
    } else {
      const key = keyOfEvent(part);
      const event = { ...part, previous: takeEarlier(key, part.previous) };
      if (event.item === undefined && event.previous === undefined) continue;
      byKey.set(key, event);
      merged.add(event);
    }
  }
  return [...merged];
}
