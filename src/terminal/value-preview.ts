import { isUtf8 } from 'node:buffer';
import { count, formatSize } from '../shared/quantity.ts';
import { type Charset, expandTabs, printable, wrapLine } from './terminal-text.ts';

const limits = { previewCharacters: 256, depthMax: 20 } as const;

/** A value on one line, not escaped yet. */
export function previewText(value: ValuePreview): string {
  const text = decodedText(value);
  if (text === undefined) return `${count(value.sizeBytes, 'byte')} of no text`;
  return text.slice(0, limits.previewCharacters).replace(/\s*[\n\t]\s*/g, ' ');
}

/** What `auto` means for a value: JSON if it is JSON, else text, else hex. */
export function formatOf(value: ValuePreview, format: ValueFormat): Exclude<ValueFormat, 'auto'> {
  if (format !== 'auto') return format;
  const text = decodedText(value);
  if (text === undefined || text.includes('\0')) return 'hex';
  return /^\s*[[{]/.test(text) && isJson(text) ? 'json' : 'text';
}

/** A value in escaped lines of at most `width` cells. */
export function valueLines(
  value: ValuePreview,
  format: ValueFormat,
  { width, charset }: { readonly width: number; readonly charset: Charset },
): readonly string[] {
  const { head, sizeBytes } = value;
  const rest =
    head.length < sizeBytes
      ? [`(the first ${formatSize(head.length)} of ${formatSize(sizeBytes)} bytes)`]
      : [];
  return [...linesOf(value, formatOf(value, format), width), ...rest].flatMap((line) =>
    wrapLine(printable(expandTabs(line), charset), width),
  );
}

function linesOf(
  value: ValuePreview,
  format: Exclude<ValueFormat, 'auto'>,
  width: number,
): readonly string[] {
  const text = decodedText(value);
  switch (format) {
    case 'text':
      return (text ?? Buffer.from(value.head).toString('latin1')).split(/\r?\n/);
    case 'json':
      return text !== undefined && isJson(text) ? indented(text).split('\n') : ['not JSON'];
    case 'hex':
      // A line of 16 bytes takes 73 cells.
      return hexLines(value.head, width >= 73 ? 16 : 8);
  }
}

/** Undefined when the value is not UTF-8. The end may cut a character in two. */
export function decodedText({ head, sizeBytes }: ValuePreview): string | undefined {
  const cuts = head.length < sizeBytes ? [0, 1, 2, 3] : [0];
  const cut = cuts.find((bytes) => isUtf8(head.subarray(0, head.length - bytes)));
  return cut === undefined ? undefined : Buffer.from(head).toString('utf8', 0, head.length - cut);
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Changes only white space. To parse and print the value would round large numbers. */
function indented(json: string): string {
  let depth = 0;
  const newLine = (by: number): string => {
    depth += by;
    return `\n${'  '.repeat(Math.min(depth, limits.depthMax))}`;
  };
  return json.replace(/"(?:[^"\\]|\\.)*"|\[\s*\]|\{\s*\}|[[\]{},:]|\s+/g, (token) => {
    if (token === '{' || token === '[') return token + newLine(1);
    if (token === '}' || token === ']') return newLine(-1) + token;
    if (token === ',') return token + newLine(0);
    if (token === ':') return ': ';
    return token.startsWith('"') ? token : token.replace(/\s/g, '');
  });
}

/** Uses the format of `hexdump -C`. */
function hexLines(bytes: Uint8Array, perLine: number): readonly string[] {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += perLine) {
    const part = bytes.subarray(at, at + perLine);
    const hex = [...part].map((byte) => byte.toString(16).padStart(2, '0')).join(' ');
    const shown = [...part].map((byte) => (byte >= 0x20 && byte < 0x7f ? byte : 0x2e));
    const offset = at.toString(16).padStart(6, '0');
    lines.push(`${offset}  ${hex.padEnd(3 * perLine - 1)}  ${String.fromCharCode(...shown)}`);
  }
  return lines.length === 0 ? [''] : lines;
}

/** Copies the bytes: a subarray would keep the whole received message in memory. */
export function previewOf(value: Uint8Array, bytes: number): ValuePreview {
  return { head: Uint8Array.from(value.subarray(0, bytes)), sizeBytes: value.length };
}

export const valueFormats = ['auto', 'text', 'json', 'hex'] as const;

export type ValueFormat = (typeof valueFormats)[number];

/** The first bytes of a value. */
export interface ValuePreview {
  readonly head: Uint8Array;
  readonly sizeBytes: number;
}
