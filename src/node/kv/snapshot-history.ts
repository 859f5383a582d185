import type { ByteString } from '../../shared/byte-string.ts';
import { Events, type PackedEvent } from './events.ts';
import { type HistoryState, leanest } from './history.ts';
import type { Items } from './items.ts';
import { type Item, type PackedItem, pack, unpack } from './packed-item.ts';

/**
 * A snapshot has the history as an undo log: the events from the last to the first, each with the item that it
 * replaced. The item that it left is that of the store, or the one that the next event of the key replaced. So each
 * value is stored once, and a restored history shares its values with the store as the original did.
 */
export class UndoReader {
  readonly #items: Items;
  /** What each key had before its earliest event so far. */
  readonly #earlier = new Map<ByteString, PackedItem | undefined>();
  /** The events of each revision, last first. */
  readonly #events = new Map<number, PackedEvent[]>();
  #size = 0;

  /** `items` must have all keys of the store before the first event is added. */
  constructor(items: Items) {
    this.#items = items;
  }

  /** The number of events. */
  get size(): number {
    return this.#size;
  }

  /** Returns false when the event cannot have led to what came after it. */
  add(revision: number, key: ByteString, before: Item | undefined, expired: boolean): boolean {
    const item = this.#earlier.has(key) ? this.#earlier.get(key) : this.#items.packed(key);
    const event = { item, previous: before && pack(key, before), expired };
    this.#earlier.set(key, event.previous);
    const events = this.#events.get(revision);
    if (events === undefined) this.#events.set(revision, [event]);
    else events.push(event);
    this.#size += 1;
    if (before !== undefined && before.modRevision >= revision) return false;
    return item === undefined ? before !== undefined : unpack(item).modRevision === revision;
  }

  /** The changes after one revision up to another. Some revisions have no event. */
  changes(after: number, last: number): HistoryState['changes'] {
    return Array.from({ length: last - after }, (_, at) =>
      leanest(new Events(this.#events.get(after + at + 1)?.toReversed() ?? [])),
    );
  }
}
