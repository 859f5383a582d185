import type { ByteString } from '../../shared/byte-string.ts';
import {
  addBytes,
  append,
  cut,
  firstExpiring,
  type LeaseRange,
  leafFor,
  lowestRoot,
  placeOfItem,
  rank,
  runsBefore,
  runsFrom,
  runsWithLeases,
  sift,
  write,
} from './item-tree.ts';
import {
  compareKey,
  type Item,
  keyOf,
  leaseIdOf,
  type PackedItem,
  pack,
  unpack,
} from './packed-item.ts';
import { leafOf, type Owner, owned, type TreeNode } from './tree-node.ts';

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

  constructor(root?: TreeNode, restoredRevision = 0) {
    this.#root = root ?? leafOf(this.#owner);
    this.#restoredRevision = restoredRevision;
  }

  get size(): number {
    return this.#root.size;
  }

  /** Of all keys and values, without what it costs to hold them. */
  get bytes(): number {
    return this.#root.bytes;
  }

  /** How many keys have a lease. */
  get leasedKeys(): number {
    return this.#root.leased;
  }

  /** When the first key expires by a time of its own; infinite when none does. */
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
    if (place === -1) return undefined;
    const packed = this.#complete(leaf.items[place] as PackedItem);
    return { item: unpack(packed), packed, leaf, place };
  }

  /** Sets the item of a key that was looked up, and returns it as it is kept. */
  put(key: ByteString, item: Item, before: Stored | undefined): PackedItem {
    const packed = pack(key, item);
    // The branches above a leaf of this owner are this owner's, too.
    const isInPlace =
      before?.leaf.owner === this.#owner &&
      before.item.expiresAtMs === item.expiresAtMs &&
      before.item.leaseId === item.leaseId;
    if (!isInPlace) this.write(key, packed);
    else {
      before.leaf.items[before.place] = packed;
      const bytes = item.value.length - before.item.value.length;
      if (bytes !== 0) addBytes(this.#root, key, bytes);
    }
    return packed;
  }

  count(start: ByteString, end: ByteString | undefined): number {
    const before = end === undefined ? this.size : rank(this.#root, end);
    return Math.max(before - rank(this.#root, start), 0);
  }

  *entries(start?: ByteString, end?: ByteString): Generator<ItemEntry, void, undefined> {
    for (const run of runsFrom(this.#root, start)) {
      const last = run.at(-1);
      const isLast = end !== undefined && last !== undefined && compareKey(last, end) >= 0;
      for (const packed of run) {
        if (isLast && compareKey(packed, end) >= 0) return;
        yield [keyOf(packed), this.#itemOf(packed)];
      }
    }
  }

  *entriesReversed(end?: ByteString): Generator<ItemEntry, void, undefined> {
    for (const run of runsBefore(this.#root, end)) {
      for (const packed of run) yield [keyOf(packed), this.#itemOf(packed)];
    }
  }

  /** In byte order of the keys, or against it. */
  *allPacked(isReversed = false): Generator<PackedItem, void, undefined> {
    for (const run of (isReversed ? runsBefore : runsFrom)(this.#root)) {
      for (const packed of run) yield this.#complete(packed);
    }
  }

  /** The keys that have a lease, each with its id. */
  *leased(): Generator<readonly [ByteString, number], void, undefined> {
    for (const run of runsWithLeases(this.#root)) {
      for (const packed of run) {
        const leaseId = leaseIdOf(packed);
        if (leaseId !== 0) yield [keyOf(packed), leaseId];
      }
    }
  }

  /** Sets the item of a key, or removes the key. */
  write(key: ByteString, packed: PackedItem | undefined): void {
    this.#root = write(owned(this.#root, this.#owner), key, packed);
  }

  /** Adds up to `widthInOrder` items whose keys are in order and after all others, and keeps their array. */
  append(items: PackedItem[]): void {
    this.#root = append(owned(this.#root, this.#owner), items);
  }

  /** Removes the keys from `start` to before `end`, or to the last one, and returns them. O(log n). */
  removeRange(start: ByteString, end: ByteString | undefined): Items {
    if (end !== undefined && end <= start) return new Items();
    return this.#remove((root) => cut(root, start, end));
  }

  /** Removes the keys of a lease, and returns them. One pass over its range. */
  removeLeased(lease: LeaseRange): Items {
    return this.#remove((root) => sift(root, lease));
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

  #remove(take: (root: TreeNode) => TreeNode): Items {
    const root = owned(this.#root, this.#owner);
    const removed = take(root);
    this.#root = lowestRoot(root);
    return new Items(lowestRoot(removed), this.#restoredRevision);
  }

  #find(key: ByteString): PackedItem | undefined {
    const leaf = leafFor(this.#root, key);
    const place = placeOfItem(leaf, key);
    return place === -1 ? undefined : leaf.items[place];
  }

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
