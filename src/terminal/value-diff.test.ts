import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { textOf } from './styled-text.ts';
import { valueDiff } from './value-diff.ts';

/** Returns the diff with changed words in «». */
function diff(before: string | Buffer | undefined, after: string | Buffer | undefined): string[] {
  const [old, next] = [before, after].map((one) => (one === undefined ? one : Buffer.from(one)));
  return valueDiff(old, next).map((line) =>
    line.map(({ text, tone }) => (tone.endsWith('Word') ? `«${text}»` : text)).join(''),
  );
}

const changed = (lines: string[]): string[] => lines.filter((line) => /^[-+]/.test(line));

it('formats JSON, and keeps large numbers and duplicate fields', () => {
  const json = (id: string, more: string) =>
    `{"id":${id},"a":1,"a":2,"b":3,"c":4,"d":5,"e":6${more}}`;
  expect(diff(json('9007199254740992', ''), json('9007199254740993', ',"f":7'))).toEqual([
    '  {',
    '-   "id": «9007199254740992»,',
    '+   "id": «9007199254740993»,',
    '    "a": 1,',
    '    "a": 2,',
    '  (...)',
    '    "d": 5,',
    '    "e": 6,',
    '+   "f": 7',
    '  }',
  ]);
});

it.each([
  ['a b c', 'a x c', ['- a «b» c', '+ a «x» c']],
  ['a', 'a', ['  (the same value)']],
  ['a', 'a\n', ['  (trailing newline added)']],
  ['[1]', '[ 1]', ['- [1]', '+ [« »1]', '  (only the JSON formatting changed)']],
  ['a\r\n', 'a\n', ['- a«\\x0d»', '+ a']],
  ['a b', 'a\u00a0b', ['- a« »b', '+ a«\\u00a0»b']],
  ['a', 'a ', ['- a', '+ a«\\x20»']],
  ['a', 'a\u200b', ['- a', '+ a«\\u200b»']],
  [undefined, 'a\nb', ['+ a', '+ b']],
  ['a', undefined, ['- a']],
  [undefined, '', ['  (empty value)']],
])('shows %j to %j', (before, after, lines) => {
  expect(diff(before, after)).toEqual(lines);
});

it('compares binary values as hex dumps', () => {
  expect(diff(Buffer.from([0xff, 1]), Buffer.from([0xff, 2])).join('\n')).toMatch(
    /^- 0000 {2}«ff01».*\n\+ 0000 {2}«ff02».*\n {2}\(binary, 2 .* -> 2 .*\)$/,
  );
});

it('reports every difference', async () => {
  const values = fc.string({ unit: fc.constantFrom(...'[],1 \t\r\n\0'), maxLength: 6 });
  await fc.assert(
    fc.property(values, values, (before, after) => {
      const isReported = diff(before, after).some((line) => /^[-+]|trailing newline/.test(line));
      expect(isReported).toBe(before !== after);
    }),
    { numRuns: 2000 },
  );
});

it('finds three changed fields that are far apart in 1 MiB of JSON', () => {
  const fields = Object.fromEntries(Array.from({ length: 70_000 }, (_, at) => [`f${at}`, at]));
  const edited = { ...fields, f1: 0, f30000: 0, f69998: 0 };
  expect(changed(diff(JSON.stringify(fields), JSON.stringify(edited)))).toHaveLength(6);
});

it('shows a change in the middle of a very long line', () => {
  const half = 'x'.repeat(500_000);
  const [, added = ''] = diff(`${half} 1 ${half}`, `${half} 2 ${half}`);
  expect(added).toMatch(/^\+ x+\[\.\.\.\]x+ «2» x+\[\.\.\.\]x+$/);
});

it.each([
  ['lines', (at: number, side: number) => `${side}\n`.repeat(at % 3)],
  ['words', (at: number, side: number) => `${at * (side + 2)} `],
  ['changes', (at: number, side: number) => `${at}\n${side}\n`],
])('limits a diff of very many %s, and says so', (_, part) => {
  const [before, after] = [0, 1].map((side) =>
    Buffer.from(Array.from({ length: 100_000 }, (__, at) => part(at, side)).join('')),
  );
  const text = valueDiff(before, after).map(textOf).join('\n');
  expect(text.length).toBeLessThan(150_000);
  expect(text).toMatch(/too long to show|more lines added/);
});
