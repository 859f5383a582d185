import { MokvError, messageOf } from '../shared/errors.ts';
import { unreachableCodes } from '../shared/failures.ts';
import type { Reporter } from './supervisor-context.ts';

/** Reports status messages, suppressing consecutive repeats of the same state. */
export class StatusReporter {
  readonly #reporter: Reporter;
  #last: string | undefined;

  constructor(reporter: Reporter) {
    this.#reporter = reporter;
  }

  report(message: string, hint?: string, state = message): void {
    if (state !== this.#last) this.#reporter.note(message, hint);
    this.#last = state;
  }

  reportError(consequence: string, error: unknown): void {
    const message = `${consequence}: ${messageOf(error)}`;
    const known = error instanceof MokvError ? error : undefined;
    // The text of a connection error varies between attempts. To avoid printing every attempt, detect repeats by the
    // message prefix alone (`consequence`, e.g. "change not applied").
    const isUnreachable = known && unreachableCodes.includes(known.code);
    this.report(message, known?.hint, isUnreachable ? consequence : message);
  }

  /** Returns a `catch` handler that reports the error unless the signal has aborted. */
  onFailure(consequence: string, signal: AbortSignal): (error: unknown) => void {
    return (error) => {
      if (!signal.aborted) this.reportError(consequence, error);
    };
  }
}
