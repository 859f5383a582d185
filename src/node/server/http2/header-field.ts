/** The server's classification of a request header. */
export type FieldKind =
  | 'method'
  | 'scheme'
  | 'authority'
  | 'path'
  | 'contentType'
  | 'contentLength'
  | 'timeout'
  | 'encoding'
  | 'clusterId'
  | 'forwardClusterId'
  | 'requiresLeader'
  | 'monitoring'
  | 'token'
  | 'tokenInfo'
  | 'userAgent'
  | 'plain'
  | 'other'
  | 'malformed';

/** A header field and its kind. The kind is cached on the field, because most fields are reused across requests. */
export interface HeaderField {
  readonly name: string;
  readonly value: string;
  readonly kind: FieldKind;
  /** The size counted against the header list and dynamic table limits (RFC 7541 §4.1). */
  readonly sizeBytes: number;
}

/** Headers used only by non-gRPC requests. */
const plainHeaders = [
  'accept',
  'cache-control',
  'content-encoding',
  'content-range',
  'expect',
  'idempotency-key',
  'if-match',
  'if-none-match',
  'last-event-id',
  'origin',
  'sec-fetch-site',
] as const;

export type PlainHeaders = {
  readonly [Name in (typeof plainHeaders)[number]]?: string | undefined;
};

const kinds: ReadonlyMap<string, FieldKind> = new Map<string, FieldKind>([
  [':method', 'method'],
  [':scheme', 'scheme'],
  [':authority', 'authority'],
  [':path', 'path'],
  ['content-type', 'contentType'],
  ['content-length', 'contentLength'],
  ['grpc-timeout', 'timeout'],
  ['grpc-encoding', 'encoding'],
  ['mokv-cluster-id', 'clusterId'],
  ['mokv-forward-cluster-id', 'forwardClusterId'],
  ['hasleader', 'requiresLeader'],
  ['grpc-metadata-hasleader', 'requiresLeader'],
  ['mokv-monitoring', 'monitoring'],
  ['mokv-token-info', 'tokenInfo'],
  ['user-agent', 'userAgent'],
  ['authorization', 'token'],
  // etcd clients send their token in one of these two headers.
  ['token', 'token'],
  ['grpc-metadata-token', 'token'],
  ...plainHeaders.map((name) => [name, 'plain'] as const),
  // Connection-specific HTTP/1 headers, which HTTP/2 forbids (RFC 9113 §8.2.2).
  ['connection', 'malformed'],
  ['keep-alive', 'malformed'],
  ['proxy-connection', 'malformed'],
  ['transfer-encoding', 'malformed'],
  ['upgrade', 'malformed'],
]);

const fieldOverheadBytes = 32;

/** Matches a valid header name: a lowercase token (RFC 9110 §5.6.2, RFC 9113 §8.2.1). */
const fieldName = /^[!#$%&'*+\-.^_`|~0-9a-z]+$/;

/**
 * Characters forbidden in header values (RFC 9113 §8.2.1). The RFC also forbids leading and trailing whitespace, but we
 * allow it because gRPC clients send it in metadata (gRPC over HTTP2, "ASCII-Value").
 */
const badValue = /[\0\r\n]/;

export function headerField(name: string, value: string): HeaderField {
  return {
    name,
    value,
    kind: classifyField(name, value),
    sizeBytes: name.length + value.length + fieldOverheadBytes,
  };
}

function classifyField(name: string, value: string): FieldKind {
  if (badValue.test(value)) return 'malformed';
  if (name === 'te') return value === 'trailers' ? 'other' : 'malformed';
  return kinds.get(name) ?? (fieldName.test(name) ? 'other' : 'malformed');
}

/** The HPACK static table (RFC 7541 appendix A). HPACK indexes are 1-based, unlike this array. */
export const staticTable: readonly HeaderField[] = [
  headerField(':authority', ''),
  headerField(':method', 'GET'),
  headerField(':method', 'POST'),
  headerField(':path', '/'),
  headerField(':path', '/index.html'),
  headerField(':scheme', 'http'),
  headerField(':scheme', 'https'),
  ...['200', '204', '206', '304', '400', '404', '500'].map((value) =>
    headerField(':status', value),
  ),
  headerField('accept-charset', ''),
  headerField('accept-encoding', 'gzip, deflate'),
  ...[
    'accept-language',
    'accept-ranges',
    'accept',
    'access-control-allow-origin',
    'age',
    'allow',
    'authorization',
    'cache-control',
    'content-disposition',
    'content-encoding',
    'content-language',
    'content-length',
    'content-location',
    'content-range',
    'content-type',
    'cookie',
    'date',
    'etag',
    'expect',
    'expires',
    'from',
    'host',
    'if-match',
    'if-modified-since',
    'if-none-match',
    'if-range',
    'if-unmodified-since',
    'last-modified',
    'link',
    'location',
    'max-forwards',
    'proxy-authenticate',
    'proxy-authorization',
    'range',
    'referer',
    'refresh',
    'retry-after',
    'server',
    'set-cookie',
    'strict-transport-security',
    'transfer-encoding',
    'user-agent',
    'vary',
    'via',
    'www-authenticate',
  ].map((name) => headerField(name, '')),
];
