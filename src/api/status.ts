import { type ErrorCode, errorCodes, MokvError } from '../shared/errors.ts';
import { google, type mokv } from './gen/messages.js';
import { StrictReader } from './strict-reader.ts';

/** gRPC status codes. */
export const statusCodes = {
  OK: 0,
  CANCELLED: 1,
  UNKNOWN: 2,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  ALREADY_EXISTS: 6,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  OUT_OF_RANGE: 11,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  DATA_LOSS: 15,
  UNAUTHENTICATED: 16,
} as const;

const statusNames = new Map<number, string>(
  Object.entries(statusCodes).map(([name, code]) => [code, name]),
);

export function statusCodeName(code: number): string {
  return statusNames.get(code) ?? `${code}`;
}

/** Constants for encoding mokv errors as an ErrorInfo in the trailers (google.rpc.Status, "richer error model"). */
export const statusDetails = {
  key: 'grpc-status-details-bin',
  domain: 'mokv',
  errorInfoUrl: 'type.googleapis.com/google.rpc.ErrorInfo',
  hintField: 'hint',
} as const;

/** The error for a failed call, as produced by both grpc-js and the mokv client. */
export interface GrpcStatusError extends Error {
  readonly code: number;
  readonly details: string;
  readonly metadata: StatusMetadata;
}

interface StatusMetadata {
  get(key: string): readonly (string | Buffer)[];
}

/** Fallback mapping for statuses without a mokv ErrorInfo, such as those from proxies or other servers. */
const errorCodeByStatus: Partial<Record<number, ErrorCode>> = {
  [statusCodes.CANCELLED]: 'CANCELLED',
  [statusCodes.INVALID_ARGUMENT]: 'INVALID_ARGUMENT',
  [statusCodes.DEADLINE_EXCEEDED]: 'DEADLINE_EXCEEDED',
  [statusCodes.NOT_FOUND]: 'NOT_FOUND',
  [statusCodes.ALREADY_EXISTS]: 'ALREADY_EXISTS',
  [statusCodes.PERMISSION_DENIED]: 'PERMISSION_DENIED',
  [statusCodes.RESOURCE_EXHAUSTED]: 'RESOURCE_EXHAUSTED',
  [statusCodes.FAILED_PRECONDITION]: 'CONDITION_FAILED',
  [statusCodes.OUT_OF_RANGE]: 'COMPACTED',
  [statusCodes.UNIMPLEMENTED]: 'UNIMPLEMENTED',
  [statusCodes.UNAVAILABLE]: 'UNAVAILABLE',
  [statusCodes.DATA_LOSS]: 'CORRUPT',
  [statusCodes.UNAUTHENTICATED]: 'UNAUTHENTICATED',
};

/** Reconstructs the server's MokvError from a failed call. */
export function errorFromStatus(error: GrpcStatusError): MokvError {
  const info = decodeErrorInfo(error.metadata);
  const { [statusDetails.hintField]: hint, ...metadata } = info?.metadata ?? {};
  const code = info?.code ?? errorCodeByStatus[error.code] ?? 'INTERNAL';
  return new MokvError(code, error.details, { hint, metadata, cause: error });
}

/** Converts a batched operation's failure to the error that a standalone call would have thrown. */
export function errorFromFailure({ code, message, hint, metadata }: mokv.v1.IFailure): MokvError {
  const known = errorCodes.find((candidate) => candidate === code) ?? 'INTERNAL';
  return new MokvError(known, message || 'the server returned no result', {
    hint: hint || undefined,
    metadata: metadata ?? {},
  });
}

/** Whether the status came from a mokv server rather than from a proxy or the client itself. */
export function isFromMokvServer(error: GrpcStatusError): boolean {
  return decodeErrorInfo(error.metadata) !== undefined;
}

function decodeErrorInfo(
  metadata: StatusMetadata,
): Pick<MokvError, 'code' | 'metadata'> | undefined {
  const [bytes] = metadata.get(statusDetails.key);
  if (!Buffer.isBuffer(bytes)) return undefined;
  try {
    const { details } = google.rpc.Status.decode(StrictReader.over(bytes));
    const value = details.find((detail) => detail.type_url === statusDetails.errorInfoUrl)?.value;
    if (value === undefined || value === null) return undefined;
    const info = google.rpc.ErrorInfo.decode(StrictReader.over(Buffer.from(value)));
    const code = errorCodes.find((candidate) => candidate === info.reason);
    return info.domain === statusDetails.domain && code !== undefined
      ? { code, metadata: info.metadata }
      : undefined;
  } catch {
    // Other servers may put anything in this trailer, so fall back to the plain status.
    return undefined;
  }
}
