import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type { Footprint } from '../footprint.ts';
import { contains, isOneKey, type KeyRange } from '../key-range.ts';
import { ItemRange, unpackWithRevision } from './item-range.ts';
import {
  append,
  collapseRoot,
  cut,
  findSplitKey,
  firstExpiring,
  leafFor,
  leavesOf,
  locate,
  type Position,
  pick,
  rank,
  type Walk,
  write,
} from './item-tree.ts';
import {
  createLeafItems,
  findItemIndex,
  itemAt,
  type LeafItems,
  lowerBound,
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
  createLeaf,
  emptyLeaf,
  ensureOwned,
  footprintOfSummary,
  type Summary,
  type TreeNode,
  widthInOrder,
} from './tree-node.ts';

const limits = {
  /** Chunk size for `drain`. Smaller chunks free memory sooner, but splitting off each chunk copies a leaf's buffer. */
  drainedBytes: 1024 * 1024,
} as const;

const firstKey = '' as ByteString;

export type { Item };

/** A point-in-time view of the items. */
export interface ItemsView {
  readonly size: number;
  get(key: ByteString): Item | undefined;
  /** Returns the entries in [start, end), in byte order. Both bounds are optional. */
  entries(start?: ByteString, end?: ByteString): ItemRange;
  /** Counts the keys in [start, end) without iterating over them. */
  count(start: ByteString, end: ByteString | undefined): number;
}

/** A key's position in the tree and, if the key exists, its item, unpacked and packed. */
export interface Lookup {
  readonly position: Position;
  readonly item: Item | undefined;
  readonly packed: PackedItem | undefined;
}

/** A sorted map from keys to items. It must not be modified during iteration; iterate over a clone instead. */
export class Items implements ItemsView {
  #owner: Owner = Symbol();
  #root: TreeNode;
  /** The revision to report for restored items, which are stored without one. 0 if there are no such items. */
  readonly #restoredRevision: number;

  constructor(root?: TreeNode, restoredRevision = 0) {
    this.#root = root ?? emptyLeaf(this.#owner);
    this.#restoredRevision = restoredRevision;
  }

  /** Exposed for snapshots and for the simulator, which reports coverage of node splits and merges. */
  get root(): Readonly<TreeNode> {
    return this.#root;
  }

  get size(): number {
    return this.#root.size;
  }

  /** Total size of all keys and values, excluding overhead. */
  get bytes(): number {
    return this.#root.bytes;
  }

  get footprint(): Footprint {
    return footprintOfSummary(this.#root);
  }

  /** Whether the tree may hold items from a restore, whose revisions are filled in on read. */
  get isRestored(): boolean {
    return this.#restoredRevision !== 0;
  }

  /** The earliest expiry time of any key with its own TTL, or Infinity if there is none. */
  get firstExpiryMs(): number {
    return this.#root.firstExpiryMs;
  }

  /** The lowest key that expires at `firstExpiryMs`. */
  get firstExpiring(): ByteString | undefined {
    const packed = firstExpiring(this.#root);
    return packed && keyOf(packed);
  }

  get(key: ByteString): Item | undefined {
    const packed = this.#find(key);
    return packed && unpackWithRevision(packed, this.#restoredRevision);
  }

  packed(key: ByteString): PackedItem | undefined {
    const packed = this.#find(key);
    return packed && this.#complete(packed);
  }

  /**
   * Finds a key's item and its position in the tree. Pass the result to `put` to avoid a second lookup. The result is
   * valid until the tree is next modified.
   */
  lookUp(key: ByteString): Lookup {
    const position = locate(this.#root, key);
    const { leaf, index } = position;
    const packed = index === -1 ? undefined : this.#complete(itemAt(leaf, index));
    return { position, item: packed && unpack(packed), packed };
  }

  /** Sets a key's item, given the result of `lookUp`, and returns the packed item. */
  put({ position, item: before }: Lookup, item: Item): PackedItem {
    const { key, leaf, index } = position;
    const packed = pack(key, item);
    // The ancestors need no update if no clone shares the leaf and its totals stay the same.
    const isInPlace =
      before !== undefined &&
      leaf.owner === this.#owner &&
      before.expiresAtMs === item.expiresAtMs &&
      before.leaseId === item.leaseId &&
      before.value.length === item.value.length &&
      before.stamp?.length === item.stamp?.length;
    if (isInPlace) replaceItem(leaf, index, packed);
    else this.writeAt(position, packed);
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

  /** Yields the items in key order. */
  allPacked(): Generator<PackedItem, void, undefined> {
    return this.#packedIn({});
  }

  /** Removes and yields all items in order, one chunk at a time. Draining a clone releases its memory incrementally. */
  *drain(pieceBytes: number = limits.drainedBytes): Generator<Items, void, undefined> {
    while (this.#root.size > 0) {
      const end = findSplitKey(this.#root, pieceBytes);
      yield this.removeRange(firstKey, end);
    }
  }

  /** Yields the items in reverse key order, starting just before `end` if given. */
  *packedReversed(end?: ByteString): Generator<PackedItem, void, undefined> {
    for (const leaf of leavesOf(this.#root, { end, isReversed: true })) {
      const to = end === undefined ? leaf.size : lowerBound(leaf, end);
      for (let index = to - 1; index >= 0; index -= 1) {
        yield this.#complete(itemAt(leaf, index));
      }
    }
  }

  /** Yields each leased key with its lease ID. */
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

  /** Sets a key's item, or removes the key if `packed` is undefined. */
  write(key: ByteString, packed: PackedItem | undefined): void {
    this.writeAt(locate(this.#root, key), packed);
  }

  /** Like `write`, for a position from `lookUp`. */
  writeAt(position: Position, packed: PackedItem | undefined): void {
    this.#root = write(ensureOwned(this.#root, this.#owner), position, packed);
  }

  /** Appends a whole leaf. Its keys must sort after all existing keys. */
  append(itemsFor: (owner: Owner) => LeafItems, summary: Summary): void {
    this.#root = append(
      ensureOwned(this.#root, this.#owner),
      createLeaf(itemsFor(this.#owner), summary),
    );
  }

  /** Removes and returns the keys in [start, end) in O(log n). */
  removeRange(start: ByteString, end: ByteString | undefined): Items {
    if (end !== undefined && end <= start) return new Items();
    const root = ensureOwned(this.#root, this.#owner);
    const removed = collapseRoot(cut(root, start, end));
    this.#root = collapseRoot(root);
    return new Items(removed, this.#restoredRevision);
  }

  /**
   * Removes and returns these keys, which must exist and be sorted. Removal is synchronous even for a lease with many
   * keys, because lazy removal would complicate every read of the tree.
   */
  removeKeys(keys: readonly ByteString[]): Items {
    const root = ensureOwned(this.#root, this.#owner);
    const removed = new Items(undefined, this.#restoredRevision);
    // Move one leaf's worth of keys at a time, because all the items of a large lease might not fit on the heap.
    for (let at = 0; at < keys.length; at += widthInOrder) {
      const taken: PackedItem[] = [];
      const summary = pick(root, keys.slice(at, at + widthInOrder), taken);
      removed.append((owner) => createLeafItems(owner, taken), summary);
    }
    this.#root = collapseRoot(root);
    return removed;
  }

  /** Returns a copy-on-write clone in O(1). */
  clone(): Items {
    return this.restoredAt(this.#restoredRevision);
  }

  /**
   * Returns a clone in which items restored from a backup appear to have been written at `revision`. They are stored
   * with revision 0, and `revision` is filled in on read, so that finishing a restore does not rewrite millions of
   * items.
   */
  restoredAt(revision: number): Items {
    this.#owner = Symbol();
    return new Items(this.#root, revision);
  }

  *#packedIn(walk: Walk): Generator<PackedItem, void, undefined> {
    for (const leaf of leavesOf(this.#root, walk)) {
      for (let index = 0; index < leaf.size; index += 1) {
        yield this.#complete(itemAt(leaf, index));
      }
    }
  }

  #find(key: ByteString): PackedItem | undefined {
    const leaf = leafFor(this.#root, key);
    const index = findItemIndex(leaf, key);
    return index === -1 ? undefined : itemAt(leaf, index);
  }

  /** Fills in a restored item's revisions before it is returned to a caller. */
  #complete(packed: PackedItem): PackedItem {
    if (this.#restoredRevision === 0 || unpack(packed).modRevision !== 0) return packed;
    return pack(keyOf(packed), unpackWithRevision(packed, this.#restoredRevision));
  }
}
