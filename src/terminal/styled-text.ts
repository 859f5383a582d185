/** The meaning of a span. Symbols or words say the same where there are no colours. */
export type Tone = keyof typeof styles;

/** A piece of a line in one tone. */
export interface Span {
  readonly text: string;
  readonly tone: Tone;
  /** Marks the indentation, possibly empty, with which a wrapped line continues. */
  readonly isContinuation?: true;
}

export type Line = readonly Span[];

/** The names are those of the properties of Ink's `Text`. */
export interface Style {
  readonly color?: 'red' | 'green' | 'magenta' | 'cyan';
  readonly bold?: boolean;
  readonly dimColor?: boolean;
  readonly underline?: boolean;
  readonly inverse?: boolean;
}

/** The colours are readable on light and dark backgrounds, which yellow and blue are not. */
export const styles = {
  normal: {},
  dim: { dimColor: true },
  strong: { bold: true },
  good: { color: 'green' },
  warning: { color: 'magenta' },
  bad: { color: 'red', bold: true },
  leader: { color: 'cyan', bold: true },
  // The parts of a value: the name of a field, a string, and a number, boolean or null.
  name: { color: 'cyan' },
  string: { color: 'green' },
  literal: { color: 'magenta' },
  // A search match, and the current match or the cursor within a text.
  match: { color: 'magenta', bold: true, underline: true },
  current: { color: 'magenta', bold: true, inverse: true },
} as const satisfies Record<string, Style>;

/** A line in one tone. */
export function plain(text: string, tone: Tone = 'normal'): Line {
  return [{ text, tone }];
}

export function textOf(line: Line): string {
  return line.map(({ text }) => text).join('');
}

/** Like `String.slice`, with offsets into the text of the whole line. */
export function sliceLine(line: Line, start: number, end: number = Number.POSITIVE_INFINITY): Line {
  let at = 0;
  return line.flatMap(({ text, tone }) => {
    const part = text.slice(Math.max(start - at, 0), Math.max(end - at, 0));
    at += text.length;
    return part === '' ? [] : plain(part, tone);
  });
}
