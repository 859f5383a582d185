import type { MokvError } from '../../shared/errors.ts';
import { refusal } from '../../shared/safety-checks.ts';

/** For a line of the REPL or `batch` in which `hasBareJson` has found JSON. */
export function lostQuotesError(): MokvError {
  return refusal({
    check: 'lost-quotes',
    message: 'unquoted JSON would lose its double quotes',
    hint: `wrap the JSON in single quotes, e.g. '{"a":1}'`,
  });
}
