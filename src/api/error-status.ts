import { type ErrorCode, MokvError } from '../shared/errors.ts';
import { google, type mokv } from './gen/messages.js';
import { errorFromStatus, statusCodes as status, statusDetails } from './status.ts';

/** The final gRPC status of a call. */
export interface CallStatus {
  readonly code: number;
  readonly details: string;
  /** Trailers to send in addition to the code and details. */
  readonly trailers?: readonly (readonly [name: string, value: string])[];
}

/**
 * Maps error codes to gRPC status codes. UNAVAILABLE is reserved for calls that had no effect, because gRPC clients may
 * automatically retry on that status.
 */
const statusByErrorCode: Record<ErrorCode, number> = {
  USAGE: status.INVALID_ARGUMENT,
  CONFIG: status.INVALID_ARGUMENT,
  INVALID_ARGUMENT: status.INVALID_ARGUMENT,
  NOT_FOUND: status.NOT_FOUND,
  ALREADY_EXISTS: status.ALREADY_EXISTS,
  CONDITION_FAILED: status.FAILED_PRECONDITION,
  COMPACTED: status.OUT_OF_RANGE,
  UNAUTHENTICATED: status.UNAUTHENTICATED,
  PERMISSION_DENIED: status.PERMISSION_DENIED,
  NO_LEADER: status.UNAVAILABLE,
  NOT_LEADER: status.UNAVAILABLE,
  UNAVAILABLE: status.UNAVAILABLE,
  OUTCOME_UNKNOWN: status.UNKNOWN,
  DEADLINE_EXCEEDED: status.DEADLINE_EXCEEDED,
  CANCELLED: status.CANCELLED,
  DECLINED: status.CANCELLED,
  UNHEALTHY: status.UNAVAILABLE,
  RESOURCE_EXHAUSTED: status.RESOURCE_EXHAUSTED,
  UNIMPLEMENTED: status.UNIMPLEMENTED,
  FILE_PERMISSION: status.INTERNAL,
  DISK: status.INTERNAL,
  CORRUPT: status.DATA_LOSS,
  INTERNAL: status.INTERNAL,
};

/**
 * Converts an error to a gRPC status. Anything other than a MokvError is a bug, and its details are hidden from
 * clients.
 */
export function toCallStatus(error: unknown): CallStatus {
  const known =
    error instanceof MokvError ? error : new MokvError('INTERNAL', 'internal error, see the log');
  const code = statusByErrorCode[known.code];
  const facts = {
    ...known.metadata,
    ...(known.hint === undefined ? {} : { [statusDetails.hintField]: known.hint }),
  };
  const info = google.rpc.ErrorInfo.encode({
    reason: known.code,
    domain: statusDetails.domain,
    metadata: facts,
  }).finish();
  const details = google.rpc.Status.encode({
    code,
    message: known.message,
    details: [{ type_url: statusDetails.errorInfoUrl, value: info }],
  }).finish();
  const trailers = [[statusDetails.key, Buffer.from(details).toString('base64')]] as const;
  return { code, details: known.message, trailers };
}

/** Converts a gRPC status back to the original error. */
export function errorFromCallStatus({ code, details, trailers = [] }: CallStatus): MokvError {
  const metadata = {
    get: (key: string) =>
      trailers.flatMap(([name, value]) => (name === key ? [Buffer.from(value, 'base64')] : [])),
  };
  return errorFromStatus(Object.assign(new Error(details), { code, details, metadata }));
}

/** Converts an error to a per-operation failure, with the same fields that a standalone call would return. */
export function toFailure({ code, message, hint = '', metadata }: MokvError): mokv.v1.IFailure {
  return { code, message, hint, metadata: { ...metadata } };
}
