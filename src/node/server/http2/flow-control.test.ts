import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { framesIn } from '../../../../test/support/transport/http2-frames.ts';
import { ReceiveFlow, ReceiveState, SendFlow, type SendingStream } from './flow-control.ts';
import { FrameWriter } from './frame-writer.ts';
import { flag, frameType, payloadBytesMax } from './protocol.ts';

const trailers = Buffer.from('trailers');

class TestStream implements SendingStream {
  readonly id: number;
  readonly send;
  hasEnded = false;

  constructor(id: number, sending: SendFlow) {
    this.id = id;
    this.send = sending.open();
  }

  sendingEnded(): void {
    this.hasEnded = true;
  }
}

/** Models the peer's windows and the data it has received. */
class Peer {
  readonly output = new FrameWriter(() => undefined);
  readonly sending = new SendFlow(this.output);
  readonly streams = [1, 3, 5].map((id) => new TestStream(id, this.sending));
  windowBytes = 65_535;
  initialWindowBytes = 65_535;
  readonly windows = new Map(this.streams.map(({ id }) => [id, 65_535]));
  readonly given = new Map(this.streams.map(({ id }) => [id, 0]));
  readonly arrived = new Map(this.streams.map(({ id }) => [id, 0]));
  readonly ended = new Set<number>();
  told = 0;

  receive(): void {
    this.sending.notifySent();
    for (const { type, flags, streamId, payload } of framesIn(Buffer.concat(this.output.take()))) {
      expect(this.ended.has(streamId)).toBe(false);
      if (type === frameType.data) {
        this.windowBytes -= payload.length;
        add(this.windows, streamId, -payload.length);
        add(this.arrived, streamId, payload.length);
        expect(payload.length).toBeLessThanOrEqual(payloadBytesMax);
        if (payload.length > 0) {
          expect(this.windowBytes).toBeGreaterThanOrEqual(0);
          expect(this.windows.get(streamId)).toBeGreaterThanOrEqual(0);
        }
      } else if ((flags & flag.endStream) !== 0) {
        expect(this.arrived.get(streamId)).toBe(this.given.get(streamId));
        this.ended.add(streamId);
      }
    }
  }
}

type Step = (peer: Peer) => void;

describe('SendFlow', () => {
  it('sends all data in order, respects every window, and runs each callback once', async () => {
    const streamIndex = fc.nat(2);
    const give: fc.Arbitrary<Step> = fc
      .tuple(streamIndex, fc.oneof(fc.nat(100), fc.nat(100_000)))
      .map(([index, bytes]) => (peer) => {
        const stream = peer.streams[index];
        if (stream === undefined || stream.send.trailers !== undefined || stream.hasEnded) return;
        add(peer.given, stream.id, bytes);
        add(peer.given, -1, 1);
        peer.sending.data(stream, Buffer.alloc(bytes), () => {
          peer.told += 1;
        });
      });
    const end: fc.Arbitrary<Step> = streamIndex.map((index) => (peer) => {
      const stream = peer.streams[index];
      if (stream === undefined || stream.send.trailers !== undefined || stream.hasEnded) return;
      peer.sending.end(stream, trailers);
    });
    const widen: fc.Arbitrary<Step> = fc
      .integer({ min: 1, max: 100_000 })
      .map((bytes) => (peer) => {
        peer.windowBytes += bytes;
        peer.sending.growWindow(bytes);
      });
    const widenStream: fc.Arbitrary<Step> = fc
      .tuple(streamIndex, fc.integer({ min: 1, max: 100_000 }))
      .map(([index, bytes]) => (peer) => {
        const stream = peer.streams[index];
        if (stream === undefined) return;
        add(peer.windows, stream.id, bytes);
        expect(peer.sending.growStreamWindow(stream, bytes)).toBe(true);
      });
    const change: fc.Arbitrary<Step> = fc.nat(100_000).map((bytes) => (peer) => {
      peer.receive(); // in-flight data was sent under the old windows
      for (const { id } of peer.streams) add(peer.windows, id, bytes - peer.initialWindowBytes);
      peer.initialWindowBytes = bytes;
      peer.sending.changeStreamWindow(bytes, peer.streams);
    });
    const hold: fc.Arbitrary<Step> = fc.constantFrom(
      (peer: Peer) => peer.sending.pause(),
      (peer: Peer) => peer.sending.resume(),
    );
    const receive: fc.Arbitrary<Step> = fc.constant((peer) => peer.receive());
    const step = fc.oneof(give, end, widen, widenStream, change, hold, receive);
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const peer = new Peer();
        for (const one of steps) one(peer);
        finish(peer);
        for (const { id } of peer.streams) expect(peer.arrived.get(id)).toBe(peer.given.get(id));
        expect(peer.told).toBe(peer.given.get(-1) ?? 0);
        expect(peer.ended.size).toBe(peer.streams.filter(({ hasEnded }) => hasEnded).length);
      }),
    );
  });

  it('serves streams blocked on the same window round-robin, one frame each', () => {
    const peer = new Peer();
    for (const stream of peer.streams) peer.sending.data(stream, Buffer.alloc(60_000), undefined);
    peer.output.take();
    for (const stream of peer.streams) peer.sending.growStreamWindow(stream, 100_000);
    peer.sending.resume();
    peer.output.take();
    peer.sending.growWindow(50_000);
    const turns = framesIn(Buffer.concat(peer.output.take())).map(({ streamId }) => streamId);
    expect(turns.slice(0, 3)).toEqual(
      turns.slice(0, 1).concat(turns.slice(0, 1)[0] === 3 ? [5, 3] : [3, 5]),
    );
  });

  it('stops using the old windows when the peer shrinks them', () => {
    const peer = new Peer();
    peer.sending.growWindow(1_000_000);
    // This exceeds the output buffer limit, so the remainder is queued even though it fits the windows.
    for (const bytes of [40_000, 10]) {
      for (const stream of peer.streams) peer.sending.data(stream, Buffer.alloc(bytes), undefined);
    }
    peer.output.take();
    peer.sending.changeStreamWindow(0, peer.streams);
    expect(framesIn(Buffer.concat(peer.output.take()))).toEqual([]);
  });

  it('queues data under socket backpressure, and runs callbacks for discarded data', () => {
    const peer = new Peer();
    const [stream] = peer.streams;
    if (stream === undefined) throw new Error('there are three');
    peer.sending.pause();
    let told = 0;
    peer.sending.data(stream, Buffer.alloc(10), () => {
      told += 1;
    });
    expect(peer.output.take()).toEqual([]);
    peer.sending.drop(stream);
    expect(told).toBe(1);
    peer.sending.resume();
    expect(peer.output.take()).toEqual([]);
  });
});

/** Extends the windows until nothing is left to send. */
function finish(peer: Peer): void {
  for (let round = 0; round < 200; round += 1) {
    peer.receive();
    peer.windowBytes += 100_000;
    peer.sending.growWindow(100_000);
    for (const stream of peer.streams) {
      add(peer.windows, stream.id, 100_000);
      peer.sending.growStreamWindow(stream, 100_000);
    }
    peer.sending.resume();
  }
  peer.receive();
}

function add(numbers: Map<number, number>, key: number, change: number): void {
  numbers.set(key, (numbers.get(key) ?? 0) + change);
}

const streamWindowBytes = 256 * 1024;
const narrowWindowBytes = 256;
const frameBytes = 16_384;

/** A client that sends as much as its windows allow. */
class Client {
  readonly output = new FrameWriter(() => undefined);
  readonly receiving: ReceiveFlow;
  readonly states = new Map<number, ReceiveState>();
  /** Window sizes by stream ID. Stream entries exclude the initial window. */
  readonly windows = new Map<number, number>([[0, 65_535]]);
  initialWindowBytes = streamWindowBytes;
  nowMs = 0;

  constructor(streams: number, unaskedBytesMax: number) {
    for (let index = 0; index < streams; index += 1)
      this.states.set(2 * index + 1, new ReceiveState());
    this.receiving = new ReceiveFlow(this.output, {
      unrequestedBytesMax: () => unaskedBytesMax,
      all: () => [...this.states].map(([id, receive]) => ({ id, receive })),
      announceWindow: (bytes) => {
        this.initialWindowBytes = bytes;
      },
    });
    this.receiving.updateWindows(this.nowMs);
  }

  /** @returns how many bytes the windows allowed */
  send(id: number, wanted: number): number {
    for (const { streamId, payload } of framesIn(Buffer.concat(this.output.take()))) {
      add(this.windows, streamId, payload.readUInt32BE());
    }
    const state = this.states.get(id);
    const windowBytes = this.initialWindowBytes + (this.windows.get(id) ?? 0);
    const bytes = Math.min(wanted, frameBytes, windowBytes, this.windows.get(0) ?? 0);
    if (state === undefined || bytes <= 0) return 0;
    add(this.windows, 0, -bytes);
    add(this.windows, id, -bytes);
    this.receiving.onData(bytes);
    if (!this.receiving.onStreamData(state, bytes, bytes)) throw new Error('the data is refused');
    this.receiving.updateWindows(this.nowMs);
    return bytes + this.send(id, wanted - bytes);
  }

  read(id: number, bytes: number): void {
    const state = this.states.get(id);
    if (state !== undefined) this.receiving.read(id, state, bytes);
  }
}

describe('ReceiveFlow', () => {
  it('lets a client send all requested data and the next length prefix, regardless of other streams', async () => {
    const id = fc.nat(9).map((index) => 2 * index + 1);
    const step = fc.tuple(fc.boolean(), id, fc.integer({ min: 1, max: 400_000 }), fc.nat(500));
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 50 }), fc.nat(2 ** 20), (steps, unaskedBytesMax) => {
        const client = new Client(10, unaskedBytesMax);
        for (const [sends, one, bytes, ms] of steps) {
          client.nowMs += ms;
          if (sends) client.send(one, bytes);
          else client.read(one, bytes);
        }
        for (const [one, { unreadBytes }] of client.states) {
          if (unreadBytes <= 0) expect(client.send(one, 5 - unreadBytes)).toBe(5 - unreadBytes);
        }
      }),
    );
  });

  it('lets one stream leave a full window unread without blocking others', () => {
    const client = new Client(2, 2 ** 23);
    expect(client.send(1, 2 ** 20)).toBe(streamWindowBytes);
    expect(client.send(3, frameBytes)).toBe(frameBytes);
  });

  it('shrinks the windows for at least a second while too much data is unread', () => {
    const client = new Client(200, 100_000);
    const sent = [...client.states.keys()].map((id) => client.send(id, 2 ** 20));
    expect(sent).toEqual([4 * frameBytes, ...Array(199).fill(narrowWindowBytes)]);
    for (const id of client.states.keys()) client.read(id, 2 ** 20);
    client.send(1, 1);
    expect(client.initialWindowBytes).toBe(narrowWindowBytes);
    client.nowMs = 1000;
    client.send(1, 1);
    expect(client.initialWindowBytes).toBe(streamWindowBytes);
  });

  it('rejects data that exceeds the connection window', () => {
    const { receiving } = new Client(0, 0);
    expect(() => receiving.onData(65_536)).toThrow(expect.objectContaining({ code: 3 }));
  });
});
