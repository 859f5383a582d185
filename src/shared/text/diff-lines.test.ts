import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { diffLines, findHunks } from './diff-lines.ts';

it.each([
  ['', '', []],
  ['a\n', 'a', []],
  ['a\nb\nc\n', 'a\nc\n', ['-b']],
  ['a\nc\n', 'a\nb\nc\n', ['+b']],
  ['a\nb\nc\nd\n', 'a\nx\nc\ny\n', ['-b', '+x', '-d', '+y']],
])('%j to %j is %j', (before, after, lines) => {
  expect(diffLines(before, after)).toEqual(lines);
});

it('reports only the lines that differ', async () => {
  const texts = fc.array(fc.constantFrom('a', 'b', 'c'), { maxLength: 12 });
  await fc.assert(
    fc.property(texts, texts, (before, after) => {
      const lines = diffLines(before.join('\n'), after.join('\n'));
      const outs = lines.filter((line) => line.startsWith('-')).length;
      const ins = lines.length - outs;
      expect(before.length - outs).toBe(after.length - ins);
      expect(lines.length === 0).toBe(before.join('\n') === after.join('\n'));
    }),
  );
});

it('finds hunks that turn one long list into the other', async () => {
  const items = fc.array(fc.nat(900).map(String), { minLength: 600, maxLength: 1200 });
  await fc.assert(
    fc.property(items, items, (a, b) => {
      const patched = [...a];
      for (const [fromA, toA, fromB, toB] of [...findHunks(a, b)].reverse())
        patched.splice(fromA, toA - fromA, ...b.slice(fromB, toB));
      expect(patched).toEqual(b);
    }),
    { numRuns: 20 },
  );
});

const numbered = (name: string, length: number) => Array.from({ length }, (_, at) => name + at);

it('reports only two changes that are far apart', () => {
  const same = numbered('host', 20_000).join('\n');
  expect(diffLines(`a\n${same}\nb`, `c\n${same}\nd`)).toEqual(['-a', '+c', '-b', '+d']);
});

it('does not count lines that only one text has toward its limit', () => {
  const [a, b] = ['old', 'new'].map((name) => numbered('', 5000).flatMap((n) => [n, name + n]));
  expect(findHunks(a ?? [], b ?? [])).toHaveLength(5000);
});

it('replaces everything between the first and last difference when it exceeds its limit', () => {
  const lines = numbered('', 1000);
  const hunks = findHunks(['a', ...lines, 'z'], ['a', ...lines.toReversed(), 'z'], 100);
  expect(hunks).toEqual([[1, 1001, 1, 1001]]);
});
