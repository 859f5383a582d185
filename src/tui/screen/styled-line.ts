import { type Charset, clip, widthOf } from '../../terminal/terminal-text.ts';
import type { Tone } from '../lists/table.ts';

/** A piece of a line in one style. Its text has no control characters. */
export interface Span {
  readonly text: string;
  readonly tone?: Tone;
  readonly bold?: boolean;
  /** For the selected row and the chosen button. */
  readonly inverse?: boolean;
}

/** One row of the terminal or of a pane. */
export type Line = readonly Span[];

export function lineWidth(line: Line): number {
  return line.reduce((sum, { text }) => sum + widthOf(text), 0);
}

/** Cuts a line off after `width` cells. */
export function clipLine(line: Line, width: number, charset: Charset): Line {
  if (lineWidth(line) <= width) return line;
  const clipped: Span[] = [];
  let left = width;
  for (const span of line) {
    const cells = widthOf(span.text);
    if (cells > left) return [...clipped, { ...span, text: clip(span.text, left, charset) }];
    clipped.push(span);
    left -= cells;
  }
  return clipped;
}

/** Cuts or fills a line to exactly `width` cells. */
export function fitLine(line: Line, width: number, charset: Charset): Line {
  const clipped = clipLine(line, width, charset);
  const blanks = width - lineWidth(clipped);
  return blanks > 0 ? [...clipped, { text: ' '.repeat(blanks) }] : clipped;
}

/**
 * The cells from `from` up to but without `to`. A wide character that is cut in two leaves a blank.
 */
export function sliceLine(line: Line, from: number, to: number): Line {
  const sliced: Span[] = [];
  let at = 0;
  for (const span of line) {
    let text = '';
    for (const { segment } of graphemes.segment(span.text)) {
      const end = at + widthOf(segment);
      if (at >= from && end <= to) text += segment;
      else if (end > from && at < to) text += ' '.repeat(Math.min(end, to) - Math.max(at, from));
      at = end;
    }
    if (text !== '') sliced.push({ ...span, text });
  }
  return sliced;
}

const graphemes = new Intl.Segmenter('en', { granularity: 'grapheme' });

/** Joins as many pieces as fit, separated by two blanks. */
export function joinFitting(pieces: readonly Line[], width: number): Line {
  let joined: Line = [];
  for (const piece of pieces) {
    const next = joined.length === 0 ? piece : [...joined, { text: '  ' }, ...piece];
    if (lineWidth(next) > width) return joined;
    joined = next;
  }
  return joined;
}

/** A line of text in one tone. */
export function plain(text: string, tone: Tone = 'normal'): Line {
  return [{ text, tone }];
}

/** Adds the escape codes of the terminal to a line. */
type Paint = (line: Line) => string;

/**
 * The colours that are readable on light and dark backgrounds, which excludes yellow and blue.
 * Without colours, bold and inverse text remain.
 */
const colors: Readonly<Record<Tone, string>> = {
  normal: '',
  dim: '2',
  good: '32',
  warning: '35',
  bad: '1;31',
  leader: '1;36',
};

const withoutColors: Readonly<Record<Tone, string>> = {
  normal: '',
  dim: '',
  good: '',
  warning: '',
  bad: '1',
  leader: '1',
};

/** `faded` makes everything dim, for outdated data. */
export function paintWith(colorLevel: 0 | 1 | 2 | 3, faded: boolean): Paint {
  const codes = colorLevel === 0 ? withoutColors : colors;
  return (line) =>
    mergeAlike(line)
      .map((span) => paintSpan(span, codes, faded))
      .join('');
}

function paintSpan(span: Span, codes: Readonly<Record<Tone, string>>, faded: boolean): string {
  const parts = [
    faded ? '2' : '',
    codes[span.tone ?? 'normal'],
    span.bold ? '1' : '',
    span.inverse ? '7' : '',
  ].filter((part) => part !== '');
  return parts.length === 0 ? span.text : `\x1b[${parts.join(';')}m${span.text}\x1b[0m`;
}

/** Joins neighbours of the same style, which saves bytes. */
function mergeAlike(line: Line): Line {
  const merged: Span[] = [];
  for (const span of line) {
    const last = merged.at(-1);
    if (last !== undefined && isAlike(last, span)) {
      merged[merged.length - 1] = { ...last, text: last.text + span.text };
    } else merged.push(span);
  }
  return merged;
}

function isAlike(left: Span, right: Span): boolean {
  return (
    (left.tone ?? 'normal') === (right.tone ?? 'normal') &&
    (left.bold ?? false) === (right.bold ?? false) &&
    (left.inverse ?? false) === (right.inverse ?? false)
  );
}
