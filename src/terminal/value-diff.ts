import { isDeepStrictEqual } from 'node:util';
import { isJson } from '../shared/formats/json.ts';
import { findHunks, type Hunk, splitLines } from '../shared/text/diff-lines.ts';
import { count, formatBytes } from '../shared/text/quantity.ts';
import { jsonLines } from './json-lines.ts';
import { type Line, plain, type Span, sliceLine, textOf } from './styled-text.ts';
import { expandTabs, printable } from './terminal-text.ts';
import { formattedLines } from './value-lines.ts';
import { decodedText } from './value-preview.ts';

const limits = {
  contextLines: 2,
  contextCharacters: 60,
  lineCharacters: 4000,
  /** Consecutive lines shown per side, so that a long removal leaves room for what replaces it. */
  runLines: 500,
  totalCharacters: 100_000,
  /** Lower than for lines, because each hunk has its own search. */
  wordEditsMax: 500,
  /** The layout width of JSON and hex dumps, in cells. */
  width: 80,
} as const;

/**
 * Shows the changed lines of a value with their context, and highlights the changed words. An undefined value means
 * that the key does not exist. The lines are neither wrapped nor fully escaped. For stored values, call
 * `valueDiff(...secrets.maskChange(key, before, after))`, because two masked secrets would otherwise look the same.
 */
export function valueDiff(before: Uint8Array | undefined, after: Uint8Array | undefined): Line[] {
  if (before && after && Buffer.compare(before, after) === 0) return [note('the same value')];
  const { sides, hunks, notes } = compare([before, after]);
  const lines: Line[] = [];
  let left: number = limits.totalCharacters;
  for (const line of hunkLines(sides, hunks)) {
    if (left < 0) return [...lines, note('the rest of the diff is too long to show'), ...notes];
    const { length } = textOf(line);
    const rest = length > limits.lineCharacters ? note('the rest is too long to show') : [];
    lines.push([...sliceLine(line, 0, limits.lineCharacters), ...rest]);
    left -= Math.min(length, limits.lineCharacters);
  }
  return lines.length + notes.length === 0 ? [note('empty value')] : [...lines, ...notes];
}

function compare(values: readonly (Uint8Array | undefined)[]) {
  const previews = values.map((head = new Uint8Array()) => ({ head, sizeBytes: head.length }));
  const [old, next] = previews.map(decodedText);
  const notes: Line[] = [];
  const result = (sides: string[][], [a = [], b = []] = sides) => ({
    sides,
    hunks: findHunks(a, b),
    notes,
  });
  if (old === undefined || next === undefined || `${old}${next}`.includes('\0')) {
    const sizes = values.flatMap((value) => (value ? formatBytes(value.length) : []));
    notes.push(note(`binary, ${sizes.join(' -> ')}`));
    const dumps = previews.map((value) => formattedLines(value, 'hex', limits.width));
    return result(dumps.map((lines) => lines.map(textOf).filter(Boolean)));
  }
  if ([old, next].every((text) => text === '' || (/^\s*[[{]/.test(text) && isJson(text)))) {
    const sides = [old, next].map((text) => Array.from(jsonLines(text, limits.width, 0), textOf));
    // Ignore commas, so that appending a field does not also change the line above it.
    const fields = sides.map((lines) => lines.map((line) => line.replace(/,$/, '')));
    if (old === next || !isDeepStrictEqual(fields[0], fields[1])) return result(sides, fields);
    notes.push(note('only the JSON formatting changed'));
  }
  if (values.every(Boolean) && old.endsWith('\n') !== next.endsWith('\n'))
    notes.push(note(`trailing newline ${next.endsWith('\n') ? 'added' : 'removed'}`));
  return result([old, next].map(splitLines));
}

function* hunkLines([old = [], next = []]: string[][], hunks: Iterable<Hunk>): Generator<Line> {
  const context = (text: string): Line => [...plain('  '), ...elide({ text, tone: 'normal' })];
  let [changeEnd, contextEnd] = [0, 0];
  for (const [fromA, toA, fromB, toB] of hunks) {
    const shown = Math.min(contextEnd, fromB);
    yield* next.slice(changeEnd, shown).map(context);
    const from = Math.max(fromB - limits.contextLines, shown);
    if (from > shown) yield note('...');
    yield* next.slice(from, fromB).map(context);
    yield* changedLines([old.slice(fromA, toA), next.slice(fromB, toB)]);
    [changeEnd, contextEnd] = [toB, toB + limits.contextLines];
  }
  yield* next.slice(changeEnd, contextEnd).map(context);
  if (contextEnd > 0 && contextEnd < next.length) yield note('...');
}

/** Long words are split, so that a small change in a token or hash is still located. */
const word = /[\p{L}\p{M}\p{N}_]{1,32}| {1,32}|./gsu;

function changedLines(sides: string[][]): Line[] {
  const words = sides.map((lines) => lines.slice(0, limits.runLines).join('\n').match(word) ?? []);
  // Lines that replace nothing, or that nothing replaces, have no words to single out.
  const isPaired = sides.every(({ length }) => length > 0);
  const hunks = isPaired ? findHunks(words[0] ?? [], words[1] ?? [], limits.wordEditsMax) : [];
  return sides.flatMap(({ length }, at) => {
    const [side, sign] = at === 0 ? (['removed', '- '] as const) : (['added', '+ '] as const);
    const isChanged = new Uint8Array(words[at]?.length ?? 0);
    for (const hunk of hunks) isChanged.fill(1, hunk[2 * at], hunk[2 * at + 1]);
    const lines = toLines(words[at] ?? [], (index) => (isChanged[index] ? `${side}Word` : side));
    const shown = lines.slice(0, length).map((spans) => [
      ...plain(sign, side),
      ...spans.flatMap((span) => {
        if (span.tone !== side) return reveal(span, span === spans.at(-1));
        return isPaired ? elide(span) : plain(expandTabs(span.text), side);
      }),
    ]);
    const rest = length - shown.length;
    return rest > 0 ? [...shown, note(`${count(rest, 'more line')} ${side}`)] : shown;
  });
}

function toLines(words: readonly string[], toneAt: (index: number) => Span['tone']): Line[] {
  const lines: { text: string; tone: Span['tone'] }[][] = [[]];
  for (const [at, text] of words.entries()) {
    const last = lines.at(-1)?.at(-1);
    if (text === '\n') lines.push([]);
    else if (last?.tone === toneAt(at)) last.text += text;
    else lines.at(-1)?.push({ text, tone: toneAt(at) });
  }
  return lines;
}

/** Escapes changed characters that would be invisible, or look like a space. */
function reveal({ text, tone }: Span, endsLine: boolean): Span {
  const shown = text.replace(/[^\S ]|\p{DI}/gu, (character) => printable(character, 'ascii'));
  return { text: endsLine && shown.trim() === '' ? shown.replaceAll(' ', '\\x20') : shown, tone };
}

/** Omits the middle of long unchanged text. */
function elide({ text, tone }: Span): Line {
  const kept = limits.contextCharacters;
  const part = (some: string): Line => plain(expandTabs(some.replace(/\p{Cs}/gu, '')), tone);
  if (text.length <= 3 * kept) return part(text);
  return [...part(text.slice(0, kept)), ...plain('[...]', 'dim'), ...part(text.slice(-kept))];
}

function note(text: string): Line {
  return plain(`  (${text})`, 'dim');
}
