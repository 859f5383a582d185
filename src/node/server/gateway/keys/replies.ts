import { errorFromCallStatus } from '../../../../api/error-status.ts';
import type { api } from '../../../../api/gen/messages.js';
import type { Method } from '../../../../api/services.ts';
import type { ErrorCode, MokvError } from '../../../../shared/errors.ts';
import { keyFields, metaFields, valueFields } from '../../../../shared/keys/key-json.ts';
import { limits } from '../../../../shared/keys/size-limits.ts';
import { jsonText } from '../../../../shared/text/quoted.ts';
import type { HttpBinding, Reply } from '../http-call.ts';

/**
 * Stored values are untrusted. These headers stop browsers from executing them, other sites from loading them, and
 * caches from storing them.
 */
const securityHeaders = {
  'cache-control': 'no-store',
  'content-security-policy': "sandbox; default-src 'none'; frame-ancestors 'none'",
  'cross-origin-resource-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
} as const;

/**
 * Maps error codes to HTTP statuses. Only 500 and 504 mean that a write may have been applied, as they do when a proxy
 * returns them.
 */
const statusByCode: Partial<Record<ErrorCode, number>> = {
  INVALID_ARGUMENT: 400,
  UNAUTHENTICATED: 401,
  PERMISSION_DENIED: 403,
  NOT_FOUND: 404,
  COMPACTED: 410,
  CONDITION_FAILED: 412,
  ALREADY_EXISTS: 422,
  RESOURCE_EXHAUSTED: 429,
  UNIMPLEMENTED: 501,
  NO_LEADER: 503,
  NOT_LEADER: 503,
  UNAVAILABLE: 503,
  DEADLINE_EXCEEDED: 503,
  OUTCOME_UNKNOWN: 504,
};

const statusByReason: Readonly<Record<string, number>> = {
  'no-body': 411,
  'too-large': 413,
  encoding: 415,
  'store-full': 507,
  quota: 507,
};

const headersByStatus: Readonly<Record<number, Reply['headers']>> = {
  401: { 'www-authenticate': 'Bearer realm="mokv"' },
  429: { 'retry-after': '1' },
  503: { 'retry-after': '1' },
};

/** Binds one HTTP request to a mokv API method. */
export function createBinding<Request, Response>(
  method: Method<Request, unknown, never, Response>,
  toRequest: (body: Buffer) => Request,
  toReply: (response: Response) => Reply,
  toErrorReply: (error: MokvError) => Reply | undefined = errorReply,
): HttpBinding {
  return {
    method: method.path,
    responseStream: method.responseStream,
    splitBody: (body) => body.raw(limits.valueBytesMax),
    toRequest: (body) => method.requestSerialize(toRequest(body)),
    toReply: (message) => toReply(method.responseDeserialize(message)),
    toFailureReply: (failure) => toErrorReply(errorFromCallStatus(failure)),
  };
}

/** Tells the client that its permissions cover only part of a listed or watched range. */
export function restrictionHeader(isRestricted: boolean | null | undefined): Reply['headers'] {
  return isRestricted ? { 'mokv-restricted': 'true' } : {};
}

export function reply(status: number, headers: Reply['headers'], body: Reply['body'] = []): Reply {
  return { status, headers: { ...headers, ...securityHeaders }, body };
}

export function errorReply(error: MokvError): Reply {
  const { reason = '', revision } = error.metadata;
  const status = statusByReason[reason] ?? statusByCode[error.code] ?? 500;
  const headers = {
    'content-type': 'application/json',
    ...headersByStatus[status],
    ...(revision && { 'mokv-revision': revision }),
  };
  return reply(status, headers, [`${errorJson(error)}\n`]);
}

export function errorJson({ code, message, hint }: MokvError): string {
  return jsonText({ error: { code, message, hint } });
}

export function itemFields(item: api.IItem, keysOnly: boolean): object {
  return {
    ...keyFields(item),
    ...(!keysOnly && valueFields(item.value ?? Buffer.alloc(0))),
    ...metaFields(item),
  };
}
