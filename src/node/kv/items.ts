import type { ByteString } from '../../shared/byte-string.ts';
import { InvariantViolation } from '../../shared/invariant.ts';
import { byteOrder, type OrderedMap, orderedMap } from './ordered-map.ts';

/** What the store has for a key. Revisions are those of the state machine, the same on every node. */
export interface Item {
  readonly value: ByteString;
  readonly createRevision: number;
  readonly modRevision: number;
  /** 1 when the key is created, and one more at every change. */
  readonly version: number;
  /** When the key expires by the clock of the state machine, Unix milliseconds; 0: never. */
  readonly expiresAtMs: number;
  /** The lease with which the key expires; 0: none. */
  readonly leaseId: number;
  /** That of its lease. The history has items of leases that have ended. */
  readonly leaseAlias?: string;
}

export type ItemEntry = readonly [ByteString, Item];

/** The place of a key, the same for as long as the key exists. */
export interface Cell {
  readonly key: ByteString;
  readonly item: Item;
}

/** The items at one moment. */
export interface ItemsView {
  readonly size: number;
  get(key: ByteString): Item | undefined;
  /** In byte order of the keys, from `start` (inclusive) when given. */
  entries(start?: ByteString): Iterable<ItemEntry>;
  /** Against byte order, from the last key before `end` when given. */
  entriesReversed(end?: ByteString): Iterable<ItemEntry>;
  /** Counts the keys from `start` to before `end` without a look at each. A view of the past cannot. */
  readonly count?: ((start: ByteString, end: ByteString | undefined) => number) | undefined;
}

/** The entries from `start` to before `end`, or to the last one. */
export function* entriesBetween(
  view: Pick<ItemsView, 'entries'>,
  start: ByteString,
  end: ByteString | undefined,
): Generator<ItemEntry, void, undefined> {
  for (const entry of view.entries(start)) {
    if (end !== undefined && entry[0] >= end) return;
    yield entry;
  }
}

/**
 * Every key with its item (docs/decisions.md, "The store is a tree of cells that a hash finds"). A hash index finds a key, a tree orders the cells. Only new
 * and deleted keys change the tree, so a view is a clone of it in O(1). An overwrite changes a cell, and keeps the
 * old item for the views that still need it.
 */
export class Items {
  readonly #index = new KeyIndex<OwnCell>();
  readonly #order: OrderedMap<ByteString, OwnCell> = orderedMap(byteOrder);
  /** Counts the views. */
  #generation = 0;
  /** What the newest view needs. The view holds it, so that it is garbage together with the view. */
  #kept: WeakRef<KeptItems> | undefined;

  get size(): number {
    return this.#order.size;
  }

  get(key: ByteString): Item | undefined {
    return this.#index.get(key)?.item;
  }

  /** For `replace` and `remove`, which need not look for the key again. */
  cell(key: ByteString): Cell | undefined {
    return this.#index.get(key);
  }

  /** Adds a key that does not exist. */
  add(key: ByteString, item: Item): void {
    const cell: OwnCell = { key, item, generation: this.#generation };
    this.#index.set(key, cell);
    this.#order.set(key, cell);
  }

  replace(cell: Cell, item: Item): void {
    const own: OwnCell = cell as OwnCell;
    if (own.generation < this.#generation) this.#keep(own);
    own.item = item;
  }

  /** The cell does not change any more: only views still have it. */
  remove({ key }: Cell): void {
    this.#index.delete(key);
    this.#order.delete(key);
  }

  /** Removes the keys from `start` to before `end`, or to the last one, in one pass: there may be 100,000s. */
  removeRange(start: ByteString, end: ByteString | undefined, removed: (cell: Cell) => void): void {
    const last = end ?? this.#order.maxKey();
    if (last === undefined) return;
    this.#order.editRange(start, last, end === undefined, (key, cell) => {
      this.#index.delete(key);
      removed(cell);
      return deletion;
    });
  }

  forEach(visit: (key: ByteString, item: Item) => void): void {
    this.#order.forEachPair((key, { item }) => visit(key, item));
  }

  /** The items as they are, unaffected by later changes. O(1). */
  view(): ItemsView {
    const kept: KeptItems = { items: new Map(), next: undefined };
    const older = this.#kept?.deref();
    if (older !== undefined) older.next = kept;
    this.#kept = new WeakRef(kept);
    const view = new TreeView(this.#order.clone(), this.#generation, kept);
    this.#generation += 1;
    return view;
  }

  /** Keeps the item for the newest view, which needs it only at the first overwrite after it was made. */
  #keep(cell: OwnCell): void {
    cell.generation = this.#generation;
    if (this.#kept === undefined) return;
    const kept = this.#kept.deref();
    if (kept === undefined) this.#kept = undefined;
    else kept.items.set(cell, cell.item);
  }
}

const deletion = { delete: true } as const;

interface OwnCell extends Cell {
  item: Item;
  /** The number of views when the item was set. */
  generation: number;
}

/** The items that were overwritten between one view and the next. */
interface KeptItems {
  readonly items: Map<OwnCell, Item>;
  /** Those that were overwritten after the next view. */
  next: KeptItems | undefined;
}

class TreeView implements ItemsView {
  readonly #order: OrderedMap<ByteString, OwnCell>;
  readonly #generation: number;
  readonly #kept: KeptItems;

  constructor(order: OrderedMap<ByteString, OwnCell>, generation: number, kept: KeptItems) {
    this.#order = order;
    this.#generation = generation;
    this.#kept = kept;
  }

  get size(): number {
    return this.#order.size;
  }

  get(key: ByteString): Item | undefined {
    const cell = this.#order.get(key);
    return cell && this.#itemOf(cell);
  }

  *entries(start?: ByteString): Generator<ItemEntry, void, undefined> {
    for (const [key, cell] of this.#order.entries(start, [])) yield [key, this.#itemOf(cell)];
  }

  *entriesReversed(end?: ByteString): Generator<ItemEntry, void, undefined> {
    for (const [key, cell] of this.#order.entriesReversed(end, [], true)) {
      yield [key, this.#itemOf(cell)];
    }
  }

  /** Without a callback the tree adds up the sizes of its leaves. */
  count(start: ByteString, end: ByteString | undefined): number {
    const last = end ?? this.#order.maxKey();
    return last === undefined || last < start
      ? 0
      : this.#order.forRange(start, last, end === undefined);
  }

  #itemOf(cell: OwnCell): Item {
    if (cell.generation <= this.#generation) return cell.item;
    for (let kept: KeptItems | undefined = this.#kept; kept; kept = kept.next) {
      const item = kept.items.get(cell);
      if (item !== undefined) return item;
    }
    throw new InvariantViolation('what is overwritten is kept for the views before');
  }
}

const limits = {
  /** A Map copies itself at once when it grows: 390 ms for 4 million keys, 7 ms when they are in so many Maps. */
  shards: 64,
  /** The last bytes of a key, which determine its shard. */
  hashedBytes: 32,
} as const;

/** A hash index of keys in several Maps. */
class KeyIndex<Value> {
  readonly #shards: (Map<ByteString, Value> | undefined)[] = new Array(limits.shards).fill(
    undefined,
  );

  get(key: ByteString): Value | undefined {
    return this.#shards[shardOf(key)]?.get(key);
  }

  set(key: ByteString, value: Value): void {
    const at = shardOf(key);
    const shard = this.#shards[at];
    if (shard === undefined) this.#shards[at] = new Map([[key, value]]);
    else shard.set(key, value);
  }

  delete(key: ByteString): void {
    this.#shards[shardOf(key)]?.delete(key);
  }
}

/** Keys with the same last bytes share a shard, which is slower when it grows, but not wrong. */
function shardOf(key: ByteString): number {
  let hash = 0;
  for (let at = Math.max(0, key.length - limits.hashedBytes); at < key.length; at += 1) {
    hash = (Math.imul(hash, 31) + key.charCodeAt(at)) | 0;
  }
  return (hash ^ (hash >>> 15)) & (limits.shards - 1);
}
