import { commonPrefix } from '../../shared/text/common-prefix.ts';
import { type Line, type Span, type Tone, textOf } from '../../terminal/styled-text.ts';
import {
  type Charset,
  clip,
  padTo,
  printable,
  shortenMiddle,
  widthOf,
} from '../../terminal/terminal-text.ts';
import { clipAround, searchPattern, type TextRange } from '../../terminal/text-search.ts';

/** How a list shows, sorts and filters one field of its rows. */
export interface Column<Row> {
  readonly name: string;
  readonly align: 'left' | 'right';
  /** Columns with lower values are hidden first when space runs out. 0 means never hide. */
  readonly hideOrder: number;
  /**
   * Makes the column use the remaining width, but at least `min` cells. By default, a column is as wide as its widest
   * cell.
   */
  readonly flexible?: { readonly min: number };
  /** Returns the key or other name in a cell. Less important columns are hidden before it is truncated. */
  readonly nameIn?: ((row: Row) => string) | undefined;
  /** Where to truncate long text. Defaults to the end. */
  readonly shorten?: 'middle';
  /** The search pattern for this column. Truncation keeps the first match visible. */
  readonly highlightPattern?: RegExp | undefined;
  /** Shown only in wide mode (Ctrl-W), or if the table has plenty of room. */
  readonly wideOnly?: boolean;
  readonly text: (row: Row) => string;
  readonly tone?: (row: Row) => Tone;
  /** Defaults to the cell text. Rows with an undefined sort key come last. */
  readonly sortKey?: (row: Row) => number | string | undefined;
}

export function textColumn<Row>(
  name: string,
  hideOrder: number,
  text: (row: Row) => string,
  rest: Partial<Column<Row>> = {},
): Column<Row> {
  return { name, align: 'left', hideOrder, text, ...rest };
}

/** Creates a column of keys or other names, which gets its width before other columns do. */
export function nameColumn<Row>(
  name: string,
  hideOrder: number,
  text: (row: Row) => string,
  rest: Partial<Column<Row>> = {},
): Column<Row> {
  return textColumn(name, hideOrder, text, { nameIn: text, flexible: { min: 12 }, ...rest });
}

/** Creates a numeric column that shows "-" for unknown values. */
export function numberColumn<Row>(
  name: string,
  hideOrder: number,
  numberOf: (row: Row) => number | null | undefined,
  format: (number: number) => string = String,
): Column<Row> {
  const sortKey = (row: Row): number | undefined => numberOf(row) ?? undefined;
  return {
    name,
    align: 'right',
    hideOrder,
    text: (row) => {
      const number = sortKey(row);
      return number === undefined ? '-' : format(number);
    },
    sortKey,
  };
}

/** A table that fits the terminal: each cell is escaped and exactly as wide as its column. */
export interface Table {
  readonly header: readonly string[];
  readonly rows: readonly (readonly Span[])[];
  /** Each row's search matches, as offsets into its joined cells. */
  readonly matches: readonly (readonly TextRange[])[];
}

/** Separates two cells. */
export const cellGap = '  ';

interface TableOptions<Row> {
  readonly rows: readonly Row[];

  /** Width of a line in terminal cells. */
  readonly width: number;
  readonly charset: Charset;
  readonly wide: boolean;
}

/**
 * Lays out a table, hiding columns until it fits. The header and each row, joined by `cellGap`, are at most `width`
 * cells wide.
 */
export function fitTable<Row>(columns: readonly Column<Row>[], options: TableOptions<Row>): Table {
  const { rows, width, charset, wide } = options;
  const measured = columns
    .filter(({ wideOnly }) => wide || !wideOnly)
    .map((column) => measureColumn(column, options));
  const shown = withWidths(columnsThatFit(measured, width), width).map((one) => ({
    ...one,
    texts: fitCells(one, one.width, charset),
  }));
  const cells = rows.map((row, index) =>
    shown.map(({ column, texts, width: cells }) => ({
      text: padTo(texts[index] ?? '', cells, column.align, charset),
      tone: column.tone?.(row) ?? 'normal',
    })),
  );
  const patterns = shown.map(({ column }) => column.highlightPattern);
  return {
    header: shown.map(({ column, width: cells }) =>
      padTo(column.name, cells, column.align, charset),
    ),
    rows: cells,
    matches: cells.map((row) => findRowMatches(row, patterns)),
  };
}

/**
 * Lays out a table as plain text. A table without rows has no header either. Long names do not displace other columns,
 * because scripts read them.
 */
export function tableLines<Row>(
  columns: readonly Column<Row>[],
  options: Omit<TableOptions<Row>, 'wide'>,
): string[] {
  const fixed = columns.map((column) => ({ ...column, nameIn: undefined }));
  const { header, rows } = fitTable(fixed, { ...options, wide: false });
  return rows.length === 0
    ? []
    : [header.join(cellGap).trimEnd(), ...rows.map(joinCells).map(textOf)];
}

function fitCells<Row>(
  { column, texts }: MeasuredColumn<Row>,
  width: number,
  charset: Charset,
): readonly string[] {
  const usual = column.shorten ? shortenNames(texts, width, charset) : texts;
  return texts.map((text, at) => {
    const [match] = findRanges(text, column.highlightPattern);
    const short = usual[at] ?? text;
    const isHidden =
      match && findRanges(clip(short, width, charset), column.highlightPattern).length === 0;
    if (!isHidden) return short;
    return (column.shorten ? clipKeepingEnd : clipAround)(text, match, width, charset);
  });
}

/**
 * Truncates a name while keeping both the search match and the name's suffix visible, since names often differ only in
 * their suffix. Half of the width not used by the match goes to the suffix.
 */
function clipKeepingEnd(text: string, match: TextRange, width: number, charset: Charset): string {
  const ellipses = 2;
  const kept = Math.floor((width - widthOf(text.slice(match.start, match.end)) - ellipses) / 2);
  const end = kept > 0 ? [...text.slice(match.end)].slice(-kept).join('') : '';
  const start = text.slice(0, text.length - end.length);
  return clipAround(start, match, width - widthOf(end), charset) + end;
}

function findRowMatches(
  cells: readonly Span[],
  patterns: readonly (RegExp | undefined)[],
): readonly TextRange[] {
  let next = 0;
  return cells.flatMap(({ text }, at) => {
    const offset = next;
    next += text.length + cellGap.length;
    return findRanges(text.trimEnd(), patterns[at], offset);
  });
}

function findRanges(text: string, pattern: RegExp | undefined, offset = 0): readonly TextRange[] {
  return Array.from(pattern ? text.matchAll(pattern) : [], ({ index, 0: { length } }) => ({
    start: offset + index,
    end: offset + index + length,
  }));
}

/** Truncates names in the middle. If that makes names identical, shows the part where they first differ instead. */
function shortenNames(
  names: readonly string[],
  width: number,
  charset: Charset,
): readonly string[] {
  const short = names.map((name) => shortenMiddle(name, width, charset));
  return names.map((name, at) => {
    const alike = names.filter((other, index) => other !== name && short[index] === short[at]);
    if (alike.length === 0) return short[at] ?? name;
    const same = Math.max(...alike.map((other) => [...commonPrefix([name, other])].length));
    return (
      clip(name, 1, charset) + [...name].slice(Math.max(same - Math.floor(width / 2), 1)).join('')
    );
  });
}

/** Sorts rows by a column. Keeps the original order if no sort is set. */
export function sortRows<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  sort: { readonly column: string; readonly direction: 'up' | 'down' } | undefined,
): readonly Row[] {
  const column = columns.find(({ name }) => name === sort?.column);
  if (column === undefined || sort === undefined) return rows;
  const keyOf = column.sortKey ?? column.text;
  const sign = sort.direction === 'up' ? 1 : -1;
  return rows.toSorted((left, right) => compareKeys(keyOf(left), keyOf(right), sign));
}

/** Filters rows by `text`, `!text` or `column:text`, ignoring case. A bare `!` or `column:` matches all rows. */
export function filterRows<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  filter: string,
): readonly Row[] {
  const { isInverted, text, searched } = parseFilter(columns, filter);
  if (text === '') return rows;
  return rows.filter(
    (row) =>
      searched.some((column) => column.text(row).toLowerCase().includes(text)) !== isInverted,
  );
}

/** Enables match highlighting in the columns that the filter searches. */
export function withFilterHighlight<Row>(
  columns: readonly Column<Row>[],
  filter: string,
  charset: Charset,
): readonly Column<Row>[] {
  const { text, searched } = parseFilter(columns, filter);
  const highlightPattern = searchPattern(text, charset);
  return columns.map((one) =>
    highlightPattern && searched.includes(one) ? { ...one, highlightPattern } : one,
  );
}

interface Filter<Row> {
  readonly isInverted: boolean;
  /** The search text, lowercased. */
  readonly text: string;
  readonly searched: readonly Column<Row>[];
}

function parseFilter<Row>(columns: readonly Column<Row>[], filter: string): Filter<Row> {
  const isInverted = filter.startsWith('!');
  const wanted = (isInverted ? filter.slice(1) : filter).toLowerCase();
  const named = columns.find(({ name }) => wanted.startsWith(`${name.toLowerCase()}:`));
  const text = named === undefined ? wanted : wanted.slice(named.name.length + 1);
  return { isInverted, text, searched: named === undefined ? columns : [named] };
}

interface MeasuredColumn<Row> {
  readonly column: Column<Row>;
  readonly texts: readonly string[];
  /** The width with nothing truncated, with no name truncated, and the minimum. */
  readonly natural: number;
  readonly named: number;
  readonly least: number;
}

function measureColumn<Row>(
  column: Column<Row>,
  { rows, charset }: TableOptions<Row>,
): MeasuredColumn<Row> {
  const texts = rows.map((row) => printable(column.text(row), charset));
  const natural = Math.max(widthOf(column.name), ...texts.map(widthOf));
  const least = Math.min(natural, column.flexible?.min ?? natural);
  const names = rows.map((row) => widthOf(printable(column.nameIn?.(row) ?? '', charset)));
  return { column, texts, natural, named: Math.max(least, ...names), least };
}

function columnsThatFit<Row>(
  measured: readonly MeasuredColumn<Row>[],
  width: number,
): readonly MeasuredColumn<Row>[] {
  if (totalWidth(measured.map(({ named }) => named)) <= width) return measured;
  const hideable = measured.filter(({ column }) => column.hideOrder > 0);
  if (hideable.length === 0) return measured;
  const first = hideable.reduce((least, one) =>
    one.column.hideOrder < least.column.hideOrder ? one : least,
  );
  return columnsThatFit(
    measured.filter((one) => one !== first),
    width,
  );
}

function totalWidth(widths: readonly number[]): number {
  return widths.reduce((sum, cells) => sum + cells + cellGap.length, -cellGap.length);
}

/** Assigns spare width to names and then to other flexible columns, from left to right. Overflow is cut on the right. */
function withWidths<Row>(
  measured: readonly MeasuredColumn<Row>[],
  width: number,
): (MeasuredColumn<Row> & { readonly width: number })[] {
  const sized = measured.map((one) => ({ ...one, width: one.least }));
  let spare = Math.max(width - totalWidth(measured.map(({ least }) => least)), 0);
  for (const goal of ['named', 'natural'] as const) {
    for (const one of sized) {
      const more = Math.min(one[goal] - one.width, spare);
      one.width += more;
      spare -= more;
    }
  }
  let left = width;
  return sized.flatMap((one) => {
    const got = Math.min(one.width, left);
    left -= got + cellGap.length;
    return got > 0 ? [{ ...one, width: got }] : [];
  });
}

type Key = number | string | undefined;

function compareKeys(left: Key, right: Key, sign: 1 | -1): number {
  if (left === undefined || right === undefined) {
    return Number(left === undefined) - Number(right === undefined);
  }
  if (typeof left === 'number' && typeof right === 'number') return sign * (left - right);
  return sign * (`${left}` < `${right}` ? -1 : Number(`${left}` > `${right}`));
}

/** Joins cells into a line. Merges spans and trims trailing spaces to reduce Ink's rendering time. */
export function joinCells(cells: readonly Span[]): Line {
  const line: Span[] = [];
  const shown = cells.slice(0, cells.findLastIndex(({ text }) => text.trim() !== '') + 1);
  for (const [at, { text, tone }] of shown.entries()) {
    const before = line.at(-1)?.tone === tone ? line.pop()?.text : '';
    line.push({ text: before + (at === shown.length - 1 ? text.trimEnd() : text + cellGap), tone });
  }
  return line;
}
