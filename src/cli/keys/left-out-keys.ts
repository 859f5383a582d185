import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { LocalRun } from '../command-context.ts';
import { ReportedExit } from '../exit-codes.ts';
import { isJson, write } from '../output/output.ts';
import type { StoredKey } from '../output/value-output.ts';
import { errorReport } from '../report-error.ts';
/**
 * The keys that are kept back because their reader would take them for other keys, so that `xargs mokv delete` never
 * reaches those. Each is named on stderr, the others go on, and the exit code tells.
 */
export class LeftOutKeys {
  readonly #run: LocalRun;
  #exit: number | undefined;

  constructor(run: LocalRun) {
    this.#run = run;
  }

  async add(key: string, why: string, hint: string): Promise<void> {
    const { environment, stderr, options } = this.#run;
    const message = `the key ${quoted(key)} ${why}, and is left out`;
    const error = new MokvError('INVALID_ARGUMENT', message, this.#exit ? {} : { hint });
    const json = isJson(options.output);
    const { text, exit } = errorReport(error, environment, { kind: 'client', json });
    this.#exit = exit;
    await write(stderr, text);
  }

  /** Ends the command with an exit code if a key was left out. */
  end(): void {
    if (this.#exit !== undefined) throw new ReportedExit(this.#exit);
  }
}

/** Why a key cannot be an argument of a program or the value of a variable; undefined if it can. */
export function whyNoArgument({ key, rawKey }: StoredKey): string | undefined {
  if (rawKey) return 'is not UTF-8';
  return key.includes('\0') ? 'has a NUL byte' : undefined;
}
