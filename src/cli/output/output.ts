import { jsonText } from '../../shared/quoted.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import type { CommandContext, OutputStream } from '../command-context.ts';
import type { ColorOptions } from './color.ts';

export const outputFormats = ['plain', 'table', 'json', 'ndjson', 'name', 'raw'] as const;

export type OutputFormat = (typeof outputFormats)[number];

export interface OutputOptions extends ColorOptions {
  /** Undefined: the command chooses, for some commands by whether stdout is a terminal. */
  readonly output?: OutputFormat;
  readonly quiet?: boolean;
}

/** Resolves when the stream accepts more data, so that a slow reader slows the command down. */
export async function write(stream: OutputStream, chunk: string | Uint8Array): Promise<void> {
  if (chunk.length === 0 || stream.write(chunk)) return;
  await new Promise<void>((resolve, reject) => {
    const onDrain = (): void => {
      stream.off('error', onError);
      resolve();
    };
    const onError = (error: Error): void => {
      stream.off('drain', onDrain);
      reject(error);
    };
    stream.once('drain', onDrain).once('error', onError);
  });
}

/** Prints what a command did: `record` as a line of JSON or, unless --quiet is given, `text`. */
export async function printResult(
  context: CommandContext,
  options: OutputOptions,
  result: { readonly text: string; readonly record: object },
): Promise<void> {
  if (isJson(options.output)) await write(context.stdout, `${jsonText(result.record)}\n`);
  else if (!options.quiet) await write(context.stdout, `${result.text}\n`);
}

/** Tells a person on stderr what the result does not. There are no notes under --quiet, and none beside JSON. */
export async function printNote(
  { stderr }: Pick<CommandContext, 'stderr'>,
  { output, quiet }: OutputOptions,
  note: string,
  hint?: string,
): Promise<void> {
  if (quiet || isJson(output)) return;
  const hintLine = hint === undefined ? '' : `hint: ${escapeLine(hint)}\n`;
  await write(stderr, `mokv: ${escapeLine(note)}\n${hintLine}`);
}

/** Tells what of the input was not taken as it stands. A script with JSON on stdout hears it, too. */
export async function printWarnings(
  context: Pick<CommandContext, 'stderr'>,
  options: OutputOptions,
  warnings: readonly string[],
): Promise<void> {
  for (const warning of warnings)
    await printNote(context, { ...options, output: 'plain' }, warning);
}

export function isJson(format: OutputFormat | undefined): boolean {
  return format === 'json' || format === 'ndjson';
}

export function isOutputFormat(text: string): text is OutputFormat {
  return outputFormats.some((format) => format === text);
}

/** The formats of commands that print a list, for addOutputOptions. */
export const listFormats = ['plain', 'table', 'json', 'ndjson', 'name'] as const;

/** Describes a list so that it can be printed in every format. */
interface Listing<Item> {
  readonly items: readonly Item[];
  readonly columns: readonly string[];
  /** The cells of a row. printListing escapes control characters. */
  readonly cells: (item: Item) => readonly string[];
  /** The line of `-o name`. */
  readonly name: (item: Item) => string;
  /** The line of `-o ndjson`. */
  readonly record: (item: Item) => object;
  /** The document of `-o json`, around the records. */
  readonly document: (records: readonly object[]) => object;
  /** A line under the table. */
  readonly footer?: string;
}

/** Prints the list in the format of `-o`. The default is a table on a terminal and tab-separated lines elsewhere. */
export async function printListing<Item>(
  { stdout }: CommandContext,
  { output }: OutputOptions,
  listing: Listing<Item>,
): Promise<void> {
  await write(stdout, await render(listing, output ?? (stdout.isTTY ? 'table' : 'plain')));
}

async function render<Item>(listing: Listing<Item>, format: OutputFormat): Promise<string> {
  const { items } = listing;
  const cellsOf = (item: Item): string[] => listing.cells(item).map(escapeLine);
  switch (format) {
    case 'json':
      return `${jsonText(listing.document(items.map(listing.record)))}\n`;
    case 'ndjson':
      return items.map((item) => `${jsonText(listing.record(item))}\n`).join('');
    case 'table': {
      const { formatTable } = await import('./format-table.ts');
      const footer = listing.footer === undefined ? '' : `${escapeLine(listing.footer)}\n`;
      return `${formatTable(listing.columns, items.map(cellsOf))}${footer}`;
    }
    case 'name':
      return items.map((item) => `${escapeLine(listing.name(item))}\n`).join('');
    case 'plain':
    case 'raw':
      return items.map((item) => `${cellsOf(item).join('\t')}\n`).join('');
  }
}

/** BufferedOutput writes when it has so much. */
const pieceBytes = 32 * 1024;

/** Collects small pieces of output and writes them together, because a system call for each key is slow. */
export class BufferedOutput {
  readonly #stream: OutputStream;
  #pieces: Uint8Array[] = [];
  #sizeBytes = 0;

  constructor(stream: OutputStream) {
    this.#stream = stream;
  }

  async add(piece: string | Uint8Array): Promise<void> {
    const bytes = typeof piece === 'string' ? Buffer.from(piece) : piece;
    this.#pieces.push(bytes);
    this.#sizeBytes += bytes.length;
    if (this.#sizeBytes >= pieceBytes) await this.flush();
  }

  /** Call it in `finally`, so that the output before a failure is printed, too. */
  async flush(): Promise<void> {
    const bytes = Buffer.concat(this.#pieces);
    this.#pieces = [];
    this.#sizeBytes = 0;
    await write(this.#stream, bytes);
  }
}
