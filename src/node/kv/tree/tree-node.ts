import { invariant } from '../../../shared/invariant.ts';
import { type ByteString, copyOf } from '../../../shared/keys/byte-string.ts';
import { itemFootprint, type StoreFootprint } from '../footprint.ts';
import { addItems, itemAt, type LeafItems, moveToNewPage, takeItems } from './leaf-items.ts';
import { type ItemShape, keyOf, type PackedItem, shapeOf } from './packed-item.ts';
import { noPage, type Owner } from './page.ts';

const limits = {
  /** The items of a leaf, and the children of a branch. */
  widthMax: 64,
  /** What stays in a node that is split because it grows at its end, as with keys that come in order. */
  widthInOrder: 56,
  /** A narrower node joins a neighbour that has room for it. */
  widthMin: 24,
} as const;

/** What the items of a subtree add up to, so that whole subtrees can be counted, skipped and removed. */
export interface Summary {
  size: number;
  /** The size of the keys and values. */
  bytes: number;
  /** The numbers of their footprint. */
  memoryBytes: number;
  heapBytes: number;
  legacyBytes: number;
  /** How many items have a lease. */
  leased: number;
  /** The lowest `expiresAtMs`; infinite when no item has one. */
  firstExpiryMs: number;
}

/**
 * A leaf has items, and a branch has children. One shape for both keeps the code that walks them fast. Whoever does not
 * own a node copies it before a change.
 */
export interface TreeNode extends Summary, LeafItems {
  children: TreeNode[];
  /** The keys of child `n + 1` are at or after separator `n`, those of child `n` before it. Copies share the array. */
  separators: readonly ByteString[];
}

const never = Number.POSITIVE_INFINITY;
/** Stands for the arrays of the other kind of node, and is never changed. */
const none: never[] = [];

/** `summary` must be that of the items; without it they are read. */
export function leafOf(items: LeafItems, summary?: Summary): TreeNode {
  const leaf = nodeOf(summary ?? nothing, items, none, none);
  if (summary !== undefined) return leaf;
  for (let place = 0; place < leaf.slots.length; place += 1) {
    add(leaf, summaryOf(itemAt(leaf, place)));
  }
  return leaf;
}

export function emptyLeaf(owner: Owner): TreeNode {
  return leafOf({ owner, page: noPage, slots: [], fingerprints: '' });
}

export function branchOf(
  owner: Owner,
  children: TreeNode[],
  separators: readonly ByteString[],
): TreeNode {
  const noItems = { owner, page: noPage, slots: none, fingerprints: '' };
  const branch = nodeOf(nothing, noItems, children, separators);
  for (const child of children) add(branch, child);
  return branch;
}

/** The node itself if the owner may change it, or else a copy. */
export function owned(node: TreeNode, owner: Owner): TreeNode {
  if (node.owner === owner) return node;
  const { page, slots, fingerprints, children, separators } = node;
  return isLeaf(node)
    ? leafOf({ owner, page, slots: slots.slice(), fingerprints }, node)
    : nodeOf(node, { owner, page, slots, fingerprints }, children.slice(), separators);
}

function nodeOf(
  { size, bytes, memoryBytes, heapBytes, legacyBytes, leased, firstExpiryMs }: Summary,
  { owner, page, slots, fingerprints }: LeafItems,
  children: TreeNode[],
  separators: readonly ByteString[],
): TreeNode {
  return {
    size,
    bytes,
    memoryBytes,
    heapBytes,
    legacyBytes,
    leased,
    firstExpiryMs,
    owner,
    page,
    slots,
    fingerprints,
    children,
    separators,
  };
}

export function isLeaf(node: TreeNode): boolean {
  return node.children === none;
}

export function childAt({ children }: TreeNode, place: number): TreeNode {
  const child = children[place];
  invariant(child !== undefined, 'a branch has one more child than separators');
  return child;
}

/** The child of a branch that is being changed, ready to be changed, too. */
export function ownedChild(branch: TreeNode, place: number): TreeNode {
  const child = childAt(branch, place);
  if (child.owner === branch.owner) return child;
  const copy = owned(child, branch.owner);
  branch.children[place] = copy;
  return copy;
}

export const nothing: Readonly<Summary> = {
  size: 0,
  bytes: 0,
  memoryBytes: 0,
  heapBytes: 0,
  legacyBytes: 0,
  leased: 0,
  firstExpiryMs: never,
};

export function summaryOf(packed: PackedItem): Summary {
  return summaryOfShape(shapeOf(packed));
}

export function summaryOfShape(shape: ItemShape): Summary {
  const { bytes: memoryBytes, heapBytes, legacyBytes } = itemFootprint(shape);
  return {
    size: 1,
    bytes: shape.keyBytes + shape.valueBytes,
    memoryBytes,
    heapBytes,
    legacyBytes,
    leased: shape.leaseId === 0 ? 0 : 1,
    firstExpiryMs: shape.expiresAtMs || never,
  };
}

export function footprintOfSummary({
  memoryBytes,
  heapBytes,
  legacyBytes,
}: Summary): StoreFootprint {
  return { bytes: memoryBytes, heapBytes, legacyBytes };
}

export function add(node: Summary, part: Summary): void {
  node.size += part.size;
  node.bytes += part.bytes;
  node.memoryBytes += part.memoryBytes;
  node.heapBytes += part.heapBytes;
  node.legacyBytes += part.legacyBytes;
  node.leased += part.leased;
  if (part.firstExpiryMs < node.firstExpiryMs) node.firstExpiryMs = part.firstExpiryMs;
}

/** The part must have left the node already. */
export function subtract(node: TreeNode, part: Summary): void {
  node.size -= part.size;
  node.bytes -= part.bytes;
  node.memoryBytes -= part.memoryBytes;
  node.heapBytes -= part.heapBytes;
  node.legacyBytes -= part.legacyBytes;
  node.leased -= part.leased;
  if (part.firstExpiryMs === never || part.firstExpiryMs > node.firstExpiryMs) return;
  let firstMs = never;
  for (const child of node.children) firstMs = Math.min(firstMs, child.firstExpiryMs);
  for (const slot of node.slots) {
    firstMs = Math.min(firstMs, node.page.expiryAt(slot) || never);
    // Keys of one batch often expire together, and none can be earlier.
    if (firstMs === part.firstExpiryMs) break;
  }
  node.firstExpiryMs = firstMs;
}

function widthOf(node: TreeNode): number {
  return isLeaf(node) ? node.slots.length : node.children.length;
}

export const { widthInOrder } = limits;

export function isTooWide(node: TreeNode): boolean {
  return widthOf(node) > limits.widthMax;
}

/** Makes two children of one that the branch owns. `isInOrder`: it has grown at its end. */
export function splitChild(branch: TreeNode, place: number, isInOrder: boolean): void {
  const left = childAt(branch, place);
  const at = isInOrder ? limits.widthInOrder : limits.widthMax / 2;
  const [separator, right] = isLeaf(left) ? splitLeaf(left, at, isInOrder) : splitBranch(left, at);
  invariant(separator !== undefined, 'a node that is too wide has something to give');
  subtract(left, right);
  insertChild(branch, place, separator, right);
}

/** Puts a child after the one at `place`. */
export function insertChild(
  branch: TreeNode,
  place: number,
  separator: ByteString,
  child: TreeNode,
): void {
  branch.children.splice(place + 1, 0, child);
  branch.separators = branch.separators.toSpliced(place, 0, copyOf(separator));
}

type Split = readonly [separator: ByteString | undefined, right: TreeNode];

function splitLeaf(leaf: TreeNode, at: number, isInOrder: boolean): Split {
  const right = leafOf(takeItems(leaf, at, leaf.slots.length));
  // No further key will come.
  if (isInOrder) moveToNewPage(leaf, 0);
  return [keyOf(itemAt(right, 0)), right];
}

function splitBranch(branch: TreeNode, at: number): Split {
  const { children, separators } = branch;
  branch.children = children.slice(0, at);
  branch.separators = separators.slice(0, at - 1);
  return [separators[at - 1], branchOf(branch.owner, children.slice(at), separators.slice(at))];
}

/** Drops a child that has become empty, or joins a narrow one with a neighbour. */
export function tidyChild(branch: TreeNode, place: number): void {
  const child = childAt(branch, place);
  if (child.size === 0) {
    branch.children.splice(place, 1);
    branch.separators = branch.separators.toSpliced(Math.max(place - 1, 0), 1);
  } else if (widthOf(child) < limits.widthMin && !join(branch, place - 1)) {
    join(branch, place);
  }
}

/** Joins a child with the next one. Returns false when one of them is missing or empty, or they are too wide. */
function join(branch: TreeNode, place: number): boolean {
  const separator = place < 0 ? undefined : branch.separators[place];
  if (separator === undefined) return false;
  const right = childAt(branch, place + 1);
  const pair = [childAt(branch, place), right] as const;
  if (pair.some(({ size }) => size === 0)) return false;
  if (widthOf(pair[0]) + widthOf(pair[1]) > limits.widthMax) return false;
  const left = ownedChild(branch, place);
  if (isLeaf(left)) addItems(left, right);
  else {
    left.children = left.children.concat(right.children);
    left.separators = [...left.separators, separator, ...right.separators];
  }
  add(left, right);
  branch.children.splice(place + 1, 1);
  branch.separators = branch.separators.toSpliced(place, 1);
  return true;
}
