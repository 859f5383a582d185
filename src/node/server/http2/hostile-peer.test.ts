import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TestConnection } from '../../../../test/support/transport/http2-connection.ts';
import {
  data,
  frame,
  greeting,
  number,
  requestBlock,
  requestHeaders,
  setting,
} from '../../../../test/support/transport/http2-frames.ts';
import { RateLimit } from './abuse-limits.ts';
import { encodeHeaderBlock } from './hpack-encoder.ts';
import { flag, frameType, setting as settingId } from './protocol.ts';

const { endStream, ack } = flag;
const message = Buffer.from('message');

describe('a hostile peer of a ServerConnection', () => {
  it.each<[what: string, perRound: number, round: (index: number) => Buffer[]]>([
    [
      'resets a stream that is closed',
      10_004,
      (index) => [
        ...(index === 0 ? [requestHeaders(1)] : []),
        frame(frameType.rstStream, 0, 1, number(8)),
      ],
    ],
    [
      'makes the server reset streams',
      1000,
      (index) => [
        requestHeaders(2 * index + 1),
        frame(frameType.windowUpdate, 0, 2 * index + 1, number(0)),
      ],
    ],
    ['opens malformed streams', 1000, (index) => [requestHeaders(2 * index + 1, { A: 'b' })]],
    [
      'sends empty data',
      10_004,
      (index) => (index === 0 ? [requestHeaders(1)] : [data(1, Buffer.alloc(0))]),
    ],
    ['sends priorities', 10_000, () => [frame(frameType.priority, 0, 1, Buffer.alloc(5))]],
    ['sends frames of an unknown type', 10_000, () => [frame(99, 0, 0)]],
    ['floods SETTINGS ACKs', 10_000, () => [frame(frameType.settings, ack, 0)]],
  ])('gets ENHANCE_YOUR_CALM when it %s', (_, countMax, round) => {
    const connection = TestConnection.settled();
    for (let index = 0; index < countMax; index += 1) connection.receive(...round(index));
    expect(connection.core.isFinished).toBe(false);
    for (let index = countMax; index < countMax + 2; index += 1)
      connection.receive(...round(index));
    expect(connection.take().at(-1)).toMatch(/^GOAWAY 0 last \d+ code 11 /);
  });

  it('may cancel every request that it makes, some of them too late', () => {
    const connection = TestConnection.settled();
    for (let index = 0; index < 30_000; index += 1) {
      const id = 2 * index + 1;
      connection.receive(requestHeaders(id, {}, endStream));
      if (index % 2 === 0) connection.answer(id, 'answer');
      connection.receive(frame(frameType.rstStream, 0, id, number(8)));
      connection.take();
    }
    expect(connection.core.isFinished).toBe(false);
  });

  it('may cancel any number of streams at once, and keep sending on streams that the server closed', () => {
    const { connection, ids } = withOpenStreams(24_000);
    const ended = ids.splice(0, 2000);
    for (const id of ended) connection.answer(id, '');
    connection.take();
    for (const id of ended) connection.receive(data(id, message, endStream));
    for (const id of ids) connection.receive(frame(frameType.rstStream, 0, id, number(8)));
    expect(connection.core.isFinished).toBe(false);
  });

  it('gets ENHANCE_YOUR_CALM when it repeatedly resizes the windows of many streams', () => {
    const { connection } = withOpenStreams(2000);
    const change = (bytes: number) =>
      frame(frameType.settings, 0, 0, setting(settingId.initialWindowSize, bytes));
    for (let count = 0; count < 2000; count += 1) connection.receive(change(count));
    expect(connection.core.isFinished).toBe(false);
    connection.receive(change(0));
    expect(connection.take().at(-1)).toMatch(/^GOAWAY 0 last \d+ code 11 /);
  });

  it.each([
    ['in many frames', Buffer.of(0x82)],
    ['of many bytes', Buffer.alloc(8192, 0x82)],
  ])('gets ENHANCE_YOUR_CALM when it continues a header block %s', (_, piece) => {
    const connection = TestConnection.settled();
    connection.receive(frame(frameType.headers, 0, 1, piece));
    for (let count = 0; count < 17; count += 1) {
      connection.receive(frame(frameType.continuation, 0, 1, piece));
    }
    expect(connection.take()).toEqual([expect.stringMatching(/^GOAWAY 0 last 0 code 11 /)]);
  });

  it('cannot cause an exception with arbitrary frames', async () => {
    const type = fc.oneof(fc.nat(9), fc.nat(255));
    const streamId = fc.oneof(fc.nat(8), fc.nat(2 ** 31 - 1));
    const block = fc.constantFrom(
      requestBlock(),
      encodeHeaderBlock([['grpc-x', 'y']]),
      Buffer.of(0x82),
    );
    const payload = fc.oneof(fc.uint8Array({ maxLength: 20 }), block, fc.constant(number(7)));
    const flags = fc.oneof(fc.constantFrom(0, 1, 4, 5), fc.nat(255));
    const anyFrame = fc.tuple(type, flags, streamId, payload).map((parts) => frame(...parts));
    const step = fc.oneof(
      { weight: 9, arbitrary: anyFrame },
      { weight: 1, arbitrary: fc.uint8Array({ maxLength: 30 }).map((bytes) => Buffer.from(bytes)) },
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), fc.nat(3), (steps, answered) => {
        const connection = TestConnection.settled();
        for (const bytes of steps) {
          connection.receive(bytes);
          connection.answer(2 * answered + 1, 'answer');
          connection.take();
        }
        connection.core.close();
        connection.take();
        expect(connection.take()).toEqual([]);
      }),
      { numRuns: 500 },
    );
  });

  it('gets the same output regardless of chunk boundaries', async () => {
    const bytes = Buffer.concat([
      greeting,
      requestHeaders(1, { 'grpc-timeout': '1S' }),
      data(1, message),
      requestHeaders(3, {}, endStream),
      frame(frameType.ping, 0, 0, Buffer.alloc(8, 1)),
      data(1, message, endStream),
      frame(frameType.rstStream, 0, 3, number(8)),
    ]);
    const whole = new TestConnection();
    whole.receive(bytes);
    const expected = { events: whole.events, output: whole.take() };
    await fc.assert(
      fc.property(fc.array(fc.nat(bytes.length), { maxLength: 20 }), (cuts) => {
        const cut = new TestConnection();
        const at = [0, ...cuts.sort((a, b) => a - b), bytes.length];
        for (const [index, end] of at.entries())
          cut.receive(bytes.subarray(at[index - 1] ?? 0, end));
        expect({ events: cut.events, output: cut.take() }).toEqual(expected);
      }),
    );
  });
});

it('allows a burst, then refills over time', () => {
  const limit = new RateLimit(3, 2);
  const passed = (nowMs: number) => {
    let count = 0;
    while (limit.take(nowMs)) count += 1;
    return count;
  };
  expect([0, 499, 500, 1500, 100_000].map(passed)).toEqual([3, 0, 1, 2, 3]);
});

function withOpenStreams(count: number) {
  const connection = TestConnection.settled();
  const ids = Array.from({ length: count }, (_, index) => 2 * index + 1);
  connection.core.limitStreams(count);
  for (const id of ids) connection.receive(requestHeaders(id));
  expect(connection.streams.size).toBe(count);
  return { connection, ids };
}
