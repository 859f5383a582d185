import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  decodeConfiguration,
  encodeConfiguration,
} from '../../src/node/raft/membership/configuration.ts';
import type { RaftMessage, RaftRequest } from '../../src/node/raft/messages.ts';
import {
  type DecodedRequest,
  decodeRequest,
  encodeRequest,
} from '../../src/node/replica/transport/request-codec.ts';
import {
  decodeResponse,
  encodeErrorResponse,
  encodeFailedInstall,
  encodeResponse,
} from '../../src/node/replica/transport/response-codec.ts';
import { RequestParser, ResponseParser } from '../../src/node/replica/transport/rpc-parser.ts';
import * as records from '../../src/node/replica/transport/rpc-records.ts';
import { type Codec, decode, decodePrefix, encode, text } from '../../src/shared/msgpack/codec.ts';

interface Vector {
  readonly name: string;
  readonly lib: string;
  readonly direction: 'request' | 'response' | 'blob';
  readonly hex: string;
  readonly decoded: unknown;
}

const vectors: readonly Vector[] = JSON.parse(
  readFileSync(new URL('vectors/raft-vectors.json', import.meta.url), 'utf8'),
);
const ofVersion = (version: string, direction: Vector['direction']) =>
  vectors.filter((vector) => vector.lib.startsWith(version) && vector.direction === direction);
const named = (name: string, direction: Vector['direction']): Vector => {
  const found = ofVersion('raft-1.7', direction).find((vector) => vector.name === name);
  if (found === undefined) throw new Error(`no vector ${name}`);
  return found;
};

const receiver = { rpcId: 1, id: 'node-2', address: '10.0.0.2:8300' };

/** Decodes a vector's requests, each with the raw body that follows it. */
function requestsOf(bytes: Buffer): { readonly decoded: DecodedRequest; readonly body: Buffer }[] {
  const parser = new RequestParser();
  parser.push(bytes);
  const requests = [];
  for (let frame = parser.next(); frame !== undefined; frame = parser.next()) {
    const decoded = decodeRequest(frame, receiver);
    requests.push({ decoded, body: parser.takeRaw(decoded.bodyBytes) });
  }
  expect(parser.isInsideRequest).toBe(false);
  return requests;
}

function messagesOf(bytes: Buffer): RaftRequest[] {
  return requestsOf(bytes).map(({ decoded }) => {
    if (decoded.type === 'refused') throw new Error(decoded.reason);
    return decoded.message;
  });
}

function reencodedRequests(bytes: Buffer): Buffer {
  return Buffer.concat(
    requestsOf(bytes).flatMap(({ decoded, body }) => {
      if (decoded.type === 'refused') throw new Error(decoded.reason);
      return [encodeRequest(decoded.message, decoded.bodyBytes), body];
    }),
  );
}

function responseFrames(bytes: Buffer): Buffer[] {
  const parser = new ResponseParser();
  parser.push(bytes);
  const frames = [];
  for (let frame = parser.next(); frame !== undefined; frame = parser.next()) frames.push(frame);
  return frames;
}

/** Returns a request from node-1 to node-2 that matches the named response vector. */
function requestFor(name: string): RaftRequest {
  const twin = ['append_entries', 'request_vote', 'request_pre_vote', 'timeout_now'].find((kind) =>
    name.startsWith(`${kind}/`),
  );
  const examples = {
    append_entries: 'append_entries/heartbeat',
    request_vote: 'request_vote/plain_granted',
    request_pre_vote: 'request_pre_vote/granted',
    timeout_now: 'timeout_now/plain',
  } as const;
  const example =
    twin === undefined ? 'install_snapshot/40_bytes' : examples[twin as keyof typeof examples];
  const [request] = messagesOf(Buffer.from(named(example, 'request').hex, 'hex'));
  if (request === undefined) throw new Error(`no request for ${name}`);
  return request;
}

/** Vectors from Go codec tests that are invalid in a real cluster, and the errors that mokv rejects them with. */
const refusedRequests: Readonly<Record<string, string>> = {
  'append_entries/binary_data_70000': 'integer exceeds 2^53',
  'append_entries/uint64_max': 'integer exceeds 2^53',
  'append_entries/data_length_edges': 'entry 2 with an empty command',
  'install_snapshot/size_200':
    'a snapshot with invalid metadata (index 200, term 300, configuration index 40000)',
  'install_snapshot/size_300':
    'a snapshot with invalid metadata (index 200, term 300, configuration index 40000)',
  'install_snapshot/size_70000':
    'a snapshot with invalid metadata (index 200, term 300, configuration index 40000)',
};

/** Requests that mokv accepts but encodes differently, and why. */
const rewrittenRequests: Readonly<Record<string, string>> = {
  'append_entries/binary_data_200': 'mokv never sends a commit index beyond the last entry',
  'append_entries/binary_data_300': 'mokv never sends a commit index beyond the last entry',
  'append_entries/error_nil_body': 'protocol version 1',
  'append_entries/new_time_format': 'timestamps in a format that requires 1.6 or later',
  'install_snapshot/40_bytes': 'a staging server becomes a non-voter',
  'install_snapshot/zero_bytes_error': 'a staging server, and no Peers',
};

describe('hashicorp/raft 1.7.3 requests', () => {
  const requests = ofVersion('raft-1.7', 'request');

  it.each(requests.filter(({ name }) => !(name in refusedRequests || name in rewrittenRequests)))(
    '$name round-trips byte for byte',
    ({ hex }) => {
      expect(reencodedRequests(Buffer.from(hex, 'hex')).toString('hex')).toBe(hex);
    },
  );

  it.each(requests.filter(({ name }) => name in refusedRequests))('$name is rejected', (vector) => {
    const decoding = () => requestsOf(Buffer.from(vector.hex, 'hex'));
    expect(decoding).toThrow(refusedRequests[vector.name]);
  });

  it("accepts but never sends a commit index beyond the request's last entry", () => {
    for (const name of ['append_entries/binary_data_200', 'append_entries/binary_data_300']) {
      const bytes = Buffer.from(named(name, 'request').hex, 'hex');
      expect(messagesOf(bytes)).toHaveLength(1);
      expect(() => reencodedRequests(bytes)).toThrow(
        "the commit index must not exceed the request's last entry",
      );
    }
  });

  it('accepts a heartbeat with any protocol version', () => {
    const { hex } = named('append_entries/error_nil_body', 'request');
    expect(messagesOf(Buffer.from(hex, 'hex'))).toMatchObject([{ heartbeat: true, term: 7 }]);
  });

  it('converts timestamps from the new format to the old one', () => {
    const { hex } = named('append_entries/new_time_format', 'request');
    const [message] = messagesOf(Buffer.from(hex, 'hex'));
    const times = message?.type === 'appendEntries' ? message.entries.map((e) => e.appendedAt) : [];
    expect(times.map((time) => Buffer.from(time).toString('hex'))).toEqual([
      '',
      '010000000eddf252702f075f79ffff',
      '010000000eddf2527000000000ffff',
      '010000000e64c1ff8000000005ffff',
    ]);
  });

  it('converts a staging server to a non-voter and always populates Peers', () => {
    const nonvoter = (hex: string) => hex.replace('5375666672616765' + '02', '537566667261676501');
    const { hex } = named('install_snapshot/40_bytes', 'request');
    expect(reencodedRequests(Buffer.from(hex, 'hex')).toString('hex')).toBe(nonvoter(hex));
    const empty = named('install_snapshot/zero_bytes_error', 'request').hex;
    const peers = Buffer.from('\x92\xad10.0.0.1:8300\xad10.0.0.2:8300', 'latin1').toString('hex');
    expect(reencodedRequests(Buffer.from(empty, 'hex')).toString('hex')).toBe(
      nonvoter(empty).replace('a55065657273c0', `a55065657273bd${peers}`),
    );
  });
});

describe('hashicorp/raft 1.7.3 maps, without semantic validation', () => {
  const recordOf: Readonly<Record<number, Codec<unknown>>> = {
    0: records.appendEntriesRecord,
    1: records.requestVoteRecord,
    2: records.installSnapshotRecord,
    3: records.timeoutNowRecord,
    4: records.preVoteRecord,
  };
  const beyond = ['append_entries/binary_data_70000', 'append_entries/uint64_max'];

  it.each(ofVersion('raft-1.7', 'request').filter(({ name }) => !beyond.includes(name)))(
    '$name round-trips byte for byte',
    ({ name, hex }) => {
      const parser = new RequestParser();
      parser.push(Buffer.from(hex, 'hex'));
      const frame = parser.next() ?? Buffer.alloc(0);
      const record = recordOf[frame[0] ?? -1];
      if (record === undefined) throw new Error('no record');
      const again = encode(record, decode(record, frame.subarray(1))).toString('hex');
      const original = frame.subarray(1).toString('hex');
      // Go encodes nil and empty byte slices differently. Like Go's own readers, mokv treats them as equivalent.
      const expected =
        name === 'append_entries/data_length_edges'
          ? original.replace(
              'a444617461a0aa457874656e73696f6e73a0',
              'a444617461c0aa457874656e73696f6e73c0',
            )
          : original;
      expect(again).toBe(expected);
    },
  );
});

describe('hashicorp/raft 1.7.3 responses', () => {
  const responses = ofVersion('raft-1.7', 'response');
  const isError = ({ name }: Vector) => name.includes('error');
  const isHeaderless = ({ name }: Vector) =>
    name.startsWith('install_snapshot/') || name === 'timeout_now/real_node_answer';
  const reencoded = ({ name, hex }: Vector): string =>
    responseFrames(Buffer.from(hex, 'hex'))
      .map((frame) => {
        const decoded = decodeResponse(frame, requestFor(name));
        if (decoded.type === 'failed') throw new Error(decoded.reason);
        return encodeResponse(decoded.message).toString('hex');
      })
      .join('');

  it.each(
    responses.filter(
      (vector) =>
        !isError(vector) && !isHeaderless(vector) && vector.name !== 'append_entries/uint64_max',
    ),
  )('$name round-trips byte for byte', (vector) => {
    expect(reencoded(vector)).toBe(vector.hex);
  });

  it.each(responses.filter((vector) => isHeaderless(vector) && !isError(vector)))(
    '$name gets a header, which Go leaves empty',
    (vector) => {
      expect(reencoded(vector)).toBe(
        vector.hex
          .replace('a441646472c0', 'a441646472ad31302e302e302e323a38333030')
          .replace('a24944c0', 'a24944a66e6f64652d32')
          .replace('af50726f746f636f6c56657273696f6e00', 'af50726f746f636f6c56657273696f6e03'),
      );
    },
  );

  it('rejects an integer above 2^53-1', () => {
    expect(() => reencoded(named('append_entries/uint64_max', 'response'))).toThrow('exceeds 2^53');
  });

  it.each(responses.filter(isError))(
    "$name decodes to a failure with Go's error message",
    (vector) => {
      const [frame] = responseFrames(Buffer.from(vector.hex, 'hex'));
      const reason = decodePrefix(text, Buffer.from(vector.hex, 'hex')).value;
      expect(decodeResponse(frame ?? Buffer.alloc(0), requestFor(vector.name))).toEqual({
        type: 'failed',
        reason,
      });
    },
  );

  it('encodes errors as Go does', () => {
    const version = 'operation not supported with current protocol version';
    expect(encodeErrorResponse(version).toString('hex')).toBe(
      named('append_entries/error_nil_body', 'response').hex,
    );
    expect(encodeFailedInstall(8, 'short read').toString('hex')).toBe(
      named('install_snapshot/zero_bytes_error', 'response').hex,
    );
  });

  it("rejects a response with another node's ID", () => {
    const request = { ...requestFor('timeout_now/plain'), to: 'node-9' };
    const { hex } = named('timeout_now/plain', 'response');
    expect(() => decodeResponse(Buffer.from(hex, 'hex'), request)).toThrow(
      'a response with ID "node-2" from the address of node-9',
    );
  });
});

describe('hashicorp/raft 1.1.2 messages, which have fewer fields', () => {
  const withoutNews = (message: RaftMessage) => ({
    ...message,
    from: '',
    ...('fromAddress' in message && message.type === 'timeoutNow' ? { fromAddress: '' } : {}),
    ...(message.type === 'appendEntries'
      ? { entries: message.entries.map((entry) => ({ ...entry, appendedAt: new Uint8Array(0) })) }
      : {}),
  });

  it.each(
    ofVersion('raft-1.1', 'request').filter(
      ({ name }) =>
        !(name in refusedRequests) &&
        !name.startsWith('real_node/') &&
        name !== 'append_entries/new_time_format',
    ),
  )('$name matches its 1.7.3 equivalent', ({ name, hex }) => {
    const twin = messagesOf(Buffer.from(named(name, 'request').hex, 'hex'));
    expect(messagesOf(Buffer.from(hex, 'hex'))).toEqual(twin.map(withoutNews));
  });

  it.each(ofVersion('raft-1.1', 'request').filter(({ name }) => name.startsWith('real_node/')))(
    '$name is accepted',
    ({ hex }) => {
      expect(messagesOf(Buffer.from(hex, 'hex'))).toMatchObject([{ from: '', to: 'node-2' }]);
    },
  );

  it.each(
    ofVersion('raft-1.1', 'response').filter(({ name }) => name !== 'append_entries/uint64_max'),
  )('response $name matches its 1.7.3 equivalent', ({ name, hex }) => {
    const decoded = (digits: string) =>
      responseFrames(Buffer.from(digits, 'hex')).map((frame) =>
        decodeResponse(frame, requestFor(name)),
      );
    expect(decoded(hex)).toEqual(decoded(named(name, 'response').hex));
  });
});

describe('configurations', () => {
  it.each(vectors.filter(({ direction }) => direction === 'blob'))('$lib $name', (vector) => {
    const again = () =>
      Buffer.from(encodeConfiguration(decodeConfiguration(Buffer.from(vector.hex, 'hex'))));
    if (vector.name === 'configuration/empty') expect(again).toThrow('malformed configuration');
    // The last server in this vector is staging, which mokv encodes as a non-voter.
    else expect(again().toString('hex')).toBe(vector.hex.replace(/02$/, '01'));
  });
});
