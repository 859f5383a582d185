import { type ByteString, copyOf } from '../../../shared/byte-string.ts';
import { stringBytesMax } from '../../../shared/stored-bytes.ts';
import { Events, type PackedEvent } from '../history/events.ts';
import type { HistoryState } from '../history/history.ts';
import type { Stamp } from '../stamp.ts';
import type { Items } from '../tree/items.ts';
import type { KeyRecord } from '../tree/key-record.ts';
import { hasKey, type ItemRecord, keyOf, type PackedItem, unpack } from '../tree/packed-item.ts';

/**
 * A snapshot has the history as an undo log: the events from the last to the first, each with the item that it
 * replaced. The item that it left is that of the store, or the one that the next event of the key replaced. So each
 * value is stored once.
 */
export class UndoReader {
  readonly #items: () => Items;
  /** The earliest event so far of each key. */
  readonly #earliest = new Map<ByteString, PackedEvent>();
  /** An item of the store for each revision that left one. It saves most events the search for their key. */
  readonly #ofRevision = new Map<number, PackedItem>();
  /** All events, last first, and the revision of each. */
  readonly #events: PackedEvent[] = [];
  readonly #revisions: number[] = [];
  /** The stamp of each revision, at the place of its first record. */
  readonly #stamps: (Stamp | undefined)[] = [];
  #lastStamp: Stamp | undefined;

  /** `items` must return all keys of the store before the first event is added. */
  constructor(items: () => Items) {
    this.#items = items;
  }

  /** The number of events. */
  get size(): number {
    return this.#events.length;
  }

  /** Notes an item of the store whose revision is in the history. A long one is not copied, but shared with the store. */
  expect(record: KeyRecord): void {
    if (record.end - record.start > stringBytesMax) return;
    this.#ofRevision.set(record.modRevision, record.packed());
  }

  /** Returns false when the event cannot have led to what came after it. */
  add({ packed, item: before, eventRevision: revision, expired, eventStamp }: ItemRecord): boolean {
    const key = keyOf(packed);
    const next = this.#earliest.get(key);
    const item = next === undefined ? this.#stored(key, revision) : next.previous;
    const event = { item, previous: before.version === 0 ? undefined : packed, expired };
    this.#earliest.set(key, event);
    const revisionAfter = this.#revisions.at(-1) ?? revision;
    this.#events.push(event);
    this.#revisions.push(revision);
    // The revisions of a batch share one string, which must not keep its record in memory.
    if (eventStamp && eventStamp !== this.#lastStamp) this.#lastStamp = copyOf(eventStamp) as Stamp;
    this.#stamps.push(eventStamp && this.#lastStamp);
    if (before.modRevision >= revision || revision > revisionAfter) return false;
    return item === undefined
      ? event.previous !== undefined
      : unpack(item).modRevision === revision;
  }

  /** The changes after one revision up to another. Some revisions have no event. */
  changes(after: number, last: number): Pick<HistoryState, 'revision' | 'events' | 'eventsAt'> {
    // How many events each revision has together with the later ones.
    const counts = new Uint32Array(last - after + 1);
    let count = 0;
    for (let revision = last; revision > after; revision -= 1) {
      while (this.#revisions[count] === revision) count += 1;
      counts[last - revision + 1] = count;
    }
    const eventsAt = (revision: number): Events =>
      new Events(
        this.#events.slice(counts[last - revision], counts[last - revision + 1]).reverse(),
        this.#stamps[counts[last - revision] ?? 0],
      );
    return { revision: last, events: this.size, eventsAt };
  }

  #stored(key: ByteString, revision: number): PackedItem | undefined {
    const expected = this.#ofRevision.get(revision);
    return expected !== undefined && hasKey(expected, key) ? expected : this.#items().packed(key);
  }
}
