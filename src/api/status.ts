import { type ErrorCode, errorCodes, MokvError } from '../shared/errors.ts';
import { google, type mokv } from './gen/messages.js';
import { StrictReader } from './strict-reader.ts';

/** The status codes of gRPC. */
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

export function nameOfStatus(code: number): string {
  return statusNames.get(code) ?? `${code}`;
}

/** How a status of mokv carries an ErrorInfo in its metadata (google.rpc.Status, "richer error model"). */
export const statusDetails = {
  key: 'grpc-status-details-bin',
  domain: 'mokv',
  errorInfoUrl: 'type.googleapis.com/google.rpc.ErrorInfo',
  hintField: 'hint',
} as const;

/** A call that ended with an error, as grpc-js and the client of mokv give it. */
export interface EndedCall extends Error {
  readonly code: number;
  readonly details: string;
  readonly metadata: StatusMetadata;
}

interface StatusMetadata {
  get(key: string): readonly (string | Buffer)[];
}

/** The codes for statuses without such an ErrorInfo, which other programs send. */
const codeOfStatus: Partial<Record<number, ErrorCode>> = {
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

/** The error that a call ended with, as the server meant it. */
export function errorOfStatus(error: EndedCall): MokvError {
  const info = errorInfoOf(error.metadata);
  const { [statusDetails.hintField]: hint, ...metadata } = info?.metadata ?? {};
  const code = info?.code ?? codeOfStatus[error.code] ?? 'INTERNAL';
  return new MokvError(code, error.details, { hint, metadata, cause: error });
}

/** The error that the operation would have ended with in a call of its own. */
export function errorOfFailure({ code, message, hint, metadata }: mokv.v1.IFailure): MokvError {
  const known = errorCodes.find((candidate) => candidate === code) ?? 'INTERNAL';
  return new MokvError(known, message || 'the server gave no result', {
    hint: hint || undefined,
    metadata: metadata ?? {},
  });
}

/** Whether a server of mokv gave this status, and not the client itself or a proxy. */
export function isAnswerOfMokv(error: EndedCall): boolean {
  return errorInfoOf(error.metadata) !== undefined;
}

function errorInfoOf(metadata: StatusMetadata): Pick<MokvError, 'code' | 'metadata'> | undefined {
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
    // Another server may put anything here. Then the plain status counts.
    return undefined;
  }
}
