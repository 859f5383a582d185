import { MokvError, messageOf } from '../../../shared/errors.ts';
import { unreachableCodes } from '../../../shared/failures.ts';
import type { CommandContext } from '../../command-context.ts';
import { formatStderrMessage } from '../../output/output.ts';

/** Prints status messages to stderr, suppressing consecutive repeats of the same state. */
export class StatusReporter {
  readonly #context: CommandContext;
  #last: string | undefined;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  report(message: string, hint?: string, state = message): void {
    if (state !== this.#last) this.#context.stderr.write(formatStderrMessage(message, hint));
    this.#last = state;
  }

  reportError(consequence: string, error: unknown): void {
    const message = `${consequence}: ${messageOf(error)}`;
    if (!(error instanceof MokvError)) this.report(message);
    // The text of a connection error varies between attempts. To avoid printing every attempt, detect repeats by the
    // message prefix alone (`consequence`, e.g. "change not applied").
    else
      this.report(
        message,
        error.hint,
        unreachableCodes.includes(error.code) ? consequence : message,
      );
  }

  /** Returns a `catch` handler that reports the error unless the signal has aborted. */
  onFailure(consequence: string, signal: AbortSignal): (error: unknown) => void {
    return (error) => {
      if (!signal.aborted) this.reportError(consequence, error);
    };
  }
}
