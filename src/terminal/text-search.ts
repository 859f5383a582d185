import { type Line, plain, sliceLine, type Tone, textOf } from './styled-text.ts';
import { type Charset, clip, printable, widthOf } from './terminal-text.ts';

/** Offsets into the text of one line; `end` is exclusive. */
export interface TextRange {
  readonly start: number;
  readonly end: number;
}

/** A search match, with one range for each wrapped line that it spans. */
export type Match = readonly (TextRange & { readonly line: number })[];

/**
 * Builds a case-insensitive pattern for searching escaped lines. With `wildcards`, `*` matches any text and `?` any
 * character.
 */
export function searchPattern(
  text: string,
  charset: Charset,
  syntax: 'literal' | 'wildcards' = 'literal',
): RegExp | undefined {
  const literal = (part: string): string => RegExp.escape(printable(part, charset));
  // For a wildcard search, highlight only the last `*`-separated part. Translating `*` to `.*` would cause
  // heavy regex backtracking on long names.
  const last = text.split('*').findLast((part) => part !== '') ?? '';
  const source = syntax === 'literal' ? literal(text) : last.split('?').map(literal).join('.');
  // A highlight includes the combining marks of its last letter, which cannot be styled separately.
  return source === '' ? undefined : new RegExp(`${source}\\p{M}*`, 'giu');
}

/** Finds all matches in reading order, including matches split across wrapped lines. */
export function findMatches(lines: readonly Line[], pattern: RegExp | undefined): readonly Match[] {
  if (pattern === undefined) return [];
  let text = '';
  const places = lines.map((spans, line) => {
    const indent = spans[0]?.isContinuation ? spans[0].text.length : undefined;
    const from = text.length + (indent === undefined ? 1 : 0);
    text += indent === undefined ? `\n${textOf(spans)}` : textOf(spans).slice(indent);
    return { line, from, to: text.length, shift: (indent ?? 0) - from };
  });
  let first = 0;
  return Array.from(text.matchAll(pattern), ({ index, 0: { length } }) => {
    while ((places[first]?.to ?? text.length) <= index) first += 1;
    let last = first;
    while ((places[last]?.to ?? text.length) < index + length) last += 1;
    return places.slice(first, last + 1).map(({ line, from, to, shift }) => ({
      line,
      start: Math.max(index, from) + shift,
      end: Math.min(index + length, to) + shift,
    }));
  });
}

/** Highlights ranges of a line. The ranges must be sorted and must not overlap. */
export function highlight(
  line: Line,
  ranges: readonly (TextRange & { readonly tone?: Tone })[],
): Line {
  if (ranges.length === 0) return line;
  const text = textOf(line);
  const marked = ranges.flatMap(({ start, end, tone = 'match' }, at) => [
    ...sliceLine(line, ranges[at - 1]?.end ?? 0, start),
    ...plain(text.slice(start, end), tone),
  ]);
  return [...marked, ...sliceLine(line, ranges.at(-1)?.end ?? 0)];
}

/** Highlights all matches, with a distinct style for the match at index `current`. */
export function highlightMatches(
  lines: readonly Line[],
  matches: readonly Match[],
  current?: number,
): readonly Line[] {
  const pieces = matches.flatMap((match, at) =>
    match.map((piece) => ({ ...piece, tone: at === current ? 'current' : 'match' }) as const),
  );
  const byLine = Map.groupBy(pieces, ({ line }) => line);
  return lines.map((line, at) => highlight(line, byLine.get(at) ?? []));
}

/** Truncates text to `width` cells around a range, keeping the range intact if it fits. */
export function clipAround(
  text: string,
  { start, end }: TextRange,
  width: number,
  charset: Charset,
): string {
  const [match, after] = [text.slice(start, end), text.slice(end)];
  const spare = width - widthOf(match);
  const available = Math.max(spare - widthOf(after), Math.floor(spare / 3), 1);
  if (widthOf(text.slice(0, start)) <= available) return clip(text, width, charset);
  const before = [...text.slice(0, start)].slice(-available);
  while (before.length > 0 && widthOf(before.join('')) >= available) before.shift();
  return clip(`${clip('..', 1, charset)}${before.join('')}${match}${after}`, width, charset);
}
