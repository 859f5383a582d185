import { type ErrorCode, MokvError, messageOf } from '../shared/errors.ts';

/** The codes of a call that found nobody to answer it. A later one may. */
export const unreachableCodes: readonly ErrorCode[] = [
  'UNAVAILABLE',
  'NO_LEADER',
  'DEADLINE_EXCEEDED',
];

/** Resolves with the error of mokv in place of the result. Bugs still reject, and so do other codes than those given. */
export function orFailure<Result>(
  work: Promise<Result>,
  codes?: readonly ErrorCode[],
): Promise<Result | MokvError> {
  return work.catch((error: unknown) => {
    if (error instanceof MokvError && (codes?.includes(error.code) ?? true)) return error;
    throw error;
  });
}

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

/** The error and the MokvErrors that caused it, outermost first. */
export function errorChain(error: unknown): MokvError[] {
  return error instanceof MokvError ? [error, ...errorChain(error.cause)] : [];
}
