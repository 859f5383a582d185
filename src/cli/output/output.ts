import { jsonText } from '../../shared/quoted.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import {
  type CommandContext,
  type LocalRun,
  type OutputFormat,
  type OutputOptions,
  type OutputStream,
  withOptions,
} from '../command-context.ts';

export const outputFormats = ['plain', 'table', 'json', 'ndjson', 'name', 'raw'] as const;

// old way {
export type { OutputFormat, OutputOptions };
// } old way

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

/** An answer for people, and the same for programs. */
export interface Result {
  readonly text: string;
  readonly record: object;
}

/** Prints what a command did. --quiet hides the text, but not the JSON. */
async function printResultOfRun(run: LocalRun, result: Result): Promise<void> {
  if (!run.options.quiet || isJson(run.options.output)) await printData(run, result);
}

/** Prints what a command was asked for, which --quiet does not hide. */
export function printData(run: LocalRun, { text, record }: Result): Promise<void> {
  return isJson(run.options.output) ? printJson(run, [record]) : write(run.stdout, `${text}\n`);
}

/** Prints each record as a line of JSON. */
export function printJson({ stdout }: CommandContext, records: readonly object[]): Promise<void> {
  return write(stdout, records.map((record) => `${jsonText(record)}\n`).join(''));
}

/** Tells a person on stderr what the result does not. There are no notes under --quiet, and none beside JSON. */
async function printNoteOfRun(run: LocalRun, note: string, hint?: string): Promise<void> {
  if (!isJson(run.options.output)) await printWarning(run, note, hint);
}

/** Prints a note that a script with JSON on stdout must hear, too. */
export async function printWarning(run: LocalRun, warning: string, hint?: string): Promise<void> {
  if (!run.options.quiet) await write(run.stderr, messageLines(warning, hint));
}

/** An error or a note as stderr shows it. */
export function messageLines(message: string, hint?: string): string {
  const hintLine = hint === undefined ? '' : `hint: ${escapeLine(hint)}\n`;
  return `mokv: ${escapeLine(message)}\n${hintLine}`;
}

export function isJson(format: OutputFormat | undefined): boolean {
  return format === 'json' || format === 'ndjson';
}

export function isOutputFormat(text: string): text is OutputFormat {
  return outputFormats.some((format) => format === text);
}

/** The formats of commands that print a list. */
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
async function printListingOfRun<Item>(
  { stdout, options }: LocalRun,
  listing: Listing<Item>,
): Promise<void> {
  await write(stdout, await render(listing, options.output ?? (stdout.isTTY ? 'table' : 'plain')));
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

// old way {
export function printResult(run: LocalRun, result: Result): Promise<void>;
export function printResult(
  context: CommandContext,
  options: OutputOptions,
  result: Result,
): Promise<void>;
export function printResult(context: CommandContext, ...rest: unknown[]): unknown {
  const [first] = rest;
  const isOld = rest.length > 1;
  return Reflect.apply(
    printResultOfRun,
    undefined,
    isOld
      ? [withOptions(context as CommandContext, first as object), ...rest.slice(1)]
      : [context, ...rest],
  );
}
// } old way

// old way {
export function printNote(run: LocalRun, note: string, hint?: string): Promise<void>;
export function printNote(
  context: Pick<CommandContext, 'stderr'>,
  options: OutputOptions,
  note: string,
  hint?: string,
): Promise<void>;
export function printNote(context: Pick<CommandContext, 'stderr'>, ...rest: unknown[]): unknown {
  const [first] = rest;
  const isOld = typeof first === 'object';
  return Reflect.apply(
    printNoteOfRun,
    undefined,
    isOld
      ? [withOptions(context as CommandContext, first as object), ...rest.slice(1)]
      : [context, ...rest],
  );
}
// } old way

// old way {
export function printListing<Item>(run: LocalRun, listing: Listing<Item>): Promise<void>;
export function printListing<Item>(
  context: CommandContext,
  options: OutputOptions,
  listing: Listing<Item>,
): Promise<void>;
export function printListing(context: CommandContext, ...rest: unknown[]): unknown {
  const [first] = rest;
  const isOld = rest.length > 1;
  return Reflect.apply(
    printListingOfRun,
    undefined,
    isOld
      ? [withOptions(context as CommandContext, first as object), ...rest.slice(1)]
      : [context, ...rest],
  );
}
// } old way
