import { once } from 'node:events';
import { mkdtemp, writeFile } from 'node:fs/promises';
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { TestServer } from '../../../test/support/server/test-server.ts';
import { connect } from '../connect.ts';
import { Subchannel } from './subchannel.ts';

let server: TestServer;
let files: Record<'ca' | 'cert' | 'key', string>;

beforeEach(async () => {
  server = await TestServer.start({ policy: 'p, root, *, consume\np, root, *, produce\n' });
  server.node.clientAddresses.set(server.node.id, `127.0.0.1:${server.port}`);
  const directory = await mkdtemp(join(server.directory, 'client-'));
  files = { ca: join(directory, 'ca'), cert: join(directory, 'cert'), key: join(directory, 'key') };
  await issue('root', ['ca', 'cert', 'key']);
});

afterEach(async () => {
  vi.useRealTimers();
  await server.stop();
});

it('can reconnect immediately after a connection timeout', async () => {
  const subchannel = new Subchannel(
    { host: '127.0.0.1', port: await listen(() => {}) },
    'insecure',
  );
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const attempt = subchannel.connect();
  vi.runOnlyPendingTimers();
  expect(await attempt).toBe('late');
  expect(subchannel.state).toBe('idle');
});

it('dials again while a handshake hangs, and uses the first ready session', async () => {
  // Only the third connection gets a SETTINGS frame, as if a load balancer routed the others to a hung server.
  const sockets: Socket[] = [];
  const port = await listen((socket) => {
    if (sockets.push(socket.resume()) === 3) socket.write(Buffer.of(0, 0, 0, 4, 0, 0, 0, 0, 0));
  });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const subchannel = new Subchannel({ host: '127.0.0.1', port }, 'insecure');
  const attempt = subchannel.connect();
  vi.advanceTimersByTime(2000);
  expect([await attempt, subchannel.state]).toEqual(['ready', 'ready']);
  vi.useRealTimers();
  await expect.poll(() => sockets.filter(({ destroyed }) => !destroyed).length).toBe(1);
  subchannel.close();
});

it('connects over a link that is slower than the per-server wait', async () => {
  // The proxy holds back each connection until the call has given up on it once.
  const held: Socket[] = [];
  const port = await listen((socket) => held.push(socket));
  const trace = () => {
    for (const socket of held.splice(0))
      socket.pipe(connectTcp(server.port, '127.0.0.1').on('error', () => {})).pipe(socket);
  };
  await using kv = await connect(`127.0.0.1:${port}`, {
    ...files,
    trace,
    failFast: true,
    timeoutMs: 15_000,
  });
  expect(await kv.set('a', '1')).toMatchObject({ created: true });
});

it('serves calls while watches exceed the per-connection stream limit', async () => {
  await using kv = await connect(`127.0.0.1:${server.port}`, files);
  const watches = Array.from({ length: 600 }, () => kv.watch({ prefix: 'a' }));
  await Promise.all(watches.map((watch) => watch.next()));
  await kv.set('a', '1');
  expect(await kv.count({})).toMatchObject({ count: 1 });
  for (const watch of watches) expect((await watch.next()).value).toMatchObject({ revision: 1 });
});

it('loads renewed certificates for the same user and keeps its watches', async () => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  await using kv = await connect(`127.0.0.1:${server.port}`, files);
  const nextConnection = async () => {
    nowMs += 1000;
    await kv.count({});
    return server.calls.findLast(({ method }) => method.endsWith('Range'))?.peer;
  };
  const watch = kv.watch({ prefix: 'a' });
  await watch.next();
  const first = await nextConnection();
  await issue('root', ['cert']);
  expect(await nextConnection()).toBe(first);
  await issue('somebody', ['cert', 'key']);
  expect(await nextConnection()).toBe(first);
  await issue('root', ['cert', 'key']);
  expect(await nextConnection()).not.toBe(first);
  await kv.set('a', '1');
  expect((await watch.next()).value).toMatchObject({ revision: 1 });
});

async function issue(user: string, parts: readonly (keyof typeof files)[]): Promise<void> {
  const identity = await server.authority.client(user);
  for (const part of parts) await writeFile(files[part], identity[part]);
}

async function listen(accept: (socket: Socket) => void): Promise<number> {
  const listener = createServer((socket) => accept(socket.on('error', () => {})));
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void listener.close());
  return (listener.address() as AddressInfo).port;
}
