import { type ByteString, copyOf } from '../../../shared/keys/byte-string.ts';
import { stringBytesMax } from '../../../shared/keys/stored-bytes.ts';
import type { Footprint } from '../footprint.ts';
import { Events, type PackedEvent } from '../history/events.ts';
import type { HistoryState } from '../history/history.ts';
import type { Stamp } from '../stamp.ts';
import type { Items } from '../tree/items.ts';
import type { KeyRecord } from '../tree/key-record.ts';
import { hasKey, type ItemRecord, keyOf, type PackedItem, unpack } from '../tree/packed-item.ts';

/** What an event takes on the heap during a load, without the item that it replaced. */
const eventHeapBytes = 400;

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
  #bytes = 0;
  #heapBytes = 0;

  /** `items` must return all keys of the store before the first event is added. */
  constructor(items: () => Items) {
    this.#items = items;
  }

  /** The number of events. */
  get size(): number {
    return this.#events.length;
  }

  get footprint(): Footprint {
    return { bytes: this.#bytes, heapBytes: this.#heapBytes };
  }

  /** Notes an item of the store whose revision is in the history. A long one is not copied, but shared with the store. */
  expect(record: KeyRecord): void {
    if (record.end - record.start > stringBytesMax) return;
    this.#ofRevision.set(record.modRevision, record.packed());
  }

  /** Returns false when the event cannot have led to what came after it. */
  add(record: ItemRecord, compactedRevision: number): boolean {
    const { packed, item: before, eventRevision: revision, expired, eventStamp } = record;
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
    this.#bytes += eventHeapBytes + packed.length;
    this.#heapBytes += eventHeapBytes + (typeof packed === 'string' ? packed.length : 0);
    const leftRevision = item === undefined ? 0 : unpack(item).modRevision;
    return isConsistent(record, { leftRevision, revisionAfter, compactedRevision });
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

/** Checks the undo log as `UndoReader` does, but keeps only a revision for each key that has events. */
export class UndoChecker {
  size = 0;
  /** The revision of the item that the next event of a key must have left. */
  readonly #leftRevisions = new Map<ByteString, number>();
  #revisionAfter = Number.POSITIVE_INFINITY;

  expect({ bytes, keyStart, keyBytes, modRevision }: KeyRecord): void {
    const key = bytes.toString('latin1', keyStart, keyStart + keyBytes) as ByteString;
    this.#leftRevisions.set(key, modRevision);
  }

  add(record: ItemRecord, compactedRevision: number): boolean {
    const key = copyOf(keyOf(record.packed));
    const leftRevision = this.#leftRevisions.get(key) ?? 0;
    const revisionAfter = this.#revisionAfter;
    this.#leftRevisions.set(key, record.item.version === 0 ? 0 : record.item.modRevision);
    this.#revisionAfter = record.eventRevision;
    this.size += 1;
    return isConsistent(record, { leftRevision, revisionAfter, compactedRevision });
  }
}

interface EventContext {
  /** The revision of the item that the key had after the event; 0 if it had none. */
  readonly leftRevision: number;
  /** The revision of the next event of any key. */
  readonly revisionAfter: number;
  readonly compactedRevision: number;
}

/** An item from before the history counts as none, because `UndoChecker` does not remember those. */
function isConsistent(
  { item: before, eventRevision: revision }: ItemRecord,
  { leftRevision, revisionAfter, compactedRevision }: EventContext,
): boolean {
  if (before.modRevision >= revision || revision > revisionAfter) return false;
  return leftRevision <= compactedRevision ? before.version !== 0 : leftRevision === revision;
}
