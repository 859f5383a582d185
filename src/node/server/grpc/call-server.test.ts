import { once } from 'node:events';
import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect,
  type IncomingHttpHeaders,
} from 'node:http2';
import { type ClientDuplexStream, Metadata, type ServiceError, status } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import type { api } from '../../../api/gen/messages.js';
import { clusterService, kvService, type Method } from '../../../api/services.ts';
import { MokvError } from '../../../shared/errors.ts';
import { parseGrpcTimeout } from './call-server.ts';
import { frameResponse } from './message-frames.ts';
import type { ResponseStream } from './response-stream.ts';
import { bidiStream, clientStream, type Rpc, unary } from './rpc.ts';

/**
 * Echoes keys. The key "fail" ends the call with an error. After the key "wait" the call stays open until its caller
 * disconnects.
 */
const echo = { ...kvService.get, path: '/test/Echo' };
const join = { ...kvService.get, path: '/test/Join' };
const deaf = { ...kvService.get, path: '/test/Deaf' };
const never = { ...kvService.get, path: '/test/Never' };
type GetMethod = Method<api.IGetRequest, api.GetRequest, api.IGetResponse, api.GetResponse>;

describe('CallServer', () => {
  let server: TestServer;
  const cancelled: string[] = [];

  beforeEach(async () => {
    cancelled.length = 0;
    server = await TestServer.start({
      policy: 'p, root, *, consume\np, root, cluster, observe\n',
      moreRpcs: testRpcs((method) => cancelled.push(method)),
    });
  });

  afterEach(() => server.stop());

  it('streams in both directions concurrently', async () => {
    const stream = await openEcho();
    stream.write({ key: 'a' });
    expect(await nextKey(stream)).toBe('a');
    stream.write({ key: 'b' });
    expect(await nextKey(stream)).toBe('b');
    stream.end();
    const [ended] = await once(stream, 'status');
    expect(ended).toMatchObject({ code: status.OK });
  });

  it('sends stream headers before the first request or response', async () => {
    const client = await server.connectAs('root');
    const echoing = await openEcho();
    const { path, requestSerialize, responseDeserialize } = clusterService.events;
    const request = { follow: true };
    const events = client.makeServerStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      request,
    );
    const streams = [events, echoing];
    for (const stream of streams) stream.on('error', () => {}); // it is cancelled here
    const heads = await Promise.all(streams.map((stream) => once(stream, 'metadata')));
    expect(heads).toHaveLength(2);
    for (const stream of streams) stream.cancel();
  });

  it("ends a stream with the handler's error after the earlier responses", async () => {
    const stream = await openEcho();
    stream.write({ key: 'a' });
    stream.write({ key: 'fail' });
    expect(await nextKey(stream)).toBe('a');
    const [error] = (await once(stream, 'error')) as [ServiceError];
    expect(error).toMatchObject({ code: status.NOT_FOUND, details: 'as asked' });
  });

  it('notifies a streaming handler when the client disconnects', async () => {
    const stream = await openEcho();
    stream.write({ key: 'wait' });
    await nextKey(stream);
    stream.on('error', () => {}); // caused by the cancel below
    stream.cancel();
    await expect.poll(() => cancelled).toContain(echo.path);
  });

  it('applies backpressure when the handler stops reading', async () => {
    const session = connect(
      `https://127.0.0.1:${server.port}`,
      await server.authority.client('root'),
    );
    const stream = session.request({
      ':method': 'POST',
      ':path': deaf.path,
      'content-type': 'application/grpc',
    });
    const request = frameResponse(deaf.requestSerialize({ key: 'x'.repeat(16 * 1024) }));
    let sentBytes = 0;
    const send = (): unknown =>
      stream.write(request, (error) => {
        if (error) return;
        sentBytes += request.length;
        send();
      });
    stream.on('error', () => {}); // its session is destroyed below
    send();
    let before = -1;
    await until('the sending to stop', async () => {
      const isOver = sentBytes > 0 && sentBytes === before;
      before = sentBytes;
      await new Promise<void>((resolve) => void session.ping(() => resolve()));
      return isOver || undefined;
    });
    session.destroy();
    expect(sentBytes).toBeLessThan(1024 * 1024);
    await until('the cancelling', () => cancelled.includes(deaf.path) || undefined);
  });

  it('serves a client-streaming call', async () => {
    const client = await server.connectAs('root');
    const answer = await new Promise<api.GetResponse | undefined>((resolve, reject) => {
      const stream = client.makeClientStreamRequest(
        join.path,
        join.requestSerialize,
        join.responseDeserialize,
        (error: ServiceError | null, response?: api.GetResponse) =>
          error === null ? resolve(response) : reject(error),
      );
      for (const key of ['a', 'b', 'c']) stream.write({ key });
      stream.end();
    });
    expect(answer?.key).toBe('abc');
  });

  it('responds to pending stream requests on shutdown, then ends the stream', async () => {
    const stream = await openEcho();
    stream.write({ key: 'a' });
    expect(await nextKey(stream)).toBe('a');
    const ended = once(stream, 'status');
    stream.resume();
    await server.server.close({ idleMs: 60_000 });
    expect((await ended)[0]).toMatchObject({ code: status.OK });
  });

  it('allows a newly started node one election period to find a leader', async () => {
    server.node.hasLeader = false;
    server.node.leaderContactMs = undefined;
    const requiresLeader = Metadata.fromHttp2Headers({ hasleader: 'true' });
    using now = vi.spyOn(performance, 'now').mockReturnValue(server.startedMs + 3990);
    const early = await openEcho(requiresLeader);
    early.write({ key: 'a' });
    expect(await nextKey(early)).toBe('a');
    early.end();
    now.mockReturnValue(server.startedMs + 4010);
    await expect((await openEcho(requiresLeader)).toArray()).rejects.toThrow(/UNAVAILABLE.*leader/);
  });

  it.each([
    ['5m', status.DEADLINE_EXCEEDED],
    ['soon', status.INTERNAL],
  ])('enforces a deadline of %s', async (timeout, code) => {
    const identity = await server.authority.client('root');
    const session = connect(`https://127.0.0.1:${server.port}`, identity);
    const stream = session.request({
      ':method': 'POST',
      ':path': never.path,
      'content-type': 'application/grpc',
      'grpc-timeout': timeout,
    });
    stream.end(frameResponse(never.requestSerialize({ key: 'a' })));
    const answer = await statusIn(stream);
    session.destroy();
    expect(answer).toBe(`${code}`);
  });

  it('reports an unknown method by name', async () => {
    const client = await server.connectAs('root');
    expect(await call(client, { ...kvService.get, path: '/api.KV/Nothing' }, {})).toMatchObject({
      code: 'UNIMPLEMENTED',
      details: 'the server has no method "/api.KV/Nothing"',
    });
  });

  it('rejects non-gRPC requests with an HTTP status', async () => {
    const session = connect(
      `https://127.0.0.1:${server.port}`,
      await server.authority.client('root'),
    );
    const answers = await Promise.all([
      httpStatus(session, { ':method': 'GET', ':path': kvService.get.path }),
      httpStatus(session, {
        ':method': 'POST',
        ':path': kvService.get.path,
        'content-type': 'application/json',
      }),
    ]);
    session.destroy();
    expect(answers).toEqual([405, 415]);
  });

  async function openEcho(
    metadata = new Metadata(),
  ): Promise<ClientDuplexStream<api.IGetRequest, api.GetResponse>> {
    const client = await server.connectAs('root');
    return client.makeBidiStreamRequest(
      echo.path,
      echo.requestSerialize,
      echo.responseDeserialize,
      metadata,
    );
  }
});

function testRpcs(onCancelled: (method: string) => void): Rpc[] {
  const requires = { type: 'authenticated' } as const;
  return [
    bidiStream({
      method: echo as GetMethod,
      requires,
      handle: async (requests, stream) => {
        void stream.whenCancelled().then(() => onCancelled(echo.path));
        for await (const { key } of requests) await answerTo(key, stream);
      },
    }),
    bidiStream({
      method: deaf as GetMethod,
      requires,
      handle: async (_, stream) => {
        await stream.whenCancelled();
        onCancelled(deaf.path);
      },
    }),
    clientStream({
      method: join as GetMethod,
      requires,
      handle: async (requests) => {
        let key = '';
        for await (const request of requests) key += request.key;
        return { key };
      },
    }),
    unary({ method: never as GetMethod, requires, handle: () => new Promise(() => {}) }),
  ];
}

async function answerTo(key: string, stream: ResponseStream<api.IGetResponse>): Promise<void> {
  if (key === 'fail') throw new MokvError('NOT_FOUND', 'as asked');
  stream.write({ key }, key.length);
  if (key === 'wait') await stream.whenCancelled();
}

async function nextKey(
  stream: ClientDuplexStream<api.IGetRequest, api.GetResponse>,
): Promise<string> {
  const [{ key }] = (await once(stream, 'data')) as [api.GetResponse];
  return key;
}

/** Returns the status of a call, which is in the headers or in separate trailers. */
async function statusIn(stream: ClientHttp2Stream): Promise<unknown> {
  stream.resume();
  const trailers = new Promise<IncomingHttpHeaders>((resolve) => stream.once('trailers', resolve));
  const [response] = await once(stream, 'response');
  return (response['grpc-status'] === undefined ? await trailers : response)['grpc-status'];
}

async function httpStatus(
  session: ClientHttp2Session,
  headers: Record<string, string>,
): Promise<unknown> {
  const stream: ClientHttp2Stream = session.request(headers);
  stream.end();
  const [answer] = await once(stream, 'response');
  return answer[':status'];
}

describe('parseGrpcTimeout', () => {
  it.each([
    ['2H', 7_200_000],
    ['3M', 180_000],
    ['4S', 4000],
    ['5m', 5],
    ['6000u', 6],
    ['7000000n', 7],
    ['0m', 0],
    ['99999999S', 99_999_999_000],
  ])('reads %s', (header, timeoutMs) => {
    expect(parseGrpcTimeout(header)).toBeCloseTo(timeoutMs);
  });

  it('returns Infinity without a header', () => {
    expect(parseGrpcTimeout(undefined)).toBe(Number.POSITIVE_INFINITY);
  });

  it.each(['', '5', 'S', '-1S', '1.5S', '123456789S', '5 S', '5x', '5S, 6S'])(
    'rejects the malformed %j',
    (header) => {
      expect(() => parseGrpcTimeout(header)).toThrow(expect.objectContaining({ code: 'INTERNAL' }));
    },
  );
});
