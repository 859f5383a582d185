import { once } from 'node:events';
import { buffer, text } from 'node:stream/consumers';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { badHttp1, badHttp2 } from '../../../../test/support/server/bad-requests.ts';
import { HttpClient, httpVersions } from '../../../../test/support/server/http-client.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import {
  data,
  frame,
  framesIn,
  greeting,
  requestHeaders,
} from '../../../../test/support/transport/http2-frames.ts';
import { frameOf } from '../../../api/message-frame.ts';
import { accessService, kvService } from '../../../api/services.ts';
import { policyText } from '../../../pki/default-acl.ts';
import { flag, frameType } from '../../http2/protocol.ts';
import { authMethods } from '../etcd/auth-service.ts';
import { strangerLimits as limits } from './strangers.ts';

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
  const held = () =>
    Object.values(server.memory.accounts).filter(({ heldBytes }) => heldBytes !== 0).length;
  await expect.poll(() => [server.connections, held()], { timeout: 5000 }).toEqual([0, 0]);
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

  it('takes a burst of large first requests with a token, and says when that is wrong', async () => {
    using bob = newClient();
    const puts = Array.from({ length: limits.callsMax + 4 }, (_, at) => put(bob, `${at}`, token));
    expect(await Promise.all(puts)).toEqual(puts.map(() => [201, undefined]));
    using stranger = newClient();
    expect(await put(stranger, 'a', 'wrong')).toEqual([401, 'Bearer realm="mokv"']);
  });

  it('takes only a small request without a token, also on the connection of a proxy', async () => {
    using proxy = newClient();
    const large = { a: 'a'.repeat(limits.requestBytesMax) };
    expect(await proxy.ask('/v3/auth/status', large, { authorization: token })).toMatchObject({
      status: 200,
    });
    expect(await proxy.ask('/v3/auth/status', large)).toMatchObject({ status: 429 });
  });
});

it('answers a wrong token to a client that reads only when it has sent all', async () => {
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
  const message = frameOf(gzipSync(Buffer.alloc(1_000_000))).fill(1, 0, 1);
  const headers = requestHeaders(1, { ':path': authMethods.status.path, 'grpc-encoding': 'gzip' });
  socket.write(Buffer.concat([greeting, headers, data(1, message, flag.endStream)]));
  await expect
    .poll(() => `${server.calls[0]?.error}`)
    .toContain(`larger than ${limits.requestBytesMax}`);
  socket.destroy();
});

it('serves only the first calls of a connection, and logs only some', async () => {
  server.log.lines.length = 0;
  const [one, two] = [await open('http/1.1'), await open('h2')];
  one.write('GET /v1/keys/a HTTP/1.1\r\nExpect: x\r\n\r\n'.repeat(limits.callsMax));
  expect((await text(one)).match(/HTTP\/1.1 401/g)).toHaveLength(limits.callsMax);
  const calls = Array.from({ length: 100 }, (_, at) =>
    requestHeaders(2 * at + 1, { ':path': kvService.get.path }),
  );
  two.write(Buffer.concat([greeting, ...calls]));
  const goAway = framesIn(await buffer(two)).find(({ type }) => type === frameType.goAway);
  expect(goAway?.payload.readUInt32BE()).toBe(2 * limits.callsMax - 1);
  expect(server.calls).toHaveLength(2 * limits.callsMax);
  expect(server.log.lines.length).toBeLessThan(server.calls.length);
});

it('reads only the first bytes of a connection', async () => {
  const socket = await open('h2');
  const ping = frame(frameType.ping, 0, 0, Buffer.alloc(8));
  socket.write(Buffer.concat([greeting, Buffer.alloc(50_000 * ping.length, ping)]));
  expect((await buffer(socket)).length).toBeLessThan(3 * limits.readBytesMax);
});

it('makes room for a user by closing the oldest strangers, and never a user', async () => {
  const early = await open('http/1.1');
  early.write(`GET /version HTTP/1.1\r\nHost: a\r\nAuthorization: ${token}\r\n\r\n`);
  await once(early, 'data');
  const oldest = (await open('h2')).resume();
  const calls = Array.from({ length: limits.callsMax - 1 }, (_, at) => requestHeaders(2 * at + 1));
  const length = Math.ceil(limits.heldBytesMax / limits.callBytes / calls.length);
  const others = await Promise.all(Array.from({ length }, () => open('h2')));
  for (const socket of others) socket.write(Buffer.concat([greeting, ...calls]));
  await expect.poll(() => oldest.closed, { timeout: 8000 }).toBe(true);
  const bob = await server.connectWith(token);
  expect((await call(bob, kvService.get, { key: 'none' })).code).toBe('NOT_FOUND');
  expect(early.closed).toBe(false);
  for (const socket of [early, ...others]) socket.destroy();
  bob.close();
});

describe.each([
  ['http/1.1', badHttp1],
  ['h2', badHttp2],
] as const)('damaged requests of %s', (protocol, requests) => {
  // An exception in a reader ends the test run, and `afterEach` finds what is left behind.
  it.each([false, true])('leave nothing behind (with a token: %s)', async (hasToken) => {
    const { revision } = server.node;
    await fc.assert(
      fc.asyncProperty(requests(hasToken ? token : 'wrong'), async (pieces) => {
        const socket = (await open(protocol)).resume();
        const closed = new Promise((resolve) => socket.once('close', resolve));
        for (const piece of pieces) {
          socket.write(piece);
          await new Promise(setImmediate);
        }
        socket.end();
        await closed;
      }),
      { numRuns: 40, seed: 1 },
    );
    expect(server.calls).not.toEqual([]);
    if (!hasToken) expect(server.node.revision).toBe(revision);
  });
});
