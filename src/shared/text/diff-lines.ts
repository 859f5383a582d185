import { commonPrefixLength } from './common-prefix.ts';

const limits = {
  /** Maximum size of the LCS table. Larger diffs show all lines as removed and added. */
  cellsMax: 4_000_000,
  /** Inputs that are split into hundreds of parts need a smaller table per part. */
  partCellsMax: 250_000,
  anchorCandidates: 50,
} as const;

/** Items [fromA, toA) of the first list are replaced by items [fromB, toB) of the second. */
export type Hunk = readonly [fromA: number, toA: number, fromB: number, toB: number];

type Items = readonly string[];

/** Returns the differing lines of two texts, prefixed with `-` or `+`. */
export function diffLines(before: string, after: string): string[] {
  const [a, b] = [splitLines(before), splitLines(after)];
  return [...findHunks(a, b, 'whole')].flatMap(([fromA, toA, fromB, toB]) => [
    ...a.slice(fromA, toA).map((line) => `-${line}`),
    ...b.slice(fromB, toB).map((line) => `+${line}`),
  ]);
}

/**
 * Trims the common prefix and suffix, then finds the longest common subsequence (LCS) of the rest. `split` halves long
 * inputs at an item that is unique in the second list, like patience diff, and compares the parts lazily.
 */
export function* findHunks(
  allA: Items,
  allB: Items,
  mode: 'whole' | 'split' = 'split',
): Generator<Hunk, void> {
  const head = commonPrefixLength(allA, allB);
  const tail = commonPrefixLength(allA.slice(head).reverse(), allB.slice(head).reverse());
  const [a, b] = [allA.slice(head, allA.length - tail), allB.slice(head, allB.length - tail)];
  const cellsMax = mode === 'whole' ? limits.cellsMax : limits.partCellsMax;
  if (a.length * b.length <= cellsMax) return yield* shift(exactHunks(a, b), head, head);
  const middle = Math.ceil(a.length / 2);
  const candidates = mode === 'whole' ? [] : a.slice(middle, middle + limits.anchorCandidates);
  const anchor = candidates.find((one) => b.includes(one) && b.indexOf(one) === b.lastIndexOf(one));
  if (anchor === undefined) return yield* shift([[0, a.length, 0, b.length]], head, head);
  const [i, j] = [a.indexOf(anchor, middle), b.indexOf(anchor)];
  yield* shift(findHunks(a.slice(0, i), b.slice(0, j)), head, head);
  yield* shift(findHunks(a.slice(i), b.slice(j)), head + i, head + j);
}

function exactHunks(a: Items, b: Items): Hunk[] {
  const common = commonLengths(a, b);
  const lengthAt = (i: number, j: number): number => common[i * (b.length + 1) + j] ?? 0;
  const hunks: Hunk[] = [];
  for (let i = 0, j = 0; i < a.length || j < b.length; i += 1, j += 1) {
    const [fromA, fromB] = [i, j];
    while (a[i] !== b[j]) {
      if (j === b.length || (i < a.length && lengthAt(i + 1, j) >= lengthAt(i, j + 1))) i += 1;
      else j += 1;
    }
    if (i > fromA || j > fromB) hunks.push([fromA, i, fromB, j]);
  }
  return hunks;
}

/** Builds the table of LCS lengths for every pair of suffixes of `a` and `b`. */
function commonLengths(a: Items, b: Items): Uint32Array {
  const width = b.length + 1;
  const lengths = new Uint32Array((a.length + 1) * width);
  for (let i = a.length - 1; i >= 0; i -= 1) {
    for (let j = b.length - 1; j >= 0; j -= 1) {
      const here = i * width + j;
      lengths[here] =
        a[i] === b[j]
          ? (lengths[here + width + 1] ?? 0) + 1
          : Math.max(lengths[here + width] ?? 0, lengths[here + 1] ?? 0);
    }
  }
  return lengths;
}

function* shift(hunks: Iterable<Hunk>, i: number, j: number): Generator<Hunk, void> {
  for (const [fromA, toA, fromB, toB] of hunks) yield [fromA + i, toA + i, fromB + j, toB + j];
}

export function splitLines(text: string): string[] {
  const lines = text.split('\n');
  if (lines.at(-1) === '') lines.pop();
  return lines;
}
