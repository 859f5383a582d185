import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { gzipSync } from 'node:zlib';
import { status } from '@grpc/grpc-js';
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { keysService, kvService } from '../../../api/services.ts';
import { StoreReads } from '../store/store-reads.ts';

const getA = kvService.get.requestSerialize({ key: 'a' });
const mebibyte = 1024 * 1024;

describe('a hostile client', () => {
  let server: TestServer;
  let session: ClientHttp2Session;

  beforeAll(async () => {
    server = await TestServer.start({ policy: 'p, root, *, consume\n' });
  });

  afterAll(() => server.stop());

  beforeEach(async () => {
    session = connect(`https://127.0.0.1:${server.port}`, await server.authority.client('nobody'));
    session.on('error', () => {}); // the server may drop the connection
    await once(session, 'connect');
    return async () => {
      session.destroy();
      const honest = await server.connectAs('root');
      expect((await call(honest, kvService.get, { key: 'a' })).code).toBe('NOT_FOUND');
    };
  });

  it.each([
    ['x-user', 'root'],
    ['x-forwarded-user', 'root'],
    ['authorization', 'Bearer root'],
    [':authority', 'root'],
  ])('cannot impersonate a user with the header %s', async (name, value) => {
    const answer = await send(frame(getA), { [name]: value });
    expect(answer).toBe(status.PERMISSION_DENIED);
  });

  it.each([
    ['a gzip bomb', frame(gzipSync(Buffer.alloc(64 * mebibyte)), 1), status.RESOURCE_EXHAUSTED],
    ['bad gzip', frame(Buffer.from('no gzip'), 1), status.INTERNAL],
    ['a message of 5 MiB', frame(Buffer.alloc(5 * mebibyte)), status.RESOURCE_EXHAUSTED],
    ['a declared length of 4 GiB', Buffer.from('00ffffffff00', 'hex'), status.RESOURCE_EXHAUSTED],
    ['two messages', Buffer.concat([frame(getA), frame(getA)]), status.UNIMPLEMENTED],
    ['no message', Buffer.alloc(0), status.UNIMPLEMENTED],
    ['a truncated message', frame(getA).subarray(0, -1), status.INTERNAL],
    ['a truncated prefix', frame(getA).subarray(0, 3), status.INTERNAL],
    ['an unknown flag', frame(getA, 2), status.INTERNAL],
    [
      'a message and the start of another',
      Buffer.concat([frame(getA), Buffer.of(0)]),
      status.UNIMPLEMENTED,
    ],
    ['invalid protobuf', frame(Buffer.from([0xff])), status.INVALID_ARGUMENT],
    ['a field longer than the message', frame(Buffer.from([0x0a, 99])), status.INVALID_ARGUMENT],
  ])('gets an error for %s', async (_, body, code) => {
    expect(await send(body, { 'grpc-encoding': 'gzip' })).toBe(code);
  });

  it('receives the list of accepted encodings', async () => {
    const stream = session.request(headers({ 'grpc-encoding': 'br' }));
    stream.end(frame(getA, 1));
    const [answer] = await once(stream, 'response');
    expect(answer).toMatchObject({
      'grpc-status': `${status.UNIMPLEMENTED}`,
      'grpc-accept-encoding': 'identity,gzip,deflate',
    });
  });

  it.each([
    ['an unknown flag', frame(Buffer.alloc(0), 2), status.INTERNAL],
    ['a declared length of 4 GiB', Buffer.from('00ffffffff00', 'hex'), status.RESOURCE_EXHAUSTED],
    ['a truncated message', Buffer.from('000000000400', 'hex'), status.INTERNAL],
    ['bad gzip', frame(Buffer.from('no gzip'), 1), status.INTERNAL],
    ['invalid protobuf', frame(Buffer.from([0xff])), status.INVALID_ARGUMENT],
  ])('gets an error for %s in a stream', async (_, body, code) => {
    const root = connect(`https://127.0.0.1:${server.port}`, await server.authority.client('root'));
    const { path } = keysService.pipeline;
    const stream = root.request(headers({ ':path': path, 'grpc-encoding': 'gzip' }));
    stream.end(body);
    expect((await trailersOf(stream))['grpc-status']).toBe(`${code}`);
    root.destroy();
  });

  it('is asked to stop when its call has ended while it sends', async () => {
    const stream = session.request(headers({}));
    const ended = trailersOf(stream);
    stream.write(Buffer.from('00ffffffff', 'hex')); // the request is never ended
    expect((await ended)['grpc-status']).toBe(`${status.RESOURCE_EXHAUSTED}`);
    if (!stream.closed) await once(stream, 'close');
    expect(stream.rstCode).toBe(constants.NGHTTP2_NO_ERROR);
  });

  it('gets a response to a message sent one byte at a time', async () => {
    const stream = session.request(headers({}));
    const answered = once(stream, 'response');
    for (const byte of frame(getA)) stream.write(Buffer.of(byte));
    stream.end();
    expect((await answered)[0]['grpc-status']).toBe(`${status.PERMISSION_DENIED}`);
  });

  it('is rejected while 1,000 of its canceled calls are still running', async () => {
    const waiting: (() => void)[] = [];
    using reads = vi.spyOn(StoreReads.prototype, 'barrier');
    const barrier = server.node.readBarrier;
    server.node.readBarrier = () => new Promise((resolve) => waiting.push(resolve));
    const root = connect(`https://127.0.0.1:${server.port}`, await server.authority.client('root'));
    const get = async () => {
      const stream = root.request(headers({}));
      stream.end(frame(getA));
      return await trailersOf(stream);
    };
    for (let round = 1; round <= 10; round += 1) {
      const streams = Array.from({ length: 100 }, () => root.request(headers({})));
      for (const stream of streams) stream.end(frame(getA));
      await until('the calls', () => reads.mock.calls.length === 100 * round || undefined);
      for (const stream of streams) stream.close(constants.NGHTTP2_CANCEL);
      await Promise.all(streams.map((stream) => once(stream, 'close')));
    }
    const message = 'too many canceled calls: 1000 are still running for this connection';
    expect(await get()).toMatchObject({
      'grpc-status': `${status.UNAVAILABLE}`,
      'grpc-message': encodeURI(message),
    });
    server.node.readBarrier = barrier;
    for (const finish of waiting) finish();
    expect(await get()).toMatchObject({ 'grpc-status': `${status.NOT_FOUND}` });
    root.destroy();
  });

  it('gets an error for oversized metadata that fails only that call', async () => {
    const open = session.request(headers({}));
    for (const count of [120, 400]) {
      const many = Array.from({ length: count }, (_, index) => [`x-${index}`, 'y'.repeat(100)]);
      const stream = session.request(headers(Object.fromEntries(many)));
      stream.end(frame(getA));
      expect(await trailersOf(stream)).toMatchObject({
        'grpc-status': `${status.RESOURCE_EXHAUSTED}`,
        'grpc-message': expect.stringContaining('larger%20than%2016384%20bytes'),
      });
    }
    open.end(frame(getA));
    expect((await trailersOf(open))['grpc-status']).toBe(`${status.PERMISSION_DENIED}`);
  });

  it('does not block others by not reading responses', async () => {
    for (let count = 0; count < 256; count += 1) {
      const stream = session.request(headers({}));
      stream.on('error', () => {}); // the stream is destroyed during cleanup
      stream.pause();
      stream.end(frame(getA));
    }
    await send(frame(getA), {}).catch(() => undefined);
    const honest = await server.connectAs('root');
    expect((await call(honest, kvService.get, { key: 'a' })).code).toBe('NOT_FOUND');
  });

  it('has its calls to unknown methods recorded under a single name', async () => {
    const before = server.calls.length;
    const stream = session.request(headers({ ':path': `/api.KV/${'x'.repeat(5000)}` }));
    stream.end();
    const trailers = await trailersOf(stream);
    expect(trailers['grpc-status']).toBe(`${status.UNIMPLEMENTED}`);
    expect(String(trailers['grpc-message']).length).toBeLessThan(300);
    expect(server.calls.slice(before)).toMatchObject([
      { method: 'unknown', user: 'nobody', code: status.UNIMPLEMENTED },
    ]);
  });

  it('is limited to 256 concurrent short requests', async () => {
    await send(frame(getA), {}); // the server's SETTINGS precede its response
    expect(session.remoteSettings.maxConcurrentStreams).toBe(256);
  });

  /** @returns the gRPC status. */
  async function send(body: Buffer, extra: Record<string, string>): Promise<number> {
    const stream = session.request(headers(extra));
    const answered = new Promise<number>((resolve, reject) => {
      stream.on('response', (response) => {
        if (response['grpc-status'] !== undefined) resolve(Number(response['grpc-status']));
      });
      stream.on('trailers', (trailers) => resolve(Number(trailers['grpc-status'])));
      stream.on('error', reject);
    });
    stream.resume();
    stream.end(body);
    return answered;
  }
});

/** Returns the status fields of a call, which are in the headers or in separate trailers. */
async function trailersOf(stream: ClientHttp2Stream): Promise<Record<string, unknown>> {
  stream.resume();
  const trailers = new Promise<Record<string, unknown>>((resolve) => {
    stream.once('trailers', resolve);
  });
  const [response] = await once(stream, 'response');
  return response['grpc-status'] === undefined ? trailers : response;
}

function headers(extra: Record<string, string>): Record<string, string> {
  return {
    ':method': 'POST',
    ':path': kvService.get.path,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...extra,
  };
}

function frame(message: Buffer, flags = 0): Buffer {
  const header = Buffer.alloc(5);
  header.writeUInt8(flags, 0);
  header.writeUInt32BE(message.length, 1);
  return Buffer.concat([header, message]);
}
