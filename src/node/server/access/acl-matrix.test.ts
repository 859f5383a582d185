import type { Client } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import {
  type Caller,
  callers,
  denied,
  matrix,
  ok,
  policy,
  unknown,
} from '../../../../test/support/server/access-matrix.ts';
import { codeOf } from '../../../../test/support/server/call-code.ts';
import { expire, invite, joinerRequest } from '../../../../test/support/server/invitations.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import type { ClientIdentity } from '../../../../test/support/server/tls-identities.ts';
import { stallProofClockForFile } from '../../../../test/support/stall-proof-clock.ts';
import { redeemMethod } from '../../../api/redeem-method.ts';
import {
  accessService,
  clusterService,
  gossipService,
  healthService,
  invitationService,
  keysService,
  kvService,
} from '../../../api/services.ts';
import { invitationName } from '../../../shared/cluster/names.ts';
import { authMethods } from '../etcd/auth-service.ts';
import { reflectionRpcs } from '../grpc/reflection.ts';

stallProofClockForFile();

const services = [
  kvService,
  keysService,
  accessService,
  clusterService,
  gossipService,
  healthService,
  invitationService,
];

describe('access control', () => {
  let server: TestServer;
  const identities = new Map<Caller, ClientIdentity>();
  /** One connection for each caller: a handshake takes much longer than a call. */
  const clients: Client[] = [];

  beforeAll(async () => {
    server = await TestServer.start({ policy, moreRpcs: await reflectionRpcs([]) });
    for (const caller of callers) {
      const user = caller === 'no user' ? 'not a user name!' : caller;
      identities.set(caller, await server.authority.client(user));
      clients.push(server.connect(identityOf(caller)));
    }
    server.node.put('app/a', '1');
    await until('the node to have caught up', () => server.readiness.hasCaughtUp || undefined);
  });

  afterAll(() => server.stop());

  it.each(matrix)('%s', async (_, [method, request], expected) => {
    const codes = await Promise.all(clients.map((client) => codeOf(client, method, request)));
    expect(Object.fromEntries(callers.map((caller, index) => [caller, codes[index]]))).toEqual(
      Object.fromEntries(callers.map((caller, index) => [caller, expected[index]])),
    );
  });

  it('has a row for every method that is served', () => {
    const rows = new Set(matrix.map(([, [{ path }]]) => path));
    expect(server.rpcs.map(({ path }) => path).filter((path) => !rows.has(path))).toEqual([]);
  });

  it('has a row for every method of the contract', () => {
    const rows = new Set(matrix.map(([, [{ path }]]) => path));
    const methods = services.flatMap((service) => Object.values<{ path: string }>(service));
    const without = methods.map(({ path }) => path).filter((path) => !rows.has(path));
    expect(without).toEqual([]);
  });

  it('reports the user, action and object of a denial, and the policy line that would grant it', async () => {
    const client = server.connect(identityOf('nobody'));
    const { details } = await call(client, kvService.set, { key: 'a"\n' });
    expect(details).toBe('user "nobody" may not produce key "a\\"\\n"');
    const denial = await call(client, clusterService.status, {});
    expect(denial.details).toBe('user "nobody" may not observe the cluster');
  });

  it('ignores user names in call metadata', async () => {
    const client = server.connect(identityOf('nobody'), {
      'grpc.default_authority': 'root',
      'grpc.primary_user_agent': 'root',
    });
    expect((await call(client, kvService.get, { key: 'app/a' })).code).toBe(denied);
  });

  function identityOf(caller: Caller): ClientIdentity {
    const identity = identities.get(caller);
    if (identity === undefined) throw new Error(`no identity for ${caller}`);
    return identity;
  }
});

describe('access control with tokens and cluster rules', () => {
  let server: TestServer;
  const users = callers.slice(1, -1);
  const clients: Client[] = [];
  const unauthenticated: Client[] = [];
  const isOfEtcd = (path: string) => /^\/(etcd|v3)/.test(path);

  beforeAll(async () => {
    server = await TestServer.start({
      policy: 'p, boss, cluster, admin',
      takesTokens: true,
      moreRpcs: await reflectionRpcs([]),
    });
    const boss = await server.connectAs('boss');
    const tokenOf = async (user: string, ttlMs = 0) =>
      (await call(boss, accessService.createToken, { user, ttlMs })).response;
    const lines = policy.split('\n').map((line) => line.split(', '));
    for (const name of users) {
      const grant = lines
        .filter(([, user]) => user === name)
        .map(([, , object = '', action = '']) => ({ object, action }));
      await call(boss, accessService.changeSubject, { name, add: true, grant });
      clients.push(await server.connectWith((await tokenOf(name))?.secret));
    }
    const [revoked, expired] = [await tokenOf('root'), await tokenOf('root', 1)];
    await call(boss, accessService.revokeToken, { id: revoked?.token?.id ?? '' });
    for (const token of ['wrong', expired?.secret, revoked?.secret, undefined])
      unauthenticated.push(await server.connectWith(token));
    server.node.put('app/a', '1');
    await server.untilCaughtUp();
  });

  afterAll(() => server.stop());

  /** The methods that are open to unauthenticated clients. */
  const forAll = new Map([
    [authMethods.status.path, ok],
    [authMethods.authenticate.path, 'INVALID_ARGUMENT'],
  ]);
  const refused = new Set(authMethods.noOpMethods.map(({ path }) => path));

  it.each(matrix)('%s', async (_, [method, request], ofCallers) => {
    const { path } = method;
    const ofUsers = ofCallers
      .slice(1, -1)
      .map((code) => (refused.has(path) ? 'UNIMPLEMENTED' : code));
    const ofUnauthenticated = [
      unknown,
      unknown,
      unknown,
      isOfEtcd(path) ? 'INVALID_ARGUMENT' : unknown,
    ];
    const codes = await Promise.all(
      [...clients, ...unauthenticated].map((client) => codeOf(client, method, request)),
    );
    expect(codes).toEqual(
      [...ofUsers, ...ofUnauthenticated].map((code) => forAll.get(path) ?? code),
    );
  });
});

describe.each([false, true])('access control for invitations (tokens: %s)', (takesTokens) => {
  it('lets a valid invitation be redeemed, and nothing else', async () => {
    await using server = await TestServer.start({
      policy,
      takesTokens,
      moreRpcs: await reflectionRpcs([]),
    });
    await using other = await TestServer.start({ policy });
    const [valid, used, expired, revoked] = await Promise.all([
      invite(server),
      invite(server),
      invite(server),
      invite(server),
    ]);
    await call(server.connect(used.identity), redeemMethod, joinerRequest('n3'));
    expire(server, expired);
    await call(await server.connectAs('admin'), invitationService.revoke, { id: revoked.id });
    const ofSameCa = await server.authority.client(invitationName);
    const ofOtherCa = { ...(await invite(other)).identity, ca: ofSameCa.ca };
    for (const identity of [
      used.identity,
      expired.identity,
      revoked.identity,
      ofSameCa,
      valid.identity,
    ]) {
      const client = server.connect(identity);
      const results = await Promise.all(
        matrix.map(async ([name, [method, request]]) => [
          name,
          await codeOf(client, method, request),
        ]),
      );
      expect(results.filter(([, code]) => code !== unknown)).toEqual(
        identity === valid.identity ? [['redeem invitation', ok]] : [],
      );
    }
    expect(await codeOf(server.connect(ofOtherCa), redeemMethod, joinerRequest('n4'))).toBe(
      'UNAVAILABLE',
    );
  });
});
