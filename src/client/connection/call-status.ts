import type { IncomingHttpHeaders } from 'node:http2';
import { type GrpcStatusError, statusCodes } from '../../api/status.ts';

/** The origin of a call failure. */
type Source =
  | 'server'
  /** The caller canceled the call, or its deadline expired. */
  | 'caller'
  | 'connection'
  /** The server did not process the request: HTTP/2 refused the stream (RFC 9113 §8.7), or a proxy cut it off. */
  | 'refusal';

/** The error for a call that finished with a non-OK status. */
export class FailedCall extends Error implements GrpcStatusError {
  override readonly name = 'FailedCall';
  readonly code: number;
  readonly source: Source;
  readonly #headers: IncomingHttpHeaders;

  constructor(
    code: number,
    details: string,
    source: Source,
    /** The headers or trailers that carried the status. */
    headers: IncomingHttpHeaders = {},
  ) {
    super(details);
    this.code = code;
    this.source = source;
    this.#headers = headers;
  }

  get details(): string {
    return this.message;
  }

  get metadata(): GrpcStatusError['metadata'] {
    return { get: (key) => parseHeaderValues(this.#headers[key], key) };
  }
}

/** Shared, because every stream ends this way, and capturing a stack costs as much as a call. */
export const cancelledError = new FailedCall(statusCodes.CANCELLED, 'interrupted', 'caller');

export function deadlineError(): FailedCall {
  return new FailedCall(statusCodes.DEADLINE_EXCEEDED, 'no response before the deadline', 'caller');
}

export function stalledError(ms: number): FailedCall {
  return new FailedCall(statusCodes.DEADLINE_EXCEEDED, `no response for ${ms / 1000} s`, 'caller');
}

export function connectionLostError(details = 'the connection was lost'): FailedCall {
  return new FailedCall(statusCodes.UNAVAILABLE, details, 'connection');
}

export function refusedStreamError(): FailedCall {
  return new FailedCall(statusCodes.UNAVAILABLE, 'the server did not accept the call', 'refusal');
}

export function malformedResponse(reason: string): FailedCall {
  return new FailedCall(statusCodes.INTERNAL, `malformed response: ${reason}`, 'server');
}

function parseHeaderValues(
  value: string | readonly string[] | undefined,
  key: string,
): (string | Buffer)[] {
  if (value === undefined) return [];
  const values = typeof value === 'string' ? [value] : value;
  if (!key.endsWith('-bin')) return [...values];
  // Node.js joins repeated headers with commas.
  const encoded = values.flatMap((joined) => joined.split(','));
  return encoded.map((text) => Buffer.from(text, 'base64'));
}

/** Parses the gRPC status from response headers or trailers. Returns undefined if there is none. */
export function parseStatusHeaders(headers: IncomingHttpHeaders): 'OK' | FailedCall | undefined {
  const { 'grpc-status': status, 'grpc-message': message } = headers;
  if (typeof status !== 'string') return undefined;
  const code = /^\d+$/.test(status) ? Number(status) : statusCodes.UNKNOWN;
  if (code === statusCodes.OK) return 'OK';
  return new FailedCall(
    code,
    percentDecode(typeof message === 'string' ? message : ''),
    'server',
    headers,
  );
}

interface InitialHeaders {
  readonly ':status'?: number | undefined;
  readonly 'content-type'?: string | undefined;
}

/** Returns an error if the initial headers do not belong to a gRPC response. */
export function nonGrpcError(headers: InitialHeaders): FailedCall | undefined {
  const { ':status': status = 0, 'content-type': type = 'nothing' } = headers;
  if (status === 413) {
    const details =
      "the request exceeds a proxy's size limit, such as nginx's client_max_body_size";
    return new FailedCall(statusCodes.RESOURCE_EXHAUSTED, details, 'refusal');
  }
  if (status !== 200) {
    return new FailedCall(
      httpStatusToCode(status),
      `the server responded with HTTP ${status}`,
      'server',
    );
  }
  if (type.startsWith('application/grpc')) return undefined;
  return new FailedCall(
    statusCodes.UNKNOWN,
    `the server responded with ${type} instead of gRPC`,
    'server',
  );
}

/** Maps an HTTP status to a gRPC code, per the gRPC spec (doc/http-grpc-status-mapping.md). */
function httpStatusToCode(status: number): number {
  switch (status) {
    case 400:
      return statusCodes.INTERNAL;
    case 401:
      return statusCodes.UNAUTHENTICATED;
    case 403:
      return statusCodes.PERMISSION_DENIED;
    case 404:
      return statusCodes.UNIMPLEMENTED;
    case 429:
    case 502:
    case 503:
    case 504:
      return statusCodes.UNAVAILABLE;
    default:
      return statusCodes.UNKNOWN;
  }
}

/** Percent-decodes a status message, leaving it unchanged if the encoding is invalid. */
function percentDecode(message: string): string {
  try {
    return decodeURIComponent(message);
  } catch {
    return message;
  }
}
