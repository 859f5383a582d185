import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { AppendEntries, RaftMessage } from '../../src/node/raft/messages.ts';
import { decodeRequest } from '../../src/node/replica/transport/request-codec.ts';
import { decodeResponse } from '../../src/node/replica/transport/response-codec.ts';
import { RequestParser, ResponseParser } from '../../src/node/replica/transport/rpc-parser.ts';
import { MokvError } from '../../src/shared/errors.ts';

interface Acceptance {
  readonly case: string;
  readonly hex: string;
  readonly 'raft-1.7.3': { readonly result: string };
}

const cases: readonly Acceptance[] = JSON.parse(
  readFileSync(new URL('vectors/raft-acceptance.json', import.meta.url), 'utf8'),
);

const receiver = { rpcId: 1, id: 'node-2', address: '10.0.0.2:8300' };

type Verdict = 'accepted' | 'answered with an error' | 'closed' | 'waiting';

/**
 * Cases where mokv differs from the hashicorp/raft 1.7.3 decoder, and why. The cases test decoding only, so many are
 * requests that a Go node would never send. mokv also validates the decoded request.
 */
const otherwise: Readonly<Record<string, readonly [Verdict, string]>> = {
  ...all('closed', 'the sender address is missing', [
    '(b) missing fields: only Term',
    '(b) missing fields: empty map',
    '(g) map16 header',
    '(g) map32 header',
    '(g) lower-case key names',
    '(g) nested RPCHeader map instead of inlined',
    '(j) heartbeat with Leader empty raw',
  ]),
  ...all('closed', 'Go never encodes a request as nil or an array', [
    '(b) nil instead of request map',
    '(g) struct as array (positional)',
  ]),
  ...all('closed', 'a command without a type byte would crash a Go state machine', [
    '(b) entry with only Index,Term',
    '(d) []byte as nil',
    '(d) []byte as empty raw',
  ]),
  ...all('closed', 'Go never writes ext types or duplicate fields, so they indicate an attack', [
    '(c) unknown extra field with ext8',
    '(c) unknown extra field with fixext4',
    '(c) AppendedAt timestamp ext fixext4/-1 in entry',
    '(c) AppendedAt timestamp ext fixext8/-1 in entry',
    '(g) duplicate key, last wins?',
  ]),
  ...all('closed', 'term 0', [
    '(e) uint64 Term as nil',
    '(e) int ProtocolVersion as uint8',
    '(e) int ProtocolVersion as uint64',
    '(e) int ProtocolVersion as int8',
    '(e) int ProtocolVersion as int64',
    '(e) int ProtocolVersion as nil',
  ]),
  ...all('closed', 'non-consecutive entries crashed a Go process', [
    '(d) []byte values as bin8',
    '(g) Entries with nil element',
  ]),
  ...all('closed', 'a configuration without voters crashed a Go process', [
    '(k) install snapshot, Size uint32, bytes follow',
    '(k) install snapshot then another request on the same connection',
  ]),
  ...all('answered with an error', 'decodes, but has no protocol version', [
    '(d) map keys as str8',
    '(d) map keys as str16',
    '(d) map keys as bin8',
    '(e) uint64 Term as uint8',
    '(e) uint64 Term as uint16',
    '(e) uint64 Term as uint32',
    '(e) uint64 Term as uint64',
    '(e) uint64 Term as int8',
    '(e) uint64 Term as int16',
    '(e) uint64 Term as int32',
    '(e) uint64 Term as int64',
    '(f) bool as true',
    '(f) bool as fixint 1',
    '(f) bool as nil',
  ]),
  ...all('accepted', 'the timestamp is informational, so its encoding does not matter', [
    '(c) AppendedAt bin8 15 bytes in entry',
    '(c) AppendedAt raw16 header (da 00 0f) 15 bytes in entry',
    '(c) AppendedAt empty raw a0 in entry',
  ]),
  ...all('waiting', 'the request is incomplete', ['(i) truncated request']),
};

function all(verdict: Verdict, why: string, names: readonly string[]) {
  return Object.fromEntries(names.map((name) => [name, [verdict, why] as const]));
}

function verdictOf(hex: string): Verdict {
  const parser = new RequestParser();
  try {
    parser.push(Buffer.from(hex, 'hex'));
    const frame = parser.next();
    if (frame === undefined) return 'waiting';
    const { type } = decodeRequest(frame, receiver);
    return type === 'accepted' ? 'accepted' : 'answered with an error';
  } catch (error) {
    if (error instanceof MokvError) return 'closed';
    throw error;
  }
}

describe('request encodings tested against the Go decoders', () => {
  const requests = cases.filter((entry) => !entry.case.startsWith('client:'));

  it.each(requests)('$case', (entry) => {
    const ofGo = entry['raft-1.7.3'].result === 'accepted' ? 'accepted' : 'closed';
    const [expected] = otherwise[entry.case] ?? [ofGo];
    // Long cases are truncated in the vector file, but the first request is always complete.
    expect(verdictOf(entry.hex.replace('...', ''))).toBe(expected);
  });

  it('decodes every encoding of a request to the same value', () => {
    const baseline = requests.find((entry) => entry.case === 'baseline')?.hex ?? '';
    const forms = [
      '(a) keys in reverse order',
      '(c) unknown extra field inside entry',
      '(c) AppendedAt nil in entry',
      '(g) Entries array16 header',
      '(g) Entries array32 header',
    ];
    for (const entry of requests.filter((candidate) => forms.includes(candidate.case))) {
      expect(messageOf(entry.hex)).toEqual(messageOf(baseline));
    }
    expect(messageOf(baseline)).toMatchObject({
      type: 'appendEntries',
      term: 7,
      fromAddress: '10.0.0.1:8300',
      prevLogIndex: 12,
      prevLogTerm: 6,
      leaderCommit: 11,
      heartbeat: false,
      entries: [{ index: 13, term: 7, type: 0, data: Buffer.from('abc') }],
    });
  });

  it('decodes the same entry bytes from every string encoding', () => {
    const forms = requests.filter((entry) => /as (bin16|bin32|str8|str16|str32)/.test(entry.case));
    const data = forms
      .filter((entry) => entry.case.includes('[]byte'))
      .map((entry) => messageOf(entry.hex))
      .map((message) => (message.type === 'appendEntries' ? message.entries[0]?.data : undefined));
    expect(data).toEqual(Array(5).fill(Buffer.from('80ff00', 'hex')));
  });
});

function messageOf(hex: string): RaftMessage {
  const decoded = decodeRequest(Buffer.from(hex, 'hex'), receiver);
  if (decoded.type === 'refused') throw new Error(decoded.reason);
  return decoded.message;
}

describe('response encodings tested against the Go clients', () => {
  const request = { ...messageOf(cases[0]?.hex ?? ''), type: 'appendEntries' } as AppendEntries;
  const answered = (fields: object) => ({
    type: 'answered',
    message: expect.objectContaining(fields),
  });
  const zero = { term: 0, lastLogIndex: 0, success: false, noRetryBackoff: false };
  const full = { term: 7, lastLogIndex: 12, success: true, noRetryBackoff: false };

  it.each([
    ['client: baseline', answered(full)],
    ['client: error nil (c0) instead of empty string', answered(full)],
    ['client: error as str8', answered(full)],
    ['client: error as bin8', { type: 'failed', reason: 'boom' }],
    ['client: error text with percent sign', { type: 'failed', reason: '100%d bad' }],
    ['client: body reversed keys + unknown', answered({ ...zero, term: 7, success: true })],
    // Missing fields default to false or zero, regardless of the previous response.
    [
      'client: body missing fields, response object reused by caller (stale)',
      answered({ ...zero, term: 7 }),
    ],
    ['client: body empty map, response object reused (stale)', answered(zero)],
    ['client: body nil, response object reused (stale)', { type: 'failed', reason: 'oops' }],
    ['client: body nil, no error', answered(zero)],
    ['client: success as nil, response object reused (stale)', answered(zero)],
    ['client: error only, no body', 'waiting'],
    ['client: body as array', 'closed'],
  ] as const)('%s', (name, expected) => {
    const parser = new ResponseParser();
    parser.push(Buffer.from(cases.find((entry) => entry.case === name)?.hex ?? '', 'hex'));
    const frame = parser.next();
    if (expected === 'waiting') expect(frame).toBeUndefined();
    else if (expected === 'closed') {
      expect(() => decodeResponse(frame ?? Buffer.alloc(0), request)).toThrow(
        'expected map header',
      );
    } else expect(decodeResponse(frame ?? Buffer.alloc(0), request)).toEqual(expected);
  });

  it('covers every client case in the vector file', () => {
    expect(cases.filter((entry) => entry.case.startsWith('client:'))).toHaveLength(13);
  });
});
