import { type ErrorCode, type ErrorDetails, hintOf, MokvError, messageOf } from './errors.ts';

/** Error codes that indicate an unreachable cluster. A retry may succeed. */
export const unreachableCodes: readonly ErrorCode[] = [
  'UNAVAILABLE',
  'NO_LEADER',
  'DEADLINE_EXCEEDED',
];

/**
 * Catches a MokvError from `work` and returns it as a value. If `codes` is given, catches only those codes. All other
 * errors are rethrown.
 */
export function orFailure<Result>(
  work: Promise<Result>,
  codes?: readonly ErrorCode[],
): Promise<Result | MokvError> {
  return work.catch((error: unknown) => {
    if (error instanceof MokvError && (codes?.includes(error.code) ?? true)) return error;
    throw error;
  });
}

/** Whether a caught value is a MokvError with the given code. */
export function hasCode(error: unknown, code: ErrorCode): error is MokvError {
  return error instanceof MokvError && error.code === code;
}

/** Wraps an error, overriding its code, message or hint. */
export function wrapError(
  cause: MokvError,
  changes: Partial<Pick<MokvError, 'code' | 'message'>> & Pick<ErrorDetails, 'hint'>,
): MokvError {
  const { code = cause.code, message = cause.message, hint = hintOf(cause) } = changes;
  return new MokvError(code, message, { hint, metadata: cause.metadata, cause });
}

/** Creates a USAGE error prefixed with an input location, such as "line 3". The cause's own hint overrides `hint`. */
export function malformedInputError(where: string, cause: unknown, hint?: string): MokvError {
  const message = `${where}: ${messageOf(cause)}`;
  if (!(cause instanceof MokvError)) return new MokvError('USAGE', message, { hint, cause });
  const { check } = cause.metadata;
  const metadata = check === undefined ? {} : { check };
  return new MokvError('USAGE', message, { hint: hintOf(cause) ?? hint, cause, metadata });
}

/** The error and the MokvErrors that caused it, outermost first. */
export function errorChain(error: unknown): MokvError[] {
  return error instanceof MokvError ? [error, ...errorChain(error.cause)] : [];
}
