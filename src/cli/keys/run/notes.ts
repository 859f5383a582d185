import { MokvError, messageOf } from '../../../shared/errors.ts';
import type { CommandContext } from '../../command-context.ts';
import { unreachableCodes } from '../../errors.ts';
import { messageLines } from '../../output/output.ts';

/** Tells on stderr how one matter stands. A state that lasts is told once, however often it is found. */
export class Notes {
  readonly #context: CommandContext;
  #last: string | undefined;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  tell(message: string, hint?: string, state = message): void {
    if (state !== this.#last) this.#context.stderr.write(messageLines(message, hint));
    this.#last = state;
  }

  failed(consequence: string, error: unknown): void {
    const message = `${consequence}: ${messageOf(error)}`;
    if (!(error instanceof MokvError)) this.tell(message);
    // The words for a cluster that is away differ from one attempt to the next.
    else
      this.tell(message, error.hint, unreachableCodes.includes(error.code) ? consequence : message);
  }

  /** For `catch`: reports the error, unless the work was canceled. */
  onFailure(consequence: string, signal: AbortSignal): (error: unknown) => void {
    return (error) => {
      if (!signal.aborted) this.failed(consequence, error);
    };
  }
}
