import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  raftRequest,
  raftResponseTo,
} from '../../../../test/support/transport/arbitrary-raft-messages.ts';
import { type Entry, entryTypes, noBytes } from '../../raft/entry.ts';
import type { AppendEntries, InstallSnapshot } from '../../raft/messages.ts';
import { decodeRequest, encodeRequest } from './request-codec.ts';
import { decodeResponse, encodeResponse } from './response-codec.ts';

const envelope = {
  rpcId: 7,
  from: 'node-1',
  fromAddress: '10.0.0.1:8400',
  to: 'node-2',
  toAddress: '10.0.0.2:8400',
  term: 5,
};

function entry(overrides: Partial<Entry> = {}): Entry {
  return {
    index: 11,
    term: 5,
    type: entryTypes.command,
    data: Uint8Array.of(0),
    extensions: noBytes,
    appendedAt: noBytes,
    ...overrides,
  };
}

function append(overrides: Partial<AppendEntries> = {}): AppendEntries {
  return {
    ...envelope,
    type: 'appendEntries',
    prevLogIndex: 10,
    prevLogTerm: 4,
    entries: [],
    leaderCommit: 10,
    heartbeat: false,
    ...overrides,
  };
}

describe('the request codec', () => {
  it('round-trips any request, filling in fields absent from the wire from the receiver', async () => {
    await fc.assert(
      fc.property(raftRequest, fc.nat(2 ** 33), (request, bodyBytes) => {
        const body = request.type === 'installSnapshot' ? bodyBytes : 0;
        const receiver = { rpcId: request.rpcId, id: request.to, address: request.toAddress };
        expect(decodeRequest(encodeRequest(request, body), receiver)).toEqual({
          type: 'accepted',
          message: request,
          bodyBytes: body,
        });
      }),
    );
  });

  it('round-trips any response to any request', async () => {
    const pair = raftRequest.chain((request) =>
      fc.tuple(fc.constant(request), raftResponseTo(request)),
    );
    await fc.assert(
      fc.property(pair, ([request, response]) => {
        expect(decodeResponse(encodeResponse(response), request)).toEqual({
          type: 'answered',
          message: response,
        });
      }),
    );
  });
});

describe('encodeRequest', () => {
  it.each([
    ['a gap before the entries', { entries: [entry({ index: 12 })] }],
    ['a gap between entries', { entries: [entry(), entry({ index: 13 })] }],
    ['a decreasing term', { entries: [entry(), entry({ index: 12, term: 4 })] }],
    ["a term older than the previous entry's", { entries: [entry({ term: 3 })] }],
    ['an entry from a future term', { entries: [entry({ term: 6 })] }],
    ['an empty command', { entries: [entry({ data: noBytes })] }],
    [
      'a malformed configuration',
      { entries: [entry({ type: entryTypes.configuration, data: Uint8Array.of(1) })] },
    ],
    ['a commit index that the entries do not prove', { entries: [entry()], leaderCommit: 12 }],
    ['a heartbeat with a log position', { heartbeat: true }],
  ])('never sends %s', (_, overrides) => {
    expect(() => encodeRequest(append(overrides))).toThrow(
      expect.objectContaining({ name: 'InvariantViolation' }),
    );
  });

  it('never sends a snapshot without a voter', () => {
    const request: InstallSnapshot = {
      ...envelope,
      type: 'installSnapshot',
      snapshot: { index: 1, term: 1, configuration: { servers: [] }, configurationIndex: 1 },
    };
    expect(() => encodeRequest(request)).toThrow('no voter would remain');
  });
});

describe('decodeRequest', () => {
  const receiver = { rpcId: 1, id: 'node-2', address: '10.0.0.2:8400' };
  const withField = (frame: Buffer, name: string, from: string, to: string) =>
    Buffer.from(
      frame
        .toString('hex')
        .replace(
          Buffer.from(name).toString('hex') + from,
          () => Buffer.from(name).toString('hex') + to,
        ),
      'hex',
    );
  const one = encodeRequest(append({ entries: [entry()] }));

  it.each([
    ['Type', '00', '07', 'an entry of unknown type 7'],
    ['Type', '00', '02', 'an entry of unknown type 2'],
    ['Index', '0b', '0c', 'entry 12 after entry 10'],
    ['Index', '0b', 'c0', 'entry 0 after entry 10'],
    ['Term', '05', '06', "entry 11 with invalid term 6 (previous entry's term 4, request term 5)"],
    ['Term', '05', 'ff', 'a negative number'],
  ])('rejects an entry whose %s of %s became %s', (name, from, to, reason) => {
    expect(() => decodeRequest(withField(one, name, from, to), receiver)).toThrow(reason);
  });

  it("responds to unsupported protocol versions with Go's error message", () => {
    const frame = withField(one, 'ProtocolVersion', '03', '04');
    expect(decodeRequest(frame, receiver)).toEqual({
      type: 'refused',
      reason: 'protocol version 4',
      answer: Buffer.from(
        '\xda\x005operation not supported with current protocol version\xc0',
        'latin1',
      ),
      bodyBytes: 0,
    });
  });

  it('drains and rejects a snapshot with an unsupported version', () => {
    const frame = encodeRequest(
      {
        ...envelope,
        type: 'installSnapshot',
        snapshot: {
          index: 9,
          term: 5,
          configuration: { servers: [{ id: 'a', address: 'a:1', suffrage: 'voter' }] },
          configurationIndex: 1,
        },
      },
      40,
    );
    const decoded = decodeRequest(withField(frame, 'SnapshotVersion', '01', '02'), receiver);
    expect(decoded).toMatchObject({ type: 'refused', bodyBytes: 40 });
    expect(() => decodeRequest(withField(frame, 'Size', '28', 'ff'), receiver)).toThrow(
      'a snapshot with invalid size -1',
    );
  });
});
