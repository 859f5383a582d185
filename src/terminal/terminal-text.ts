import stringWidth from 'string-width';
import { escapeLine } from './escape-control.ts';

/** The characters that a terminal can show. */
export type Charset = 'unicode' | 'ascii';

/** Characters whose width varies between terminals, such as joiners, variation selectors and line separators. */
const variableWidth =
  /[\p{Cf}\p{Zl}\p{Zp}\p{Co}\p{Cs}\p{Cn}]|\p{Default_Ignorable_Code_Point}|\p{Emoji_Modifier}/gu;
/**
 * Characters that would merge with an adjacent space or border: a combining character without a base, and the few
 * letters that attach to whatever follows them (Grapheme_Cluster_Break=Prepend, which regular expressions lack).
 */
const dangling =
  /(?<=^|[ ─-╿])[\p{M}\p{Grapheme_Extend}\u0e33\u0eb3]|[\u0d4e\u{111c2}\u{111c3}\u{113d1}\u{1193f}\u{11941}\u{11a3a}\u{11a84}-\u{11a89}\u{11d46}\u{11f02}](?![\p{L}\p{M}])/gu;
const nonAscii = /[^\x20-\x7e]/gu;

/** Escapes text so that it renders on one line, at the width reported by `widthOf`. */
export function printable(text: string, charset: Charset): string {
  const pattern = charset === 'ascii' ? nonAscii : variableWidth;
  return escapeLine(text).replace(pattern, escapeCodePoint).replace(dangling, escapeCodePoint);
}

/** Splits text into the characters that a reader perceives. */
export function graphemesOf(text: string): readonly string[] {
  if (isAscii(text)) return [...text];
  return Array.from(graphemes.segment(text), ({ segment }) => segment);
}

/** Returns the bounds of the grapheme that contains the code unit at `index`, or undefined outside the text. */
export function graphemeAt(
  text: string,
  index: number,
): { readonly start: number; readonly end: number } | undefined {
  const found = graphemes.segment(text).containing(index);
  return found && { start: found.index, end: found.index + found.segment.length };
}

/** Like `printable`, but shows newlines and tabs as readable symbols. For typed or pasted input. */
export function printableInput(text: string, charset: Charset): string {
  const [lineEnd, tab] = charset === 'ascii' ? ['\\n', '\\t'] : ['↵', '⇥'];
  return printable(text.replaceAll('\n', lineEnd).replaceAll('\t', tab), charset);
}

/** Width in terminal cells. */
export function widthOf(text: string): number {
  return isAscii(text) ? text.length : stringWidth(text);
}

/** Truncates text to `width` cells, ending with an ellipsis. */
export function clip(text: string, width: number, charset: Charset): string {
  if (width <= 0) return '';
  if (widthOf(text) <= width) return text;
  const ellipsis = charset === 'ascii' ? '~' : '…';
  return `${takeCells(text, width - 1)}${ellipsis}`;
}

/** Truncates text in the middle, for names that may differ at either end. */
export function shortenMiddle(text: string, width: number, charset: Charset): string {
  if (widthOf(text) <= width) return text;
  const head = clip(text, Math.ceil(width / 2), charset);
  let tail = '';
  for (const segment of graphemesOf(text.slice(-4 * width)).toReversed()) {
    if (widthOf(segment + tail) > width - widthOf(head)) break;
    tail = segment + tail;
  }
  return head + tail;
}

/** Truncates or pads text to exactly `width` cells. */
export function padTo(
  text: string,
  width: number,
  align: 'left' | 'right',
  charset: Charset,
): string {
  const clipped = clip(text, width, charset);
  const padding = ' '.repeat(Math.max(width - widthOf(clipped), 0));
  return align === 'left' ? `${clipped}${padding}` : `${padding}${clipped}`;
}

/** Wraps escaped text at `width` cells, breaking after a nearby space where possible. */
export function wrapLine(text: string, width: number): readonly string[] {
  // Truncate instead of wrapping if the width is too small for a double-width character.
  if (width < 2) return [clip(text, width, 'ascii')];
  const lines: string[] = [];
  let rest = text;
  for (;;) {
    // Examine only the start of the text, because grapheme segmentation is slow on long strings. 32 code units per cell
    // is enough for anything but stacked combining marks.
    const near = rest.slice(0, 32 * width);
    const head = takeCells(near, width) || near.slice(0, 1);
    if (head.length === rest.length) return [...lines, rest];
    const blank = head.lastIndexOf(' ') + 1;
    const end = blank > head.length / 2 ? blank : head.length;
    lines.push(rest.slice(0, end));
    rest = rest.slice(end);
  }
}

/** Expands tabs to spaces, with tab stops every 8 cells. */
export function expandTabs(text: string): string {
  const cells = text.split('\t');
  const last = cells.pop();
  return cells.map((cell) => cell + ' '.repeat(8 - (widthOf(cell) % 8))).join('') + last;
}

function isAscii(text: string): boolean {
  return /^[\x20-\x7e]*$/.test(text);
}

const graphemes = new Intl.Segmenter('en', { granularity: 'grapheme' });

function takeCells(text: string, width: number): string {
  if (isAscii(text.slice(0, width + 1))) return text.slice(0, width);
  let head = '';
  let used = 0;
  for (const { segment } of graphemes.segment(text)) {
    used += widthOf(segment);
    if (used > width) break;
    head += segment;
  }
  return head;
}

function escapeCodePoint(character: string): string {
  const hex = (character.codePointAt(0) ?? 0).toString(16);
  return hex.length > 4 ? `\\u{${hex}}` : `\\u${hex.padStart(4, '0')}`;
}
