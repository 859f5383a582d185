import type { Hint } from './text/hint.ts';
/** All mokv error codes. See docs/reference/errors.md for causes and fixes. */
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

/** Tells apart errors that share a code. Those that a node sends are part of the API, so they can't be renamed. */
export type ErrorReason =
  | ('absent-member' | 'behind' | 'leader-change' | 'leader-lost' | 'mixed-cluster' | 'restored')
  | ('no-cluster' | 'other-cluster' | 'no-authority' | 'overload' | 'store-full' | 'too-large')
  | ('no-credential' | 'invalid-token' | 'wrong-password' | 'encoding' | 'no-body' | 'recipe')
  | ('ambiguous-time' | 'kept-versions' | 'no-counter' | 'no-lease' | 'overflow' | 'users-changed')
  | ('quota' | 'schema' | 'refused' | 'existing-keys')
  // Only the process that creates these reads them.
  | ('dropped' | 'key-mismatch' | 'misfit' | 'misplaced-word' | 'missing-field' | 'unresolved')
  | ('handshake' | 'lock-held' | 'rolled-back' | 'unavailable' | 'unusable-ca');

/** A newer node may send a reason that is not listed. */
export type ErrorMetadata = Readonly<Record<string, string> & { reason?: ErrorReason }>;

export interface ErrorDetails {
  /** A one-line suggested fix, with a command where possible. */
  readonly hint?: Hint | undefined;
  readonly cause?: unknown;
  /** Machine-readable details, e.g. the leader's address for NOT_LEADER. */
  readonly metadata?: ErrorMetadata | undefined;
}

const adviceByError = new WeakMap<MokvError, Hint>();

/** Brand that makes `instanceof` work when the class is loaded twice, e.g. through both import and require. */
const brand = Symbol.for('mokv.MokvError');

/**
 * An expected failure with a machine-readable code. The message is a single line and never contains stored values,
 * secrets or a stack trace.
 */
export class MokvError extends Error {
  static override [Symbol.hasInstance](value: unknown): value is MokvError {
    // biome-ignore lint/complexity/noThisInStatic: subclasses inherit this method but must not match by brand.
    if (!Object.hasOwn(this.prototype, brand)) return super[Symbol.hasInstance](value);
    return typeof value === 'object' && value !== null && brand in value;
  }

  override readonly name = 'MokvError';
  readonly code: ErrorCode;
  readonly hint: string | undefined;
  readonly metadata: ErrorMetadata;

  constructor(code: ErrorCode, message: string, details: ErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.code = code;
    this.hint = details.hint?.toString();
    if (typeof details.hint === 'object') adviceByError.set(this, details.hint);
    this.metadata = details.metadata ?? {};
  }

  /** Identifies a write that failed with OUTCOME_UNKNOWN. The cluster stores the write's result under this ID. */
  get requestId(): { readonly client: string; readonly sequence: number } | undefined {
    const { request_client: client, request_sequence: sequence } = this.metadata;
    return client && sequence ? { client, sequence: Number(sequence) } : undefined;
  }
}

Object.defineProperty(MokvError.prototype, brand, { value: true });

/** The hint as it was given, to print it or to pass it on to another error. */
export function hintOf(error: MokvError): Hint | undefined {
  return adviceByError.get(error) ?? error.hint;
}

/** Recursive parsers without a depth limit fail in this way on deeply nested input. */
export function isStackOverflow(error: unknown): boolean {
  // biome-ignore lint/plugin: V8's range errors differ only in their text.
  return error instanceof RangeError && error.message === 'Maximum call stack size exceeded';
}

/** Returns the message of a caught value, which need not be an Error. */
export function messageOf(error: unknown): string {
  return Error.isError(error) ? error.message : String(error);
}

/** Throws outside the current call stack, so that the error reaches `uncaughtException` or crashes the process. */
export function throwUncaught(error: unknown): void {
  queueMicrotask(() => {
    throw error;
  });
}

/**
 * Creates an error without a stack trace, for routine failures that can occur a thousand times per batch. Capturing a
 * stack trace costs more than handling several requests.
 */
export function withoutStack(code: ErrorCode, message: string, details?: ErrorDetails): MokvError {
  const { stackTraceLimit } = Error;
  // Reflect.set does not throw if the embedding application has frozen Error.
  Reflect.set(Error, 'stackTraceLimit', 0);
  const error = new MokvError(code, message, details);
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return error;
}

/** For `catch`: turns an expected failure into undefined, and rethrows bugs. */
export function ignoreMokvError(error: unknown): undefined {
  if (!(error instanceof MokvError)) throw error;
}

/** Copies an error with a new hint, keeping the cause so that its errno code stays available. */
export function withHint({ code, message, metadata, cause }: MokvError, hint: Hint): MokvError {
  return new MokvError(code, message, { hint, metadata, cause });
}
