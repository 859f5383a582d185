import { MokvError } from '../../../../shared/errors.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import type { LocalRun } from '../../../framework/command-context.ts';
import { ReportedExit } from '../../../framework/exit-codes.ts';
import { isJson, write } from '../../../framework/output/output.ts';
import type { StoredKey } from '../../../framework/output/value-output.ts';
import { errorReport } from '../../../framework/report-error.ts';
/**
 * Tracks keys omitted from the output because a consumer such as `xargs mokv delete` would misread them as different
 * keys. Each is reported on stderr; the command continues, then exits with a nonzero code.
 */
export class SkippedKeys {
  readonly #run: LocalRun;
  #exit: number | undefined;

  constructor(run: LocalRun) {
    this.#run = run;
  }

  async add(key: string, why: string, hint: string): Promise<void> {
    const { environment, stderr, options } = this.#run;
    const message = `skipping key ${quoted(key)}: it ${why}`;
    const error = new MokvError('INVALID_ARGUMENT', message, this.#exit ? {} : { hint });
    const json = isJson(options.output);
    const { text, exit } = errorReport(error, environment, { kind: 'client', json });
    this.#exit = exit;
    await write(stderr, text);
  }

  /** Fails the command if any key was skipped. */
  end(): void {
    if (this.#exit !== undefined) throw new ReportedExit(this.#exit);
  }
}

/** Returns the reason a key can't be passed as a program argument or environment variable, if any. */
export function unsafeArgumentReason({ key, rawKey }: StoredKey): string | undefined {
  if (rawKey) return 'is not UTF-8';
  return key.includes('\0') ? 'contains a NUL byte' : undefined;
}
