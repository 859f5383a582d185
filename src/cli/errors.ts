import { type ErrorCode, MokvError, messageOf } from '../shared/errors.ts';
/** Whether a caught value is an error of mokv with this code. */
export function hasCode(error: unknown, code: ErrorCode): error is MokvError {
  return error instanceof MokvError && error.code === code;
}

/** The same error with another code, message or hint. */
export function reworded(
  cause: MokvError,
  changes: Partial<Pick<MokvError, 'code' | 'message' | 'hint'>>,
): MokvError {
  const { code = cause.code, message = cause.message, hint = cause.hint } = changes;
  return new MokvError(code, message, { hint, metadata: cause.metadata, cause });
}

/** Says where the input is wrong, as in "line 3". A hint of the cause wins over `hint`. */
export function malformed(where: string, cause: unknown, hint?: string): MokvError {
  const own = cause instanceof MokvError ? cause.hint : undefined;
  return new MokvError('USAGE', `${where}: ${messageOf(cause)}`, { hint: own ?? hint, cause });
}
