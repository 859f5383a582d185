import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import type { CommandContext } from '../command-context.ts';
import { ReportedExit } from '../exit-codes.ts';
import { isJson, write } from '../output/output.ts';
import type { ValueOutputOptions } from '../output/value-output.ts';
import { errorReport } from '../report-error.ts';

export interface RecordOptions extends ValueOutputOptions {
  readonly null?: boolean;
}

export interface KeyRecord {
  readonly key: string;
  readonly rawKey?: Uint8Array | undefined;
  /** Whether a tab and further fields follow the key. */
  readonly hasFields?: boolean | undefined;
  /** Only if it is printed. */
  readonly value?: Uint8Array | undefined;
}

/**
 * Keeps back the keys that their reader would take for other keys, so that `xargs mokv delete` never reaches those.
 * Each is named on stderr, the others go on, and the exit code tells.
 */
export class LeftOutKeys {
  readonly #context: CommandContext;
  readonly #options: RecordOptions;
  #exit: number | undefined;

  constructor(context: CommandContext, options: RecordOptions) {
    this.#context = context;
    this.#options = options;
  }

  /** Whether stdout can take this record. A terminal gets escapes, and JSON holds anything. */
  async admits(record: KeyRecord): Promise<boolean> {
    const { output } = this.#options;
    if (isJson(output) || (this.#context.stdout.isTTY && output !== 'raw')) return true;
    const why = whyUnfit(record, this.#options);
    if (why !== undefined) await this.add(record.key, why, '-o json prints every key');
    return why === undefined;
  }

  async add(key: string, why: string, hint: string): Promise<void> {
    const { environment, stderr } = this.#context;
    const error = new MokvError(
      'INVALID_ARGUMENT',
      `the key ${quoted(key)} ${why}, and is left out`,
      {
        hint: this.#exit === undefined ? hint : undefined,
      },
    );
    const { text, exit } = errorReport(error, environment, {
      kind: 'client',
      json: isJson(this.#options.output),
    });
    this.#exit = exit;
    await write(stderr, text);
  }

  /** Ends the command with an exit code if a key was left out. */
  end(): void {
    if (this.#exit !== undefined) throw new ReportedExit(this.#exit);
  }
}

/** Why a key cannot be an argument of a program or the value of a variable; undefined if it can. */
export function whyNoArgument({ key, rawKey }: KeyRecord): string | undefined {
  if (rawKey) return 'is not UTF-8';
  return key.includes('\0') ? 'has a NUL byte' : undefined;
}

function whyUnfit(record: KeyRecord, options: RecordOptions): string | undefined {
  const { key, hasFields, value } = record;
  if (!options.null && key.includes('\n')) return 'has a line end';
  if (hasFields && key.includes('\t')) return 'has a tab';
  const isExact = !options.base64 && !options.hex;
  if (options.null && isExact && value?.includes(0)) return 'has a NUL byte in its value';
  return whyNoArgument(record);
}
