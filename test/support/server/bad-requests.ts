import { deflateSync, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { encodeMessageFrame } from '../../../src/api/message-frame.ts';
import { encodeHeaderBlock } from '../../../src/node/server/http2/hpack-encoder.ts';
import { flag, frameType } from '../../../src/node/server/http2/protocol.ts';
import { data, frame, greeting, number } from '../transport/http2-frames.ts';

// Generates almost-valid requests, which exercise the deeper parsers. Random bytes would fail the first check.

const word = fc.oneof(
  fc.constantFrom(
    '',
    '0',
    '1',
    '*',
    '"1", W/"2"',
    '1.YQ',
    '1.1.YQ',
    '1s',
    '9'.repeat(15),
    '%ff',
    '\xff',
    '__proto__',
  ),
  fc.string(),
);
const parameter = fc.oneof(
  fc.constantFrom('prefix', 'watch', 'once', 'stale'),
  fc
    .tuple(fc.constantFrom('after', 'page', 'limit', 'rev', 'ttl', 'note'), word)
    .map((pair) => pair.join('=')),
);
const line = fc.oneof(
  fc.constantFrom(
    'POST /v3/auth/authenticate',
    'POST /v3/auth/status',
    'POST /v3/kv/txn',
    'POST /v3/watch',
  ),
  fc.constantFrom(
    'POST /etcdserverpb.Auth/Authenticate',
    'POST /etcdserverpb.Auth/AuthStatus',
    'POST /api.KV/Set',
  ),
  fc
    .tuple(
      fc.constantFrom('GET /version?', 'GET /health?', 'GET /readyz/', 'CONNECT ', 'OPTIONS '),
      word,
    )
    .map((pair) => pair.join('')),
  fc
    .tuple(
      fc.constantFrom('GET', 'HEAD', 'PUT', 'DELETE'),
      word,
      fc.array(parameter, { maxLength: 3 }),
    )
    .map(([method, key, query]) => `${method} /v1/keys/${key}?${query.join('&')}`),
);
const header: fc.Arbitrary<readonly [string, string]> = fc.oneof(
  fc.constantFrom(
    ['expect', '100-continue'],
    ['grpc-timeout', '1n'],
    ['connection', 'upgrade'],
    ['upgrade', 'h2c'],
    ['connection', 'close'],
    ['x', 'x'.repeat(15_000)],
  ),
  fc.tuple(
    fc.constantFrom(
      'if-match',
      'if-none-match',
      'last-event-id',
      'idempotency-key',
      'content-length',
      'grpc-timeout',
      'mokv-cluster-id',
      'expect',
    ),
    word,
  ),
);
const field = fc.constantFrom(
  'name',
  'password',
  'compare',
  'success',
  'create_request',
  '__proto__',
);
const body = fc.oneof(
  fc.dictionary(field, fc.jsonValue()).map((json) => Buffer.from(JSON.stringify(json))),
  fc.uint8Array().map((bytes) => Buffer.from(bytes)),
  fc
    .tuple(fc.nat(16_000), fc.constantFrom('{"a":', '\x0b', '\n\x01a', ' '))
    .map(([size, text]) => Buffer.alloc(size, text)),
);
const requests = fc.array(
  fc.record({ line, headers: fc.array(header, { maxLength: 2 }), body, variant: fc.nat(3) }),
  { minLength: 1, maxLength: 20, size: 'max' },
);

export function badHttp1(token: string): fc.Arbitrary<Buffer[]> {
  return corrupted(
    requests.map((all) =>
      all.flatMap(({ line, headers, body, variant }) => {
        const lines = [
          `${line} HTTP/1.1`,
          'host: a',
          `authorization: ${token}`,
          ...headers.map((pair) => pair.join(': ')),
        ];
        const [framing, end] =
          variant === 0
            ? [`transfer-encoding: chunked\r\n\r\n${body.length.toString(16)}\r\n`, '\r\n0\r\n\r\n']
            : [`content-length: ${body.length}\r\n\r\n`, ''];
        return [
          Buffer.from([...lines, framing].join('\r\n'), 'latin1'),
          Buffer.concat([body, Buffer.from(end)]),
        ];
      }),
    ),
  );
}

export function badHttp2(token: string): fc.Arbitrary<Buffer[]> {
  const frames = requests.map((all) =>
    all.flatMap(({ line, headers, body, variant }, at) => {
      const [id, [method = '', path = '']] = [2 * at + 1, line.split(' ')];
      const isGrpc = /^\/\w+\./.test(path);
      const fields = {
        ':method': method,
        ':scheme': 'https',
        ':path': path,
        authorization: token,
        'content-type': isGrpc ? 'application/grpc' : 'text/plain',
        'grpc-encoding': variant === 0 ? 'gzip' : 'deflate',
      };
      const compress = [gzipSync, deflateSync][variant];
      const message = compress
        ? encodeMessageFrame(compress(body)).fill(1, 0, 1)
        : encodeMessageFrame(body);
      return [
        frame(
          frameType.headers,
          flag.endHeaders,
          id,
          encodeHeaderBlock([...Object.entries(fields), ...headers]),
        ),
        data(id, isGrpc ? message : body, flag.endStream),
        ...(variant === 3 ? [frame(frameType.rstStream, 0, id, number(8))] : []),
      ];
    }),
  );
  return corrupted(frames).map((pieces) => [greeting, ...pieces]);
}

/** Corrupts a few of the pieces by changing a byte or truncating them. */
function corrupted(whole: fc.Arbitrary<Buffer[]>): fc.Arbitrary<Buffer[]> {
  const faults = fc.array(fc.tuple(fc.nat(), fc.nat(), fc.option(fc.nat(255))), { maxLength: 3 });
  return fc.tuple(whole, faults).map(([pieces, all]) =>
    pieces.map((piece, index) => {
      const [, place, byte] = all.find(([which]) => which % pieces.length === index) ?? [];
      if (place === undefined || piece.length === 0) return piece;
      const at = place % piece.length;
      return typeof byte === 'number'
        ? Buffer.from(piece).fill(byte, at, at + 1)
        : piece.subarray(0, at);
    }),
  );
}
