import type { ByteString } from '../../shared/byte-string.ts';
import { eventsOf, type HistoryState, type KeyEvent } from './history.ts';
import type { Item, Items } from './items.ts';

// A snapshot has the history as an undo log: the events from the last to the first, each with the item that it
// replaced. The item that it left is that of the store, or the one that the next event of the key replaced. So each
// value is stored once, and a restored history shares its values with the store as the original did.

export interface Undo extends Omit<KeyEvent, 'item'> {
  readonly revision: number;
}

export function* undoLogOf({
  compactedRevision,
  changes,
}: HistoryState): Generator<Undo, void, undefined> {
  for (let at = changes.length; at > 0; at -= 1) {
    for (const { key, previous, expired } of eventsOf(changes[at - 1] ?? []).toReversed()) {
      yield { revision: compactedRevision + at, key, previous, expired };
    }
  }
}

export function countEvents({ changes }: HistoryState): number {
  return changes.reduce((sum: number, events) => sum + ('key' in events ? 1 : events.length), 0);
}

/** Makes the changes of an undo log. */
export class UndoReader {
  readonly #items: Items;
  /** The earliest event so far of each key. */
  readonly #earliest = new Map<ByteString, KeyEvent>();
  /** The events of each revision, last first. */
  readonly #events = new Map<number, KeyEvent[]>();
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
  add({ revision, key, previous, expired }: Undo): boolean {
    const next = this.#earliest.get(key);
    const item: Item | undefined = next === undefined ? this.#items.get(key) : next.previous;
    const event = { key: next?.key ?? key, item, previous, expired };
    this.#earliest.set(key, event);
    const events = this.#events.get(revision);
    if (events === undefined) this.#events.set(revision, [event]);
    else events.push(event);
    this.#size += 1;
    if (previous !== undefined && previous.modRevision >= revision) return false;
    return item === undefined ? previous !== undefined : item.modRevision === revision;
  }

  /** The changes after one revision up to another. Some revisions have no event. */
  changes(after: number, last: number): HistoryState['changes'] {
    return Array.from(
      { length: last - after },
      (_, at) => this.#events.get(after + at + 1)?.toReversed() ?? [],
    );
  }
}
