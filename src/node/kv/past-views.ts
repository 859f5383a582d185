import type { ByteString } from '../../shared/byte-string.ts';
import type { History } from './history.ts';
import type { Item } from './items.ts';
import { byteOrder, type OrderedMap, orderedMap } from './ordered-map.ts';
import type { StoreView } from './store-state.ts';

const limits = {
  /** How many revisions can be read in pages at the same time without building each page's view anew. */
  overlaysMax: 4,
} as const;

type Entry = readonly [ByteString, Item];
/** null: the key did not exist. */
type PastEntry = readonly [ByteString, Item | null];

/** The differences between a revision and a later one. */
interface Overlay {
  readonly revision: number;
  /** The later revision. */
  until: number;
  /** How many more keys the later revision has. */
  keysAdded: number;
  /** The changed keys as they were; null: the key did not exist. */
  readonly items: OrderedMap<ByteString, Item | null>;
}

/** Views of the store at earlier revisions, made of the present store and the changes since. */
export class PastViews {
  /** The one that was used last is at the end. */
  #overlays: Overlay[] = [];

  /** The view of a revision that `history` knows the changes since. Its applied index and hash are those of `current`. */
  at(revision: number, current: StoreView, history: History): StoreView {
    if (revision === current.revision) return current;
    const overlay = this.#overlayOf(revision);
    extend(overlay, current.revision, history);
    return viewOf(overlay, current);
  }

  /** Drops what is kept for revisions that the history does not reach. */
  forgetBefore(revision: number): void {
    if (this.#overlays.length === 0) return;
    this.#overlays = this.#overlays.filter((overlay) => overlay.revision >= revision);
  }

  #overlayOf(revision: number): Overlay {
    const known = this.#overlays.find((overlay) => overlay.revision === revision);
    const items: Overlay['items'] = orderedMap(byteOrder);
    const overlay = known ?? { revision, until: revision, keysAdded: 0, items };
    const others = this.#overlays.filter((other) => other !== overlay);
    this.#overlays = [...others.slice(1 - limits.overlaysMax), overlay];
    return overlay;
  }
}

function extend(overlay: Overlay, until: number, history: History): void {
  for (const { events } of history.since(overlay.until + 1)) {
    for (const { key, item, previous } of events) {
      overlay.items.setIfNotPresent(key, previous ?? null);
      overlay.keysAdded += (item === undefined ? 0 : 1) - (previous === undefined ? 0 : 1);
    }
  }
  overlay.until = until;
}

function viewOf(overlay: Overlay, current: StoreView): StoreView {
  const past = overlay.items.clone();
  return {
    ...current,
    revision: overlay.revision,
    keys: current.keys - overlay.keysAdded,
    count: undefined,
    get: (key) => {
      const item = past.get(key);
      return item === undefined ? current.get(key) : (item ?? undefined);
    },
    entries: (start) => merged(current.entries(start), past.entries(start), 1),
    entriesReversed: (end) =>
      merged(current.entriesReversed(end), past.entriesReversed(end, undefined, true), -1),
  };
}

/** Merges two ordered sequences; `direction` is 1 for ascending keys. An entry of the past replaces the current one. */
function* merged(
  current: Iterable<Entry>,
  past: Iterable<PastEntry>,
  direction: 1 | -1,
): Generator<Entry, void, undefined> {
  const changed = past[Symbol.iterator]();
  let next = changed.next();
  for (const entry of current) {
    while (!next.done && direction * byteOrder(next.value[0], entry[0]) < 0) {
      yield* existing(next.value);
      next = changed.next();
    }
    if (next.done || next.value[0] !== entry[0]) yield entry;
  }
  for (; !next.done; next = changed.next()) yield* existing(next.value);
}

function existing([key, item]: PastEntry): readonly Entry[] {
  return item === null ? [] : [[key, item]];
}
