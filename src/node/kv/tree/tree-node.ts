import { invariant } from '../../../shared/invariant.ts';
import { type ByteString, copyOf } from '../../../shared/keys/byte-string.ts';
import { type Footprint, itemFootprint } from '../footprint.ts';
import { addItems, itemAt, type LeafItems, pageGrowth, takeItems, widthMax } from './leaf-items.ts';
import { type ItemShape, keyOf, type PackedItem, shapeOf } from './packed-item.ts';
import { noPage, type Owner } from './page.ts';

const limits = {
  /** Entries kept in the left node when a split is caused by sequential inserts. */
  widthInOrder: 56,
  /** A node with fewer entries is merged with a sibling, if they fit in one node. */
  widthMin: 24,
} as const;

/** Subtree totals, which allow whole subtrees to be counted, skipped and removed. */
export interface Summary {
  size: number;
  /** The size of the keys and values. */
  bytes: number;
  /** Estimates of the subtree's memory usage. See `Footprint` for the meaning of these two fields. */
  memoryBytes: number;
  heapBytes: number;
  /** How many items have a lease. */
  leased: number;
  /** The lowest `expiresAtMs`, or Infinity if no item expires. */
  firstExpiryMs: number;
}

/**
 * A leaf (with items) or a branch (with children). Both use one object shape to keep traversal code monomorphic. A
 * non-owner must copy a node before modifying it.
 */
export interface TreeNode extends Summary, LeafItems {
  children: TreeNode[];
  /**
   * The keys that separate a branch's children. Separator `n` is greater than all keys in child `n`, and less than or
   * equal to all keys in child `n + 1`. Copies of the node share this array.
   */
  separators: readonly ByteString[];
}

const never = Number.POSITIVE_INFINITY;
/**
 * A shared empty array for unused fields: `children` and `separators` in a leaf, and `slots` in a branch. Never
 * modified.
 */
const none: never[] = [];

/** If `summary` is given, it must match the items. Otherwise it is computed from them. */
export function createLeaf(items: LeafItems, summary?: Summary): TreeNode {
  const leaf = createNode(summary ?? emptySummary, items, none, none);
  if (summary !== undefined) return leaf;
  for (const slot of leaf.slots) add(leaf, summaryOfShape(leaf.page.shapeAt(slot)));
  return leaf;
}

export function emptyLeaf(owner: Owner): TreeNode {
  return createLeaf({ owner, page: noPage, slots: [], fingerprints: '' });
}

export function createBranch(
  owner: Owner,
  children: TreeNode[],
  separators: readonly ByteString[],
): TreeNode {
  const noItems = { owner, page: noPage, slots: none, fingerprints: '' };
  const branch = createNode(emptySummary, noItems, children, separators);
  for (const child of children) add(branch, child);
  return branch;
}

/** Returns the node if `owner` already owns it, and otherwise a copy. */
export function ensureOwned(node: TreeNode, owner: Owner): TreeNode {
  if (node.owner === owner) return node;
  const { page, slots, fingerprints, children, separators } = node;
  return isLeaf(node)
    ? createLeaf({ owner, page, slots: slots.slice(), fingerprints }, node)
    : createNode(node, { owner, page, slots, fingerprints }, children.slice(), separators);
}

function createNode(
  { size, bytes, memoryBytes, heapBytes, leased, firstExpiryMs }: Summary,
  { owner, page, slots, fingerprints }: LeafItems,
  children: TreeNode[],
  separators: readonly ByteString[],
): TreeNode {
  // A lookup reads only the first fields, so they share a cache line with the object's header.
  return {
    children,
    fingerprints,
    slots,
    page,
    owner,
    separators,
    size,
    bytes,
    memoryBytes,
    heapBytes,
    leased,
    firstExpiryMs,
  };
}

export function isLeaf(node: TreeNode): boolean {
  return node.children === none;
}

export function childAt({ children }: TreeNode, index: number): TreeNode {
  const child = children[index];
  invariant(child !== undefined, 'a branch must have one more child than it has separators');
  return child;
}

/** Returns a writable child of a writable branch, copying the child if needed. */
export function ensureOwnedChild(branch: TreeNode, index: number): TreeNode {
  const child = childAt(branch, index);
  if (child.owner === branch.owner) return child;
  const copy = ensureOwned(child, branch.owner);
  branch.children[index] = copy;
  return copy;
}

export const emptySummary: Readonly<Summary> = {
  size: 0,
  bytes: 0,
  memoryBytes: 0,
  heapBytes: 0,
  leased: 0,
  firstExpiryMs: never,
};

export function summaryOf(packed: PackedItem): Summary {
  return summaryOfShape(shapeOf(packed));
}

export function summaryOfShape(shape: ItemShape): Summary {
  const { bytes: memoryBytes, heapBytes } = itemFootprint(shape);
  return {
    size: 1,
    bytes: shape.keyBytes + shape.valueBytes,
    memoryBytes,
    heapBytes,
    leased: shape.leaseId === 0 ? 0 : 1,
    firstExpiryMs: shape.expiresAtMs || never,
  };
}

export function footprintOfSummary({ memoryBytes, heapBytes }: Summary): Footprint {
  return { bytes: memoryBytes, heapBytes };
}

export function add(node: Summary, part: Summary): void {
  node.size += part.size;
  node.bytes += part.bytes;
  node.memoryBytes += part.memoryBytes;
  node.heapBytes += part.heapBytes;
  node.leased += part.leased;
  if (part.firstExpiryMs < node.firstExpiryMs) node.firstExpiryMs = part.firstExpiryMs;
}

/** Subtracts totals from a node. The corresponding items must already have been removed. */
export function subtract(node: TreeNode, part: Summary): void {
  node.size -= part.size;
  node.bytes -= part.bytes;
  node.memoryBytes -= part.memoryBytes;
  node.heapBytes -= part.heapBytes;
  node.leased -= part.leased;
  if (part.firstExpiryMs === never || part.firstExpiryMs > node.firstExpiryMs) return;
  let firstMs = never;
  for (const child of node.children) firstMs = Math.min(firstMs, child.firstExpiryMs);
  for (const slot of node.slots) {
    firstMs = Math.min(firstMs, node.page.shapeAt(slot).expiresAtMs || never);
    // Stop early if a remaining item has the node's previous earliest expiry time, since no item can expire sooner.
    // Ties are common, because keys written in one batch often expire together.
    if (firstMs === part.firstExpiryMs) break;
  }
  node.firstExpiryMs = firstMs;
}

function widthOf(node: TreeNode): number {
  return isLeaf(node) ? node.slots.length : node.children.length;
}

export const { widthInOrder } = limits;

export function isTooWide(node: TreeNode): boolean {
  return widthOf(node) > widthMax;
}

/** Splits a writable child in two. Set `isInOrder` if the child overflowed through an append. */
export function splitChild(branch: TreeNode, index: number, isInOrder: boolean): void {
  const left = childAt(branch, index);
  const at = isInOrder ? limits.widthInOrder : widthMax / 2;
  const [separator, right] = isLeaf(left) ? splitLeaf(left, at, isInOrder) : splitBranch(left, at);
  invariant(separator !== undefined, 'splitting an overfull node must produce a separator');
  subtract(left, right);
  insertChild(branch, index, separator, right);
}

/** Inserts a child after the one at `index`. */
export function insertChild(
  branch: TreeNode,
  index: number,
  separator: ByteString,
  child: TreeNode,
): void {
  branch.children.splice(index + 1, 0, child);
  branch.separators = branch.separators.toSpliced(index, 0, copyOf(separator));
}

type Split = readonly [separator: ByteString | undefined, right: TreeNode];

function splitLeaf(leaf: TreeNode, at: number, isInOrder: boolean): Split {
  // With sequential inserts the left leaf will not grow again, so it needs no spare capacity.
  const right = createLeaf(takeItems(leaf, at, leaf.slots.length, isInOrder ? 1 : pageGrowth));
  return [keyOf(itemAt(right, 0)), right];
}

function splitBranch(branch: TreeNode, at: number): Split {
  const { children, separators } = branch;
  branch.children = children.slice(0, at);
  branch.separators = separators.slice(0, at - 1);
  return [separators[at - 1], createBranch(branch.owner, children.slice(at), separators.slice(at))];
}

/** Removes an empty child, or merges an underfull child with a sibling. */
export function rebalanceChild(branch: TreeNode, index: number): void {
  const child = childAt(branch, index);
  if (child.size === 0) {
    branch.children.splice(index, 1);
    branch.separators = branch.separators.toSpliced(Math.max(index - 1, 0), 1);
  } else if (widthOf(child) < limits.widthMin && !join(branch, index - 1)) {
    join(branch, index);
  }
}

/**
 * Merges a child with its right sibling. Returns false if either is missing or empty, or if they do not fit in one
 * node.
 */
function join(branch: TreeNode, index: number): boolean {
  const separator = index < 0 ? undefined : branch.separators[index];
  if (separator === undefined) return false;
  const right = childAt(branch, index + 1);
  const pair = [childAt(branch, index), right] as const;
  if (pair.some(({ size }) => size === 0)) return false;
  if (widthOf(pair[0]) + widthOf(pair[1]) > widthMax) return false;
  const left = ensureOwnedChild(branch, index);
  if (isLeaf(left)) addItems(left, right);
  else {
    left.children = left.children.concat(right.children);
    left.separators = [...left.separators, separator, ...right.separators];
  }
  add(left, right);
  branch.children.splice(index + 1, 1);
  branch.separators = branch.separators.toSpliced(index, 1);
  return true;
}
