import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { afterEach, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { poolWithLimits } from '../../../../test/support/server/memory-pool.ts';
import { TestServer } from '../../../../test/support/server/test-server.ts';
import { encodeMessageFrame } from '../../../api/message-frame.ts';
import { keysService } from '../../../api/services.ts';
import { kvMethods } from '../etcd/kv-service.ts';
import { leaseMethods } from '../etcd/lease-service.ts';
import { lockMethods } from '../etcd/lock-service.ts';
import { watchMethod } from '../etcd/watch-service.ts';
import type { ServiceLimits } from '../store/store-limits.ts';

const key = Buffer.from('k');
const policy = 'p, app, *, consume\np, app, *, produce\np, other, *, consume\n';
const times = <Item>(length: number, item: (at: number) => Item) =>
  Array.from({ length }, (_, at) => item(at));

let server: TestServer;
const sessions: ClientHttp2Session[] = [];

afterEach(async () => {
  for (const session of sessions.splice(0)) session.destroy();
  await server.stop();
});

async function start(limits: Partial<ServiceLimits> = {}): Promise<ClientHttp2Session> {
  server = await TestServer.start({ policy, limits });
  return connectAs('app');
}

async function connectAs(user: string): Promise<ClientHttp2Session> {
  const identity = await server.authority.client(user);
  const session = connect(`https://127.0.0.1:${server.port}`, {
    ...identity,
    maxSessionMemory: 100,
  });
  sessions.push(session);
  await once(session, 'remoteSettings');
  return session;
}

function open<Request>(
  session: ClientHttp2Session,
  method: { readonly path: string; requestSerialize(request: Request): Buffer },
  request: Request,
): ClientHttp2Stream {
  const stream = session.request({
    ':method': 'POST',
    ':path': method.path,
    'content-type': 'application/grpc',
  });
  stream.write(encodeMessageFrame(method.requestSerialize(request)));
  return stream;
}

/** Resolves with `answered` at the first message, or with the error that the call ends with. */
function outcomeOf(stream: ClientHttp2Stream): Promise<string> {
  return new Promise((resolve) => {
    const ended = ({ 'grpc-message': message }: Record<string, unknown>) =>
      message && resolve(decodeURI(`${message}`));
    stream
      .on('data', () => resolve('answered'))
      .once('response', ended)
      .once('trailers', ended);
  });
}

async function counted(streams: ClientHttp2Stream[]): Promise<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const outcome of await Promise.all(streams.map(outcomeOf)))
    counts[outcome] = (counts[outcome] ?? 0) + 1;
  return counts;
}

const watch = (session: ClientHttp2Session) =>
  open(session, watchMethod, { createRequest: { key } });
const keepAlive = (session: ClientHttp2Session) =>
  open(session, leaseMethods.keepAlive, { ID: 1n });
const put = (session: ClientHttp2Session) =>
  outcomeOf(open(session, kvMethods.put, { key: Buffer.from('put') }).end());
const cancel = (streams: ClientHttp2Stream[]) => {
  for (const stream of streams) stream.close(constants.NGHTTP2_CANCEL);
};
const untilLimit = (session: ClientHttp2Session, streams: number) =>
  until(
    `a limit of ${streams}`,
    () => session.remoteSettings.maxConcurrentStreams === streams || undefined,
  );

describe('a connection with one stream per', () => {
  it.each<[string, (session: ClientHttp2Session) => ClientHttp2Stream]>([
    ["watch of etcd's API", watch],
    ['watch', (session) => open(session, keysService.watch, {}).end()],
    ['lease', keepAlive],
    [
      'watch in JSON',
      (session) =>
        session
          .request({ ':method': 'POST', ':path': '/v3/watch' })
          .end('{"create_request": {"key": "aw=="}}'),
    ],
  ])('%s gets as many streams as it needs, and releases them', async (_, open) => {
    const session = await start();
    const streams = times(300, () => open(session));
    expect(await counted(streams)).toEqual({ answered: 300 });
    expect(await put(session)).toBe('answered');
    cancel(streams);
    await untilLimit(session, 256);
  });

  it('pending lock can still write, and leaves no keys after canceling them all', async () => {
    const session = await start({ writesPerUserMax: 512 });
    const untilKeys = (count: number) =>
      until(`${count} keys`, () => [...server.node.view().entries()].length === count || undefined);
    for (const ID of [1n, 2n])
      await outcomeOf(open(session, leaseMethods.grant, { ID, TTL: 600 }).end());
    const lock = (lease: bigint) =>
      times(600, (at) =>
        open(session, lockMethods.lock, { name: Buffer.from(`${at}`), lease }).end(),
      );
    expect(await counted(lock(1n))).toEqual({ answered: 600 });
    const waiting = lock(2n);
    await untilKeys(1200);
    expect(await put(session)).toBe('answered');
    cancel(waiting);
    await untilKeys(601);
    await untilLimit(session, 256);
  });

  it('watch may cancel more than a thousand, and write in the same packet', async () => {
    const session = await start();
    const streams = times(1500, () => watch(session));
    await counted(streams);
    cancel(streams);
    expect(await Promise.all(times(300, () => put(session)))).toEqual(times(300, () => 'answered'));
  });
});

describe('a connection at the stream limit', () => {
  const refusal = (key: string) =>
    expect.stringContaining(`keep-alive streams on this connection (limited by ${key})`);

  it('gets an error, but can still write and renew leases', async () => {
    const session = await start({ watchesPerUserMax: 64 });
    expect(Object.entries(await counted(times(300, () => watch(session))))).toEqual([
      ['answered', 256],
      [refusal('watches-per-user-max'), 44],
    ]);
    expect(Object.entries(await counted(times(100, () => keepAlive(session))))).toEqual([
      ['answered', 64],
      [refusal('watches-per-user-max'), 36],
    ]);
    expect(await put(session)).toBe('answered');
    const other = await connectAs('other');
    expect(await counted(times(129, () => watch(other)))).toEqual({ answered: 129 });
  });

  it('cannot exceed it by leaving ended streams unread', async () => {
    const session = await start({ watchesPerUserMax: 64 });
    await new Promise((resolve) => session.settings({ initialWindowSize: 0 }, resolve));
    times(192 + 128, () => keepAlive(session).end());
    await until('their ends', () => server.calls.length >= 192 + 128 || undefined);
    expect(await outcomeOf(keepAlive(session))).toEqual(refusal('watches-per-user-max'));
  });
});

describe('a client population that exhausts memory', () => {
  const refusal = expect.stringMatching(/have reached this node's memory limit.* memory-max/);

  async function startSmall(): Promise<ClientHttp2Session> {
    server = await TestServer.start({ policy, pool: poolWithLimits({ clients: 4 * 2 ** 20 }) });
    return connectAs('app');
  }

  it('has watches, then keep-alives, then connections rejected, but can still write', async () => {
    const session = await startSmall();
    const watches: ClientHttp2Stream[] = [];
    const outcomes = new Set<string>();
    while (outcomes.size < 2 && watches.length < 500) {
      watches.push(watch(session));
      outcomes.add(await outcomeOf(watches.at(-1) as ClientHttp2Stream));
    }
    expect([...outcomes]).toEqual(['answered', refusal]);
    const keepAlives = await counted(times(30, () => keepAlive(session)));
    expect(Object.keys(keepAlives).sort()).toEqual(['answered', refusal]);
    expect(await put(await connectAs('app'))).toBe('answered');
    await connectAs('app');
    expect(await put(await connectAs('app'))).toBe('there is no connection available');
    expect(await outcomeOf(watch(await connectAs('app')))).toMatch(
      /the most that fit in memory.* memory-max/,
    );
    expect(await put(session)).toBe('answered');

    cancel(watches);
    await expect.poll(async () => outcomeOf(watch(await connectAs('app')))).toBe('answered');
  });

  it('also has watches on a shared stream rejected', async () => {
    const stream = watch(await startSmall());
    const create = encodeMessageFrame(watchMethod.requestSerialize({ createRequest: { key } }));
    stream.write(Buffer.concat(times(2048, () => create)));
    let responses = '';
    stream.on('data', (bytes) => (responses += bytes));
    await expect.poll(() => responses).toEqual(refusal);
  });
});
