import fc from 'fast-check';
import { expect, it } from 'vitest';
import { diffLines } from './diff-lines.ts';

it.each([
  ['', '', []],
  ['a\n', 'a', []],
  ['a\nb\nc\n', 'a\nc\n', ['-b']],
  ['a\nc\n', 'a\nb\nc\n', ['+b']],
  ['a\nb\nc\nd\n', 'a\nx\nc\ny\n', ['-b', '+x', '-d', '+y']],
])('%j to %j is %j', (before, after, lines) => {
  expect(diffLines(before, after)).toEqual(lines);
});

it('reports only the lines that differ', () => {
  const texts = fc.array(fc.constantFrom('a', 'b', 'c'), { maxLength: 12 });
  fc.assert(
    fc.property(texts, texts, (before, after) => {
      const lines = diffLines(before.join('\n'), after.join('\n'));
      const outs = lines.filter((line) => line.startsWith('-')).length;
      const ins = lines.length - outs;
      expect(before.length - outs).toBe(after.length - ins);
      expect(lines.length === 0).toBe(before.join('\n') === after.join('\n'));
    }),
  );
});
