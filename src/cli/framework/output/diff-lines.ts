import { commonPrefixLength } from '../../../shared/text/common-prefix.ts';

/**
 * Returns the differing lines of two texts, prefixed with `-` or `+`. Trims the common prefix and suffix, then finds
 * the longest common subsequence (LCS) of the rest.
 */
export function diffLines(before: string, after: string): string[] {
  const a = splitLines(before);
  const b = splitLines(after);
  const head = commonPrefixLength(a, b);
  const tail = commonPrefixLength(a.slice(head).reverse(), b.slice(head).reverse());
  return changedLines(a.slice(head, a.length - tail), b.slice(head, b.length - tail));
}

const limits = {
  /** Maximum size of the LCS table. Larger diffs show all lines as removed and added. */
  cellsMax: 4_000_000,
} as const;

function changedLines(a: readonly string[], b: readonly string[]): string[] {
  if (a.length * b.length > limits.cellsMax) return [...a.map(removed), ...b.map(added)];
  const common = commonLengths(a, b);
  const width = b.length + 1;
  const lengthAt = (i: number, j: number): number => common[i * width + j] ?? 0;
  const lines: string[] = [];
  let i = 0;
  let j = 0;
  while (i < a.length || j < b.length) {
    if (i < a.length && j < b.length && a[i] === b[j]) {
      i += 1;
      j += 1;
    } else if (j === b.length || (i < a.length && lengthAt(i + 1, j) >= lengthAt(i, j + 1))) {
      lines.push(removed(a[i] ?? ''));
      i += 1;
    } else {
      lines.push(added(b[j] ?? ''));
      j += 1;
    }
  }
  return lines;
}

/** Builds the table of LCS lengths for every pair of suffixes of `a` and `b`. */
function commonLengths(a: readonly string[], b: readonly string[]): Uint32Array {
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

function splitLines(text: string): string[] {
  const lines = text.split('\n');
  if (lines.at(-1) === '') lines.pop();
  return lines;
}

function removed(line: string): string {
  return `-${line}`;
}

function added(line: string): string {
  return `+${line}`;
}
