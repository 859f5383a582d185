import { isJson } from '../shared/formats/json.ts';
import { JsonScanner } from '../shared/formats/json-scanner.ts';
import type { Line, Span, Tone } from './styled-text.ts';
import { widthOf } from './terminal-text.ts';

const limits = {
  /** Preferred maximum line width in terminal cells. Longer lines are hard to read even on a wide terminal. */
  lineCells: 80,
  indentCells: 40,
} as const;

const wordOrSpaces = /[^ \t\r\n"[\]{},:]+|\s+/y;

function tokenize(text: string, starts = /[^ \t\r\n]/g): string[] {
  const tokens: string[] = [];
  for (const scanner = new JsonScanner(text, starts); scanner.next();) {
    scanner.extend(wordOrSpaces);
    tokens.push(scanner.token);
  }
  return tokens;
}

/** Whether the text is the beginning of a JSON document. */
export function isJsonPrefix(text: string): boolean {
  const tokens = tokenize(text);
  const last = (tokens.pop() ?? '').replace(/^".*/s, '""').replace(/^[-\dtfn][\w.+-]*$/, '0');
  tokens.push(last);
  const closers: string[] = [];
  for (const one of tokens) {
    if (opens(one)) closers.push(one === '{' ? '}' : ']');
    if (closes(one)) closers.pop();
  }
  const [head, end] = [tokens.join(' '), closers.reverse().join('')];
  return ['', '0', ':0', '"":0'].some((missing) => isJson(`${head} ${missing}${end}`));
}

/**
 * Pretty-prints JSON, which may be truncated. Only whitespace changes, because parsing and reserializing would round
 * large numbers. An object or array stays on one line if it fits in `lineCells`.
 */
export function* jsonLines(
  json: string,
  width: number,
  lineCells: number = limits.lineCells,
): Generator<Line, void> {
  const tokens = tokenize(json);
  let depth = 0;
  for (let start = 0; start < tokens.length;) {
    if (closes(tokens[start])) depth -= 1;
    const indent = Math.min(2 * depth, limits.indentCells, Math.floor(width / 2));
    const end = lineEnd(tokens, start, Math.min(width, lineCells) - indent);
    const line: Span[] = [{ text: ' '.repeat(indent), tone: 'normal' }];
    for (let at = start; at < end; at += 1) {
      if (at > start && hasSpaceBefore(tokens, at)) line.push({ text: ' ', tone: 'normal' });
      line.push({ text: tokens[at] ?? '', tone: toneAt(tokens, at) });
    }
    yield line;
    if (opens(tokens[end - 1])) depth += 1;
    start = end;
  }
}

/** Highlights a JSON fragment without reformatting it. */
export function jsonSpans(json: string): Line {
  const tokens = tokenize(json, /./gs);
  return tokens.map((text, at) => ({ text, tone: toneAt(tokens, at) }));
}

/**
 * Returns the token index at which an output line ends. A line holds a field name, its value and a comma, but breaks
 * after the opening bracket if the value is too long.
 */
function lineEnd(tokens: readonly string[], start: number, cells: number): number {
  const value = tokens[start + 1] === ':' ? start + 2 : start;
  const after = (at: number): number =>
    Math.min(tokens[at + 1] === ',' ? at + 2 : at + 1, tokens.length);
  if (!opens(tokens[value])) return after(value);
  if (closes(tokens[value + 1])) return after(value + 1);
  return after(findClosingBracket(tokens, start, cells) ?? value);
}

/** Returns the index of the matching closing bracket, if everything up to it fits in `cells`. */
function findClosingBracket(
  tokens: readonly string[],
  start: number,
  cells: number,
): number | undefined {
  let left = cells;
  let depth = 0;
  for (let at = start; at < tokens.length && left > 0; at += 1) {
    const text = tokens[at] ?? '';
    left -= text.length > left ? text.length : widthOf(text);
    left -= Number(at > start && hasSpaceBefore(tokens, at));
    depth += Number(opens(text)) - Number(closes(text));
    // A nested value needs one more cell for its trailing comma. Reserve that cell even for the last element, so that
    // it wraps like its siblings.
    if (closes(text) && depth === 0) return left >= Number(start > 0) ? at : undefined;
  }
  return undefined;
}

function hasSpaceBefore(tokens: readonly string[], at: number): boolean {
  const before = tokens[at - 1];
  return before === ',' || before === ':' || (before === '{') !== (tokens[at] === '}');
}

function toneAt(tokens: readonly string[], at: number): Tone {
  const first = tokens[at]?.charAt(0) ?? '';
  if (first === '"') return tokens[at + 1] === ':' ? 'name' : 'string';
  return '[]{},: '.includes(first) ? 'normal' : 'literal';
}

function opens(text: string | undefined): boolean {
  return text === '{' || text === '[';
}

function closes(text: string | undefined): boolean {
  return text === '}' || text === ']';
}
