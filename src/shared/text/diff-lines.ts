import { diffArrays } from 'diff';
import { commonPrefixLength } from './common-prefix.ts';

const limits = {
  /** Removals and additions of lines that both texts have. The search takes quadratic time in their number. */
  editsMax: 4000,
  /** Long runs of identical lines make each edit slow to find. */
  searchMsMax: 1000,
} as const;

/** Items [fromA, toA) of the first list are replaced by items [fromB, toB) of the second. */
export type Hunk = readonly [fromA: number, toA: number, fromB: number, toB: number];

type Items = readonly string[];

/** Returns the differing lines of two texts, prefixed with `-` or `+`. */
export function diffLines(before: string, after: string): string[] {
  const [a, b] = [splitLines(before), splitLines(after)];
  return findHunks(a, b).flatMap(([fromA, toA, fromB, toB]) => [
    ...a.slice(fromA, toA).map((line) => `-${line}`),
    ...b.slice(fromB, toB).map((line) => `+${line}`),
  ]);
}

/** Finds the shortest diff. Past the limits, a single hunk spans from the first difference to the last. */
export function findHunks(allA: Items, allB: Items, editsMax: number = limits.editsMax): Hunk[] {
  const head = commonPrefixLength(allA, allB);
  const tail = commonPrefixLength(allA.slice(head).reverse(), allB.slice(head).reverse());
  const [a, b] = [allA.slice(head, allA.length - tail), allB.slice(head, allB.length - tail)];
  // The library counts items that only one list has as edits, although it does not have to search for them.
  const maxEditLength = editsMax + countMissing(a, new Set(b)) + countMissing(b, new Set(a));
  const changes = diffArrays(a, b, { maxEditLength, timeout: limits.searchMsMax });
  if (changes === undefined) return [[head, head + a.length, head, head + b.length]];
  const hunks: Hunk[] = [];
  let [i, j] = [head, head];
  for (const { added, removed, count } of changes) {
    const [fromA, fromB] = [i, j];
    if (!added) i += count;
    if (!removed) j += count;
    if (!added && !removed) continue;
    const last = hunks.at(-1)?.[1] === fromA ? hunks.pop() : undefined;
    hunks.push([last?.[0] ?? fromA, i, last?.[2] ?? fromB, j]);
  }
  return hunks;
}

function countMissing(items: Items, others: ReadonlySet<string>): number {
  return items.filter((item) => !others.has(item)).length;
}

export function splitLines(text: string): string[] {
  const lines = text.split('\n');
  if (lines.at(-1) === '') lines.pop();
  return lines;
}
