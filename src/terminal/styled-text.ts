/** A span's semantic style. Symbols or words convey the same information when color is unavailable. */
export type Tone = keyof typeof styles;

/** A run of text with a single style. */
export interface Span {
  readonly text: string;
  readonly tone: Tone;
  /** Marks the (possibly empty) indentation at the start of a wrapped line's continuation. */
  readonly isContinuation?: true;
}

export type Line = readonly Span[];

/** A text style. The field names match the props of Ink's `Text` component. */
export interface Style {
  readonly color?: 'red' | 'green' | 'magenta' | 'cyan' | 'blueBright';
  readonly bold?: boolean;
  readonly dimColor?: boolean;
  readonly underline?: boolean;
  readonly inverse?: boolean;
}

/**
 * The style for each tone. Each color has one meaning: red is a failure, magenta a warning, green healthy, cyan the
 * focus, and blue a name. Only diffs and typed commands use them otherwise. Yellow and dark blue are avoided, because neither is
 * readable on both light and dark backgrounds.
 */
export const styles = {
  normal: {},
  dim: { dimColor: true },
  strong: { bold: true },
  good: { color: 'green' },
  warning: { color: 'magenta' },
  bad: { color: 'red', bold: true },
  focus: { color: 'cyan', bold: true },
  /** The selection bar. It is not bold, so that search matches stand out in it. */
  selection: { color: 'cyan' },
  leader: { bold: true },
  /** The name of a field, folder or user. */
  name: { color: 'blueBright' },
  // Syntax highlighting: strings, and literals (numbers, booleans and null).
  string: {},
  literal: { bold: true },
  // A command as it is typed.
  flag: { color: 'cyan' },
  quoted: { color: 'green' },
  // The lines of a diff, and the words in them that changed.
  added: { color: 'green' },
  removed: { color: 'red' },
  addedWord: { color: 'green', inverse: true },
  removedWord: { color: 'red', inverse: true },
  // A search match.
  match: { bold: true, underline: true },
  /** The selected search match, or the text cursor. */
  current: { bold: true, inverse: true },
} as const satisfies Record<string, Style>;

/** Creates a line with a single style. */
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
