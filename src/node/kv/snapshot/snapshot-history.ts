import { type ByteString, copyOf } from '../../../shared/keys/byte-string.ts';
import { stringBytesMax } from '../../../shared/keys/stored-bytes.ts';
import type { Footprint } from '../footprint.ts';
import { Events, type PackedEvent } from '../history/events.ts';
import type { HistoryState } from '../history/history.ts';
import type { Stamp } from '../stamp.ts';
import type { Items } from '../tree/items.ts';
import type { KeyRecord } from '../tree/key-record.ts';
import { hasKey, type ItemRecord, keyOf, type PackedItem, unpack } from '../tree/packed-item.ts';

/** Heap usage per event while loading, excluding the replaced item. */
const eventHeapBytes = 400;

/**
 * Snapshots store the history as an undo log: events newest first, each with the item it replaced. An event's new item
 * is either the key's current item or the one replaced by the key's next event, so each value is stored only once.
 */
export class UndoReader {
  readonly #items: () => Items;
  /** The earliest event read so far for each key. */
  readonly #earliest = new Map<ByteString, PackedEvent>();
  /**
   * Caches one current item per mod revision. An undo record omits the item that its event wrote, and this cache
   * usually finds that item without a tree lookup.
   */
  readonly #itemsByRevision = new Map<number, PackedItem>();
  /** All events, newest first, and their revisions. */
  readonly #events: PackedEvent[] = [];
  readonly #revisions: number[] = [];
  /** Author metadata, parallel to `#events`. Set only for the first event read from each revision. */
  readonly #stamps: (Stamp | undefined)[] = [];
  #lastStamp: Stamp | undefined;
  #bytes = 0;
  #heapBytes = 0;

  /** `items` must return the complete store by the time the first event is added. */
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

  /**
   * Caches a key's current item by mod revision, to speed up rebuilding the history event that wrote the item. Large
   * items are not cached, because caching would copy them.
   */
  expect(record: KeyRecord): void {
    if (record.end - record.start > stringBytesMax) return;
    this.#itemsByRevision.set(record.modRevision, record.packed());
  }

  /**
   * Rebuilds a history event from its undo record. Returns false if the record contradicts the newer events or the
   * key's current item.
   */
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
    // Reuse the previous author metadata string if it is equal, as is common within a batch. Otherwise copy it, so that
    // it does not pin the whole record in memory.
    if (eventStamp && eventStamp !== this.#lastStamp) this.#lastStamp = copyOf(eventStamp) as Stamp;
    this.#stamps.push(eventStamp && this.#lastStamp);
    this.#bytes += eventHeapBytes + packed.length;
    this.#heapBytes += eventHeapBytes + (typeof packed === 'string' ? packed.length : 0);
    const resultRevision = item === undefined ? 0 : unpack(item).modRevision;
    return isConsistent(record, { resultRevision, revisionAfter, compactedRevision });
  }

  /** Returns the changes in revisions (after, last]. Some revisions have no events. */
  changes(after: number, last: number): Pick<HistoryState, 'revision' | 'events' | 'eventsAt'> {
    // `counts[n]` is the number of events in the newest n revisions, which is also the offset in `#events` at which
    // revision `last - n` starts.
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
    const expected = this.#itemsByRevision.get(revision);
    return expected !== undefined && hasKey(expected, key) ? expected : this.#items().packed(key);
  }
}

/**
 * Validates a snapshot's history (its undo log) without loading it. Runs the same consistency check as `UndoReader`,
 * but keeps only one revision number per changed key in memory.
 */
export class UndoChecker {
  size = 0;
  /** For each key, the mod revision that its next undo record must match. Records are read newest first. */
  readonly #resultRevisions = new Map<ByteString, number>();
  #revisionAfter = Number.POSITIVE_INFINITY;

  expect({ bytes, keyStart, keyBytes, modRevision }: KeyRecord): void {
    const key = bytes.toString('latin1', keyStart, keyStart + keyBytes) as ByteString;
    this.#resultRevisions.set(key, modRevision);
  }

  add(record: ItemRecord, compactedRevision: number): boolean {
    const key = copyOf(keyOf(record.packed));
    const resultRevision = this.#resultRevisions.get(key) ?? 0;
    const revisionAfter = this.#revisionAfter;
    this.#resultRevisions.set(key, record.item.version === 0 ? 0 : record.item.modRevision);
    this.#revisionAfter = record.eventRevision;
    this.size += 1;
    return isConsistent(record, { resultRevision, revisionAfter, compactedRevision });
  }
}

interface EventContext {
  /** The key's mod revision after the event, or 0 if the key was deleted. */
  readonly resultRevision: number;
  /** The revision of the chronologically next event, on any key. */
  readonly revisionAfter: number;
  readonly compactedRevision: number;
}

/**
 * Whether an event is consistent with the key's state after the event. Items last modified before the history starts
 * are treated as absent, because `UndoChecker` does not track them.
 */
function isConsistent(
  { item: before, eventRevision: revision }: ItemRecord,
  { resultRevision, revisionAfter, compactedRevision }: EventContext,
): boolean {
  if (before.modRevision >= revision || revision > revisionAfter) return false;
  return resultRevision <= compactedRevision ? before.version !== 0 : resultRevision === revision;
}
