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
