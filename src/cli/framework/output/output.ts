import { once } from 'node:events';
import { MokvError } from '../../../shared/errors.ts';
import type { Hint } from '../../../shared/text/hint.ts';
import { jsonText } from '../../../shared/text/quoted.ts';
import { escapeBytes, escapeLine } from '../../../terminal/escape-control.ts';
import {
  type CommandContext,
  type LocalRun,
  type OutputFormat,
  type OutputStream,
  reportToHost,
} from '../command-context.ts';

export const outputFormats = ['plain', 'table', 'json', 'ndjson', 'name', 'raw'] as const;

/** Writes exact bytes to a pipe or a file. On a terminal, it escapes control characters other than newline and tab. */
export function write(stream: OutputStream, chunk: string | Uint8Array): Promise<void> {
  return writeRaw(stream, stream.isTTY ? escapeBytes(Buffer.from(chunk)) : chunk);
}

/**
 * Writes without escaping. Use it for `-o raw`, or for ANSI sequences around text that is already escaped. Waits for
 * the stream to drain, so that a slow reader applies backpressure.
 */
export async function writeRaw(stream: OutputStream, chunk: string | Uint8Array): Promise<void> {
  if (chunk.length === 0 || stream.write(chunk)) return;
  await once(stream, 'drain', { signal: stream.abandoned });
}

/** Writes lines of untrusted text, escaping control characters. */
export function writeLines(stream: OutputStream, lines: readonly string[]): Promise<void> {
  return write(stream, lines.map((line) => `${escapeLine(line)}\n`).join(''));
}

/** A result in human-readable and JSON form. `text` is escaped only on a terminal; `lines` are always escaped. */
export type Result =
  | { readonly text: string; readonly record: object }
  | { readonly lines: readonly string[]; readonly record: object };

/** Formats "name: value" lines with the values aligned. An array produces one line per element. */
export function fieldLines(fields: Readonly<Record<string, string | readonly string[]>>): string[] {
  const width = Math.max(...Object.keys(fields).map((name) => `${name}: `.length));
  return Object.entries(fields).flatMap(([name, values]) =>
    [values].flat().map((value) => `${name}:`.padEnd(width) + value),
  );
}

/** Returns "OK rev 48213", or "OK" for a Go mökv server, which has no revisions. */
export function formatWriteResult(revision: number): string {
  return revision === 0 ? 'OK' : `OK rev ${revision}`;
}

/** Prints a command's result. --quiet suppresses text output, but not JSON. */
export async function printResult(run: LocalRun, result: Result): Promise<void> {
  if (run.options.quiet && !isJson(run.options.output)) return;
  if ('lines' in result) return printData(run, result);
  const keys = run.resolvedKeys?.splice(0).map(escapeLine) ?? [];
  await printData(run, { ...result, text: [result.text, ...keys].join('  ') });
}

/** Prints requested data, even with --quiet. */
export function printData(run: LocalRun, result: Result): Promise<void> {
  if (isJson(run.options.output)) return printJson(run, [result.record]);
  reportToHost(run, {
    type: 'result',
    lines: 'lines' in result ? result.lines : result.text.split('\n'),
  });
  return 'lines' in result
    ? writeLines(run.stdout, result.lines)
    : write(run.stdout, `${result.text}\n`);
}

/** Prints each record as a line of JSON. */
export function printJson({ stdout }: CommandContext, records: readonly object[]): Promise<void> {
  const format = (): string => records.map((record) => `${jsonText(record)}\n`).join('');
  return write(stdout, formatWhole(format, 'select fewer keys, or omit -j to stream the output'));
}

/** Refuses output beyond V8's longest string. `format` must not recurse deeply, which also throws a RangeError. */
export function formatWhole<Text>(format: () => Text, hint: string): Text {
  try {
    return format();
  } catch (cause) {
    const { name, code } = cause as NodeJS.ErrnoException;
    if (name !== 'RangeError' && code !== 'ERR_STRING_TOO_LONG') throw cause;
    throw new MokvError('USAGE', 'the output exceeds the limit of 512 MiB', { hint, cause });
  }
}

/** Prints the records as an array under `name` in one JSON document, or one per line with `-o ndjson`. */
export function printJsonList(
  run: LocalRun,
  name: string,
  records: readonly object[],
): Promise<void> {
  return printJson(run, run.options.output === 'json' ? [{ [name]: records }] : records);
}

/** Prints an informational note on stderr. Suppressed by --quiet and by JSON output. */
export async function printNote(run: LocalRun, note: string, hint?: Hint): Promise<void> {
  if (!isJson(run.options.output)) await printMessage(run, note, hint);
}

/** Like printNote, but also prints when the output is JSON. */
export function printWarning(run: LocalRun, warning: string, hint?: Hint): Promise<void> {
  reportToHost(run, { type: 'warning', message: warning });
  return printMessage(run, warning, hint);
}

async function printMessage(run: LocalRun, message: string, hint?: Hint): Promise<void> {
  if (!run.options.quiet)
    await write(run.stderr, formatStderrMessage(message, hint, run.environment.program));
}

/** Returns a callback that prints notes on stderr. Like errors, they appear even with --quiet or JSON output. */
export function noteWriter({
  stderr,
  environment,
}: Pick<CommandContext, 'stderr'> & Partial<CommandContext>) {
  return (message: string, hint?: Hint) =>
    void stderr.write(formatStderrMessage(message, hint, environment?.program));
}

/** Formats an error or note for stderr. `program` makes a suggested command work when mokv is not on PATH. */
export function formatStderrMessage(message: string, hint?: Hint, program?: string): string {
  const hintLine = hint === undefined ? '' : `hint: ${escapeLine(hint.toString(program))}\n`;
  return `mokv: ${escapeLine(message)}\n${hintLine}`;
}

export function isJson(format: OutputFormat | undefined): boolean {
  return format === 'json' || format === 'ndjson';
}

/** The output formats supported by list commands. */
export const listFormats = ['plain', 'table', 'json', 'ndjson', 'name'] as const;

/** Describes a list so that it can be printed in every format. */
interface Listing<Item> {
  readonly items: readonly Item[];
  readonly columns: readonly string[];
  /** The cells of a row. printListing escapes control characters. */
  readonly cells: (item: Item) => readonly string[];
  /** The line printed by `-o name`. Defaults to the first cell. */
  readonly name?: (item: Item) => string;
  /** The record printed by `-o ndjson`. Defaults to the item itself. */
  readonly record?: (item: Item) => object;
  /** Wraps the records in the document printed by `-o json`. */
  readonly document: (records: readonly object[]) => object;
  /** A line under the table. */
  readonly footer?: string;
}

/** Prints a list in the `-o` format. Defaults to a table on a terminal and tab-separated lines otherwise. */
export async function printListing<Item extends object>(
  { stdout, options }: LocalRun,
  listing: Listing<Item>,
): Promise<void> {
  await write(stdout, await render(listing, options.output ?? (stdout.isTTY ? 'table' : 'plain')));
}

async function render<Item extends object>(
  listing: Listing<Item>,
  format: OutputFormat,
): Promise<string> {
  const { items, record = (item) => item, name = (item) => listing.cells(item)[0] ?? '' } = listing;
  const cellsOf = (item: Item): string[] => listing.cells(item).map(escapeLine);
  switch (format) {
    case 'json':
      return `${jsonText(listing.document(items.map(record)))}\n`;
    case 'ndjson':
      return items.map((item) => `${jsonText(record(item))}\n`).join('');
    case 'table': {
      const { formatTable } = await import('./format-table.ts');
      const footer = listing.footer === undefined ? '' : `${escapeLine(listing.footer)}\n`;
      return `${formatTable(listing.columns, items.map(cellsOf))}${footer}`;
    }
    case 'name':
      return items.map((item) => `${escapeLine(name(item))}\n`).join('');
    default:
      return items.map((item) => `${cellsOf(item).join('\t')}\n`).join('');
  }
}

/** The size at which BufferedOutput flushes. */
const flushThresholdBytes = 32 * 1024;

/** Collects small pieces of output and writes them together, because a system call for each key is slow. */
export class BufferedOutput {
  readonly #stream: OutputStream;
  readonly #write: typeof write;
  #pieces: Uint8Array[] = [];
  /** Pending text that follows `#pieces`. It is encoded in bulk, because encoding each line is slow. */
  #text = '';
  #sizeBytes = 0;

  constructor(stream: OutputStream, writer: typeof write = write) {
    this.#write = writer;
    this.#stream = stream;
  }

  async add(piece: string | Uint8Array): Promise<void> {
    if (typeof piece === 'string') this.#text += piece;
    else this.#allPieces().push(piece);
    this.#sizeBytes += piece.length;
    if (this.#sizeBytes >= flushThresholdBytes) await this.flush();
  }

  /** Writes the buffered output. Call it in `finally`, so that output produced before a failure isn't lost. */
  async flush(): Promise<void> {
    const bytes = Buffer.concat(this.#allPieces());
    this.#pieces = [];
    this.#sizeBytes = 0;
    await this.#write(this.#stream, bytes);
  }

  #allPieces(): Uint8Array[] {
    if (this.#text !== '') this.#pieces.push(Buffer.from(this.#text));
    this.#text = '';
    return this.#pieces;
  }
}
