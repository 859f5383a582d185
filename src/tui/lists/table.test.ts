import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { textOf } from '../../terminal/styled-text.ts';
import { widthOf } from '../../terminal/terminal-text.ts';
import {
  type Column,
  cellGap,
  filterRows,
  fitTable,
  joinCells,
  nameColumn,
  numberColumn,
  sortRows,
  tableLines,
  textColumn,
} from './table.ts';

interface Fruit {
  readonly name: string;
  readonly weight: number | undefined;
  readonly note: string;
}

const columns: readonly Column<Fruit>[] = [
  { name: 'NAME', align: 'left', hideOrder: 0, text: ({ name }) => name },
  numberColumn('WEIGHT', 2, ({ weight }) => weight),
  { name: 'COLOUR', align: 'left', hideOrder: 1, wideOnly: true, text: () => 'green' },
  { name: 'NOTE', align: 'left', hideOrder: 3, flexible: { min: 6 }, text: ({ note }) => note },
];
const rows: readonly Fruit[] = [
  { name: 'pear', weight: 12, note: 'ripens after the harvest' },
  { name: 'Apple', weight: undefined, note: 'keeps' },
  { name: 'melon', weight: 900, note: 'heavy, warm' },
];

function table(width: number, change: { readonly wide?: boolean } = {}): readonly string[] {
  const { header, rows: lines } = fitTable(columns, {
    rows,

    width,
    charset: 'unicode',
    wide: false,
    ...change,
  });
  return [header.join(cellGap).trimEnd(), ...lines.map((cells) => textOf(joinCells(cells)))];
}

describe('a column of names', () => {
  const named = [
    ...columns.slice(1),
    nameColumn<Fruit>('NAME', 0, ({ name }) => name, { flexible: { min: 4 } }),
  ];

  it('is truncated only after all optional columns are hidden', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 4, max: 90 }), fc.nat(70), (width, cells) => {
        const name = 'pear'.padEnd(cells, 'x');
        const one = { name, weight: 12, note: 'ripens after the harvest' };
        const {
          header,
          rows: [row = []],
        } = fitTable(named, { rows: [one], width, charset: 'unicode', wide: true });
        if (name.length <= width) expect(row.at(-1)?.text).toBe(name);
        else expect(header).toEqual(['NAME'.padEnd(width)]);
      }),
    );
  });

  it('displaces no column of a table that a script may read', () => {
    const one = { name: 'x'.repeat(60), weight: 12, note: 'keeps' };
    expect(tableLines(named, { rows: [one], width: 40, charset: 'unicode' })[0]).toBe(
      'WEIGHT  NOTE   NAME',
    );
  });
});

describe('fitTable', () => {
  it('sizes each column to its widest cell and gives the flexible column the remaining width', () => {
    expect(table(80)).toEqual([
      'NAME   WEIGHT  NOTE',
      'pear       12  ripens after the harvest',
      'Apple       -  keeps',
      'melon     900  heavy, warm',
    ]);
    expect(table(30)[1]).toBe('pear       12  ripens after t…');
  });

  it('hides columns in their order when there is no room', () => {
    expect(table(20)[0]).toBe('NAME   NOTE');
    expect(table(12)[0]).toBe('NAME');
    expect(table(3)).toEqual(['NA…', 'pe…', 'Ap…', 'me…']);
  });

  it('shows wide columns only in wide mode', () => {
    expect(table(80, { wide: true })[0]).toBe('NAME   WEIGHT  COLOUR  NOTE');
  });

  it('shortens names in the middle, and keeps apart those that differ only there', () => {
    const names = [
      'checkout-service-eu-west.json',
      'export-of-invoices-17-to-the-archive',
      'export-of-invoices-18-to-the-archive',
    ];
    const column = textColumn('KEY', 0, (name: string) => name, {
      flexible: { min: 8 },
      shorten: 'middle',
    });
    const drawn = fitTable([column], { rows: names, width: 18, charset: 'unicode', wide: false });
    expect(drawn.rows.map(textOf)).toEqual([
      'checkout…west.json',
      '…nvoices-17-to-th…',
      '…nvoices-18-to-th…',
    ]);
  });

  it('never exceeds the width', async () => {
    const text = fc.string({ unit: 'binary', maxLength: 30 });
    const fruit = fc.record({
      name: text,
      weight: fc.option(fc.nat(), { nil: undefined }),
      note: text,
    });
    await fc.assert(
      fc.property(fc.array(fruit), fc.nat(70), fc.boolean(), (some, width, wide) => {
        const drawn = fitTable(columns, {
          rows: some,

          width,
          charset: 'unicode',
          wide,
        });
        const lines = [drawn.header, ...drawn.rows.map((cells) => cells.map((one) => one.text))];
        for (const line of lines) expect(widthOf(line.join(cellGap))).toBeLessThanOrEqual(width);
        expect(new Set(lines.map((line) => widthOf(line.join(cellGap)))).size).toBe(1);
      }),
    );
  });
});

describe('sortRows', () => {
  it.each([
    [undefined, ['pear', 'Apple', 'melon']],
    [{ column: 'WEIGHT', direction: 'up' }, ['pear', 'melon', 'Apple']],
    [{ column: 'WEIGHT', direction: 'down' }, ['melon', 'pear', 'Apple']],
    [{ column: 'NAME', direction: 'up' }, ['Apple', 'melon', 'pear']],
    [{ column: 'gone', direction: 'up' }, ['pear', 'Apple', 'melon']],
  ] as const)('by %j returns %j, with unknown values last', (sort, names) => {
    expect(sortRows(rows, columns, sort).map(({ name }) => name)).toEqual(names);
  });
});

describe('filterRows', () => {
  it.each([
    ['', ['pear', 'Apple', 'melon']],
    ['AP', ['Apple']],
    ['!ap', ['pear', 'melon']],
    ['note:ar', ['pear', 'melon']],
    ['!note:ar', ['Apple']],
    ['weight:9', ['melon']],
    ['note:', ['pear', 'Apple', 'melon']],
    ['!', ['pear', 'Apple', 'melon']],
    ['nothing', []],
  ])('%j leaves %j', (filter, names) => {
    expect(filterRows(rows, columns, filter).map(({ name }) => name)).toEqual(names);
  });
});
