import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type { StoreFootprint } from '../footprint.ts';
import { contains, isOneKey, type KeyRange } from '../key-range.ts';
import { ItemRange, itemOf } from './item-range.ts';
import {
  append,
  cut,
  firstExpiring,
  keyAfter,
  leafFor,
  leavesOf,
  lowestRoot,
  pick,
  rank,
  resize,
  type Walk,
  write,
} from './item-tree.ts';
import {
  itemAt,
  type LeafItems,
  leafItemsOf,
  placeFrom,
  placeOfItem,
  replaceItem,
} from './leaf-items.ts';
import {
  expiryOf,
  type Item,
  keyOf,
  leaseIdOf,
  type PackedItem,
  pack,
  unpack,
} from './packed-item.ts';
import type { Owner } from './page.ts';
import {
  emptyLeaf,
  footprintOfSummary,
  leafOf,
  owned,
  type Summary,
  summaryOf,
  type TreeNode,
  widthInOrder,
} from './tree-node.ts';

const limits = {
  /** Each cut copies a page, and a piece stays in memory until its last item is read. */
  drainedBytes: 1024 * 1024,
} as const;

const firstKey = '' as ByteString;

export type { Item };

/** The items at one moment. */
export interface ItemsView {
  readonly size: number;
  get(key: ByteString): Item | undefined;
  /** In byte order of the keys, from `start` (inclusive) to before `end`, where these are given. */
  entries(start?: ByteString, end?: ByteString): ItemRange;
  /** Counts the keys from `start` to before `end` without a look at each. */
  count(start: ByteString, end: ByteString | undefined): number;
}

/** What a key has, in both forms, and where. */
export interface Stored {
  readonly item: Item;
  readonly packed: PackedItem;
  readonly leaf: TreeNode;
  readonly place: number;
}

/** Every key with its item. It must not change while somebody goes through it: that is what a clone is for. */
export class Items implements ItemsView {
  #owner: Owner = Symbol();
  #root: TreeNode;
  /** The revision of the items that have none of their own, because a restore brought them; 0: there are none. */
  readonly #restoredRevision: number;

  constructor(root?: TreeNode, restoredRevision = 0) {
    this.#root = root ?? emptyLeaf(this.#owner);
    this.#restoredRevision = restoredRevision;
  }

  /** For snapshots, and for the simulator, which reports the splits and joins that a run has reached. */
  get root(): Readonly<TreeNode> {
    return this.#root;
  }

  get size(): number {
    return this.#root.size;
  }

  /** The size of all keys and values, without what it costs to hold them. */
  get bytes(): number {
    return this.#root.bytes;
  }

  get footprint(): StoreFootprint {
    return footprintOfSummary(this.#root);
  }

  /** Whether items may lack revisions in their pages, which they get when they are read. */
  get isRestored(): boolean {
    return this.#restoredRevision !== 0;
  }

  /** When the first key expires by a time of its own; infinite when none does. */
  get firstExpiryMs(): number {
    return this.#root.firstExpiryMs;
  }

  /** The lowest of the keys that expire then. */
  get firstExpiring(): ByteString | undefined {
    const packed = firstExpiring(this.#root);
    return packed && keyOf(packed);
  }

  get(key: ByteString): Item | undefined {
    const packed = this.#find(key);
    return packed && itemOf(packed, this.#restoredRevision);
  }

  packed(key: ByteString): PackedItem | undefined {
    const packed = this.#find(key);
    return packed && this.#complete(packed);
  }

  /** With the result, `put` need not look for the key again. It holds until the items change. */
  lookUp(key: ByteString): Stored | undefined {
    const leaf = leafFor(this.#root, key);
    const place = placeOfItem(leaf, key);
    if (place === -1) return undefined;
    const packed = this.#complete(itemAt(leaf, place));
    return { item: unpack(packed), packed, leaf, place };
  }

  /** Sets the item of a key that was looked up, and returns it packed. */
  put(key: ByteString, item: Item, before: Stored | undefined): PackedItem {
    const packed = pack(key, item);
    // The branches above a leaf of this owner are this owner's, too.
    const isInPlace =
      before?.leaf.owner === this.#owner &&
      before.item.expiresAtMs === item.expiresAtMs &&
      before.item.leaseId === item.leaseId;
    if (!isInPlace) this.write(key, packed);
    else {
      replaceItem(before.leaf, before.place, packed);
      const { value, stamp } = before.item;
      if (item.value.length !== value.length || item.stamp?.length !== stamp?.length) {
        resize(this.#root, key, summaryOf(before.packed), summaryOf(packed));
      }
    }
    return packed;
  }

  count(start: ByteString, end: ByteString | undefined): number {
    return this.entries(start, end).length;
  }

  entries(start?: ByteString, end?: ByteString): ItemRange {
    const root = this.#root;
    const from = start === undefined ? 0 : rank(root, start);
    const to = end === undefined ? root.size : rank(root, end);
    const tree = { root, restoredRevision: this.#restoredRevision };
    return new ItemRange(tree, Math.max(to - from, 0), (position) => from + position);
  }

  /** In byte order of the keys. */
  allPacked(): Generator<PackedItem, void, undefined> {
    return this.#packedIn({});
  }

  /** Removes all items, in parts and in order. A clone that is read this way frees the pages that it has passed. */
  *drain(pieceBytes: number = limits.drainedBytes): Generator<Items, void, undefined> {
    while (this.#root.size > 0) {
      const end = keyAfter(this.#root, pieceBytes);
      yield this.removeRange(firstKey, end);
    }
  }

  /** Against byte order, from the last key before `end` when given. */
  *packedReversed(end?: ByteString): Generator<PackedItem, void, undefined> {
    for (const leaf of leavesOf(this.#root, { end, isReversed: true })) {
      const to = end === undefined ? leaf.size : placeFrom(leaf, end);
      for (let place = to - 1; place >= 0; place -= 1) {
        yield this.#complete(itemAt(leaf, place));
      }
    }
  }

  /** The keys that have a lease, each with its id. */
  *leased(): Generator<readonly [ByteString, number], void, undefined> {
    const skips: Walk['skips'] = ({ leased }) => leased === 0;
    for (const packed of this.#packedIn({ skips })) {
      const leaseId = leaseIdOf(packed);
      if (leaseId !== 0) yield [keyOf(packed), leaseId];
    }
  }

  /** The keys of a range whose own TTL has expired at `timeMs`, in byte order. */
  *overdue(range: KeyRange, timeMs: number): Generator<ByteString, void, undefined> {
    const { start, end } = range;
    const skips: Walk['skips'] = ({ firstExpiryMs }) => firstExpiryMs > timeMs;
    const candidates = isOneKey(range)
      ? [this.#find(start)]
      : this.#packedIn({ start, end, skips });
    for (const packed of candidates) {
      const expiresAtMs = packed === undefined ? 0 : expiryOf(packed);
      if (packed === undefined || expiresAtMs === 0 || expiresAtMs > timeMs) continue;
      const key = keyOf(packed);
      if (contains(range, key)) yield key;
    }
  }

  hasOverdue(start: ByteString, end: ByteString | undefined, timeMs: number): boolean {
    return this.firstExpiryMs <= timeMs && !this.overdue({ start, end }, timeMs).next().done;
  }

  /** Sets the item of a key, or removes the key. */
  write(key: ByteString, packed: PackedItem | undefined): void {
    this.#root = write(owned(this.#root, this.#owner), key, packed);
  }

  /** Adds the items of a leaf, whose keys come after all others. */
  append(itemsFor: (owner: Owner) => LeafItems, summary: Summary): void {
    this.#root = append(owned(this.#root, this.#owner), leafOf(itemsFor(this.#owner), summary));
  }

  /** Removes the keys from `start` to before `end`, or to the last one, and returns them. O(log n). */
  removeRange(start: ByteString, end: ByteString | undefined): Items {
    if (end !== undefined && end <= start) return new Items();
    const root = owned(this.#root, this.#owner);
    const removed = lowestRoot(cut(root, start, end));
    this.#root = lowestRoot(root);
    return new Items(removed, this.#restoredRevision);
  }

  /** Removes these keys, which must exist and be in order, and returns them. */
  removeKeys(keys: readonly ByteString[]): Items {
    const root = owned(this.#root, this.#owner);
    const removed = new Items(undefined, this.#restoredRevision);
    // A leaf at a time, because the items of a large lease might not fit on the heap.
    for (let at = 0; at < keys.length; at += widthInOrder) {
      const taken: PackedItem[] = [];
      const summary = pick(root, keys.slice(at, at + widthInOrder), taken);
      removed.append((owner) => leafItemsOf(owner, taken), summary);
    }
    this.#root = lowestRoot(root);
    return removed;
  }

  /** The items as they are. A change of either leaves the other as it is. O(1). */
  clone(): Items {
    return this.restoredAt(this.#restoredRevision);
  }

  /** A clone in which the items of revision 0 have this one. There may be millions, so they stay as they are. */
  restoredAt(revision: number): Items {
    this.#owner = Symbol();
    return new Items(this.#root, revision);
  }

  *#packedIn(walk: Walk): Generator<PackedItem, void, undefined> {
    for (const leaf of leavesOf(this.#root, walk)) {
      for (let place = 0; place < leaf.size; place += 1) {
        yield this.#complete(itemAt(leaf, place));
      }
    }
  }

  #find(key: ByteString): PackedItem | undefined {
    const leaf = leafFor(this.#root, key);
    const place = placeOfItem(leaf, key);
    return place === -1 ? undefined : itemAt(leaf, place);
  }

  /** An item that leaves the tree carries its revisions. */
  #complete(packed: PackedItem): PackedItem {
    if (this.#restoredRevision === 0 || unpack(packed).modRevision !== 0) return packed;
    return pack(keyOf(packed), itemOf(packed, this.#restoredRevision));
  }
}
