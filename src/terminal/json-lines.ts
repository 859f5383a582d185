import { isJson } from '../shared/formats/json.ts';
import { JsonScanner } from '../shared/formats/json-scanner.ts';
import type { Line, Span, Tone } from './styled-text.ts';
import { widthOf } from './terminal-text.ts';

const limits = {
  /** A longer line is hard to read also where it fits. */
  lineCells: 80,
  indentCells: 40,
} as const;

const wordOrBlanks = /[^ \t\r\n"[\]{},:]+|\s+/y;

function tokensOf(text: string, starts = /[^ \t\r\n]/g): string[] {
  const tokens: string[] = [];
  for (const scanner = new JsonScanner(text, starts); scanner.next(); ) {
    scanner.extend(wordOrBlanks);
    tokens.push(scanner.token);
  }
  return tokens;
}

/** Whether the text is the beginning of a JSON document. */
export function isJsonHead(text: string): boolean {
  const tokens = tokensOf(text);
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
 * Formats JSON, or its head. Only white space changes: to parse and print the value would round
 * large numbers.
 */
export function jsonLines(json: string, width: number): readonly Line[] {
  const tokens = tokensOf(json);
  const lines: Line[] = [];
  let depth = 0;
  for (let start = 0; start < tokens.length; ) {
    if (closes(tokens[start])) depth -= 1;
    const indent = Math.min(2 * depth, limits.indentCells, Math.floor(width / 2));
    const end = lineEnd(tokens, start, Math.min(width, limits.lineCells) - indent);
    const line: Span[] = [{ text: ' '.repeat(indent), tone: 'normal' }];
    for (let at = start; at < end; at += 1) {
      if (at > start && hasBlankBefore(tokens, at)) line.push({ text: ' ', tone: 'normal' });
      line.push({ text: tokens[at] ?? '', tone: toneAt(tokens, at) });
    }
    lines.push(line);
    if (opens(tokens[end - 1])) depth += 1;
    start = end;
  }
  return lines;
}

/** Colours a piece of JSON as it stands. */
export function jsonSpans(json: string): Line {
  const tokens = tokensOf(json, /./gs);
  return tokens.map((text, at) => ({ text, tone: toneAt(tokens, at) }));
}

/** A line takes a name, its value and a comma, or ends after the bracket of a value that is too long. */
function lineEnd(tokens: readonly string[], start: number, cells: number): number {
  const value = tokens[start + 1] === ':' ? start + 2 : start;
  const after = (at: number): number =>
    Math.min(tokens[at + 1] === ',' ? at + 2 : at + 1, tokens.length);
  if (!opens(tokens[value])) return after(value);
  if (closes(tokens[value + 1])) return after(value + 1);
  return after(closerWithin(tokens, start, cells) ?? value);
}

/** The place of the bracket that closes the first one, if all up to there fits. */
function closerWithin(tokens: readonly string[], start: number, cells: number): number | undefined {
  let left = cells;
  let depth = 0;
  for (let at = start; at < tokens.length && left > 0; at += 1) {
    const text = tokens[at] ?? '';
    left -= text.length > left ? text.length : widthOf(text);
    left -= Number(at > start && hasBlankBefore(tokens, at));
    depth += Number(opens(text)) - Number(closes(text));
    // The last of a list leaves room for a comma, too, so that it looks like the others.
    if (closes(text) && depth === 0) return left >= Number(start > 0) ? at : undefined;
  }
  return undefined;
}

function hasBlankBefore(tokens: readonly string[], at: number): boolean {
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
