import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { leafFor } from './item-tree.ts';
import { findItemIndex, itemAt } from './leaf-items.ts';
import { keyOf } from './packed-item.ts';
import { isLeaf, type TreeNode } from './tree-node.ts';

/** Estimated memory overheads in bytes. */
const costs = {
  /** Overhead per tree leaf. */
  leaf: 300,
  /** Overhead per item in a leaf. */
  slot: 9,
  /** Overhead per Buffer. A leaf has one Buffer for all its small items (its page) and one for each large item. */
  buffer: 420,
} as const;

/**
 * Used to spread sample offsets. Multiples of the golden ratio are evenly distributed modulo 1, so samples do not keep
 * hitting the same position in equally sized leaves.
 */
const goldenRatio = (Math.sqrt(5) - 1) / 2;

export interface Tree {
  readonly root: Readonly<TreeNode>;
}

/**
 * Estimates the memory referenced by `tree` but by none of `others`, taking one sample per `strideBytes` of the tree's
 * footprint. Estimates with different seeds have independent errors.
 */
export function estimateUnsharedBytes(
  tree: Tree,
  others: readonly Tree[],
  strideBytes: number,
  seed = 0,
): number {
  const roots = others.map(({ root }) => root).filter(({ size }) => size > 0);
  if (roots.includes(tree.root)) return 0;
  const samples = Math.ceil(tree.root.memoryBytes / strideBytes);
  const stride = tree.root.memoryBytes / samples;
  const offsetOf = (sample: number): number =>
    sample < samples
      ? (sample + (((sample + seed) * goldenRatio) % 1)) * stride
      : Number.POSITIVE_INFINITY;
  let sample = 0;
  let offset = offsetOf(0);
  let bytes = 0;
  const visit = (node: TreeNode, start: number): void => {
    let end = start;
    for (const child of node.children) {
      if (offset < end + child.memoryBytes) visit(child, end);
      end += child.memoryBytes;
    }
    if (!isLeaf(node)) return;
    for (const leafBytes = bytesOfLeaf(node); offset < start + node.memoryBytes;) {
      // Samples are spaced according to `memoryBytes`, which overestimates a leaf's size. Scale each sample's offset
      // and weight down to the leaf's actual size.
      const scale = leafBytes / node.memoryBytes;
      if (!isShared(node, (offset - start) * scale, roots)) bytes += stride * scale;
      sample += 1;
      offset = offsetOf(sample);
    }
  };
  visit(tree.root, 0);
  return Math.round(bytes);
}

function bytesOfLeaf(leaf: TreeNode): number {
  let bytes = bytesOfNode(leaf) + bytesOfPage(leaf);
  for (const slot of leaf.slots) if (typeof slot !== 'number') bytes += slot.length + costs.buffer;
  return bytes;
}

function bytesOfNode({ slots }: TreeNode): number {
  return costs.leaf + costs.slot * slots.length;
}

function bytesOfPage({ page }: TreeNode): number {
  return page.capacity === 0 ? 0 : page.capacity + costs.buffer;
}

/**
 * Whether the byte sampled at `offset` in a leaf belongs to an object that one of the trees in `roots` also references.
 * To map the offset to an object, the leaf's memory is treated as one sequence: each large item, then the buffer of
 * small items (the page), then the leaf object itself.
 */
function isShared(leaf: TreeNode, offset: number, roots: readonly TreeNode[]): boolean {
  const isInOther = (key: ByteString, test: (other: TreeNode) => boolean): boolean =>
    roots.some((root) => test(leafFor(root, key)));
  let end = 0;
  for (const slot of leaf.slots) {
    if (typeof slot === 'number') continue;
    end += slot.length + costs.buffer;
    if (offset >= end) continue;
    const key = keyOf(slot);
    return isInOther(key, (other) => other.slots[findItemIndex(other, key)] === slot);
  }
  const isInPage = offset < end + bytesOfPage(leaf);
  return isInOther(keyOf(itemAt(leaf, 0)), (other) =>
    isInPage ? other.page === leaf.page : other === leaf,
  );
}
