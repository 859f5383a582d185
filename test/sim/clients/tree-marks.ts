import type { Store } from '../../../src/node/kv/store.ts';
import { itemAt } from '../../../src/node/kv/tree/leaf-items.ts';
import { keyOf } from '../../../src/node/kv/tree/packed-item.ts';
import { childAt, isLeaf, type TreeNode } from '../../../src/node/kv/tree/tree-node.ts';
import type { Marks } from '../marks.ts';

/** The first and last key under a tree node. */
type Span = readonly [string, string];

interface Shape {
  readonly leaves: readonly Span[];
  /** The branches directly above the leaves. */
  readonly branches: readonly Span[];
  readonly keys: number;
}

/** Detects tree splits and merges by comparing successive samples of the same store. */
export class TreeMarks {
  readonly #marks: Marks;
  readonly #shapes = new WeakMap<Store, Shape>();

  constructor(marks: Marks) {
    this.#marks = marks;
  }

  sample(store: Store): void {
    const before = this.#shapes.get(store);
    const now = shapeOf(store);
    this.#shapes.set(store, now);
    if (before === undefined) return;
    const marks = this.#marks;
    if (now.leaves.length > before.leaves.length) marks.hit('leafSplit');
    if (now.branches.length > Math.max(before.branches.length, 1)) marks.hit('branchSplit');
    if (now.keys >= before.keys) return;
    if (haveJoined(before.leaves, now.leaves)) marks.hit('leavesJoined');
    if (haveJoined(before.branches, now.branches)) marks.hit('branchesJoined');
  }
}

/** Whether a tree node now spans a former boundary between two nodes. */
function haveJoined(before: readonly Span[], now: readonly Span[]): boolean {
  return before
    .slice(1)
    .some(([border]) => now.some(([first, last]) => first < border && border <= last));
}

function shapeOf(store: Store): Shape {
  const { root, size } = store.state().items;
  const nodes = root.size === 0 ? [] : nodesOf(root);
  return {
    leaves: nodes.filter(isLeaf).map(spanOf),
    branches: nodes.filter((node) => !isLeaf(node) && isLeaf(childAt(node, 0))).map(spanOf),
    keys: size,
  };
}

function nodesOf(node: TreeNode): TreeNode[] {
  return [node, ...node.children.flatMap(nodesOf)];
}

function spanOf(node: TreeNode): Span {
  if (isLeaf(node)) return [keyOf(itemAt(node, 0)), keyOf(itemAt(node, node.size - 1))];
  return [spanOf(childAt(node, 0))[0], spanOf(childAt(node, node.children.length - 1))[1]];
}
