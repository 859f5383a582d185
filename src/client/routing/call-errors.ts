import { errorOfStatus, isAnswerOfMokv, statusCodes as status } from '../../api/status.ts';
import { absentMember, isVerdict } from '../../shared/cluster/leader-errors.ts';
import { type ErrorCode, type ErrorDetails, MokvError } from '../../shared/errors.ts';
import { FailedCall } from '../connection/call-status.ts';
import { isOfOtherCluster } from '../connection/cluster-pin.ts';
import type { CallOptions } from '../kv-api.ts';
import { optionNames } from '../option-names.ts';

/** The MokvError of what a call threw. Anything that is no outcome of a call is a bug, and is thrown again. */
export function errorOfCall(error: unknown, errorOf: (error: FailedCall) => MokvError): MokvError {
  if (error instanceof MokvError) return error;
  if (error instanceof FailedCall) return errorOf(error);
  throw error;
}

/** The error of a call that changes nothing. */
export function readErrorOf(error: FailedCall): MokvError {
  const answer = errorOfStatus(error);
  // A follower says so when it loses the leader that it has forwarded the call to.
  if (isAnswerOfMokv(error) && answer.code === 'OUTCOME_UNKNOWN') {
    return new MokvError('UNAVAILABLE', 'the answer of the leader was lost', { cause: error });
  }
  if (isAnswerOfMokv(error)) return answer;
  if (isLostConnection(error)) {
    const message = error.source === 'connection' ? error.details : 'the connection was lost';
    return new MokvError('UNAVAILABLE', message, { cause: error });
  }
  if (error.code === status.CANCELLED) {
    return new MokvError('CANCELLED', 'interrupted', { cause: error });
  }
  if (error.code !== status.DEADLINE_EXCEEDED) return answer;
  return new MokvError('DEADLINE_EXCEEDED', reasonOf(error), {
    hint: lateHint(),
    cause: error,
  });
}

const writeHint = 'read the key before you write it again: somebody else may have written it since';

/** The error of a write that may have been sent: OUTCOME_UNKNOWN unless the failure proves that nothing was applied. */
export function writeErrorOf(error: FailedCall): MokvError {
  return provenOrUnknown(error, { what: 'write', hint: writeHint });
}

/** As writeErrorOf, for a part of an import. */
export function importErrorOf(error: FailedCall): MokvError {
  return provenOrUnknown(error, {
    what: 'write',
    hint: 'some of the keys may be set; import them again',
  });
}

/** As writeErrorOf, for the failure that a server gives of one operation among many. */
export function writeFailureOf(failure: MokvError): MokvError {
  if (provesNothingApplied(failure.code, 'answer') || failure.code === 'OUTCOME_UNKNOWN') {
    return failure;
  }
  return unknownOutcome(failure.message, { metadata: failure.metadata, cause: failure });
}

export function unknownOutcome(reason: string, details?: ErrorDetails): MokvError {
  const message = `${reason}; the write may have been applied`;
  return new MokvError('OUTCOME_UNKNOWN', message, { hint: writeHint, ...details });
}

/**
 * As writeErrorOf, for a change of the cluster. When the server itself ran out of time, its error stays: it names how
 * far the change came.
 */
export function changeErrorOf(error: FailedCall): MokvError {
  const isLate = error.code === status.DEADLINE_EXCEEDED && isAnswerOfMokv(error);
  if (isLate) return errorOfStatus(error);
  return provenOrUnknown(error, {
    what: 'change',
    hint: "'mokv member list' shows what came of it",
  });
}

/** As writeErrorOf, for a change of a user, a role or a token. */
export function subjectErrorOf(error: FailedCall): MokvError {
  return provenOrUnknown(error, {
    what: 'change',
    hint: "'mokv user show NAME' or 'mokv role show NAME' tells what came of it",
  });
}

export function lateHint(): string {
  return `give it longer with ${optionNames.timeout}, or look at 'mokv status'`;
}

/** The error of a call that was not sent, because its deadline had passed. */
export function lateBefore(): MokvError {
  return new MokvError('DEADLINE_EXCEEDED', 'the deadline had passed before the call began');
}

/** The error of a call that made no progress for `patienceMs`, when its caller set that: it names the time. */
export function afterPatience(failure: MokvError, { patienceMs }: CallOptions): MokvError {
  if (patienceMs === undefined) return failure;
  const { code, message, hint, metadata } = failure;
  return new MokvError(code, `gave up after ${patienceMs / 1000} s: ${message}`, {
    hint,
    metadata,
    cause: failure,
  });
}

/**
 * The error as a caller of the library gets it. Its stack names the line that made the call, in place of the code that
 * received the answer; the cause of a CANCELLED is the reason of its signal. Each caller gets an error of its own,
 * because several calls may fail with the same one. To be used in the `catch` of an async function whose promise the
 * caller awaits: only there does V8 know the line.
 */
export function errorForCaller(error: unknown, signal: AbortSignal | undefined): unknown {
  if (!(error instanceof MokvError)) return error;
  const { code, message, hint, metadata } = error;
  const cause = signal?.aborted && code === 'CANCELLED' ? signal.reason : error.cause;
  const own = new MokvError(code, message, { hint, metadata, cause });
  Error.captureStackTrace(own, errorForCaller);
  return own;
}

/** Whether another server can go on where this one, or the way to it, failed. */
export function canResume(error: unknown): boolean {
  if (!(error instanceof MokvError)) return false;
  const { code } = error;
  if (isOfOtherCluster(error)) return false;
  return code === 'UNAVAILABLE' || code === 'NO_LEADER' || code === 'NOT_LEADER';
}

/** Whether the leader has done its part, so that the error says nothing against the server or the cluster. */
export function isAnswerOfLeader({ code, metadata }: MokvError): boolean {
  return isVerdict(code) || metadata.reason === absentMember;
}

function provenOrUnknown(
  error: FailedCall,
  { what, hint }: { readonly what: string; readonly hint: string },
): MokvError {
  const answer = errorOfStatus(error);
  const source = isAnswerOfMokv(error) || error.source === 'refusal' ? 'answer' : 'status';
  if (provesNothingApplied(answer.code, source)) return answer;
  return new MokvError('OUTCOME_UNKNOWN', `${reasonOf(error)}; the ${what} may have been applied`, {
    hint,
    metadata: answer.metadata,
    cause: error,
  });
}

/**
 * Whether a server that ends a write with this code did not apply it. A plain `status` without an answer of mokv
 * proves it, too, except for the codes that a broken connection produces in the client itself.
 */
function provesNothingApplied(code: ErrorCode, source: 'answer' | 'status'): boolean {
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

/** A server of grpc-go that stops cancels its calls, which is as good as a lost connection. */
function isLostConnection({ code, source }: FailedCall): boolean {
  return source === 'connection' || (code === status.CANCELLED && source !== 'caller');
}

function reasonOf(error: FailedCall): string {
  switch (error.code) {
    case status.DEADLINE_EXCEEDED:
      return error.source === 'caller' ? error.details : 'no answer before the deadline';
    case status.CANCELLED:
      return error.source === 'caller' ? 'interrupted' : 'the connection was lost';
    case status.UNAVAILABLE:
      return error.source === 'connection' ? error.details : 'the connection was lost';
    default:
      return error.details;
  }
}
