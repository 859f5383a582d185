import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';

const limits = {
  /** Minimum chart scale, so that a single request on an idle cluster does not look like a spike. */
  scaleMin: 8,
  /** The time axis uses the shortest of these intervals, in seconds, that leaves `tickCells` for each label. */
  tickSeconds: [15, 30, 60, 120, 300, 600, 900],
  tickCells: 14,
} as const;

/** One value per second or cell, oldest first. Undefined marks missing data. */
export type Series = readonly (number | undefined)[];

/** Downsamples a series to at most `cells` values by merging adjacent values. */
export function downsample(counts: Series, cells: number, keep: 'mean' | 'peak'): Series {
  const each = Math.ceil(counts.length / cells);
  return Array.from({ length: Math.ceil(counts.length / each) }, (_, cell) => {
    const end = counts.length - cell * each;
    const known = counts.slice(Math.max(end - each, 0), end).filter((count) => count !== undefined);
    if (known.length === 0) return undefined;
    if (keep === 'peak') return Math.max(...known);
    return known.reduce((sum, count) => sum + count, 0) / known.length;
  }).toReversed();
}

const bars = { unicode: '▁▂▃▄▅▆▇█', ascii: '.:-=+*%#' } as const;

/** Draws a one-line chart with one character per value. */
export function sparkline(values: Series, charset: Charset): string {
  return barChart(values, { width: values.length, height: 1 }, charset).lines.join('');
}

/**
 * Draws the last `width` values as a bar chart `height` lines tall, top line first. `largest` is the full-scale value.
 */
export function barChart(
  values: Series,
  { width, height }: { readonly width: number; readonly height: number },
  charset: Charset,
): { readonly lines: readonly string[]; readonly largest: number } {
  const shown = width <= 0 ? [] : values.slice(-width);
  const levels = [' ', ...bars[charset]];
  const steps = levels.length - 1;
  const largest = Math.max(limits.scaleMin, ...shown.map((value) => value ?? 0));
  // Draw 0 as the lowest bar, to distinguish an idle second from missing data.
  const tops = shown.map((value) =>
    value === undefined ? 0 : 1 + Math.ceil((value / largest) * (steps * height - 1)),
  );
  const lines = Array.from({ length: height }, (_, line) => {
    const below = (height - 1 - line) * steps;
    return tops
      .map((top) => levels[Math.min(Math.max(top - below, 0), steps)])
      .join('')
      .padStart(width);
  });
  return { lines, largest };
}

/** The time span of a chart, in Unix seconds. */
export interface Period {
  readonly endSecond: number;
  readonly seconds: number;
  readonly electionSeconds: readonly number[];
}

export const electionMarks = { unicode: '▲', ascii: '^' } as const;

/** Draws the time axis for a series that `downsample` has fitted to `width` cells, with a mark for each election. */
export function timeAxis(
  { endSecond, seconds, electionSeconds }: Period,
  width: number,
  charset: Charset,
): Line {
  const each = Math.ceil(seconds / width);
  const cellOf = (second: number): number => width - 1 - Math.floor((endSecond - second) / each);
  const [rule, tick] = charset === 'ascii' ? '-|' : '─┴';
  const cells = Array.from({ length: width }, () => rule);
  const marks = electionSeconds.map(cellOf).filter((cell) => cell >= 0 && cell < width);
  const step = limits.tickSeconds.find((one) => one >= each * limits.tickCells) ?? seconds;
  for (let second = endSecond - (endSecond % step); cellOf(second) >= 0; second -= step) {
    const label = `${tick}${formatTimeOfDay(second * 1000).slice(0, step < 60 ? 8 : 5)}`;
    const from = cellOf(second);
    const isFree = !marks.some((cell) => cell >= from && cell < from + label.length);
    if (isFree && from + label.length <= width) cells.splice(from, label.length, ...label);
  }
  for (const cell of marks) cells[cell] = electionMarks[charset];
  return cells
    .join('')
    .split(/([▲^]+)/)
    .flatMap((text, at) => plain(text, at % 2 ? 'leader' : 'dim'));
}
