import { X509Certificate } from 'node:crypto';
import { inspect } from 'node:util';
import type { Client } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { setUser } from '../../../../../test/support/kv/subjects.ts';
import { until } from '../../../../../test/support/poll.ts';
import { HttpClient, httpVersions } from '../../../../../test/support/server/http-client.ts';
import { call, readAll, TestServer } from '../../../../../test/support/server/test-server.ts';
import { TestAuthority } from '../../../../../test/support/server/tls-identities.ts';
import { api, type mokv } from '../../../../api/gen/messages.js';
import { accessService, keysService, kvService } from '../../../../api/services.ts';
import { modelText, policyText } from '../../../../pki/default-acl.ts';
import { readTrustChange } from '../../../kv/trust.ts';
import { authMethods } from '../../etcd/auth-service.ts';
import { watchMethod } from '../../etcd/watch-service.ts';
import { ForwardedCalls } from '../../grpc/forwarded-calls.ts';
import { compilePolicy } from '../policy.ts';
import { ClusterUsers } from './cluster-users.ts';
import { ConnectionUsers } from './connection-users.ts';

const password = 'correct horse battery';
const read = (object: string) => [{ action: 'read', object }];
let server: TestServer;
let root: Client;

beforeEach(async () => {
  server = await TestServer.start({ policy: policyText, takesTokens: true });
  root = await server.connectAs('root');
  for (const key of ['app/a', 'jobs/a']) server.node.put(key, '1');
  await server.untilCaughtUp();
  await change({ add: true, grant: read('app/*') });
});
afterEach(async () => {
  vi.restoreAllMocks();
  await server.stop();
});

function change(request: mokv.v1.IChangeSubjectRequest, client = root) {
  return call(client, accessService.changeSubject, { name: 'bob', ...request });
}

async function token(ttlMs = 0, user = 'bob') {
  const { response } = await call(root, accessService.createToken, { user, ttlMs });
  return { secret: response?.secret ?? '', id: response?.token?.id ?? '' };
}

async function logIn() {
  await change({ password });
  const { response } = await call(await server.connectWith(), authMethods.authenticate, {
    name: 'bob',
    password,
  });
  return response?.token ?? '';
}

async function get(client: Client, key = 'app/a') {
  return (
    await call(client, kvService.get, { key, consistency: api.Consistency.CONSISTENCY_STALE })
  ).code;
}

function passTime(ms: number) {
  const { now } = Date;
  vi.spyOn(Date, 'now').mockImplementation(() => now() + ms);
}

describe('cluster rules', () => {
  it('add to the policy file, including through roles, and report their origin', async () => {
    await change({
      name: 'ops',
      isRole: true,
      add: true,
      grant: [{ action: 'consume', object: 'jobs/*' }],
    });
    const bob = await server.connectAs('bob');
    const denial = await call(bob, kvService.get, { key: 'jobs/a' });
    expect(denial.details).toBe('user "bob" may not read key "jobs/a"');
    expect(await get(await server.connectAs('ops'), 'jobs/a')).toBe('PERMISSION_DENIED');
    await change({ grantRoles: ['ops'] });
    expect([await get(bob), await get(bob, 'jobs/a')]).toEqual(['OK', 'OK']);
    await server.replacePolicy(`${policyText}p, bob, jobs/a, read`);
    const question = { user: 'bob', action: 'read', object: 'jobs/a' };
    expect((await call(root, accessService.explain, question)).response).toMatchObject({
      rules: ['p, bob, jobs/a, consume', 'p, ops, jobs/*, consume'],
      origins: ['file', 'cluster'],
      grantCommand: 'mokv user grant bob --read jobs/a',
    });
    expect((await call(root, accessService.whoCan, question)).response).toMatchObject({
      users: ['bob', 'root'],
      origins: ['both', 'file'],
    });
    expect(
      (await call(root, accessService.removeSubject, { name: 'ops', isRole: true })).code,
    ).toBe('FAILED_PRECONDITION');
    const { response } = await call(root, accessService.removeSubject, { name: 'bob' });
    expect(response?.subject?.fileRules).toEqual(['p, bob, jobs/a, consume']);
  });

  it('are overridden by a deny in the policy file', async () => {
    const model = modelText
      .replace(/^p = .*/m, '$&, eft')
      .replace(/^e = .*/m, '$& && !some(where (p.eft == deny))');
    const file = compilePolicy({
      model,
      modelFile: '',
      policy: 'p, bob, app/a, read, deny',
      policyFile: '',
    });
    const policy = file.with(server.node.subjects.byName);
    expect(['app/a', 'app/b'].map((key) => policy.allowsKey('bob', 'consume', key))).toEqual([
      false,
      true,
    ]);
  });

  it('are unchanged by invalid requests', async () => {
    const before = server.node.subjects;
    const many = Array.from({ length: 1000 }, (_, at) => read(`${at}`.padEnd(1100, 'x'))).flat();
    const refusals: [mokv.v1.IChangeSubjectRequest, string][] = [
      [{ add: true }, 'user "bob" already exists'],
      [{ add: true, name: 'root' }, 'is already defined in the policy file'],
      [{ add: true, name: 'anonymous' }, 'is reserved for clients'],
      [{ add: true, name: 'a b' }, 'invalid user name'],
      [{ add: true, name: 'ops', isRole: true, password }, 'a role cannot have roles'],
      [{ name: 'root', password }, 'user "root" not found'],
      [{ grantRoles: ['bob'] }, 'role "bob" not found'],
      [{ grant: [{ action: 'peer', object: 'cluster' }] }, 'invalid permission "peer"'],
      [{ grant: read('a*b') }, 'is only allowed once'],
      [{ grant: read('a\n') }, 'control characters'],
      [{ grant: read('b'), revoke: read('app/a') }, 'was not granted "read app/a"'],
      [{ grant: many }, 'combined limit of 1048576 bytes'],
    ];
    for (const [request, text] of refusals) expect((await change(request)).details).toContain(text);
    expect(server.node.subjects).toBe(before);
  });

  it('produce a warning for likely mistakes', async () => {
    expect(
      (await change({ grant: ['jobs', 'jobs/', 'jobs/a', 'motd'].flatMap(read) })).response
        ?.warnings,
    ).toEqual([
      'key "jobs" does not exist; use "jobs/*" to match the keys under it',
      '"jobs/" matches a single key; use "jobs/*" to match the prefix',
    ]);
  });

  it('are never suggested for all keys when only some were requested', async () => {
    const bob = await server.connectAs('bob');
    const hintOf = async (end: string) =>
      String(
        (await readAll(bob, keysService.watch, { range: { start: 'x', end } })).error?.metadata.get(
          'grpc-status-details-bin',
        ),
      );
    expect(await hintOf('x\0')).toContain('--read x');
    expect(await hintOf('z')).toContain('--read PREFIX/');
  });

  it('lose no concurrent changes', async () => {
    await Promise.all([...'abcdefgh'].map((key) => change({ grant: read(key) })));
    expect(server.node.subjects.byName.get('bob')?.rules).toHaveLength(9);
  });

  it('prevent admin self-lockout and a policy file without an admin', async () => {
    const admin = [{ action: 'admin', object: 'cluster' }];
    await change({ grant: admin });
    const bob = await server.connectAs('bob');
    const setPolicy = (policy: string) => call(bob, accessService.setPolicy, { policy });
    expect((await change({ revoke: admin }, bob)).details).toContain(
      'would revoke the admin permission',
    );
    expect((await setPolicy('p, root, *, read')).details).toContain('must define an administrator');
    expect((await setPolicy('p, root, cluster, admin')).code).toBe('OK');
  });
});

describe('a stale node', () => {
  it('applies only the policy file until it is up to date again', async () => {
    const clients = [
      root,
      await server.connectAs('bob'),
      await server.connectWith((await token()).secret),
    ];
    server.node.lagMs = 5000;
    expect(await Promise.all(clients.map((client) => get(client)))).toEqual([
      'OK',
      'UNAVAILABLE',
      'UNAVAILABLE',
    ]);
    expect((await call(root, authMethods.authenticate, { name: 'bob', password })).code).toBe(
      'UNAVAILABLE',
    );
    await server.replacePolicy(`${policyText}p, bob, jobs/*, read`);
    const bob = await server.connectAs('bob');
    expect([await get(bob), await get(bob, 'jobs/a')]).toEqual(['UNAVAILABLE', 'OK']);
    server.node.lagMs = 0;
    expect(await get(bob)).toBe('OK');
  });
});

describe('a token', () => {
  it('overrides the user of a valid certificate, but does not excuse an invalid one', async () => {
    const { secret, id } = await token();
    const good = await server.authority.client('root');
    const foreign = { ...(await (await TestAuthority.create()).client('root')), ca: good.ca };
    const { response } = await call(
      await server.connectWith(secret, good),
      accessService.whoAmI,
      {},
    );
    expect(response).toMatchObject({ user: 'bob', tokenId: id });
    expect(await get(await server.connectWith('wrong', good))).toBe('UNAUTHENTICATED');
    expect(await get(await server.connectWith(secret, foreign))).toBe('UNAVAILABLE');
    const targets = [{ certificate: good.cert }];
    await call(root, accessService.revokeCertificates, { targets, force: true });
    expect(await get(await server.connectWith(secret, good))).toBe('UNAUTHENTICATED');
  });

  it('is rechecked by the leader, because a follower may have missed its revocation', async () => {
    const { secret, id } = await token();
    const caller = {
      user: 'bob',
      peer: '',
      auth: new ConnectionUsers(server.users, {}).authenticate(secret),
    };
    const request = kvService.get.requestSerialize({ key: 'app/a' });
    const forwarded = {
      method: kvService.get.path,
      request,
      caller,
      deadline: Infinity,
      isCancelled: () => false,
    };
    const leader = new ForwardedCalls(server.rpcs, server.gate);
    expect((await leader.execute(forwarded, undefined)).type).toBe('response');
    await call(root, accessService.revokeToken, { id });
    expect(await leader.execute(forwarded, undefined)).toMatchObject({
      status: { details: 'the leader does not recognize the token' },
    });
  });

  it('is ignored when token auth is disabled', async () => {
    const { secret } = await token();
    await using strict = await TestServer.start({ policy: policyText, node: server.node });
    expect(await get(await strict.connectWith(secret))).toBe('UNAVAILABLE');
    expect(strict.calls).toEqual([]);
    expect(await get(await strict.connectWith(secret, await strict.authority.client('eve')))).toBe(
      'PERMISSION_DENIED',
    );
  });

  it.each(httpVersions)('applies only to its own call, as proxies require: %s', async (version) => {
    await change({ name: 'eve', add: true });
    const { ca } = await server.authority.client('root');
    using proxy = new HttpClient(version, `https://127.0.0.1:${server.port}`, { ca });
    const [bob, eve] = [await token(), await token(0, 'eve')];
    const statuses = [];
    for (const authorization of [bob.secret, '', eve.secret, 'wrong', `bearer ${bob.secret}`]) {
      statuses.push(
        (
          await proxy.ask(
            '/v3/kv/range',
            { key: btoa('app/a') },
            authorization ? { authorization } : {},
          )
        ).status,
      );
    }
    expect(statuses).toEqual([200, 400, 403, 401, 200]);
  });

  it('and a password never appear in records or errors, and their hashes are not credentials', async () => {
    const [{ secret }, login] = [await token(), await logIn()];
    const answers = [
      await call(root, accessService.revokeToken, { id: secret }),
      await call(root, accessService.createToken, { user: secret }),
      await change({ grantRoles: [secret] }),
      await call(root, accessService.explain, { user: secret, action: 'admin' }),
      await call(root, accessService.listSubjects, {}),
    ];
    const seen = inspect([answers, server.audit, server.log.lines, server.node.subjects], {
      depth: 10,
    });
    expect([secret.slice(18, 40), login, password].filter((one) => seen.includes(one))).toEqual([]);
    const bob = server.node.subjects.byName.get('bob');
    for (const forged of [bob?.passwordHash, bob?.tokens[0]?.hash, login.slice(0, -1)]) {
      expect(await get(await server.connectWith(forged))).toBe('UNAUTHENTICATED');
    }
  });
});

describe('an open watch', () => {
  async function endAfter(client: Client, act: () => unknown) {
    const ended = readAll(client, keysService.watch, { range: { prefix: 'app/' } });
    await until('the watch', () => server.node.listeners.size > 0 || undefined);
    await act();
    return [(await ended).details, await get(client)];
  }
  const refusal = (text: string) => [expect.stringContaining(text), 'UNAUTHENTICATED'];

  it('ends when its token is revoked', async () => {
    const { secret, id } = await token();
    const revoke = () => call(root, accessService.revokeToken, { id });
    expect(await endAfter(await server.connectWith(secret), revoke)).toEqual(
      refusal('was revoked'),
    );
  });

  it('ends when its token expires', async () => {
    const client = await server.connectWith((await token(60_000)).secret);
    expect(await endAfter(client, () => passTime(60_000))).toEqual(refusal('expired on'));
  });

  it('ends when the password changes', async () => {
    const client = await server.connectWith(await logIn());
    expect(await endAfter(client, () => change({ password }))).toEqual(refusal('has changed'));
  });

  it('ends with its connection when the user of its certificate is removed', async () => {
    const ended = readAll(await server.connectAs('bob'), keysService.watch, {
      range: { prefix: 'app/' },
    });
    await until('the watch', () => server.node.listeners.size > 0 || undefined);
    await call(root, accessService.removeSubject, { name: 'bob' });
    expect((await ended).details).toMatch(/"bob" (has been revoked|may not)/);
    await until('only root to be connected', () => server.connections === 1 || undefined);
  });
});

describe('a connection', () => {
  it('accepts a login token of any age, except on a stale node', async () => {
    const login = await logIn();
    const open = new ConnectionUsers(server.users, {});
    passTime(400 * 24 * 3600_000);
    expect([open.authenticate(login).token?.user, open.takeInvalidTokens()]).toEqual([
      'bob',
      undefined,
    ]);
    server.node.lagMs = 5000;
    expect(open.reasonToClose()).toContain('cannot authenticate cluster users');
  });
});

it('throttles an etcd client that keeps reopening a watch with an invalid login token', async () => {
  const client = await server.connectWith('wrong');
  await get(client);
  const beginMs = performance.now();
  expect((await readAll(client, watchMethod, {})).code).toBe('UNAUTHENTICATED');
  expect(performance.now() - beginMs).toBeGreaterThan(150);
});

it('closes only connections without a certificate while tokens are disabled', async () => {
  const users = new ClusterUsers(server.node, server.authorization, false);
  expect(new ConnectionUsers(users, {}).reasonToClose()).toBe('tokens are disabled');
  for (const name of ['root', 'mokv invitation']) {
    const { cert } = await server.authority.client(name);
    const sslPeerCertificate = new X509Certificate(cert).toLegacyObject();
    expect(new ConnectionUsers(users, { sslPeerCertificate }).reasonToClose()).toBeUndefined();
  }
});

it("revokes a user's unused invitations along with their token", async () => {
  const { id } = await token();
  const { node } = server;
  const invitations = ['bob', 'root'].map((creator) => ({
    serial: creator,
    creator,
    expiresMs: 2 ** 43,
  }));
  await node.propose({
    ...setUser(node.subjects.version, 'ann'),
    trust: readTrustChange({ invitations }),
  });
  const { response } = await call(root, accessService.revokeToken, { id });
  expect(response?.warnings).toEqual([expect.stringContaining('created by bob')]);
  expect([...node.subjects.trust.invitations.keys()]).toEqual(['root']);
});
