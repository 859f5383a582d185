import { errorFromStatus, isFromMokvServer, statusCodes as status } from '../../api/status.ts';
import { absentMember, isDefinitiveFailure } from '../../shared/cluster/leader-errors.ts';
import { type ErrorCode, type ErrorDetails, hintOf, MokvError } from '../../shared/errors.ts';
import { FailedCall } from '../connection/call-status.ts';
import { isWrongCluster } from '../connection/cluster-pin.ts';
import { isIncompatible } from '../connection/connection-failure.ts';
import { optionNames } from '../option-names.ts';
import { explainUnsupported } from '../unsupported-server.ts';

/** Converts a call failure to a MokvError. Any other kind of error is a bug and is rethrown. */
export function toCallError(error: unknown, toError: (error: FailedCall) => MokvError): MokvError {
  if (error instanceof MokvError) return error;
  if (error instanceof FailedCall) return toError(error);
  throw error;
}

/** Converts the failure of a read-only call. */
export function toReadError(error: FailedCall): MokvError {
  const reported = errorFromStatus(error);
  // A follower returns OUTCOME_UNKNOWN if it forwards a call and then loses contact with the leader. A read is safe to
  // retry, so report UNAVAILABLE.
  if (isFromMokvServer(error) && reported.code === 'OUTCOME_UNKNOWN') {
    return new MokvError('UNAVAILABLE', "the leader's response was lost", { cause: error });
  }
  if (isFromMokvServer(error)) return reported;
  if (isLostConnection(error)) {
    const message = error.source === 'connection' ? error.details : 'the connection was lost';
    return new MokvError('UNAVAILABLE', message, { cause: error });
  }
  if (error.code === status.CANCELLED) {
    return new MokvError('CANCELLED', 'interrupted', { cause: error });
  }
  if (error.code !== status.DEADLINE_EXCEEDED) return reported;
  return new MokvError('DEADLINE_EXCEEDED', reasonOf(error), {
    hint: timeoutHint(),
    cause: error,
  });
}

const writeHint =
  'read the key before retrying: another client may have written it in the meantime';

/**
 * Converts the failure of a write that may have been sent. Returns OUTCOME_UNKNOWN unless the failure proves that
 * nothing was applied.
 */
export function toWriteError(error: FailedCall): MokvError {
  return toOutcomeError(error, { what: 'write', hint: writeHint });
}

/** Like `toWriteError`, for one part of an import. */
export function toImportError(error: FailedCall): MokvError {
  return toOutcomeError(error, {
    what: 'write',
    hint: 'some keys may already have been written; run the import again',
  });
}

/** Like `toWriteError`, for one failed operation in a batch or pipeline. */
export function toWriteFailure(failure: MokvError): MokvError {
  if (isDefinitelyUnapplied(failure.code, 'answer') || failure.code === 'OUTCOME_UNKNOWN') {
    return failure;
  }
  return unknownOutcome(failure.message, { metadata: failure.metadata, cause: failure });
}

export function unknownOutcome(reason: string, details?: ErrorDetails): MokvError {
  const message = `${reason}; the write may have been applied`;
  return new MokvError('OUTCOME_UNKNOWN', message, { hint: writeHint, ...details });
}

/**
 * Like `toWriteError`, for a cluster change. A timeout reported by the server is returned unchanged, because its
 * message describes how far the change progressed.
 */
export function toChangeError(error: FailedCall): MokvError {
  const isServerTimeout = error.code === status.DEADLINE_EXCEEDED && isFromMokvServer(error);
  if (isServerTimeout) return errorFromStatus(error);
  return toOutcomeError(error, {
    what: 'change',
    hint: "run 'mokv member list' to check the result",
  });
}

/** Like `toWriteError`, for a change to a user, role or token. */
export function toSubjectError(error: FailedCall): MokvError {
  return toOutcomeError(error, {
    what: 'change',
    hint: "run 'mokv user show NAME' or 'mokv role show NAME' to check the result",
  });
}

export function timeoutHint(): string {
  return `increase ${optionNames.timeout}, or check 'mokv status'`;
}

/** Creates the error for a call that was never sent because its deadline had already passed. */
export function expiredDeadlineError(): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', 'the deadline expired before the call started');
}

/**
 * Copies an error for a library caller, since several calls may fail with the same instance. The copy's stack points to
 * the call site instead of the response handler, and a CANCELLED error gets the abort reason as its cause. Call this in
 * the `catch` block of an async function that the caller awaits, or V8 cannot capture the call site.
 */
export function errorForCaller(error: unknown, signal: AbortSignal | undefined): unknown {
  if (!(error instanceof MokvError)) return error;
  const known = explainUnsupported(error);
  const { code, message, metadata, cause: original } = known;
  const cause = signal?.aborted && code === 'CANCELLED' ? signal.reason : original;
  const own = new MokvError(code, message, { hint: hintOf(known), metadata, cause });
  Error.captureStackTrace(own, errorForCaller);
  return own;
}

/** Whether the call can continue on another server after this error. */
export function canResume(error: unknown): boolean {
  if (!(error instanceof MokvError)) return false;
  const { code } = error;
  if (isWrongCluster(error)) return false;
  return code === 'UNAVAILABLE' || code === 'NO_LEADER' || code === 'NOT_LEADER';
}

/** Whether a call could not reach a working cluster. Not so if every server turned it away, as when tokens are off. */
export function isOutage(error: unknown): error is MokvError {
  if (!(error instanceof MokvError) || isIncompatible(error)) return false;
  return canResume(error) || error.code === 'DEADLINE_EXCEEDED' || error.code === 'OUTCOME_UNKNOWN';
}

/** A `catch` handler for an optional call. An outage still fails, or each later call would wait for its timeout too. */
export function ignoreUnlessOutage(error: unknown): undefined {
  if (!(error instanceof MokvError) || isOutage(error)) throw error;
}

/** Whether the error is a definitive response from the leader, rather than a sign of an unhealthy server or cluster. */
export function isDefinitiveResponse({ code, metadata }: MokvError): boolean {
  return isDefinitiveFailure(code) || metadata.reason === absentMember;
}

function toOutcomeError(
  error: FailedCall,
  { what, hint }: { readonly what: string; readonly hint: string },
): MokvError {
  const reported = errorFromStatus(error);
  const source = isFromMokvServer(error) || error.source === 'refusal' ? 'answer' : 'status';
  if (isDefinitelyUnapplied(reported.code, source)) return reported;
  return new MokvError('OUTCOME_UNKNOWN', `${reasonOf(error)}; the ${what} may have been applied`, {
    hint,
    metadata: reported.metadata,
    cause: error,
  });
}

/**
 * Whether this error code proves that a write was not applied. `source` is `'status'` for a plain gRPC status without
 * mokv error details. Fewer codes qualify in that case, because the client generates some of them itself when a
 * connection breaks.
 */
function isDefinitelyUnapplied(code: ErrorCode, source: 'answer' | 'status'): boolean {
  switch (code) {
    case 'USAGE':
    case 'CONFIG':
    case 'INVALID_ARGUMENT':
    case 'NOT_FOUND':
    case 'ALREADY_EXISTS':
    case 'CONDITION_FAILED':
    case 'COMPACTED':
    case 'UNAUTHENTICATED':
    case 'PERMISSION_DENIED':
    case 'NO_LEADER':
    case 'NOT_LEADER':
    case 'UNIMPLEMENTED':
    case 'DECLINED':
      return true;
    case 'UNAVAILABLE':
    case 'UNHEALTHY':
    case 'RESOURCE_EXHAUSTED':
      return source === 'answer';
    case 'OUTCOME_UNKNOWN':
    case 'DEADLINE_EXCEEDED':
    case 'CANCELLED':
    case 'FILE_PERMISSION':
    case 'DISK':
    case 'CORRUPT':
    case 'INTERNAL':
      return false;
  }
}

/**
 * Whether the call failed because the connection was lost. Includes cancellation by the server, because grpc-go cancels
 * its calls on shutdown.
 */
function isLostConnection({ code, source }: FailedCall): boolean {
  return source === 'connection' || (code === status.CANCELLED && source !== 'caller');
}

function reasonOf(error: FailedCall): string {
  switch (error.code) {
    case status.DEADLINE_EXCEEDED:
      return error.source === 'caller' ? error.details : 'no response before the deadline';
    case status.CANCELLED:
      return error.source === 'caller' ? 'interrupted' : 'the connection was lost';
    case status.UNAVAILABLE:
      return error.source === 'connection' ? error.details : 'the connection was lost';
    default:
      return error.details;
  }
}
