import { type ByteString, bytesOf } from '../../../shared/keys/byte-string.ts';
import { type StoredBytes, sliceStored } from '../../../shared/keys/stored-bytes.ts';
import { KeyRecord } from './key-record.ts';
import { type Item, keyOf, type PackedItem, unpack } from './packed-item.ts';
import { noPage, type Slot } from './page.ts';
import {
  childAt,
  createLeaf,
  emptyLeaf,
  emptySummary,
  isLeaf,
  type TreeNode,
} from './tree-node.ts';

export type ItemEntry = readonly [ByteString, Item];

/**
 * An immutable tree. Items restored from a backup are stored without a mod revision, and are reported as having
 * `restoredRevision`.
 */
interface Tree {
  readonly root: TreeNode;
  readonly restoredRevision: number;
}

/** Maps a position in a range to the item's rank: its index among all of the tree's keys. */
type RankAt = (position: number) => number;

const noLeaf = emptyLeaf(Symbol());

/** A lazy sequence of tree items. Counting, slicing and reversing do not read any items. */
export class ItemRange implements Iterable<ItemEntry> {
  readonly length: number;
  readonly #tree: Tree;
  readonly #rankAt: RankAt;

  constructor(tree: Tree, length: number, rankAt: RankAt) {
    this.length = length;
    this.#tree = tree;
    this.#rankAt = rankAt;
  }

  /** Creates a range from standalone items. */
  static of(items: readonly PackedItem[]): ItemRange {
    const slots = items.map((packed) => bytesOf(packed) as PackedItem);
    const root = createLeaf(
      { owner: noLeaf.owner, page: noPage, slots, fingerprints: '' },
      emptySummary,
    );
    return new ItemRange({ root, restoredRevision: 0 }, slots.length, (position) => position);
  }

  /** The whole tree, which the range keeps in memory. */
  get root(): Readonly<TreeNode> {
    return this.#tree.root;
  }

  /** Returns positions [from, to). `to` may be past the end. */
  slice(from: number, to: number): ItemRange {
    const rankAt = this.#rankAt;
    const length = Math.min(to, this.length) - from;
    return new ItemRange(this.#tree, length, from === 0 ? rankAt : (at) => rankAt(from + at));
  }

  reversed(): ItemRange {
    return new ItemRange(this.#tree, this.length, (at) => this.#rankAt(this.length - 1 - at));
  }

  pick(positions: readonly number[]): ItemRange {
    const rankAt: RankAt = (at) => this.#rankAt(positions[at] as number);
    return new ItemRange(this.#tree, positions.length, rankAt);
  }

  cursor(): ItemCursor {
    return new ItemCursor(this.#tree, this.#rankAt);
  }

  *[Symbol.iterator](): Generator<ItemEntry, void, undefined> {
    const cursor = this.cursor();
    for (let position = 0; position < this.length; position += 1) yield cursor.entryAt(position);
  }
}

/**
 * Reads a range's items in place, so that a response can copy bytes straight from the tree's buffers. Allocating a
 * string and an object per item would dominate the cost of a list request.
 */
export class ItemCursor extends KeyRecord {
  position = 0;
  readonly #tree: Tree;
  readonly #rankAt: RankAt;
  #leaf = noLeaf;
  /** The index of the current leaf's first item among all of the tree's keys. */
  #leafRank = 0;
  #key: ByteString | undefined;

  constructor(tree: Tree, rankAt: RankAt) {
    super();
    this.#tree = tree;
    this.#rankAt = rankAt;
  }

  /** Moves the cursor to the item at `position`, which must be within the range. */
  moveTo(position: number): this {
    const slot = this.#slotAt(position);
    this.#leaf.page.read(slot, this);
    if (this.modRevision === 0) completeRevisions(this, this.#tree.restoredRevision);
    this.position = position;
    this.#key = undefined;
    return this;
  }

  key(): ByteString {
    const { bytes, keyStart, keyBytes } = this;
    this.#key ??= bytes.toString('latin1', keyStart, keyStart + keyBytes) as ByteString;
    return this.#key;
  }

  value(): StoredBytes {
    return sliceStored(this.bytes, this.valueStart, this.valueStart + this.valueBytes);
  }

  entryAt(position: number = this.position): ItemEntry {
    const slot = this.#slotAt(position);
    const packed = this.#leaf.page.at(slot);
    return [keyOf(packed), unpackWithRevision(packed, this.#tree.restoredRevision)];
  }

  #slotAt(position: number): Slot {
    const rank = this.#rankAt(position);
    if (rank < this.#leafRank || rank >= this.#leafRank + this.#leaf.slots.length) this.#seek(rank);
    return this.#leaf.slots[rank - this.#leafRank] as Slot;
  }

  #seek(rank: number): void {
    let node = this.#tree.root;
    let before = 0;
    while (!isLeaf(node)) {
      const branch = node;
      node = childAt(branch, 0);
      for (let index = 1; before + node.size <= rank; index += 1) {
        before += node.size;
        node = childAt(branch, index);
      }
    }
    this.#leaf = node;
    this.#leafRank = before;
  }
}

/**
 * Unpacks an item. Items restored from a backup have no stored mod revision, so they are assigned `restoredRevision`.
 */
export function unpackWithRevision(packed: PackedItem, restoredRevision: number): Item {
  const item = unpack(packed);
  if (item.modRevision === 0) completeRevisions(item, restoredRevision);
  return item;
}

function completeRevisions(
  item: Pick<KeyRecord, 'createRevision' | 'modRevision' | 'version'>,
  revision: number,
): void {
  item.modRevision = revision;
  // If the create revision and version are inconsistent with the new mod revision, treat the key as newly created.
  // Otherwise the next snapshot would fail validation when loaded.
  if (item.createRevision > 0 && item.version <= revision - item.createRevision + 1) return;
  item.createRevision = revision;
  item.version = 1;
}
