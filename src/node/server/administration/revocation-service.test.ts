import { X509Certificate } from 'node:crypto';
import type { Client } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { HttpClient, httpVersions } from '../../../../test/support/server/http-client.ts';
import { call, readAll, TestServer } from '../../../../test/support/server/test-server.ts';
import {
  type ClientIdentity,
  TestAuthority,
} from '../../../../test/support/server/tls-identities.ts';
import type { mokv } from '../../../api/gen/messages.js';
import { accessService, kvService } from '../../../api/services.ts';
import { policyText } from '../../../pki/default-acl.ts';
import { authMethods } from '../etcd/auth-service.ts';
import { watchMethod } from '../etcd/watch-service.ts';
import { decodeCall, encodeCall } from '../forwarding/call-messages.ts';
import { ForwardedCalls } from '../grpc/forwarded-calls.ts';

let server: TestServer;
let root: Client;

beforeEach(async () => {
  server = await TestServer.start({ policy: `${policyText}p, ops, *, read\n`, takesTokens: true });
  root = await server.connectAs('root');
  server.node.put('a', '1');
  await server.untilCaughtUp();
});
afterEach(() => server.stop());

const serialOf = ({ cert }: ClientIdentity): string => new X509Certificate(cert).serialNumber;
const get = async (client: Client): Promise<string> =>
  (await call(client, kvService.get, { key: 'a' })).code;
const getAs = (...all: ClientIdentity[]): Promise<string[]> =>
  Promise.all(all.map((one) => get(server.connect(one))));
const revoke = (targets: mokv.v1.IRevocationTarget[], force = false) =>
  call(root, accessService.revokeCertificates, { targets, force });
const audited = (kind: string) => server.audit.acts.filter((act) => act.kind === kind);
const [ok, rejected] = ['OK', 'UNAUTHENTICATED'];

async function addSam(identity?: ClientIdentity): Promise<ClientIdentity> {
  const issued = identity ?? (await server.authority.client('sam'));
  const certificate = { serial: serialOf(issued).toLowerCase(), expiresMs: Date.now() + 3600_000 };
  const grant = [{ action: 'read', object: '*' }];
  await call(root, accessService.changeSubject, { name: 'sam', add: true, grant, certificate });
  return issued;
}

it('lets only an administrator in the policy file remove their own user, and keeps their certificate valid', async () => {
  const sam = server.connect(await addSam());
  const grant = [{ action: 'admin', object: 'cluster' }];
  await call(root, accessService.changeSubject, { name: 'sam', grant });
  const remove = () => call(sam, accessService.removeSubject, { name: 'sam' });
  expect((await remove()).details).toContain('would revoke the admin permission');
  await server.replacePolicy('p, sam, cluster, admin\n');
  expect((await remove()).response).toMatchObject({
    certificatesRevoked: false,
    revocationSkipped: true,
    warnings: [expect.stringContaining('mokv cert revoke --user sam --force')],
  });
  expect((await call(sam, accessService.listSubjects, {})).response?.subjects).toEqual([]);
});

describe('a namesake', () => {
  it('does not revive recorded or offline certificates, and can use new ones immediately', async () => {
    const offline = await server.authority.client('sam');
    const first = await addSam();
    const open = server.connect(offline);
    expect(await get(open)).toBe(ok);
    const fromSlowClock = await server.authority.client('sam');
    await call(root, accessService.removeSubject, { name: 'sam' });
    await addSam(fromSlowClock);
    expect(await get(open)).toBe(rejected);
    expect(
      await getAs(first, offline, fromSlowClock, await server.authority.client('sam')),
    ).toEqual([rejected, rejected, ok, ok]);
    expect(audited('admin').slice(0, 2)).toMatchObject([
      { object: { serial: serialOf(first).toLowerCase() } },
      { object: { serials: [serialOf(first)] } },
    ]);
  });

  it('can use the certificates that the removal kept, until a removal revokes them', async () => {
    const certificates = [await server.authority.client('sam'), await addSam()];
    await call(root, accessService.removeSubjectKeepingCertificates, { name: 'sam' });
    expect(await getAs(...certificates)).toEqual(['PERMISSION_DENIED', 'PERMISSION_DENIED']);
    await addSam();
    expect(await getAs(...certificates)).toEqual([ok, ok]);
    await call(root, accessService.removeSubject, { name: 'sam' });
    await addSam();
    expect(await getAs(...certificates)).toEqual([rejected, rejected]);
  });

  it('of a user who was removed before the upgrade is detected in the journal', async () => {
    const old = await server.authority.client('sam');
    const { path: method } = accessService.removeSubject;
    server.journal.record({
      code: 'admin',
      method,
      outcome: ok,
      actor: 'root',
      object: { user: 'sam' },
    });
    expect(await getAs(old, await addSam())).toEqual([rejected, ok]);
  });
});

describe("a policy file user's revoked certificate", () => {
  it.each(httpVersions)('is rejected on an open connection: %s', async (version) => {
    const identity = await server.authority.client('root');
    using http = new HttpClient(version, `https://127.0.0.1:${server.port}`, identity);
    expect((await http.ask('/v3/kv/range', { key: 'YQ==' })).status).toBe(200);
    await revoke([{ certificate: identity.cert }]);
    // The node closes the connection within half a second, which may come first.
    const answer = await http.ask('/v3/kv/range', { key: 'YQ==' }).catch(() => ({ status: 401 }));
    expect([answer.status, await get(root)]).toEqual([401, ok]);
  });

  it('loses its etcd watch', async () => {
    const watch = readAll(await server.connectAs('ops'), watchMethod, {
      createRequest: { key: Buffer.from('a') },
    });
    await until('the watch', () => server.node.listeners.size > 0 || undefined);
    await revoke([{ user: 'ops' }]);
    expect((await watch).details).toContain('the certificate of "ops" has been revoked');
  });

  it('is rejected by the leader if a lagging follower forwards its call', async () => {
    const sslPeerCertificate = new X509Certificate(
      (await server.authority.client('ops')).cert,
    ).toLegacyObject();
    const sent = {
      method: kvService.get.path,
      request: kvService.get.requestSerialize({ key: 'a' }),
      caller: { user: 'ops', peer: '', auth: { sslPeerCertificate } },
      deadline: Infinity,
      isCancelled: () => false,
    };
    const received = decodeCall(Buffer.from(encodeCall(1, sent, undefined)), () => false);
    const leader = new ForwardedCalls(server.rpcs, server.gate);
    expect((await leader.execute(received, undefined)).type).toBe('response');
    await revoke([{ user: 'ops' }]);
    expect(await leader.execute(received, undefined)).toMatchObject({
      status: { details: expect.stringContaining('revoked') },
    });
  });
});

it('changes nothing if one target is a likely mistake', async () => {
  const sam = await addSam();
  const foreign = await (await TestAuthority.create()).client('sam');
  const mistakes: [mokv.v1.IRevocationTarget, string][] = [
    [{ serial: serialOf(sam).slice(1) }, 'has no record'],
    [{ user: 'sma' }, 'not found'],
    [{ user: 'root' }, 'that you are using'],
    [{ certificate: foreign.cert + foreign.ca }, 'not issued by a CA of this cluster'],
    [
      { certificate: (await server.authority.client('sam')).cert, clusterId: 'f'.repeat(16) },
      'not this one',
    ],
    [{ certificate: `${(await server.authority.server()).cert}` }, 'only a CRL'],
    [{ certificate: 'text' }, 'certificate'],
    [{}, 'exactly one'],
  ];
  for (const [target, reason] of mistakes)
    expect((await revoke([{ serial: serialOf(sam) }, target])).details).toContain(reason);
  expect(await getAs(sam)).toEqual([ok]);
});

it("revokes a recorded serial and drops it from the user's record, and an unknown one by force", async () => {
  const [sam, offline] = [await addSam(), await server.authority.client('sam')];
  await revoke([{ serial: serialOf(sam) }]);
  expect(await getAs(sam, offline)).toEqual([rejected, ok]);
  expect(server.node.subjects.byName.get('sam')?.certificates).toEqual([]);
  expect((await revoke([{ serial: serialOf(sam) }])).code).toBe(ok);
  await revoke([{ serial: serialOf(offline) }], true);
  expect(await getAs(offline)).toEqual([rejected]);
});

describe('the audit log', () => {
  it("attributes logins to the user who logs in, not to the connection's certificate", async () => {
    await call(root, accessService.changeSubject, { name: 'sam', add: true, password: 'right' });
    for (const [name, password] of [
      ['sam', 'right'],
      ['sam', 'wrong'],
      ['right', 'sam'],
    ] as const)
      await call(root, authMethods.authenticate, { name, password });
    expect(
      audited('auth').map(({ caller, object, outcome }) => [caller.user, object, outcome]),
    ).toEqual([
      ['sam', { user: 'sam' }, ok],
      [undefined, { reason: 'wrong-password', user: 'sam' }, rejected],
      [undefined, { reason: 'unknown-user' }, rejected],
    ]);
    expect(server.calls.at(-1)).toMatchObject({ user: undefined });
  });

  it('identifies revoked and expired credentials', async () => {
    const sam = await addSam();
    const { response } = await call(root, accessService.createToken, { user: 'sam', ttlMs: 1 });
    const token = response?.token?.id;
    const withToken = await server.connectWith(response?.secret);
    await until(
      'the token to expire',
      async () => (await get(withToken)) === rejected || undefined,
    );
    await call(root, accessService.removeSubject, { name: 'sam' });
    await get(withToken);
    await call(server.connect(sam), accessService.removeSubject, { name: 'ops' });
    const expired = await server.authority.leaf({
      subject: [{ field: 'CN', value: 'ops' }],
      now: new Date(Date.now() - 7200_000),
    });
    await getAs(expired);
    expect(
      audited('auth')
        .slice(0, 4)
        .map(({ object }) => object),
    ).toEqual([
      { reason: 'expired-token', user: 'sam', token },
      { reason: 'invalid-token', token },
      { reason: 'revoked-certificate', user: 'sam', serial: serialOf(sam) },
      { reason: 'expired-certificate', user: 'ops', serial: serialOf(expired) },
    ]);
    expect(audited('admin').map(({ outcome }) => outcome)).toEqual([ok, ok, ok]);
  });
});
