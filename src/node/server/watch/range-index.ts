import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type { KeyRange } from '../../kv/key-range.ts';

export interface Indexed {
  readonly range: KeyRange;
}

/** A treap node, ordered by `start` and then insertion order, and balanced by random priorities. */
interface Branch<Member> {
  readonly member: Member;
  readonly arrival: number;
  readonly priority: number;
  left: Tree<Member>;
  right: Tree<Member>;
  /** The highest `end` in this subtree, or undefined if any range in it is unbounded. */
  highest: ByteString | undefined;
}

type Tree<Member> = Branch<Member> | undefined;

/** Finds the ranges that contain a key, in O(log n) per match. */
export class RangeIndex<Member extends Indexed> {
  readonly #arrivals = new Map<Member, number>();
  #root: Tree<Member>;
  #lastArrival = 0;

  add(member: Member): void {
    this.#lastArrival += 1;
    this.#arrivals.set(member, this.#lastArrival);
    const { start, end } = member.range;
    const added: Branch<Member> = {
      member,
      arrival: this.#lastArrival,
      priority: Math.random(),
      left: undefined,
      right: undefined,
      highest: end,
    };
    const [before, after] = split(this.#root, start, this.#lastArrival);
    this.#root = merge(merge(before, added), after);
  }

  remove(member: Member): void {
    const arrival = this.#arrivals.get(member);
    if (arrival === undefined) return;
    this.#arrivals.delete(member);
    const { start } = member.range;
    const [before, rest] = split(this.#root, start, arrival);
    const [, after] = split(rest, start, arrival + 1);
    this.#root = merge(before, after);
  }

  containing(key: ByteString): Member[] {
    const found: Member[] = [];
    visit(this.#root, key, found);
    return found;
  }
}

function visit<Member extends Indexed>(tree: Tree<Member>, key: ByteString, found: Member[]): void {
  if (tree === undefined || !reaches(tree.highest, key)) return;
  visit(tree.left, key, found);
  const { start, end } = tree.member.range;
  if (start > key) return;
  if (reaches(end, key)) found.push(tree.member);
  visit(tree.right, key, found);
}

function reaches(end: ByteString | undefined, key: ByteString): boolean {
  return end === undefined || end > key;
}

/** Splits a tree into the ranges that sort before (`start`, `arrival`) and the rest. */
function split<Member extends Indexed>(
  tree: Tree<Member>,
  start: ByteString,
  arrival: number,
): [before: Tree<Member>, rest: Tree<Member>] {
  if (tree === undefined) return [undefined, undefined];
  const at = tree.member.range.start;
  if (at < start || (at === start && tree.arrival < arrival)) {
    const [before, rest] = split(tree.right, start, arrival);
    tree.right = before;
    return [updateHighest(tree), rest];
  }
  const [before, rest] = split(tree.left, start, arrival);
  tree.left = rest;
  return [before, updateHighest(tree)];
}

function merge<Member extends Indexed>(before: Tree<Member>, after: Tree<Member>): Tree<Member> {
  if (before === undefined || after === undefined) return before ?? after;
  if (before.priority > after.priority) {
    before.right = merge(before.right, after);
    return updateHighest(before);
  }
  after.left = merge(before, after.left);
  return updateHighest(after);
}

function updateHighest<Member extends Indexed>(branch: Branch<Member>): Branch<Member> {
  let { end } = branch.member.range;
  for (const child of [branch.left, branch.right]) {
    if (child === undefined || end === undefined) continue;
    end = child.highest === undefined || child.highest > end ? child.highest : end;
  }
  branch.highest = end;
  return branch;
}
