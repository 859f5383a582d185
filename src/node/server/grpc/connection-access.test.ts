import { type Client, Metadata } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { HttpClient, httpVersions } from '../../../../test/support/server/http-client.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { accessService, keysService, kvService } from '../../../api/services.ts';
import { policyText } from '../../../pki/default-acl.ts';
import { authMethods } from '../etcd/auth-service.ts';
import { unary } from './rpc.ts';
import { unauthenticatedLimits as limits } from './unauthenticated-connection.ts';

const password = 'pässwörd 密码';
/** A call that stays in flight until the test is over. */
const slowMethod = { ...kvService.get, path: '/test.Slow/Get' };
let endSlowCalls: () => void;
let server: TestServer;
let root: Client;

beforeEach(async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  endSlowCalls = resolve;
  const slow = unary({
    method: slowMethod,
    requires: { type: 'authenticated' },
    handle: () => promise.then(() => []),
  });
  server = await TestServer.start({ policy: policyText, takesTokens: true, moreRpcs: [slow] });
  root = await server.connectAs('root');
  await server.untilCaughtUp();
  const grant = [{ action: 'read', object: '*' }];
  await call(root, accessService.changeSubject, { name: 'bob', add: true, grant, password });
  await call(root, accessService.changeSubject, { name: 'eve', add: true, grant });
});
afterEach(async () => {
  vi.restoreAllMocks();
  endSlowCalls();
  await server.stop();
});

async function tokenOf(user: string) {
  const { response } = await call(root, accessService.createToken, { user });
  const revoke = () => call(root, accessService.revokeToken, { id: response?.token?.id ?? '' });
  return { secret: response?.secret ?? '', revoke };
}

async function logIn(client: Client, times: number, passwordOf: (at: number) => string) {
  const logins = Array.from({ length: times }, (_, at) =>
    call(client, authMethods.authenticate, { name: 'bob', password: passwordOf(at) }),
  );
  return [...new Set((await Promise.all(logins)).map(({ code }) => code))];
}

/** Counts the connections used by non-root calls. */
function connectionsUsed(): number {
  return new Set(server.calls.filter(({ user }) => user !== 'root').map(({ peer }) => peer)).size;
}

describe('concurrent logins', () => {
  it('all succeed, on many connections', async () => {
    const fleet = await Promise.all(Array.from({ length: 4 }, () => server.connectWith()));
    const codes = await Promise.all(fleet.map((client) => logIn(client, 300, () => password)));
    expect(codes).toEqual(fleet.map(() => ['OK']));
    expect(connectionsUsed()).toBe(fleet.length);
  });

  it('give no permission to a call without a token', async () => {
    const client = await server.connectWith();
    await logIn(client, 1, () => password);
    expect((await call(client, kvService.get, { key: 'a' })).code).toBe('UNAUTHENTICATED');
  });

  it('close their connection only after too many failures', async () => {
    vi.spyOn(server.users.passwords, 'verify').mockResolvedValue(false);
    const client = await server.connectWith();
    expect(await logIn(client, limits.failedLoginsMax - 1, String)).toEqual(['INVALID_ARGUMENT']);
    await logIn(client, 1, String);
    expect(connectionsUsed()).toBe(1);
    await expect.poll(() => server.connections).toBe(1);
  });
});

describe('behind a pooling proxy', () => {
  function headers(token: string): Metadata {
    const metadata = new Metadata();
    metadata.set('authorization', token);
    return metadata;
  }

  it("a revoked token cancels its own calls, and not another user's", async () => {
    const proxy = await server.connectWith();
    const [bob, eve] = [await tokenOf('bob'), await tokenOf('eve')];
    const seen: string[] = [];
    for (const [user, { secret }] of Object.entries({ bob, eve })) {
      for (const [kind, method] of Object.entries({ watch: keysService.watch, slow: slowMethod })) {
        const request = { key: 'a', range: { prefix: 'a' } };
        const bytes = method.requestSerialize(request);
        proxy
          .makeServerStreamRequest(method.path, () => bytes, String, {}, headers(secret))
          .on('data', (message) => message.includes('changed') && seen.push(`${user} notified`))
          .on('error', ({ message }) => seen.push(`${user} ${kind}: ${message}`));
      }
    }
    await expect.poll(() => server.node.listeners.size).toBeGreaterThan(0);
    await eve.revoke();
    vi.spyOn(server.users.passwords, 'verify').mockResolvedValue(false);
    await logIn(proxy, 2 * limits.failedLoginsMax, String);
    await expect
      .poll(() => seen)
      .toEqual([
        expect.stringMatching(/^eve watch: 14 UNAVAILABLE: the token \w+ was revoked/),
        expect.stringMatching(/^eve slow: 14 UNAVAILABLE: the token \w+ was revoked/),
      ]);
    server.node.put('a', 'changed');
    await expect.poll(() => seen.slice(2)).toEqual(['bob notified']);
    await logIn(proxy, 1, String);
    expect(connectionsUsed()).toBe(1);
  });

  it.each(httpVersions)("an earlier user's token does not end a watch: %s", async (version) => {
    const { ca } = await server.authority.client('root');
    const url = `https://127.0.0.1:${server.port}`;
    using proxy = new HttpClient(version, url, { ca });
    using direct = new HttpClient(version, url, { ca });
    const [bob, eve] = [await tokenOf('bob'), await tokenOf('eve')];
    const watch = async (client: HttpClient, authorization: string) => {
      const { request, response } = client.open('GET', '/v1/keys/a?watch', { authorization });
      request.end();
      const watched = { text: '', isOver: false };
      (await response).body
        .on('data', (chunk) => (watched.text += chunk))
        .on('error', () => {})
        .on('close', () => (watched.isOver = true));
      return watched;
    };
    await proxy.ask('/version', undefined, { authorization: eve.secret });
    const [ofBob, ofEve] = [await watch(proxy, bob.secret), await watch(direct, eve.secret)];
    await eve.revoke();
    await expect.poll(() => ofEve.isOver).toBe(true);
    server.node.put('a', 'changed');
    await expect.poll(() => ofBob.text).toContain('changed');
    expect(ofEve.text).not.toContain('changed');
  });
});

it('limits a connection again when its last token is revoked', async () => {
  const eve = await tokenOf('eve');
  const client = await server.connectWith(eve.secret);
  await call(client, kvService.get, { key: 'a' });
  const { evictable } = server.memory.clients;
  expect(evictable?.size).toBe(0);
  await eve.revoke();
  await expect.poll(() => evictable?.size).toBe(1);
  expect(await logIn(client, 300, () => password)).toEqual(['OK']);
  expect([evictable?.size, connectionsUsed()]).toEqual([0, 1]);
});
