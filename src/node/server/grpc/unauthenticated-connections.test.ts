import { once } from 'node:events';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { scaledRuns } from '../../../../test/support/run-length.ts';
import { badHttp1, badHttp2 } from '../../../../test/support/server/bad-requests.ts';
import { HttpClient, httpVersions } from '../../../../test/support/server/http-client.ts';
import { poolWithLimits } from '../../../../test/support/server/memory-pool.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import {
  data,
  frame,
  greeting,
  requestHeaders,
} from '../../../../test/support/transport/http2-frames.ts';
import { encodeMessageFrame } from '../../../api/message-frame.ts';
import { accessService, keysService, kvService } from '../../../api/services.ts';
import { policyText } from '../../../pki/default-acl.ts';
import { clientCosts } from '../../runtime/memory/budget.ts';
import { authMethods } from '../etcd/auth-service.ts';
import { flag, frameType } from '../http2/protocol.ts';
import { unauthenticatedLimits as limits } from './unauthenticated-connection.ts';
import { busyBytesMax } from './unauthenticated-connections.ts';

const realNow = performance.now.bind(performance);
let server: TestServer;
let ca: string;
let secureContext: SecureContext;
let token: string;

beforeAll(async () => {
  server = await TestServer.start({ policy: policyText, takesTokens: true });
  await server.untilCaughtUp();
  ({ ca } = await server.authority.client('root'));
  secureContext = createSecureContext({ ca });
  const root = await server.connectAs('root');
  const grant = ['read', 'write'].map((action) => ({ action, object: '*' }));
  await call(root, accessService.changeSubject, { name: 'bob', add: true, grant });
  token = (await call(root, accessService.createToken, { user: 'bob' })).response?.secret ?? '';
  root.close();
});

afterEach(async () => {
  vi.restoreAllMocks();
  const held = () =>
    Object.values(server.memory.queues).filter(({ heldBytes }) => heldBytes !== 0).length;
  await expect.poll(() => [server.connections, held()]).toEqual([0, 0]);
  expect(
    server.calls
      .splice(0)
      .filter(({ error }) => error instanceof Error && error.name !== 'MokvError'),
  ).toEqual([]);
});

afterAll(() => server.stop());

async function open(protocol: 'h2' | 'http/1.1') {
  const socket = connect({
    host: '127.0.0.1',
    port: server.port,
    secureContext,
    ALPNProtocols: [protocol],
  });
  await once(
    socket.setNoDelay().on('error', () => {}),
    'secureConnect',
  );
  return socket;
}

/** Advances the clock used for deadlines. Timers still run in real time. */
function passTime(ms: number): void {
  const aheadMs = performance.now() + ms - realNow();
  vi.spyOn(performance, 'now').mockImplementation(() => realNow() + aheadMs);
}

describe.each(httpVersions)('over %s', (version) => {
  const newClient = () => new HttpClient(version, `https://127.0.0.1:${server.port}`, { ca });
  const put = async (client: HttpClient, key: string, secret: string) => {
    const { request, response } = client.open('PUT', `/v1/keys/${version}/${key}`, {
      authorization: `Bearer ${secret}`,
    });
    request.on('error', () => {}).end(Buffer.alloc(500_000));
    const { status, headers, body } = await response;
    body.resume();
    return [status, headers['www-authenticate']];
  };

  it('accepts a burst of large first requests with a token, and reports an invalid token', async () => {
    using bob = newClient();
    const puts = Array.from({ length: 20 }, (_, at) => put(bob, `${at}`, token));
    expect(await Promise.all(puts)).toEqual(puts.map(() => [201, undefined]));
    using other = newClient();
    expect(await put(other, 'a', 'wrong')).toEqual([401, 'Bearer realm="mokv"']);
  });

  it("accepts only small requests without a token, even on a proxy's connection", async () => {
    using proxy = newClient();
    const large = { a: 'a'.repeat(limits.requestBytesMax) };
    expect(await proxy.ask('/v3/auth/status', large, { authorization: token })).toMatchObject({
      status: 200,
    });
    expect(await proxy.ask('/v3/auth/status', large)).toMatchObject({ status: 429 });
  });
});

it('reports an invalid token to a client that reads only after sending everything', async () => {
  const socket = await open('http/1.1');
  socket.write(
    'PUT /v1/keys/a HTTP/1.1\r\nHost: a\r\nAuthorization: x\r\nConnection: close\r\nContent-Length: 4000000\r\n\r\n',
  );
  await expect.poll(() => server.calls.length).toBe(1);
  expect(await new Promise((sent) => socket.write(Buffer.alloc(4_000_000), sent))).toBeFalsy();
  expect(await text(socket)).toMatch(/^HTTP\/1.1 401/);
});

it('inflates only a small message', async () => {
  const socket = await open('h2');
  const message = encodeMessageFrame(gzipSync(Buffer.alloc(1_000_000))).fill(1, 0, 1);
  const headers = requestHeaders(1, { ':path': authMethods.status.path, 'grpc-encoding': 'gzip' });
  socket.write(Buffer.concat([greeting, headers, data(1, message, flag.endStream)]));
  await expect
    .poll(() => `${server.calls[0]?.error}`)
    .toContain(`larger than ${limits.requestBytesMax}`);
  socket.destroy();
});

it('responds to every rejected call in a burst, and logs only some', async () => {
  server.log.lines.length = 0;
  const client = await server.connectWith('expired');
  const calls = Array.from({ length: 600 }, () =>
    call(client, kvService.set, { key: 'a', value: Buffer.alloc(2000) }),
  );
  expect(new Set((await Promise.all(calls)).map(({ code }) => code))).toEqual(
    new Set(['UNAUTHENTICATED']),
  );
  expect(new Set(server.calls.map(({ peer }) => peer)).size).toBe(1);
  expect(server.log.lines.length).toBeLessThan(100);
  client.close();
});

it('closes a connection with an unfinished request or a rejected call at its deadline, and no idle one', async () => {
  const status = requestHeaders(1, { ':path': authMethods.status.path });
  const settingsAck = frame(frameType.settings, flag.ack, 0);
  const inputs = [
    ['idle HTTP/2', 'h2', greeting],
    ['idle HTTP/1.1', 'http/1.1', ''],
    ['idle after a probe', 'http/1.1', 'GET /version HTTP/1.1\r\nHost: a\r\n\r\n'],
    ['no preface', 'h2', ''],
    ['half a frame', 'h2', Buffer.concat([greeting, status.subarray(0, 12)])],
    ['no message', 'h2', Buffer.concat([greeting, status])],
    ['half a head', 'http/1.1', 'GET /version HTTP/1.1\r\n'],
    ['no body', 'http/1.1', 'POST /v3/auth/status HTTP/1.1\r\nContent-Length: 9\r\n\r\n'],
    ['rejected', 'http/1.1', 'GET /v1/keys/a HTTP/1.1\r\nHost: a\r\n\r\n'],
  ] as const;
  using cleanup = new DisposableStack();
  const sockets = await Promise.all(
    inputs.map(async ([name, protocol, input]) => {
      const socket = await open(protocol);
      cleanup.defer(() => socket.destroy());
      const received: Buffer[] = [];
      socket.on('data', (chunk: Buffer) => received.push(chunk)).write(input);
      // An HTTP/2 connection is idle only once the server has read its preface.
      if (input === greeting)
        await expect.poll(() => Buffer.concat(received).includes(settingsAck)).toBe(true);
      return { name, socket };
    }),
  );
  await expect.poll(() => server.calls.length).toBe(2);
  const stillOpen = () => {
    passTime(limits.deadlineMs);
    return sockets.filter(({ socket }) => !socket.closed).map(({ name }) => name);
  };
  await expect.poll(stillOpen).toEqual(['idle HTTP/2', 'idle HTTP/1.1', 'idle after a probe']);
});

it('closes a connection that exceeds the work limit', async () => {
  const socket = (await open('h2')).resume();
  const calls = Array.from({ length: limits.workMax / limits.callWork }, (_, at) =>
    Buffer.concat([
      requestHeaders(2 * at + 1, { ':path': authMethods.status.path }),
      frame(frameType.rstStream, 0, 2 * at + 1, Buffer.alloc(4)),
    ]),
  );
  vi.spyOn(performance, 'now').mockReturnValue(performance.now()); // no deadline passes
  socket.write(Buffer.concat([greeting, ...calls]));
  await expect.poll(() => socket.closed).toBe(true);
});

it('evicts the oldest connections with unfinished requests, and no idle or authenticated one', async () => {
  vi.spyOn(performance, 'now').mockReturnValue(performance.now()); // no deadline passes
  const [user, idle] = [await open('http/1.1'), (await open('h2')).resume()];
  idle.write(greeting);
  user.write(`GET /version HTTP/1.1\r\nHost: a\r\nAuthorization: ${token}\r\n\r\n`);
  await once(user, 'data');
  const calls = Array.from({ length: 256 }, (_, at) =>
    requestHeaders(2 * at + 1, { ':path': authMethods.status.path }),
  );
  const oldest = (await open('h2')).resume();
  oldest.write(Buffer.concat([greeting, ...calls.slice(0, 1)]));
  const length = busyBytesMax / limits.grpcCallBytes / calls.length;
  const others = await Promise.all(Array.from({ length }, () => open('h2')));
  for (const socket of others) socket.write(Buffer.concat([greeting, ...calls]));
  await expect.poll(() => oldest.closed).toBe(true);
  const bob = await server.connectWith(token);
  expect((await call(bob, kvService.get, { key: 'none' })).code).toBe('NOT_FOUND');
  expect([user.closed, idle.closed]).toEqual([false, false]);
  for (const socket of [user, idle, ...others]) socket.destroy();
  bob.close();
});

it('evicts the oldest idle connection for a watch or a user only when the memory is full', async () => {
  // 16 connections exhaust the memory available to watches, and 17 exhaust all of it. The per-address limit is 16.
  const pool = poolWithLimits({ clients: 16 * clientCosts.connectionBytes });
  await using small = await TestServer.start({ policy: policyText, takesTokens: true, pool });
  await small.untilCaughtUp();
  const { ca } = await small.authority.client('root');
  const idle: Socket[] = [];
  const addIdle = async () => {
    const options = { host: '127.0.0.1', port: small.port };
    const socket = connect({ ...options, ca, ALPNProtocols: ['h2'] }).on('error', () => {});
    socket.write(greeting);
    await once(socket, 'data');
    idle.push(socket);
  };
  const closed = () => idle.flatMap(({ closed }, at) => (closed ? [at] : []));
  while (idle.length < 16) await addIdle();
  passTime(1000);
  const root = await small.connectAs('root');
  expect((await call(root, kvService.get, { key: 'none' })).code).toBe('NOT_FOUND');
  await expect.poll(closed).toEqual([0]);
  for (let watches = 1; watches <= 20; watches += 1) {
    void readAll(root, keysService.watch, { range: { prefix: 'a' } });
  }
  await expect.poll(closed).toEqual([0, 1, 2]);
  expect(small.calls.map(({ method }) => method)).toEqual([kvService.get.path]);
  for (const socket of idle) socket.destroy();
});

describe.each([
  ['http/1.1', badHttp1],
  ['h2', badHttp2],
] as const)('corrupt %s requests', (protocol, requests) => {
  // An exception in a reader fails the test run, and `afterEach` detects leaks.
  it.each([false, true])('leak nothing (with a token: %s)', async (hasToken) => {
    const { revision } = server.node;
    await fc.assert(
      fc.property(requests(hasToken ? token : 'wrong'), async (pieces) => {
        const socket = (await open(protocol)).resume();
        const closed = new Promise((resolve) => socket.once('close', resolve));
        for (const piece of pieces) {
          socket.write(piece);
          await new Promise(setImmediate);
        }
        socket.end();
        await closed;
      }),
      { numRuns: scaledRuns(40) },
    );
    expect(server.calls).not.toEqual([]);
    if (!hasToken) expect(server.node.revision).toBe(revision);
  });
});
