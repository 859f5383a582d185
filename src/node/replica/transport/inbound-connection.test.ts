import { type Duplex, duplexPair } from 'node:stream';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import {
  exampleSnapshot,
  successResponse,
} from '../../../../test/support/transport/example-messages.ts';
import type { RaftRequest } from '../../raft/messages.ts';
import { InboundConnection, limits, ResponseQueue } from './inbound-connection.ts';
import { encodeRequest } from './request-codec.ts';

const envelope = {
  rpcId: 1,
  from: 'n1',
  fromAddress: '127.0.0.1:1',
  to: 'n2',
  toAddress: '127.0.0.1:2',
  term: 3,
};

const readIndex = encodeRequest({ ...envelope, type: 'readIndex' });
const install = { ...envelope, type: 'installSnapshot', snapshot: exampleSnapshot } as const;

interface Served {
  readonly peer: Duplex;
  readonly connection: InboundConnection;
  readonly requests: RaftRequest[];
  readonly received: Uint8Array[];
  /**
   * Why the connection ended: undefined while it is open, and an empty string after a normal end.
   */
  ended(): string | undefined;
}

function serve(willReject = false): Served {
  const [own, peer] = duplexPair();
  peer.on('error', () => {}); // handled through 'close'
  peer.resume();
  const requests: RaftRequest[] = [];
  const received: Uint8Array[] = [];
  let rpcId = 0;
  const connection = new InboundConnection(own, {
    onPart: () => {},
    peerId: undefined,
    nextReceiver: () => {
      rpcId += 1;
      return { rpcId, id: 'n2', address: '127.0.0.1:2' };
    },
    willReject: () => willReject,
    onRequest: (request) => requests.push(request),
    receiveSnapshot: async (_, __, chunks) => {
      for await (const chunk of chunks) received.push(chunk);
    },
  });
  let ended: string | undefined;
  connection.serve().then(
    () => {
      ended = '';
    },
    (error) => {
      ended = error.message;
    },
  );
  return { peer, connection, requests, received, ended: () => ended };
}

const minute = 60_000;

describe('an inbound connection', () => {
  beforeEach(() => {
    vi.useFakeTimers({
      toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'],
    });
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it('stays open indefinitely between requests', async () => {
    const { peer, connection, requests, ended } = serve();
    peer.write(readIndex);
    await vi.advanceTimersByTimeAsync(1);
    for (const request of requests) connection.answer(successResponse(request));
    await vi.advanceTimersByTimeAsync(24 * 60 * minute);
    peer.write(readIndex);
    await vi.advanceTimersByTimeAsync(1);
    expect(requests).toHaveLength(2);
    expect(ended()).toBeUndefined();
  });

  it('closes when a request trickles in', async () => {
    const { peer, requests, ended } = serve();
    for (const byte of readIndex.subarray(0, -1)) {
      peer.write(Buffer.of(byte));
      await vi.advanceTimersByTimeAsync(1000);
    }
    expect(ended()).toBe('the peer stalled in the middle of a request');
    expect(requests).toEqual([]);
  });

  it('times each request separately', async () => {
    const { peer, requests, ended } = serve();
    for (let turn = 0; turn < 5; turn += 1) {
      peer.write(readIndex.subarray(0, 10));
      await vi.advanceTimersByTimeAsync(limits.requestMs / 2);
      peer.write(Buffer.concat([readIndex.subarray(10), readIndex.subarray(0, 10)]));
      await vi.advanceTimersByTimeAsync(limits.requestMs / 2);
      peer.write(readIndex.subarray(10));
      await vi.advanceTimersByTimeAsync(1);
    }
    expect(ended()).toBeUndefined();
    expect(requests).toHaveLength(10);
  });

  it('closes when a snapshot stalls', async () => {
    const { peer, received, ended } = serve();
    peer.write(encodeRequest(install, 1000));
    peer.write(Buffer.alloc(999));
    await vi.advanceTimersByTimeAsync(limits.requestMs - 1);
    expect(Buffer.concat(received)).toHaveLength(999);
    expect(ended()).toBeUndefined();
    await vi.advanceTimersByTimeAsync(1);
    expect(ended()).toBe('the peer stalled in the middle of a request');
  });

  it('closes when a snapshot trickles in', async () => {
    const { peer, ended } = serve();
    peer.write(encodeRequest(install, 2 * limits.bodyPortionBytes));
    for (let second = 0; second < 61; second += 1) {
      peer.write(Buffer.of(0));
      await vi.advanceTimersByTimeAsync(1000);
    }
    expect(ended()).toBe('the peer stalled in the middle of a request');
  });

  it('closes when the core leaves a request without a response', async () => {
    const { peer, connection, requests, ended } = serve();
    peer.write(readIndex);
    await vi.advanceTimersByTimeAsync(2 * limits.responseTimeoutMs - 1);
    const [first] = requests;
    if (first !== undefined) connection.answer(successResponse(first));
    peer.write(readIndex);
    await vi.advanceTimersByTimeAsync(limits.responseTimeoutMs);
    expect(ended()).toBeUndefined();
    await vi.advanceTimersByTimeAsync(limits.responseTimeoutMs);
    expect(ended()).toBe('timed out responding to requests');
  });

  it('closes cleanly when the peer disconnects', async () => {
    const { peer, ended } = serve();
    peer.end();
    await vi.advanceTimersByTimeAsync(1);
    expect(ended()).toBe('');
  });

  it('fails when the peer disconnects in the middle of a snapshot', async () => {
    const { peer, requests, ended } = serve();
    peer.write(encodeRequest(install, 1000));
    peer.end(Buffer.alloc(999));
    await vi.advanceTimersByTimeAsync(1);
    expect(ended()).toBe('the snapshot transfer was interrupted');
    expect(requests).toEqual([]);
  });

  it('pauses at the pending request limit, and resumes once responses are sent', async () => {
    const { peer, connection, requests, ended } = serve();
    const count = 2 * limits.pendingMax + 3;
    peer.write(Buffer.concat(Array.from({ length: count }, () => readIndex)));
    await vi.advanceTimersByTimeAsync(1);
    expect(requests).toHaveLength(limits.pendingMax);
    for (let answered = 0; answered < count; answered += 1) {
      const request = requests[answered];
      if (request !== undefined) connection.answer(successResponse(request));
      await vi.advanceTimersByTimeAsync(1);
    }
    expect(requests).toHaveLength(count);
    expect(ended()).toBeUndefined();
  });

  it('fails on invalid data between requests', async () => {
    const { peer, requests, ended } = serve();
    peer.write(Buffer.concat([readIndex, Buffer.of(99)]));
    await vi.advanceTimersByTimeAsync(1);
    expect(requests).toHaveLength(1);
    expect(ended()).toContain('a request of unknown type 99');
  });

  it('stores nothing of a snapshot that is going to be rejected', async () => {
    const { peer, requests, received } = serve(true);
    peer.write(Buffer.concat([encodeRequest(install, 10), Buffer.from('0123456789'), readIndex]));
    await vi.advanceTimersByTimeAsync(1);
    expect(requests.map(({ type }) => type)).toEqual(['installSnapshot', 'readIndex']);
    expect(received).toEqual([]);
  });

  it('emits a snapshot only when all of it was received', async () => {
    const { peer, requests, received } = serve();
    const body = Buffer.from('0123456789');
    peer.write(Buffer.concat([encodeRequest(install, 10), body.subarray(0, 4)]));
    await vi.advanceTimersByTimeAsync(1);
    expect(requests).toEqual([]);
    peer.write(Buffer.concat([body.subarray(4), readIndex]));
    await vi.advanceTimersByTimeAsync(1);
    expect(Buffer.concat(received).toString()).toBe('0123456789');
    expect(requests.map(({ type }) => type)).toEqual(['installSnapshot', 'readIndex']);
  });
});

describe('ResponseQueue', () => {
  it('releases responses in request order, regardless of completion order', async () => {
    const order = fc.uniqueArray(fc.nat(50), { minLength: 1 }).chain((rpcIds) =>
      fc.record({
        rpcIds: fc.constant(rpcIds),
        settled: fc.shuffledSubarray(rpcIds, { minLength: rpcIds.length }),
      }),
    );
    await fc.assert(
      fc.property(order, ({ rpcIds, settled }) => {
        const queue = new ResponseQueue();
        for (const rpcId of rpcIds) queue.open(rpcId);
        const out = settled.flatMap((rpcId) => queue.settle(rpcId, Buffer.of(rpcId)));
        expect(out).toEqual(rpcIds.map((rpcId) => Buffer.of(rpcId)));
        expect(queue).toHaveLength(0);
      }),
    );
  });

  it('tracks the requests with unsent responses', () => {
    const queue = new ResponseQueue();
    for (const rpcId of [4, 5, 6]) queue.open(rpcId);
    queue.settle(5, Buffer.of(5));
    queue.settle(4, Buffer.of(4));
    expect(queue.rpcIds).toEqual([6]);
  });

  it('accepts one response per request', () => {
    const queue = new ResponseQueue();
    queue.open(1);
    queue.open(2);
    queue.settle(2, Buffer.of(2));
    expect(() => queue.settle(2, Buffer.of(2))).toThrow('no open request 2');
    expect(() => queue.settle(3, Buffer.of(3))).toThrow('no open request 3');
  });
});
