import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { Client, credentials } from '@grpc/grpc-js';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import { callMemory } from '../../../../test/support/server/call-memory.ts';
import { HttpClient } from '../../../../test/support/server/http-client.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { waitForClose } from '../../../../test/support/transport/test-transport.ts';
import { kvService } from '../../../api/services.ts';
import { ConnectionScheduler } from '../../runtime/pacer/connection-scheduler.ts';
import { lazyGateway } from '../gateway/lazy-gateway.ts';
import { type PlainGrpcServer, startPlainGrpcServer } from './grpc-server.ts';
import { listenRpc, type RpcListener } from './rpc-listener.ts';

let testServer: TestServer;
let server: PlainGrpcServer;
let listener: RpcListener;
let client: Client;

beforeEach(async () => {
  testServer = await TestServer.start({
    policy: 'p, anybody, *, consume\np, anybody, *, produce\n',
  });
  const { rpcs, log, authorization } = testServer;
  server = startPlainGrpcServer({
    rpcs,
    log,
    gateway: lazyGateway(new CapturedLog()),
    interceptor: {
      startedMs: 0,
      memory: callMemory(),
      node: testServer.node,
      authentication: { userOf: () => 'anybody' },
      authorization,
      audit: testServer.audit,
      activity: testServer.activity,
      record: (one) => testServer.calls.push(one),
    },
  });
  listener = await listenRpc({
    scheduler: new ConnectionScheduler(),
    host: '127.0.0.1',
    port: 0,
    log,
    limits: { connectionsMax: 1024, connectionsPerAddressMax: 256 },
    http: server.accept,
  });
  client = new Client(`127.0.0.1:${listener.port}`, credentials.createInsecure());
});

afterEach(async () => {
  client.close();
  await listener.close();
  await server.close({ idleMs: 0 });
  await testServer.stop();
});

it('serves gRPC over plaintext HTTP/2 as the anonymous user', async () => {
  const set = { key: 'a', value: Buffer.from('1') };
  expect(await call(client, kvService.set, set)).toMatchObject({ code: 'OK' });
  expect(await call(client, kvService.get, { key: 'none' })).toMatchObject({ code: 'NOT_FOUND' });
  expect(testServer.calls.map(({ user }) => user)).toEqual(['anybody', 'anybody']);
});

it('rejects TLS and logs the reason once', async () => {
  const socket = connectTls({ port: listener.port, host: '127.0.0.1', rejectUnauthorized: false });
  await closed(socket);
  expect(testServer.log.lines.filter(({ level }) => level === 'warn')).toEqual([
    {
      level: 'warn',
      facts: { peer: '127.0.0.1', first: 0x16 },
      message: 'connection closed: it speaks TLS, and this node runs without (--insecure)',
    },
  ]);
});

it.each(['PRI * HTTP/1.1\r\nHost: a\r\n\r\n', 'POSTAL / HTTP/1.1\r\nHost: a\r\n\r\n'])(
  'closes a connection that begins with %j',
  async (text) => {
    const socket = connect(listener.port, '127.0.0.1');
    socket.write(text);
    await closed(socket);
    expect(await call(client, kvService.get, { key: 'a' })).toMatchObject({ code: 'NOT_FOUND' });
  },
);

it('closes only connections with an incomplete HTTP/2 preface after 20 seconds', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  await call(client, kvService.get, { key: 'a' });
  const stalled = connect(listener.port, '127.0.0.1');
  stalled.write('PRI * HTTP/2.0\r\n');
  await once(stalled, 'data');
  vi.advanceTimersByTime(20_000);
  await closed(stalled);
  expect(testServer.log.lines.filter(({ level }) => level === 'warn')).toMatchObject([
    { message: 'connection closed: no handshake in time' },
  ]);
  expect(client.getChannel().getConnectivityState(false)).toBe(2);
});

async function closed(socket: Socket): Promise<void> {
  socket.on('error', () => {}); // a reset also counts as closed
  socket.resume();
  await waitForClose(socket);
}

it.each([
  ['HTTP/1.1', 'host'],
  ['HTTP/2', ':authority'],
] as const)('blocks DNS rebinding over %s', async (version, header) => {
  using http = new HttpClient(version, `http://127.0.0.1:${listener.port}`);
  const statusAt = async (host: string) =>
    (await http.ask('/v1/keys/a', undefined, { [header]: `${host}:8400` })).status;
  expect(
    await Promise.all(['site.example', 'localhost', '127.0.0.1', '[::1]'].map(statusAt)),
  ).toEqual([403, 404, 404, 404]);
});

it('accepts absolute-form targets, whose authority overrides the Host header', async () => {
  testServer.node.put('/a/../b', 'v');
  using http = new HttpClient('HTTP/1.1', `http://127.0.0.1:${listener.port}`);
  const path = '/v1/keys//a/../b?stale';
  const found = { status: 200, body: 'v' };
  expect(await http.ask(`http://localhost:8400${path}`)).toEqual(found);
  expect(await http.ask(`HTTP://[::1]${path}`, undefined, { host: 'site.example' })).toEqual(found);
  expect((await http.ask(`http://site.example${path}`)).status).toBe(403);
});
