import { expect, it } from 'vitest';
import { type HotKey, hotKeyColumns, hottestKeys } from './hot-keys.ts';

function counted(start: string, value: number, more: Partial<HotKey> = {}): HotKey {
  const target = { operation: 'get', kind: 'key', start, end: '' };
  return { ...target, measure: 'rate', value, samples: value, isEstimate: false, ...more };
}

function lines(counts: readonly HotKey[]): string[] {
  return hottestKeys(counts).map((row) => hotKeyColumns.map(({ text }) => text(row)).join(' '));
}

const drawnOnce = { samples: 1, isEstimate: true };
const many = (countOf: (at: number) => HotKey) =>
  Array.from({ length: 50 }, (_, at) => countOf(at));

it('lists a folder only if it says more than its busiest key', () => {
  expect(lines([counted('a/b/hot', 95), counted('a/b/cold', 5)])).toEqual([
    '95/s get a/b/hot',
    '5/s get a/b/cold',
  ]);
  expect(lines([counted('a/b/x', 60), counted('a/b/y', 40), counted('a/b/x', 10)])).toEqual([
    '110/s get a/b/*',
    '70/s get a/b/x',
    '40/s get a/b/y',
  ]);
});

it('attributes a scan to its folder, and not to the keys that happened to be drawn', () => {
  expect(lines(many((at) => counted(`users/${at}`, 100, drawnOnce)))).toEqual([
    '~5.0k/s get users/*',
  ]);
  expect(lines(many((at) => counted(`user${at}`, 2, drawnOnce)))).toEqual(['~100/s get *']);
});

it('attributes the pages of a listing to its folder, but not a range that leaves it', () => {
  const page = { ...drawnOnce, operation: 'list', kind: 'range' };
  expect(lines(many((at) => counted(`pods/${at}`, 1, { ...page, end: 'pods0' })))).toEqual([
    '~50/s list pods/*',
  ]);
  expect(lines(many((at) => counted(`pods/${at}`, 1, { ...page, end: 'z' })))).toEqual([
    '~50/s list *',
  ]);
});

it('keeps reads of all keys, open watches and hidden keys apart', () => {
  expect(
    lines([
      counted('', 2, { operation: 'list', kind: 'prefix' }),
      counted('a/', 9, { operation: 'list', kind: 'prefix' }),
      counted('a/', 300, { operation: 'watch', kind: 'prefix', measure: 'open' }),
      counted('', 1, { kind: 'hidden' }),
    ]),
  ).toEqual(['300 open watch a/*', '9/s list a/*', '2/s list *', '1/s get (no read permission)']);
});
