import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { callMemory } from '../../../../test/support/server/call-memory.ts';
import { openStream } from '../../../../test/support/server/grpc-streams.ts';
import { TestServer } from '../../../../test/support/server/test-server.ts';
import { google } from '../../../api/gen/messages.js';
import { keysService, type Method } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { ResponseStream } from './response-stream.ts';
import { serverStream } from './rpc.ts';

const chunk = Buffer.alloc(16 * 1024);
const unreadChunksMax = 16;
/** 8 MiB, because the OS socket buffers hold a few MiB in addition to the server's own. */
const chunksOnTheWayMax = 512;

describe('ResponseStream', () => {
  afterEach(() => void vi.useRealTimers());

  it('applies backpressure at 256 KiB unread, until the client reads', async () => {
    const call = new FakeCall();
    const stream = new ResponseStream<Buffer>(call);
    for (let count = 1; count < unreadChunksMax; count += 1) {
      expect(stream.write(chunk, chunk.length)).toBe(true);
    }
    expect(stream.write(chunk, chunk.length)).toBe(false);
    let drained = false;
    const waiting = stream.drained().then(() => {
      drained = true;
    });
    await new Promise(setImmediate);
    expect(drained).toBe(false);
    call.readOne();
    await waiting;
    expect(stream.write(chunk, chunk.length)).toBe(false);
  });

  it('times out a client that reads nothing', async () => {
    vi.useFakeTimers();
    const stream = new ResponseStream<Buffer>(new FakeCall());
    stream.write(chunk, 1024 * 1024);
    const failure = stream.drained().catch((error) => error);
    await vi.advanceTimersByTimeAsync(29_000);
    expect(stream.isStalled()).toBe(false);
    await vi.advanceTimersByTimeAsync(2000);
    expect(await failure).toMatchObject({
      code: 'RESOURCE_EXHAUSTED',
      message: 'the client has not read from the stream for 30 s',
    });
  });

  it('does not time out a slow but progressing client', async () => {
    vi.useFakeTimers();
    const call = new FakeCall();
    const stream = new ResponseStream<Buffer>(call);
    for (let count = 0; count < 2 * unreadChunksMax; count += 1) stream.write(chunk, chunk.length);
    setInterval(() => call.readOne(), 20_000);
    const drained = stream.drained().then(() => call.unread.length);
    await vi.advanceTimersByTimeAsync(20 * 20_000);
    expect(await drained).toBe(unreadChunksMax - 1);
  });

  it('becomes writable whenever the client resumes, however late', async () => {
    vi.useFakeTimers();
    const call = new FakeCall();
    const stream = new ResponseStream<Buffer>(call);
    expect(stream.waitForCapacity()).toBeUndefined();
    stream.write(chunk, 1024 * 1024);
    const waits = [stream.waitForCapacity(), stream.waitForCapacity()];
    await vi.advanceTimersByTimeAsync(60_000);
    expect(stream.isStalled()).toBe(true);
    call.readOne();
    await Promise.all(waits);
    expect(stream.waitForCapacity()).toBeUndefined();
  });

  it('allows only small responses under memory pressure', async () => {
    const call = new FakeCall();
    const stream = new ResponseStream<Buffer>(call);
    const others = call.transport.memory.forResponse(100_000).take(2 ** 40);
    const room = stream.waitForCapacity(100_000);
    expect(stream.waitForCapacity(5000)).toBeUndefined();
    others[Symbol.dispose]();
    await expect(room).resolves.toBeUndefined();
    call.transport.memory.forResponse(100_000).take(2 ** 40);
    expect(stream.waitForCapacity(100_000)).toBeUndefined();
    expect(stream.waitForCapacity(100_000)).toBeInstanceOf(Promise);
  });

  it('stops waiting when the client disconnects', async () => {
    const call = new FakeCall();
    const stream = new ResponseStream<Buffer>(call);
    stream.write(chunk, 1024 * 1024);
    const waiting = stream.drained();
    call.cancelled = true;
    call.emit('cancelled');
    await expect(waiting).resolves.toBeUndefined();
    await stream.whenCancelled();
  });
});

describe('a stream to a client that does not read', () => {
  const method: Method<object, object, Buffer, Buffer> = {
    path: '/test.Stream/Read',
    requestStream: false,
    responseStream: true,
    requestSerialize: () => Buffer.alloc(0),
    requestDeserialize: (bytes) => google.protobuf.Empty.decode(bytes),
    responseSerialize: (bytes) => bytes,
    responseDeserialize: (bytes) => bytes,
  };
  let server: TestServer;
  let written = 0;

  beforeEach(async () => {
    const endless = serverStream<object, Buffer>({
      method,
      requires: { type: 'authenticated' },
      handle: async (_, stream) => {
        while (!stream.cancelled) {
          written += 1;
          if (!stream.write(chunk, chunk.length)) await stream.drained();
        }
      },
    });
    server = await TestServer.start({ policy: 'p, root, cluster, admin\n', moreRpcs: [endless] });
  });

  afterEach(() => server.stop());

  it('buffers little, resumes when the client reads, and ends when it disconnects', async () => {
    const client = await server.connectAs('reader');
    const { path, requestSerialize, responseDeserialize } = method;
    const stream = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, {});
    stream.on('error', () => {}); // it is cancelled below
    await until('the stream to be full', () => written > unreadChunksMax || undefined);
    let received = 0;
    for await (const _ of stream) {
      received += 1;
      expect(written - received).toBeLessThan(chunksOnTheWayMax);
      if (received === 2000) break;
    }
    stream.cancel();
    const record = await until('the end of the call', () => server.calls[0]);
    expect(record).toMatchObject({ code: 1, user: 'reader' });
  });
});

it('cancels a waiting handler when a response cannot be sent', async () => {
  const responseSerialize = (): never => {
    throw new MokvError('RESOURCE_EXHAUSTED', 'too large');
  };
  const method = { ...keysService.watch, path: '/test.Stream/Wait' };
  const waiting = serverStream({
    method: { ...method, responseSerialize },
    requires: { type: 'authenticated' },
    handle: async (_, stream) => {
      stream.write({}, 0);
      await stream.whenCancelled();
    },
  });
  const policy = 'p, root, cluster, admin\n';
  await using server = await TestServer.start({ policy, moreRpcs: [waiting] });
  const { code } = await openStream(await server.connectAs('root'), method, {}).ended;
  expect(code).toBe('RESOURCE_EXHAUSTED');
  await until('the end of the handler', () => server.calls[0]);
});

class FakeCall extends EventEmitter {
  readonly unread: (() => void)[] = [];
  readonly transport = {
    memory: callMemory().connect('app'),
    movedBytes: 0,
    responseCopies: 1,
    giveUp: () => {},
    cutOff: () => {},
  };
  readonly sendHead = () => {};
  cancelled = false;

  write(_: Buffer, read: () => void): boolean {
    this.unread.push(read);
    return true;
  }

  readOne(): void {
    this.transport.movedBytes += chunk.length;
    this.unread.shift()?.();
  }
}
