import { type ErrorCode, type ErrorDetails, MokvError } from '../../shared/errors.ts';

/**
 * An error that is an everyday answer, of which one batch can have a thousand. Nobody reads its stack, and to record
 * that would cost more than several calls.
 */
export function withoutStack(code: ErrorCode, message: string, details?: ErrorDetails): MokvError {
  const { stackTraceLimit } = Error;
  // A program that embeds a node may have frozen Error. An assignment would throw then.
  Reflect.set(Error, 'stackTraceLimit', 0);
  const error = new MokvError(code, message, details);
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return error;
}
