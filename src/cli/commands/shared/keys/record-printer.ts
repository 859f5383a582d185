import { jsonText } from '../../../../shared/text/quoted.ts';
import { escapeLine } from '../../../../terminal/escape-control.ts';
import { type Line, plain } from '../../../../terminal/styled-text.ts';
import { flag, type OptionsOf } from '../../../framework/arguments/flags.ts';
import { revealFlag } from '../../../framework/arguments/reveal-flag.ts';
import type { LocalRun, OutputOptions } from '../../../framework/command-context.ts';
import type { AlignedRows, ShellScreen } from '../../../framework/output/interactive-output.ts';
import { BufferedOutput, isJson, write, writeRaw } from '../../../framework/output/output.ts';
import { writeStyledLines } from '../../../framework/output/styled-output.ts';
import {
  renderValue,
  type StoredKey,
  screenOf,
  valueLine,
} from '../../../framework/output/value-output.ts';
import { SkippedKeys, unsafeArgumentReason } from './skipped-keys.ts';

const limits = {
  /** Rows that are aligned together outside the REPL, so that a long listing appears while it is being read. */
  streamedRows: 2000,
} as const;

export const recordFormats = ['plain', 'json', 'ndjson', 'raw'] as const;

export const nullFlag = flag('-0, --null', 'terminate records with NUL instead of a newline');

export const recordFlags = [
  flag('--raw', 'print raw bytes, even on a terminal').conflicts(['json', 'output']),
  flag('--base64', 'print values as Base64').conflicts(['raw', 'json', 'output', 'hex']),
  flag('--hex', 'print values as hexadecimal').conflicts(['raw', 'json', 'output']),
  nullFlag,
  revealFlag,
].map((one) => one.helpGroup('Output:'));
export type RecordOptions = Partial<OptionsOf<typeof recordFlags>> & OutputOptions;

/**
 * Returns true if stdout is a terminal and no format was requested, so output may include details that scripts don't
 * expect.
 */
export function isHumanOutput({ stdout, options }: LocalRun<RecordOptions>): boolean {
  return stdout.isTTY === true && options.output === undefined && !options.null;
}

/** A key and the fields to print with it. */
export interface KeyRecord extends StoredKey {
  /** Tab-terminated fields printed before the key. */
  readonly before?: string;
  /** Additional fields or a value, printed after the key and a tab. */
  readonly after?: string | Uint8Array | undefined;
  readonly json: () => object;
  /** The record as aligned columns, for display in a table. */
  readonly row?: (() => readonly [cells: Line, last: string | Uint8Array]) | undefined;
}

/** Prints one record per key as JSON, aligned columns or tab-separated fields. */
export class RecordPrinter {
  readonly skipped: SkippedKeys;
  /** Number of records added, including skipped ones. */
  count = 0;
  readonly #run: LocalRun<RecordOptions>;
  readonly #lines: BufferedOutput;
  readonly #head: readonly string[];
  readonly #screen: ShellScreen | undefined;
  #rows: AlignedRows | undefined;

  /** Rows are aligned in the REPL. With the column names in `head`, they form a table on any terminal. */
  constructor(run: LocalRun<RecordOptions>, head: readonly string[] = []) {
    const { stdout, options } = run;
    const paint = (lines: readonly Line[]) => writeStyledLines(run, lines);
    const show = stdout.show ?? (stdout.isTTY && head.length > 0 ? paint : undefined);
    this.#screen = screenOf({ show, columns: stdout.columns || 80 }, options);
    this.#head = head;
    this.skipped = new SkippedKeys(run);
    this.#run = run;
    const isRaw = run.options.output === 'raw' || run.options.null;
    this.#lines = new BufferedOutput(run.stdout, isRaw ? writeRaw : write);
  }

  async add(record: KeyRecord): Promise<void> {
    const { stdout, options } = this.#run;
    this.count += 1;
    if (isJson(options.output)) return this.#lines.add(`${jsonText(record.json())}\n`);
    if (this.#screen && record.row && !options.null) {
      this.#rows ??= await this.#startRows(this.#screen);
      await this.#rows.add(...record.row());
      if (!stdout.show && this.count % limits.streamedRows === 0) await this.flush();
      return;
    }
    if (stdout.isTTY && options.output !== 'raw')
      return this.#addLine(record, escapeLine(record.key));
    const why = unsafeRecordReason(record, options);
    if (why === undefined) return this.#addLine(record, record.key);
    await this.skipped.add(record.key, why, 'use -o json to print all keys');
  }

  /** Call this in `finally` so buffered records are still printed after a failure. */
  flush(): Promise<void> {
    return (this.#rows ?? this.#lines).flush();
  }

  async #startRows(screen: ShellScreen): Promise<AlignedRows> {
    const { AlignedRows } = await import('../../../framework/output/interactive-output.ts');
    const rows = new AlignedRows(screen, this.#run.signal);
    const cells = this.#head.flatMap((name) => plain(name, 'dim'));
    const last = cells.pop();
    if (last) await rows.add(cells, last.text);
    return rows;
  }

  #addLine({ before = '', after }: KeyRecord, key: string): Promise<void> {
    const { stdout, options } = this.#run;
    const end = options.null ? '\0' : '\n';
    if (after === undefined) return this.#lines.add(`${before}${key}${end}`);
    const last = typeof after === 'string' ? after : renderValue(after, options, stdout);
    return this.#lines.add(valueLine(`${before}${key}\t`, last, end));
  }
}

/** Returns the reason a script would misparse this record's raw bytes, if any. */
function unsafeRecordReason(record: KeyRecord, options: RecordOptions): string | undefined {
  const { key, before, after } = record;
  if (!options.null && key.includes('\n')) return 'contains a newline';
  if ((before ?? after) !== undefined && key.includes('\t')) return 'contains a tab';
  const isExactValue = after instanceof Uint8Array && !options.base64 && !options.hex;
  if (options.null && isExactValue && after.includes(0)) return 'has a NUL byte in its value';
  return unsafeArgumentReason(record);
}
