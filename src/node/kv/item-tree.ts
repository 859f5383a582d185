import type { ByteString } from '../../shared/byte-string.ts';
import {
  compareKey,
  expiryOf,
  fingerprintOf,
  fingerprintOfItem,
  hasKey,
  keyOf,
  leaseIdOf,
  type PackedItem,
  precedes,
} from './packed-item.ts';
import {
  add,
  branchOf,
  childAt,
  insertChild,
  isLeaf,
  isTooWide,
  leafOf,
  nothing,
  ownedChild,
  type Summary,
  splitChild,
  subtract,
  summaryOf,
  type TreeNode,
  tidyChild,
} from './tree-node.ts';

// A copy-on-write B+ tree of packed items (docs/internals/decisions.md, "The store is a tree of strings"). The
// functions that change it take a root that its owner may change.

/** The leaf that has the key, or would have it. */
export function leafFor(root: TreeNode, key: ByteString): TreeNode {
  let node = root;
  while (!isLeaf(node)) node = childAt(node, placeOfChild(node, key));
  return node;
}

/** -1 when the leaf does not have the key. */
export function placeOfItem(
  leaf: TreeNode,
  key: ByteString,
  fingerprint = fingerprintOf(key),
): number {
  let place = leaf.fingerprints.indexOf(fingerprint);
  while (place !== -1 && !hasKey(leaf.items[place] as PackedItem, key)) {
    place = leaf.fingerprints.indexOf(fingerprint, place + 1);
  }
  return place;
}

/** Counts that the value of a key has changed its length. The nodes on its way must be ready to be changed. */
export function addBytes(node: TreeNode, key: ByteString, bytes: number): void {
  node.bytes += bytes;
  if (!isLeaf(node)) addBytes(childAt(node, placeOfChild(node, key)), key, bytes);
}

/** How many keys come before this one. */
export function rank(node: TreeNode, key: ByteString): number {
  if (isLeaf(node)) return placeFrom(node, key);
  const place = placeOfChild(node, key);
  let before = rank(childAt(node, place), key);
  for (let at = 0; at < place; at += 1) before += childAt(node, at).size;
  return before;
}

/** The items from `start` on, a leaf at a time. */
export function* runsFrom(node: TreeNode, start?: ByteString): Generator<readonly PackedItem[]> {
  if (isLeaf(node)) {
    yield start === undefined ? node.items : node.items.slice(placeFrom(node, start));
    return;
  }
  const first = start === undefined ? 0 : placeOfChild(node, start);
  for (let place = first; place < node.children.length; place += 1) {
    yield* runsFrom(childAt(node, place), place === first ? start : undefined);
  }
}

/** The items before `end` against their order, a leaf at a time. */
export function* runsBefore(node: TreeNode, end?: ByteString): Generator<readonly PackedItem[]> {
  if (isLeaf(node)) {
    yield node.items.slice(0, end === undefined ? undefined : placeFrom(node, end)).reverse();
    return;
  }
  const last = end === undefined ? node.children.length - 1 : placeOfChild(node, end);
  for (let place = last; place >= 0; place -= 1) {
    yield* runsBefore(childAt(node, place), place === last ? end : undefined);
  }
}

/** The items of the leaves in which some have a lease. */
export function* runsWithLeases(node: TreeNode): Generator<readonly PackedItem[]> {
  if (node.leased === 0) return;
  if (isLeaf(node)) yield node.items;
  for (const child of node.children) yield* runsWithLeases(child);
}

/** Of those that expire at the same time, the one with the lowest key. */
export function firstExpiring(node: TreeNode): PackedItem | undefined {
  const { firstExpiryMs } = node;
  const child = node.children.find((each) => each.firstExpiryMs === firstExpiryMs);
  if (child !== undefined) return firstExpiring(child);
  return node.items.find((packed) => expiryOf(packed) === firstExpiryMs);
}

/** One change on its way down to its leaf, and what the nodes above have to know of it. */
interface Write {
  readonly key: ByteString;
  readonly packed: PackedItem | undefined;
  readonly added: Summary;
  removed: Summary;
  /** The key is the last one of every node that it has gone into so far. */
  isLast: boolean;
}

/** Sets the item of a key, or removes the key. Returns the root. */
export function write(root: TreeNode, key: ByteString, packed: PackedItem | undefined): TreeNode {
  const added = packed === undefined ? nothing : summaryOf(packed);
  const change: Write = { key, packed, added, removed: nothing, isLast: false };
  writeBelow(root, change);
  return balanced(root, change.isLast);
}

function balanced(root: TreeNode, isInOrder: boolean): TreeNode {
  if (!isTooWide(root)) return lowestRoot(root);
  const higher = branchOf(root.owner, [root], []);
  splitChild(higher, 0, isInOrder);
  return higher;
}

/** Adds a leaf of items whose keys are in order and after all others. Returns the root. */
export function append(root: TreeNode, items: PackedItem[]): TreeNode {
  const [first] = items;
  if (first === undefined) return root;
  const leaf = leafOf(root.owner, items, items.map(fingerprintOfItem));
  if (root.size === 0) return leaf;
  const branch = isLeaf(root) ? branchOf(root.owner, [root], []) : root;
  appendBelow(branch, keyOf(first), leaf);
  return balanced(branch, true);
}

function appendBelow(branch: TreeNode, separator: ByteString, leaf: TreeNode): void {
  const last = branch.separators.length;
  const child = ownedChild(branch, last);
  if (isLeaf(child)) insertChild(branch, last, separator, leaf);
  else appendBelow(child, separator, leaf);
  if (isTooWide(child)) splitChild(branch, last, true);
  add(branch, leaf);
}

function writeBelow(node: TreeNode, change: Write): void {
  if (isLeaf(node)) writeToLeaf(node, change);
  else {
    const place = placeOfChild(node, change.key);
    const child = ownedChild(node, place);
    writeBelow(child, change);
    const { isLast } = change;
    change.isLast &&= place === node.separators.length;
    if (change.packed === undefined) tidyChild(node, place);
    else if (isTooWide(child)) splitChild(node, place, isLast);
  }
  add(node, change.added);
  subtract(node, change.removed);
}

function writeToLeaf(leaf: TreeNode, change: Write): void {
  const { key, packed } = change;
  const { items, fingerprints } = leaf;
  const fingerprint = fingerprintOf(key);
  const place = placeOfItem(leaf, key, fingerprint);
  const previous = place === -1 ? undefined : items[place];
  if (previous !== undefined) {
    change.removed = summaryOf(previous);
    if (packed !== undefined) items[place] = packed;
    else {
      items.splice(place, 1);
      fingerprints.splice(place, 1);
    }
  } else if (packed !== undefined) {
    const at = placeFor(leaf, packed);
    change.isLast = at === items.length;
    items.splice(at, 0, packed);
    fingerprints.splice(at, 0, fingerprint);
  }
}

/**
 * Takes the keys from `start` to before `end` out of the tree, and returns them as a tree of their own. Only the
 * nodes at the two ends of the range are looked at. The root may be left too high: see `lowestRoot`.
 */
export function cut(node: TreeNode, start: ByteString, end: ByteString | undefined): TreeNode {
  const taken = isLeaf(node) ? cutLeaf(node, start, end) : cutBranch(node, start, end);
  subtract(node, taken);
  return taken;
}

function cutLeaf(leaf: TreeNode, start: ByteString, end: ByteString | undefined): TreeNode {
  const from = placeFrom(leaf, start);
  const count = (end === undefined ? leaf.items.length : placeFrom(leaf, end)) - from;
  return leafOf(leaf.owner, leaf.items.splice(from, count), leaf.fingerprints.splice(from, count));
}

function cutBranch(branch: TreeNode, start: ByteString, end: ByteString | undefined): TreeNode {
  const first = placeOfChild(branch, start);
  const last = end === undefined ? branch.separators.length : placeOfChild(branch, end);
  const separators = branch.separators.slice(first, last);
  const children = [cut(ownedChild(branch, first), start, end)];
  if (last > first) {
    const between = last - first - 1;
    children.push(...branch.children.splice(first + 1, between));
    branch.separators = branch.separators.toSpliced(first, between);
    children.push(cut(ownedChild(branch, first + 1), start, end));
    tidyChild(branch, first + 1);
  }
  tidyChild(branch, first);
  return branchOf(branch.owner, children, separators);
}

/** Like `cut`, for the keys of one lease among others. It looks at every item of the range's leaves that have leases. */
export function sift(node: TreeNode, lease: LeaseRange): TreeNode {
  const taken = isLeaf(node) ? siftLeaf(node, lease.id) : siftBranch(node, lease);
  subtract(node, taken);
  return taken;
}

/** All keys of a lease are from `start` to before `end`. */
export interface LeaseRange {
  readonly id: number;
  readonly start: ByteString;
  readonly end: ByteString;
}

function siftLeaf({ owner, items, fingerprints }: TreeNode, leaseId: number): TreeNode {
  const taken: PackedItem[] = [];
  const takenFingerprints: number[] = [];
  let kept = 0;
  for (let place = 0; place < items.length; place += 1) {
    const packed = items[place] as PackedItem;
    const fingerprint = fingerprints[place] as number;
    if (leaseIdOf(packed) === leaseId) {
      taken.push(packed);
      takenFingerprints.push(fingerprint);
    } else {
      items[kept] = packed;
      fingerprints[kept] = fingerprint;
      kept += 1;
    }
  }
  items.length = kept;
  fingerprints.length = kept;
  return leafOf(owner, taken, takenFingerprints);
}

function siftBranch(branch: TreeNode, lease: LeaseRange): TreeNode {
  const first = placeOfChild(branch, lease.start);
  const children: TreeNode[] = [];
  const separators: ByteString[] = [];
  // From the last child to the first, because tidying one moves those behind it.
  for (let place = placeOfChild(branch, lease.end); place >= first; place -= 1) {
    if (childAt(branch, place).leased === 0) continue;
    const taken = sift(ownedChild(branch, place), lease);
    if (taken.size === 0) continue;
    children.unshift(taken);
    separators.unshift(branch.separators[place - 1] ?? lease.start);
    tidyChild(branch, place);
  }
  return branchOf(branch.owner, children, separators.slice(1));
}

/** Skips the branches with a single child. */
export function lowestRoot(root: TreeNode): TreeNode {
  if (isLeaf(root) || root.children.length > 1) return root;
  return root.size === 0 ? leafOf(root.owner) : lowestRoot(childAt(root, 0));
}

/** The child that has the key, or would have it. */
function placeOfChild({ separators }: TreeNode, key: ByteString): number {
  let low = 0;
  let high = separators.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (key < (separators[middle] as ByteString)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Where a new item belongs. The end is tried first, for keys that come in order. */
function placeFor({ items }: TreeNode, packed: PackedItem): number {
  let low = 0;
  let high = items.length;
  for (let middle = high - 1; low < high; middle = (low + high) >>> 1) {
    if (precedes(items[middle] as PackedItem, packed)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The first item at or after the key. */
function placeFrom({ items }: TreeNode, key: ByteString): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareKey(items[middle] as PackedItem, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
