import type { ByteString } from '../../shared/byte-string.ts';
import { Events, type PackedEvent } from './events.ts';
import { type HistoryState, type KeptEvents, leanest } from './history.ts';
import type { Items } from './items.ts';
import { type ItemRecord, keyOf, unpack } from './packed-item.ts';

/**
 * A snapshot has the history as an undo log: the events from the last to the first, each with the item that it
 * replaced. The item that it left is that of the store, or the one that the next event of the key replaced. So each
 * value is stored once, and a restored history shares its values with the store as the original did.
 */
export class UndoReader {
  readonly #items: Items;
  /** The earliest event so far of each key. */
  readonly #earliest = new Map<ByteString, PackedEvent>();
  /** The events of each revision that has some, last first. */
  readonly #revisions: { readonly revision: number; readonly events: PackedEvent[] }[] = [];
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
  add({ packed, item: before, eventRevision: revision, expired }: ItemRecord): boolean {
    const key = keyOf(packed);
    const next = this.#earliest.get(key);
    const item = next === undefined ? this.#items.packed(key) : next.previous;
    const event = { item, previous: before.version === 0 ? undefined : packed, expired };
    this.#earliest.set(key, event);
    const last = this.#revisions.at(-1);
    if (last?.revision === revision) last.events.push(event);
    else this.#revisions.push({ revision, events: [event] });
    this.#size += 1;
    if (before.modRevision >= revision || revision > (last?.revision ?? revision)) return false;
    return item === undefined
      ? event.previous !== undefined
      : unpack(item).modRevision === revision;
  }

  /** The changes after one revision up to another. Some revisions have no event. */
  changes(after: number, last: number): HistoryState['changes'] {
    const changes = new Array<KeptEvents>(last - after).fill(new Events([]));
    for (const { revision, events } of this.#revisions) {
      changes[revision - after - 1] = leanest(new Events(events.reverse()));
    }
    return changes;
  }
}
