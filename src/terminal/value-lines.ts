import { messageOf } from '../shared/errors.ts';
import { isJson, parseJson } from '../shared/formats/json.ts';
import { formatSize } from '../shared/text/quantity.ts';
import { isJsonPrefix, jsonLines } from './json-lines.ts';
import { type Line, plain, type Span, sliceLine, textOf } from './styled-text.ts';
import { type Charset, expandTabs, printable, wrapLine } from './terminal-text.ts';
import { decodedText, type ValueFormat, type ValuePreview } from './value-preview.ts';
import { yamlLines } from './yaml-lines.ts';

type ShownFormat = 'json' | 'yaml' | 'text' | 'hex';

/** Renders a value as escaped lines of at most `width` cells. */
export function valueLines(
  value: ValuePreview,
  format: ValueFormat,
  { width, charset }: { readonly width: number; readonly charset: Charset },
): readonly Line[] {
  const { head, sizeBytes } = value;
  const rest = isTruncated(value)
    ? [plain(`(the first ${formatSize(head.length)} of ${formatSize(sizeBytes)} bytes)`, 'dim')]
    : [];
  return [...formattedLines(value, resolveValueFormat(value, format), width), ...rest].flatMap(
    (line) => wrapSpans(line, { width, charset }),
  );
}

/** Escapes a line, and breaks it into lines of at most `width` cells. */
export function wrapSpans(
  line: Line,
  { width, charset }: { readonly width: number; readonly charset: Charset },
): readonly Line[] {
  return wrapWithIndent(escapeSpans(line, charset), width);
}

/** Resolves the `auto` format by inspecting the value. */
export function resolveValueFormat(value: ValuePreview, format: ValueFormat): ShownFormat {
  if (format !== 'auto') return format;
  const text = decodedText(value);
  if (text === undefined || text.includes('\0')) return 'hex';
  if (/^\s*[[{]/.test(text) && containsJson(value, text)) return 'json';
  return asYaml(value, text) === undefined ? 'text' : 'yaml';
}

/** Returns the syntax error if an edit turns a JSON object or array into invalid JSON. */
export function findJsonDefect(before: Uint8Array, after: Uint8Array): string | undefined {
  // A decoder drops a byte-order mark.
  const decoder = new TextDecoder();
  const head = Buffer.from(decoder.decode(before));
  if (resolveValueFormat({ head, sizeBytes: head.length }, 'auto') !== 'json') return undefined;
  try {
    parseJson(decoder.decode(after));
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** The lines of a value, laid out for `width` cells, but neither escaped nor wrapped. */
export function formattedLines(
  value: ValuePreview,
  format: ShownFormat,
  width: number,
): readonly Line[] {
  if (format === 'hex') return hexLines(value.head, width);
  const text = decodedText(value) ?? Buffer.from(value.head).toString('latin1');
  if (format === 'json') {
    return containsJson(value, text) ? [...jsonLines(text, width)] : [plain('not JSON', 'dim')];
  }
  const yaml = format === 'yaml' ? asYaml(value, text) : undefined;
  return yaml ?? splitLines(text).map((line) => plain(line));
}

function isTruncated({ head, sizeBytes }: ValuePreview): boolean {
  return head.length < sizeBytes;
}

function containsJson(value: ValuePreview, text: string): boolean {
  return isTruncated(value) ? isJsonPrefix(text) : isJson(text);
}

function asYaml(value: ValuePreview, text: string): readonly Line[] | undefined {
  const texts = splitLines(text);
  const lines = yamlLines(texts);
  if (lines !== undefined || !isTruncated(value)) return lines;
  // A truncated value may end in the middle of a field name, so retry without the last line.
  return yamlLines(texts.slice(0, -1))?.concat([plain(texts.at(-1) ?? '')]);
}

function splitLines(text: string): readonly string[] {
  return text.replace(/\r?\n$/, '').split(/\r?\n/);
}

/** Renders an `xxd`-style hex dump. A row of 16 bytes needs 63 cells, and a row of 8 needs 35. */
function hexLines(head: Uint8Array, width: number): readonly Line[] {
  const bytes = Buffer.from(head);
  const digits = Math.max((bytes.length - 1).toString(16).length, 4);
  const perLine = [32, 16, 8].find((count) => digits + 3 + 3.5 * count <= width) ?? 4;
  const lines: Line[] = [];
  for (let at = 0; at < bytes.length; at += perLine) {
    const hex = bytes.toString('hex', at, at + perLine).replace(/.{4}/g, '$& ');
    const characters = bytes.toString('latin1', at, at + perLine).replace(/[^ -~]/g, '.');
    lines.push([
      { text: at.toString(16).padStart(digits, '0'), tone: 'dim' },
      { text: `  ${hex.padEnd(2.5 * perLine)} `, tone: 'normal' },
      { text: characters, tone: 'string' },
    ]);
  }
  return lines.length === 0 ? [plain('')] : lines;
}

/** Escapes a line and merges adjacent spans with the same style to reduce rendering work. */
function escapeSpans(line: Line, charset: Charset): Line {
  const spans: Span[] = [];
  for (const { text, tone } of line) {
    if (text === '') continue;
    const before = spans.at(-1)?.tone === tone ? spans.pop()?.text : '';
    const shown = /[^ -~]/.test(text) ? printable(expandTabs(text), charset) : text;
    spans.push({ text: before + shown, tone });
  }
  return spans;
}

/** Wraps a line, indenting its continuations to keep the structure visible. */
function wrapWithIndent(line: Line, width: number): readonly Line[] {
  const text = textOf(line);
  if (width < 4) return wrapLine(text, width).map((part) => plain(part));
  const indent = Math.min(text.search(/[^ ]|$/), Math.floor(width / 2));
  const parts = wrapLine(text.slice(indent), width - indent);
  if (parts.length === 1) return [line];
  const blanks = indent === 0 ? [] : plain(' '.repeat(indent));
  const continuation: Line = [{ text: ' '.repeat(indent), tone: 'normal', isContinuation: true }];
  let end = indent;
  return parts.map(({ length }, at) => {
    end += length;
    return [...(at === 0 ? blanks : continuation), ...sliceLine(line, end - length, end)];
  });
}
