/** Every error code of mokv. docs/reference/errors.md describes the cause and the remedy of each. */
export const errorCodes = [
  'USAGE',
  'CONFIG',
  'INVALID_ARGUMENT',
  'NOT_FOUND',
  'ALREADY_EXISTS',
  'CONDITION_FAILED',
  'COMPACTED',
  'UNAUTHENTICATED',
  'PERMISSION_DENIED',
  'NO_LEADER',
  'NOT_LEADER',
  'UNAVAILABLE',
  'OUTCOME_UNKNOWN',
  'DEADLINE_EXCEEDED',
  'CANCELLED',
  'DECLINED',
  'UNHEALTHY',
  'RESOURCE_EXHAUSTED',
  'UNIMPLEMENTED',
  'FILE_PERMISSION',
  'DISK',
  'CORRUPT',
  'INTERNAL',
] as const;

export type ErrorCode = (typeof errorCodes)[number];

export interface ErrorDetails {
  /** One line that tells what to do, with a command if there is one. */
  readonly hint?: string | undefined;
  readonly cause?: unknown;
  /** Machine-readable facts that travel with the error, e.g. the leader of a NOT_LEADER. */
  readonly metadata?: Readonly<Record<string, string>> | undefined;
}

/** A process may have loaded this class more than once, e.g. by import and by require. All copies share the mark. */
const mark = Symbol.for('mokv.MokvError');

/**
 * An expected failure with a code that a program can act on. The message is one line that names what
 * is wrong; it never holds a value of the store, a secret or a stack.
 */
export class MokvError extends Error {
  static override [Symbol.hasInstance](value: unknown): value is MokvError {
    // biome-ignore lint/complexity/noThisInStatic: a subclass inherits this, and is not what all copies share.
    if (!Object.hasOwn(this.prototype, mark)) return super[Symbol.hasInstance](value);
    return typeof value === 'object' && value !== null && mark in value;
  }

  override readonly name = 'MokvError';
  readonly code: ErrorCode;
  readonly hint: string | undefined;
  readonly metadata: Readonly<Record<string, string>>;

  constructor(code: ErrorCode, message: string, details: ErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.hint = details.hint;
    this.metadata = details.metadata ?? {};
  }

  /**
   * Identifies a write that ended with OUTCOME_UNKNOWN. The cluster remembers the result of the write under this id.
   */
  get requestId(): { readonly client: string; readonly sequence: number } | undefined {
    const { request_client: client, request_sequence: sequence } = this.metadata;
    return client && sequence ? { client, sequence: Number(sequence) } : undefined;
  }
}

Object.defineProperty(MokvError.prototype, mark, { value: true });

/** The message of a caught value, which may be no Error. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Throws an error that no caller can handle: it reaches the uncaughtException handler, or ends the process. */
export function throwUncaught(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}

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

/** For `catch`: turns an expected failure into undefined, and rethrows bugs. */
export function ignoreMokvError(error: unknown): undefined {
  if (!(error instanceof MokvError)) throw error;
}

/** A copy of the error with another hint. It keeps the original cause, so that its errno code can still be read. */
export function withHint({ code, message, metadata, cause }: MokvError, hint: string): MokvError {
  return new MokvError(code, message, { hint, metadata, cause });
}
