import type { ByteString } from '../../shared/byte-string.ts';
import { HiddenItems } from './hidden-items.ts';
import {
  addBytes,
  append,
  type Bounds,
  cut,
  firstExpiring,
  keyAfter,
  leafFor,
  leavesOf,
  lowestRoot,
  rank,
  type Walk,
  write,
} from './item-tree.ts';
import { itemAt, type LeafItems, placeFrom, placeOfItem, replaceItem } from './leaf-items.ts';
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
import { emptyLeaf, leafOf, owned, type Summary, type TreeNode } from './tree-node.ts';

const limits = {
  /** Each cut copies a page, and a piece stays in memory until its last item is read. */
  drainedAtOnce: 8192,
} as const;

const firstKey = '' as ByteString;

export type { Item };
export type ItemEntry = readonly [ByteString, Item];

/** The items at one moment. */
export interface ItemsView {
  readonly size: number;
  get(key: ByteString): Item | undefined;
  /** In byte order of the keys, from `start` (inclusive) to before `end`, where these are given. */
  entries(start?: ByteString, end?: ByteString): Iterable<ItemEntry>;
  /** Against byte order, from the last key before `end` when given. */
  entriesReversed(end?: ByteString): Iterable<ItemEntry>;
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
  readonly #hidden: HiddenItems;

  constructor(root?: TreeNode, restoredRevision = 0, hidden = new HiddenItems()) {
    this.#root = root ?? emptyLeaf(this.#owner);
    this.#restoredRevision = restoredRevision;
    this.#hidden = hidden;
  }

  /** For the simulator, which reports the splits, joins and sweeps that a run has reached. */
  get root(): Readonly<TreeNode> {
    return this.#root;
  }

  get size(): number {
    return this.#root.size - this.#hidden.size;
  }

  /** Of all keys and values, without what it costs to hold them. */
  get bytes(): number {
    return this.#root.bytes - this.#hidden.bytes;
  }

  /** How many keys have a lease. */
  get leasedKeys(): number {
    return this.#root.leased - this.#hidden.size;
  }

  /** When the first key expires by a time of its own; infinite when none does. It may be a hidden one. */
  get firstExpiryMs(): number {
    return this.#root.firstExpiryMs;
  }

  /** Of the keys that expire then, the first in byte order. */
  get firstExpiring(): ByteString | undefined {
    const packed = firstExpiring(this.#root);
    return packed && keyOf(packed);
  }

  get(key: ByteString): Item | undefined {
    const packed = this.#find(key);
    return packed && this.#itemOf(packed);
  }

  packed(key: ByteString): PackedItem | undefined {
    const packed = this.#find(key);
    return packed && this.#complete(packed);
  }

  /** For `put`, which need not look for the key again. It holds until the items change. */
  lookUp(key: ByteString): Stored | undefined {
    const leaf = leafFor(this.#root, key);
    const place = placeOfItem(leaf, key);
    const found = place === -1 ? undefined : this.#visibleAt(leaf, place);
    const packed = found && this.#complete(found);
    return packed && { item: unpack(packed), packed, leaf, place };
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
      const bytes = item.value.length - before.item.value.length;
      if (bytes !== 0) addBytes(this.#root, key, bytes);
    }
    return packed;
  }

  count(start: ByteString, end: ByteString | undefined): number {
    const before = end === undefined ? this.#root.size : rank(this.#root, end);
    const inTree = Math.max(before - rank(this.#root, start), 0);
    return inTree - this.#hidden.count(start, end);
  }

  *entries(start?: ByteString, end?: ByteString): Generator<ItemEntry, void, undefined> {
    for (const leaf of leavesOf(this.#root, { start, end, skips: this.#isAllHidden })) {
      const to = end === undefined ? leaf.size : placeFrom(leaf, end);
      for (let place = start === undefined ? 0 : placeFrom(leaf, start); place < to; place += 1) {
        const packed = this.#visibleAt(leaf, place);
        if (packed !== undefined) yield [keyOf(packed), this.#itemOf(packed)];
      }
    }
  }

  *entriesReversed(end?: ByteString): Generator<ItemEntry, void, undefined> {
    for (const packed of this.packedReversed(end)) yield [keyOf(packed), unpack(packed)];
  }

  /** In byte order of the keys. */
  allPacked(): Generator<PackedItem, void, undefined> {
    return this.#packedIn({ skips: this.#isAllHidden });
  }

  /** Like `allPacked`, but removes them. A clone that is read this way does not keep the pages that it has passed. */
  *drain(): Generator<PackedItem, void, undefined> {
    while (this.#root.size > 0) {
      const end = keyAfter(this.#root, limits.drainedAtOnce);
      yield* this.removeRange(firstKey, end).allPacked();
    }
  }

  /** Against byte order, from the last key before `end` when given. */
  *packedReversed(end?: ByteString): Generator<PackedItem, void, undefined> {
    for (const leaf of leavesOf(this.#root, { end, isReversed: true, skips: this.#isAllHidden })) {
      const to = end === undefined ? leaf.size : placeFrom(leaf, end);
      for (let place = to - 1; place >= 0; place -= 1) {
        const packed = this.#visibleAt(leaf, place);
        if (packed !== undefined) yield this.#complete(packed);
      }
    }
  }

  /** The keys that have a lease, each with its id. */
  *leased(): Generator<readonly [ByteString, number], void, undefined> {
    const skips: Walk['skips'] = ({ leased }, { start = firstKey, end }) =>
      leased === 0 || leased === this.#hidden.count(start, end);
    for (const packed of this.#packedIn({ skips })) {
      const leaseId = leaseIdOf(packed);
      if (leaseId !== 0) yield [keyOf(packed), leaseId];
    }
  }

  /** Whether a key from `start` to before `end` has a time of its own that is over at `timeMs`. */
  hasOverdue(start: ByteString, end: ByteString | undefined, timeMs: number): boolean {
    if (this.firstExpiryMs > timeMs) return false;
    const skips: Walk['skips'] = ({ firstExpiryMs }) => firstExpiryMs > timeMs;
    for (const packed of this.#packedIn({ start, end, skips })) {
      const expiresAtMs = expiryOf(packed);
      if (expiresAtMs === 0 || expiresAtMs > timeMs) continue;
      const key = keyOf(packed);
      if (key >= start && (end === undefined || key < end)) return true;
    }
    return false;
  }

  /** Sets the item of a key, or removes the key. */
  write(key: ByteString, packed: PackedItem | undefined): void {
    const replaced = this.#hidden.isEmpty ? undefined : this.#inTree(key);
    if (replaced !== undefined) this.#hidden.forget(replaced);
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
    return new Items(removed, this.#restoredRevision, this.#hidden.removeRange(start, end));
  }

  /**
   * Removes all items of a lease in O(1), wherever their keys lie. `items` must be these, as they are in the tree.
   * They take memory until a sweep has met them.
   */
  hide(leaseId: number, items: Items): void {
    this.#hidden.add(leaseId, items);
  }

  /** Takes up to so many hidden items out of the tree. Nothing that can be read changes. */
  sweep(count: number): void {
    for (let left = count; left > 0; left -= 1) {
      const key = this.#hidden.someKey;
      if (key === undefined) return;
      this.write(key, undefined);
    }
  }

  /** Afterwards the first key that expires is not a hidden one, if its time has come by then. */
  sweepExpired(timeMs: number): void {
    while (!this.#hidden.isEmpty && this.firstExpiryMs <= timeMs) {
      const key = this.firstExpiring;
      if (key === undefined || this.#find(key) !== undefined) return;
      this.write(key, undefined);
    }
  }

  /** The items as they are. A change of either leaves the other as it is. O(1). */
  clone(): Items {
    return this.restoredAt(this.#restoredRevision);
  }

  /** A clone in which the items of revision 0 have this one. There may be millions, so they stay as they are. */
  restoredAt(revision: number): Items {
    this.#owner = Symbol();
    return new Items(this.#root, revision, this.#hidden.clone());
  }

  *#packedIn(walk: Walk): Generator<PackedItem, void, undefined> {
    for (const leaf of leavesOf(this.#root, walk)) {
      for (let place = 0; place < leaf.size; place += 1) {
        const packed = this.#visibleAt(leaf, place);
        if (packed !== undefined) yield this.#complete(packed);
      }
    }
  }

  #find(key: ByteString): PackedItem | undefined {
    const packed = this.#inTree(key);
    return packed && this.#hidden.has(packed) ? undefined : packed;
  }

  #inTree(key: ByteString): PackedItem | undefined {
    const leaf = leafFor(this.#root, key);
    const place = placeOfItem(leaf, key);
    return place === -1 ? undefined : itemAt(leaf, place);
  }

  #visibleAt(leaf: TreeNode, place: number): PackedItem | undefined {
    const packed = itemAt(leaf, place);
    return this.#hidden.has(packed) ? undefined : packed;
  }

  /** A reader passes such a subtree in one step, or else it could take very many between two keys. */
  readonly #isAllHidden = (node: TreeNode, { start = firstKey, end }: Bounds): boolean =>
    node.leased === node.size && this.#hidden.count(start, end) === node.size;

  #itemOf(packed: PackedItem): Item {
    const item = unpack(packed);
    if (item.modRevision !== 0) return item;
    const { value, version, expiresAtMs, leaseId } = item;
    const revision = this.#restoredRevision;
    const [createRevision, modRevision] = [revision, revision];
    return { value, createRevision, modRevision, version, expiresAtMs, leaseId };
  }

  /** An item that leaves the tree carries its revisions. */
  #complete(packed: PackedItem): PackedItem {
    if (this.#restoredRevision === 0 || unpack(packed).modRevision !== 0) return packed;
    return pack(keyOf(packed), this.#itemOf(packed));
  }
}
