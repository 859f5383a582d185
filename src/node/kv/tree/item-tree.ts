import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type { KeyRange } from '../key-range.ts';
import {
  findItemIndex,
  insertItem,
  itemAt,
  lowerBound,
  moveToNewPage,
  removeItems,
  replaceItem,
  takeItems,
} from './leaf-items.ts';
import { fingerprintOf, keyOf, type PackedItem } from './packed-item.ts';
import { bytesOfSlots, type Slot } from './page.ts';
import {
  add,
  childAt,
  createBranch,
  createLeaf,
  emptyLeaf,
  emptySummary,
  ensureOwnedChild,
  insertChild,
  isLeaf,
  isTooWide,
  rebalanceChild,
  type Summary,
  splitChild,
  subtract,
  summaryOf,
  summaryOfShape,
  type TreeNode,
} from './tree-node.ts';

// A copy-on-write B+ tree of packed items (docs/internals/decisions.md, "Copy-on-write B+ tree"). Mutating functions
// require a root that the caller owns.

/** Finds the leaf that contains the key, or where it would be inserted. */
export function leafFor(root: TreeNode, key: ByteString): TreeNode {
  let node = root;
  while (!isLeaf(node)) node = childAt(node, findChildIndex(node, key));
  return node;
}

/** Where a key is, or would be inserted. Valid until the tree is next modified. */
export interface Position {
  readonly key: ByteString;
  readonly fingerprint: string;
  /** The index of the child to follow at each depth. */
  readonly path: readonly number[];
  readonly leaf: TreeNode;
  /** The key's index in the leaf, or -1 if the key does not exist. */
  readonly index: number;
}

export function locate(root: TreeNode, key: ByteString): Position {
  // Three levels hold millions of keys. An empty array would grow to 17 elements at the first one.
  const path = [0, 0, 0];
  let leaf = root;
  for (let depth = 0; !isLeaf(leaf); depth += 1) {
    const index = findChildIndex(leaf, key);
    path[depth] = index;
    leaf = childAt(leaf, index);
  }
  const fingerprint = fingerprintOf(key);
  return { key, fingerprint, path, leaf, index: findItemIndex(leaf, key, fingerprint) };
}

/** Returns the number of keys that sort before `key`. */
export function rank(node: TreeNode, key: ByteString): number {
  if (isLeaf(node)) return lowerBound(node, key);
  const index = findChildIndex(node, key);
  let before = rank(childAt(node, index), key);
  for (let at = 0; at < index; at += 1) before += childAt(node, at).size;
  return before;
}

/** Returns the size of the keys and values in a range. Only the leaves at its two ends are read. */
export function bytesIn(root: TreeNode, { start, end }: KeyRange): number {
  return Math.max(
    (end === undefined ? root.bytes : bytesBefore(root, end)) - bytesBefore(root, start),
    0,
  );
}

function bytesBefore(node: TreeNode, key: ByteString): number {
  const index = isLeaf(node) ? lowerBound(node, key) : findChildIndex(node, key);
  if (isLeaf(node) && index === node.size) return node.bytes;
  let bytes = isLeaf(node) ? 0 : bytesBefore(childAt(node, index), key);
  for (let at = 0; at < index; at += 1) bytes += bytesAt(node, at);
  return bytes;
}

function bytesAt(node: TreeNode, index: number): number {
  if (!isLeaf(node)) return childAt(node, index).bytes;
  const { keyBytes, valueBytes } = node.page.shapeAt(node.slots[index] as Slot);
  return keyBytes + valueBytes;
}

/** Returns the key that holds a byte, counting keys and values in order. `offset` must be below `node.bytes`. */
export function keyAtByte(node: TreeNode, offset: number): ByteString {
  let [index, left] = [0, offset];
  for (; left >= bytesAt(node, index); index += 1) left -= bytesAt(node, index);
  return isLeaf(node) ? keyOf(itemAt(node, index)) : keyAtByte(childAt(node, index), left);
}

/** A traversal of [start, end). An omitted bound leaves that side open. */
export interface Walk {
  readonly start?: ByteString | undefined;
  readonly end?: ByteString | undefined;
  readonly isReversed?: boolean;
  /** Whether to skip a subtree. */
  skips?(node: TreeNode): boolean;
}

/** Yields the leaves that may contain keys within the traversal's bounds. */
export function* leavesOf(node: TreeNode, walk: Walk): Generator<TreeNode> {
  if (walk.skips?.(node)) return;
  if (isLeaf(node)) {
    yield node;
    return;
  }
  const first = walk.start === undefined ? 0 : findChildIndex(node, walk.start);
  const last = walk.end === undefined ? node.children.length - 1 : findChildIndex(node, walk.end);
  for (let step = 0; step <= last - first && step < node.children.length; step += 1) {
    const index = walk.isReversed ? last - step : first + step;
    yield* leavesOf(childAt(node, index), walk);
  }
}

/**
 * Returns a split key such that the items before it (at least one) use about `bytes` of memory. Returns undefined if
 * there is nothing left to split off.
 */
export function findSplitKey(node: TreeNode, bytes: number): ByteString | undefined {
  if (node.memoryBytes <= bytes) return undefined;
  if (isLeaf(node)) {
    const index = Math.ceil((node.size * bytes) / node.memoryBytes);
    return index < node.size ? keyOf(itemAt(node, index)) : undefined;
  }
  let index = 0;
  for (let left = bytes; childAt(node, index).memoryBytes <= left; index += 1)
    left -= childAt(node, index).memoryBytes;
  if (index > 0) return node.separators[index - 1];
  return findSplitKey(childAt(node, 0), bytes) ?? node.separators[0];
}

/** The item that expires first. Ties go to the lowest key. */
export function firstExpiring(node: TreeNode): PackedItem | undefined {
  const { firstExpiryMs } = node;
  if (firstExpiryMs === emptySummary.firstExpiryMs) return undefined;
  const child = node.children.find((each) => each.firstExpiryMs === firstExpiryMs);
  if (child !== undefined) return firstExpiring(child);
  const index = node.slots.findIndex(
    (slot) => node.page.shapeAt(slot).expiresAtMs === firstExpiryMs,
  );
  return itemAt(node, index);
}

/** The state of a write as it descends to its leaf, including the results needed to update the ancestor nodes. */
interface Write {
  readonly position: Position;
  readonly packed: PackedItem | undefined;
  readonly added: Summary;
  removed: Summary;
  /** Whether the key was appended at the right edge of the subtree, which indicates sequential inserts. */
  isLast: boolean;
  hasSplit: boolean;
}

/** Sets a key's item, or removes the key if `packed` is undefined. Returns the new root. */
export function write(
  root: TreeNode,
  position: Position,
  packed: PackedItem | undefined,
): TreeNode {
  const added = packed === undefined ? emptySummary : summaryOf(packed);
  const change: Write = {
    position,
    packed,
    added,
    removed: emptySummary,
    isLast: false,
    hasSplit: false,
  };
  writeBelow(root, 0, change);
  // Sorted inserts will fill the new leaf like the one before it, so allocate its page once instead of growing it in
  // steps. Only the last leaf of a tree has this much spare capacity.
  if (change.isLast && change.hasSplit)
    moveToNewPage(leafFor(root, position.key), bytesOfSlots(position.leaf.slots));
  return rebalanceRoot(root, change.isLast);
}

function rebalanceRoot(root: TreeNode, isInOrder: boolean): TreeNode {
  if (!isTooWide(root)) return collapseRoot(root);
  const higher = createBranch(root.owner, [root], []);
  splitChild(higher, 0, isInOrder);
  return higher;
}

/** Adds a leaf whose keys come after all others. Returns the root. */
export function append(root: TreeNode, leaf: TreeNode): TreeNode {
  if (root.size === 0) return leaf;
  const branch = isLeaf(root) ? createBranch(root.owner, [root], []) : root;
  appendBelow(branch, keyOf(itemAt(leaf, 0)), leaf);
  return rebalanceRoot(branch, true);
}

function appendBelow(branch: TreeNode, separator: ByteString, leaf: TreeNode): void {
  const last = branch.separators.length;
  const child = ensureOwnedChild(branch, last);
  if (isLeaf(child)) insertChild(branch, last, separator, leaf);
  else appendBelow(child, separator, leaf);
  if (isTooWide(child)) splitChild(branch, last, true);
  add(branch, leaf);
}

function writeBelow(node: TreeNode, depth: number, change: Write): void {
  if (isLeaf(node)) writeToLeaf(node, change);
  else {
    const index = change.position.path[depth] as number;
    const child = ensureOwnedChild(node, index);
    writeBelow(child, depth + 1, change);
    const { isLast } = change;
    change.isLast &&= index === node.separators.length;
    if (change.packed === undefined) rebalanceChild(node, index);
    else if (isTooWide(child)) {
      splitChild(node, index, isLast);
      change.hasSplit = true;
    }
  }
  add(node, change.added);
  subtract(node, change.removed);
}

function writeToLeaf(leaf: TreeNode, change: Write): void {
  const { packed } = change;
  const { key, fingerprint, index } = change.position;
  if (index !== -1) {
    change.removed = summaryOfShape(leaf.page.shapeAt(leaf.slots[index] as Slot));
    if (packed === undefined) removeItems(leaf, [index]);
    else replaceItem(leaf, index, packed);
  } else if (packed !== undefined) {
    const at = lowerBound(leaf, key);
    change.isLast = at === leaf.slots.length;
    insertItem(leaf, at, packed, fingerprint);
  }
}

/**
 * Removes the keys in [start, end) and returns them as a separate tree. Visits only the nodes on the range boundaries.
 * May leave single-child branches at the root: see `collapseRoot`.
 */
export function cut(node: TreeNode, start: ByteString, end: ByteString | undefined): TreeNode {
  const taken = isLeaf(node) ? cutLeaf(node, start, end) : cutBranch(node, start, end);
  subtract(node, taken);
  return taken;
}

function cutLeaf(leaf: TreeNode, start: ByteString, end: ByteString | undefined): TreeNode {
  const to = end === undefined ? leaf.slots.length : lowerBound(leaf, end);
  return createLeaf(takeItems(leaf, lowerBound(leaf, start), to));
}

function cutBranch(branch: TreeNode, start: ByteString, end: ByteString | undefined): TreeNode {
  const first = findChildIndex(branch, start);
  const last = end === undefined ? branch.separators.length : findChildIndex(branch, end);
  const separators = branch.separators.slice(first, last);
  const children = [cut(ensureOwnedChild(branch, first), start, end)];
  if (last > first) {
    const between = last - first - 1;
    children.push(...branch.children.splice(first + 1, between));
    branch.separators = branch.separators.toSpliced(first, between);
    children.push(cut(ensureOwnedChild(branch, first + 1), start, end));
    rebalanceChild(branch, first + 1);
  }
  rebalanceChild(branch, first);
  return createBranch(branch.owner, children, separators);
}

/**
 * Removes the keys, modifying each leaf once, and appends their items to `taken`. The keys must exist and be sorted.
 * Returns the size totals of the removed items. May leave single-child branches at the root: see `collapseRoot`.
 */
export function pick(node: TreeNode, keys: readonly ByteString[], taken: PackedItem[]): Summary {
  const picked = isLeaf(node) ? pickFromLeaf(node, keys, taken) : pickFromBranch(node, keys, taken);
  subtract(node, picked);
  return picked;
}

function pickFromLeaf(leaf: TreeNode, keys: readonly ByteString[], taken: PackedItem[]): Summary {
  const picked = { ...emptySummary };
  const indexes = keys.map((key) => findItemIndex(leaf, key));
  for (const index of indexes) {
    const packed = itemAt(leaf, index);
    taken.push(packed);
    add(picked, summaryOf(packed));
  }
  removeItems(leaf, indexes);
  return picked;
}

function pickFromBranch(
  branch: TreeNode,
  keys: readonly ByteString[],
  taken: PackedItem[],
): Summary {
  const picked = { ...emptySummary };
  for (let from = 0, to = 0; from < keys.length; from = to) {
    const index = findChildIndex(branch, keys[from] as ByteString);
    const end = branch.separators[index];
    while (to < keys.length && (end === undefined || (keys[to] as ByteString) < end)) to += 1;
    add(picked, pick(ensureOwnedChild(branch, index), keys.slice(from, to), taken));
    rebalanceChild(branch, index);
  }
  return picked;
}

/** Collapses single-child branches at the root. */
export function collapseRoot(root: TreeNode): TreeNode {
  if (isLeaf(root) || root.children.length > 1) return root;
  return root.size === 0 ? emptyLeaf(root.owner) : collapseRoot(childAt(root, 0));
}

/** Index of the child that contains the key, or where it would be inserted. */
function findChildIndex({ separators }: TreeNode, key: ByteString): number {
  let low = 0;
  let high = separators.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (key < (separators[middle] as ByteString)) high = middle;
    else low = middle + 1;
  }
  return low;
}
