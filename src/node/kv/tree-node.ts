import { type ByteString, byteStringOf, bytesOf } from '../../shared/byte-string.ts';
import { invariant } from '../../shared/invariant.ts';
import {
  contentBytesOf,
  expiryOf,
  isLasting,
  keyOf,
  leaseIdOf,
  type PackedItem,
} from './packed-item.ts';

const limits = {
  /** The items of a leaf, and the children of a branch. */
  widthMax: 64,
  /** What stays in a node that is split because it grows at its end, as with keys that come in order. */
  widthInOrder: 56,
  /** A narrower node joins a neighbour that has room for it. */
  widthMin: 16,
} as const;

/** Only its owner changes a node. Everybody else copies it first. */
export type Owner = symbol;

/** What the items of a subtree add up to, so that whole subtrees can be counted, skipped and removed. */
export interface Summary {
  size: number;
  /** Of keys and values. */
  bytes: number;
  /** How many items have a lease. */
  leased: number;
  /** The lowest `expiresAtMs`; infinite when no item has one. */
  firstExpiryMs: number;
}

/** A leaf has items, and a branch has children. One shape for both keeps the code that walks them fast. */
export interface TreeNode extends Summary {
  readonly owner: Owner;
  items: PackedItem[];
  /** A hash of each item's key: a search reads one item from memory, where a binary one reads six. */
  fingerprints: number[];
  children: TreeNode[];
  /** The keys of child `n + 1` are at or after separator `n`, those of child `n` before it. Copies share the array. */
  separators: readonly ByteString[];
}

const never = Number.POSITIVE_INFINITY;
/** Stands for the arrays of the other kind of node, and is never changed. */
const none: never[] = [];

export function leafOf(
  owner: Owner,
  items: PackedItem[] = [],
  fingerprints: number[] = [],
): TreeNode {
  const leaf = nodeOf(owner, nothing, { items, fingerprints, children: none, separators: none });
  for (const packed of items) add(leaf, summaryOf(packed));
  return leaf;
}

export function branchOf(
  owner: Owner,
  children: TreeNode[],
  separators: readonly ByteString[],
): TreeNode {
  const branch = nodeOf(owner, nothing, { items: none, fingerprints: none, children, separators });
  for (const child of children) add(branch, child);
  return branch;
}

/** The node itself if the owner may change it, or else a copy. */
export function owned(node: TreeNode, owner: Owner): TreeNode {
  if (node.owner === owner) return node;
  const copy = nodeOf(owner, node, node);
  if (isLeaf(node)) {
    copy.items = node.items.slice();
    copy.fingerprints = node.fingerprints.slice();
  } else copy.children = node.children.slice();
  return copy;
}

function nodeOf(
  owner: Owner,
  { size, bytes, leased, firstExpiryMs }: Summary,
  { items, fingerprints, children, separators }: Omit<TreeNode, keyof Summary | 'owner'>,
): TreeNode {
  return { size, bytes, leased, firstExpiryMs, owner, items, fingerprints, children, separators };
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

export const nothing: Readonly<Summary> = { size: 0, bytes: 0, leased: 0, firstExpiryMs: never };

export function summaryOf(packed: PackedItem): Summary {
  const lasts = isLasting(packed);
  const leased = lasts || leaseIdOf(packed) === 0 ? 0 : 1;
  const firstExpiryMs = lasts ? never : expiryOf(packed) || never;
  return { size: 1, bytes: contentBytesOf(packed), leased, firstExpiryMs };
}

export function add(node: TreeNode, part: Summary): void {
  node.size += part.size;
  node.bytes += part.bytes;
  node.leased += part.leased;
  if (part.firstExpiryMs < node.firstExpiryMs) node.firstExpiryMs = part.firstExpiryMs;
}

/** The part must have left the node already. */
export function subtract(node: TreeNode, part: Summary): void {
  node.size -= part.size;
  node.bytes -= part.bytes;
  node.leased -= part.leased;
  if (part.firstExpiryMs === never || part.firstExpiryMs > node.firstExpiryMs) return;
  let firstMs = never;
  for (const child of node.children) firstMs = Math.min(firstMs, child.firstExpiryMs);
  for (const packed of node.items) {
    firstMs = Math.min(firstMs, expiryOf(packed) || never);
    // Keys of one batch often expire together, and none can be earlier.
    if (firstMs === part.firstExpiryMs) break;
  }
  node.firstExpiryMs = firstMs;
}

function widthOf(node: TreeNode): number {
  return isLeaf(node) ? node.items.length : node.children.length;
}

export const { widthInOrder } = limits;

export function isTooWide(node: TreeNode): boolean {
  return widthOf(node) > limits.widthMax;
}

/** Makes two children of one that the branch owns. `isInOrder`: it has grown at its end. */
export function splitChild(branch: TreeNode, place: number, isInOrder: boolean): void {
  const left = childAt(branch, place);
  const at = isInOrder ? limits.widthInOrder : limits.widthMax / 2;
  const [separator, right] = isLeaf(left) ? splitLeaf(left, at) : splitBranch(left, at);
  invariant(separator !== undefined, 'a node that is too wide has something to give');
  subtract(left, right);
  insertChild(branch, place, separator, right);
}

/** Puts a child behind the one at `place`. */
export function insertChild(
  branch: TreeNode,
  place: number,
  separator: ByteString,
  child: TreeNode,
): void {
  branch.children.splice(place + 1, 0, child);
  // A key would keep the whole item in memory of which it is a part.
  branch.separators = branch.separators.toSpliced(place, 0, byteStringOf(bytesOf(separator)));
}

type Split = readonly [separator: ByteString | undefined, right: TreeNode];

function splitLeaf(leaf: TreeNode, at: number): Split {
  const { items, fingerprints } = leaf;
  leaf.items = items.slice(0, at);
  leaf.fingerprints = fingerprints.slice(0, at);
  const first = items[at];
  return [first && keyOf(first), leafOf(leaf.owner, items.slice(at), fingerprints.slice(at))];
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
  if (isLeaf(left)) {
    left.items = left.items.concat(right.items);
    left.fingerprints = left.fingerprints.concat(right.fingerprints);
  } else {
    left.children = left.children.concat(right.children);
    left.separators = [...left.separators, separator, ...right.separators];
  }
  add(left, right);
  branch.children.splice(place + 1, 1);
  branch.separators = branch.separators.toSpliced(place, 1);
  return true;
}
