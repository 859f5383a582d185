import type { Client } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { codeOf } from '../../../../test/support/server/call-code.ts';
import { expire, invite, joinerRequest } from '../../../../test/support/server/invitations.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import type { ClientIdentity } from '../../../../test/support/server/tls-identities.ts';
import { stallProofClockForFile } from '../../../../test/support/stall-proof-clock.ts';
import { api } from '../../../api/gen/messages.js';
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
import { clusterMethods } from '../etcd/cluster-service.ts';
import { kvMethods } from '../etcd/kv-service.ts';
import { leaseMethods } from '../etcd/lease-service.ts';
import { lockMethods } from '../etcd/lock-service.ts';
import { maintenanceMethods } from '../etcd/maintenance-service.ts';
import { watchMethod } from '../etcd/watch-service.ts';
import { reflectionRpcs } from '../grpc/reflection.ts';

stallProofClockForFile();

const policy = `p, root, *, produce
p, root, *, consume
p, reader, app/*, consume
p, writer, app/*, produce
p, observer, cluster, observe
p, admin, cluster, admin
p, peer, cluster, peer
`;

const callers = [
  'no user',
  'nobody',
  'reader',
  'writer',
  'observer',
  'admin',
  'root',
  'peer',
] as const;
type Caller = (typeof callers)[number];

const get = (key: string) => [kvService.get, { key }] as const;
const set = (key: string) => [kvService.set, { key }] as const;
const remove = (key: string) => [kvService.delete, { key }] as const;
const list = [kvService.list, {}] as const;
const stale = { consistency: api.Consistency.CONSISTENCY_STALE };
const staleGet = (key: string) => [kvService.get, { key, ...stale }] as const;
const staleList = [kvService.list, stale] as const;
const getServers = [kvService.getServers, {}] as const;
const clusterStatus = [clusterService.status, {}] as const;
const member = { id: 'n9', addr: '127.0.0.1:9' };
const clusterChanges = [
  ['add member', [clusterService.addMember, member]],
  ['promote member', [clusterService.promoteMember, member]],
  ['demote member', [clusterService.demoteMember, member]],
  ['remove member', [clusterService.removeMember, member]],
  ['transfer leadership', [clusterService.transferLeadership, {}]],
  ['step down', [clusterService.stepDown, {}]],
  ['save snapshot', [clusterService.saveSnapshot, {}]],
  ['compact', [clusterService.compact, {}]],
  ['reload', [clusterService.reload, {}]],
  ['set log level', [clusterService.setLogLevel, {}]],
  ['drain', [clusterService.drain, {}]],
  ['explain', [accessService.explain, { user: 'root', action: 'produce', object: 'k' }]],
  ['who can', [accessService.whoCan, { action: 'produce', object: 'k' }]],
  ['get policy', [accessService.getPolicy, {}]],
  ['validate policy', [accessService.setPolicy, { policy, validateOnly: true }]],
] as const;
const restore = [clusterService.restoreSnapshot, { start: {} }] as const;
const clusterViews = [
  ['cluster events', [clusterService.events, {}]],
  ['stats', [clusterService.stats, {}]],
  ['hash', [clusterService.hash, {}]],
  ['raft log', [clusterService.raftLog, {}]],
  ['node info', [clusterService.nodeInfo, {}]],
  ['ok to stop', [clusterService.okToStop, { nodeIds: ['n1'] }]],
] as const;
const whoAmI = [accessService.whoAmI, {}] as const;
const gossipViews = [
  ['gossip members', [gossipService.members, {}]],
  ['gossip rtt', [gossipService.rtt, {}]],
] as const;
const gossipEvents = [gossipService.events, {}] as const;
const gossipChanges = [
  ['gossip join', [gossipService.join, { addrs: ['127.0.0.1:9'] }]],
  ['gossip force-leave', [gossipService.forceLeave, { name: 'n9' }]],
  ['gossip leave', [gossipService.leave, {}]],
  ['gossip keys', [gossipService.keys, { operation: 'list' }]],
  ['gossip event', [gossipService.sendEvent, { name: 'deploy' }]],
  ['gossip query', [gossipService.query, { name: 'load' }]],
] as const;
const range = (prefix: string) => [keysService.range, { range: { prefix } }] as const;
const watchKeys = (prefix: string) => [keysService.watch, { range: { prefix } }] as const;
const deleteRange = (prefix: string) => [keysService.deleteRange, { range: { prefix } }] as const;
const touch = (key: string) => [keysService.touch, { key }] as const;
const txn = (key: string) => [keysService.txn, { success: [{ set: { key } }] }] as const;
const readingTxn = (key: string) => [keysService.txn, { compares: [{ key, version: 1 }] }] as const;
const returningSet = (key: string) => [kvService.set, { key, returnPrevious: true }] as const;
const batch = [keysService.batch, { operations: [{ get: { key: 'app/a' } }] }] as const;
const pipeline = [keysService.pipeline, {}] as const;
const importKeys = (key: string) => [keysService.import, { items: [{ key }] }] as const;
const outcome = [keysService.outcome, { requestId: { client: 'c', sequence: 1 } }] as const;
const grantLease = [keysService.grantLease, { ttlMs: 1000 }] as const;
const anyLease = [
  ['keep lease', [keysService.keepLease, { leaseId: 9999 }]],
  ['revoke lease', [keysService.revokeLease, { leaseId: 9999 }]],
] as const;
const leases = [keysService.leases, {}] as const;
const check = [healthService.check, {}] as const;
const watch = [healthService.watch, {}] as const;
const reflect = [{ ...kvService.get, path: reflectionPath('v1') }, {}] as const;
const reflectAlpha = [{ ...kvService.get, path: reflectionPath('v1alpha') }, {}] as const;
const unknownMethod = [{ ...kvService.get, path: '/api.KV/Purge' }, {}] as const;

const [ok, denied, unknown, absent] = [
  'OK',
  'PERMISSION_DENIED',
  'UNAUTHENTICATED',
  'NOT_FOUND',
] as const;
/** The result for callers that may open a watch. It never ends by itself, so it reaches its deadline. */
const open = 'DEADLINE_EXCEEDED';

const ofAnyUser = (code: string) => [unknown, ...callers.slice(1).map(() => code)];
const ofAnyGrant = [unknown, denied, ok, ok, ok, ok, ok, ok];
const ofObserver = [unknown, denied, denied, denied, ok, ok, denied, denied];
const ofAdmin = (code: string) => [unknown, denied, denied, denied, denied, code, denied, denied];
/** etcd methods other than KV and Lease, each called with an empty request. */
const etcdOperations = [
  [clusterMethods.list, ofAnyGrant],
  [clusterMethods.add, ofAdmin('INVALID_ARGUMENT')],
  [clusterMethods.update, ofAdmin(absent)],
  [clusterMethods.remove, ofAdmin(absent)],
  [clusterMethods.promote, ofAdmin(absent)],
  [maintenanceMethods.status, ofAnyGrant],
  [maintenanceMethods.alarm, ofAnyGrant],
  [maintenanceMethods.hash, ofObserver],
  [maintenanceMethods.hashKv, ofObserver],
  [maintenanceMethods.snapshot, ofAdmin(ok)],
  [maintenanceMethods.moveLeader, ofAdmin('FAILED_PRECONDITION')],
  [maintenanceMethods.defragment, ofAdmin(ok)],
  [maintenanceMethods.downgrade, ofAdmin('UNIMPLEMENTED')],
  [authMethods.status, ofAnyUser(ok)],
  [authMethods.authenticate, ofAnyUser('FAILED_PRECONDITION')],
  ...authMethods.noOpMethods.map((method) => [method, ofAnyUser(ok)] as const),
  ...authMethods.refused.map((method) => [method, ofAnyUser('UNIMPLEMENTED')] as const),
] as const;

const ofRoot = (code: string) => [unknown, denied, denied, denied, denied, denied, code, denied];
const ofReader = (code: string) => ofRoot(code).with(callers.indexOf('reader'), code);
const ofWriter = (code: string) => ofRoot(code).with(callers.indexOf('writer'), code);
const key = Buffer.from('app/e');
const inApp = { key, rangeEnd: Buffer.from('app0') };
const beyondApp = { key, rangeEnd: Buffer.from('app1') };
const nested = (operation: object) => ({ failure: [{ requestTxn: { success: [operation] } }] });
const etcdKeys = [
  ['range', kvMethods.range, inApp, ofReader(ok)],
  ['range beyond app/', kvMethods.range, beyondApp, ofRoot(ok)],
  ['range stream', kvMethods.rangeStream, inApp, ofReader(ok)],
  ['put', kvMethods.put, { key }, ofWriter(ok)],
  ['put that reads', kvMethods.put, { key, prevKv: true }, ofRoot(ok)],
  ['delete', kvMethods.deleteRange, inApp, ofWriter(ok)],
  ['delete that reads', kvMethods.deleteRange, { ...inApp, prevKv: true }, ofRoot(ok)],
  ['delete beyond app/', kvMethods.deleteRange, beyondApp, ofRoot(ok)],
  ['comparison', kvMethods.txn, { compare: [inApp] }, ofReader(ok)],
  ['comparison beyond app/', kvMethods.txn, { compare: [beyondApp] }, ofRoot(ok)],
  ['nested put', kvMethods.txn, nested({ requestPut: { key } }), ofWriter(ok)],
  ['nested range', kvMethods.txn, nested({ requestRange: beyondApp }), ofRoot(ok)],
  ['compact', kvMethods.compact, { revision: 1 }, ofAdmin(ok)],
  // Each watch of the stream is checked when it is created (watch-service.test.ts).
  ['watch stream', watchMethod, {}, [unknown, denied, ok, ok, denied, denied, ok, denied]],
  ['grant', leaseMethods.grant, {}, ofWriter(ok)],
  ['revoke', leaseMethods.revoke, {}, ofAnyGrant.map((code) => (code === ok ? absent : code))],
  ['keep alive', leaseMethods.keepAlive, {}, ofAnyGrant],
  ['time to live', leaseMethods.timeToLive, {}, ofAnyGrant],
  ['leases', leaseMethods.leases, {}, ofAnyGrant],
  ['lock', lockMethods.lock, { name: Buffer.from('app/lock') }, ofRoot(ok)],
  ['unlock', lockMethods.unlock, { key }, ofWriter(ok)],
  ['campaign', lockMethods.campaign, { name: key }, ofRoot(ok)],
  ['leader', lockMethods.leader, { name: key }, ofReader(ok)],
  ['observe', lockMethods.observe, { name: key }, ofReader(open)],
  ['proclaim', lockMethods.proclaim, { leader: { key, rev: 1 } }, ofRoot('UNKNOWN')],
  ['resign', lockMethods.resign, { leader: { key } }, ofRoot(ok)],
] as const;

/** One row for each method, with the callers in the order above. Only the key app/a exists. */
const matrix = [
  ['get app/a', get('app/a'), [unknown, denied, ok, denied, denied, denied, ok, denied]],
  ['get app/b', get('app/b'), [unknown, denied, absent, denied, denied, denied, absent, denied]],
  ['get apple', get('apple'), [unknown, denied, denied, denied, denied, denied, absent, denied]],
  ['stale get app/a', staleGet('app/a'), [unknown, denied, ok, denied, denied, denied, ok, denied]],
  [
    'stale get apple',
    staleGet('apple'),
    [unknown, denied, denied, denied, denied, denied, absent, denied],
  ],
  ['set app/a', set('app/a'), [unknown, denied, denied, ok, denied, denied, ok, denied]],
  ['set apple', set('apple'), [unknown, denied, denied, denied, denied, denied, ok, denied]],
  ['delete app/b', remove('app/b'), [unknown, denied, denied, ok, denied, denied, ok, denied]],
  ['delete apple', remove('apple'), [unknown, denied, denied, denied, denied, denied, ok, denied]],
  ['list', list, [unknown, denied, ok, denied, denied, denied, ok, denied]],
  ['stale list', staleList, [unknown, denied, ok, denied, denied, denied, ok, denied]],
  [
    'set app/b and read what it was',
    returningSet('app/b'),
    [unknown, denied, denied, denied, denied, denied, ok, denied],
  ],
  ['range app/', range('app/'), [unknown, denied, ok, denied, denied, denied, ok, denied]],
  ['range a', range('a'), [unknown, denied, ok, denied, denied, denied, ok, denied]],
  ['range b', range('b'), [unknown, denied, denied, denied, denied, denied, ok, denied]],
  ['watch app/', watchKeys('app/'), [unknown, denied, open, denied, denied, denied, open, denied]],
  ['watch b', watchKeys('b'), [unknown, denied, denied, denied, denied, denied, open, denied]],
  [
    'delete app/x*',
    deleteRange('app/x'),
    [unknown, denied, denied, ok, denied, denied, ok, denied],
  ],
  ['delete x*', deleteRange('x'), [unknown, denied, denied, denied, denied, denied, ok, denied]],
  [
    'touch app/x',
    touch('app/x'),
    [unknown, denied, denied, absent, denied, denied, absent, denied],
  ],
  ['touch x', touch('x'), [unknown, denied, denied, denied, denied, denied, absent, denied]],
  ['txn that sets app/b', txn('app/b'), [unknown, denied, denied, ok, denied, denied, ok, denied]],
  ['txn that sets b', txn('b'), [unknown, denied, denied, denied, denied, denied, ok, denied]],
  [
    'txn that compares app/a',
    readingTxn('app/a'),
    [unknown, denied, ok, denied, denied, denied, ok, denied],
  ],
  ['batch', batch, [unknown, denied, ok, ok, denied, denied, ok, denied]],
  ['pipeline', pipeline, [unknown, denied, ok, ok, denied, denied, ok, denied]],
  ['import app/b', importKeys('app/b'), [unknown, denied, denied, ok, denied, denied, ok, denied]],
  ['import b', importKeys('b'), [unknown, denied, denied, denied, denied, denied, ok, denied]],
  ['outcome', outcome, [unknown, denied, ok, ok, ok, ok, ok, ok]],
  ['set retention', [keysService.setRetention, { versions: 1 }], ofAdmin(ok)],
  ['purge', [keysService.purge, { range: { prefix: 'b' } }], ofAdmin(ok)],
  ['retention', [keysService.retention, {}], ofAnyGrant],
  ['new changeset', [keysService.newChangeset, {}], ofAnyGrant],
  ['versions', [keysService.versions, {}], ofReader(ok)],
  ['revision at', [keysService.revisionAt, {}], ofReader(ok)],
  ['increment', [keysService.increment, { key: 'app/n' }], ofRoot(ok)],
  ['grant lease', grantLease, [unknown, denied, denied, ok, denied, denied, ok, denied]],
  ...anyLease.map(
    ([name, request]) =>
      [name, request, [unknown, denied, absent, absent, absent, absent, absent, absent]] as const,
  ),
  ['sessions', [keysService.sessions, {}], ofAnyGrant],
  ['leases', leases, [unknown, denied, ok, ok, ok, ok, ok, ok]],
  ['get servers', getServers, [unknown, denied, ok, ok, ok, ok, ok, ok]],
  ['get rotation', [accessService.getRotation, {}], ofAdmin('FAILED_PRECONDITION')],
  ['advance rotation', [accessService.advanceRotation, {}], ofAdmin('INVALID_ARGUMENT')],
  ['install authority', [accessService.installAuthority, {}], ofAdmin('INVALID_ARGUMENT')],
  ['list subjects', [accessService.listSubjects, {}], ofAdmin(ok)],
  ['change subject', [accessService.changeSubject, { name: 'eve', add: true }], ofAdmin(ok)],
  ['set token auth', [accessService.setTokenAuth, { enabled: false }], ofAdmin(ok)],
  ['issue certificate', [accessService.issueCertificate, {}], ofAdmin('INVALID_ARGUMENT')],
  ['create token', [accessService.createToken, { user: 'eve' }], ofAdmin(ok)],
  ['revoke token', [accessService.revokeToken, { id: '0123456789ab' }], ofAdmin(absent)],
  [
    'revoke certificates',
    [accessService.revokeCertificates, { targets: [{ user: 'eve' }] }],
    ofAdmin(ok),
  ],
  ['list revocations', [accessService.listRevocations, {}], ofAdmin(ok)],
  ['remove subject', [accessService.removeSubject, { name: 'eve' }], ofAdmin(ok)],
  ['create invitation', [invitationService.create, { addrs: ['127.0.0.1:9'] }], ofAdmin(ok)],
  ['list invitations', [invitationService.list, {}], ofAdmin(ok)],
  ['revoke invitation', [invitationService.revoke, { id: '0123456789ab' }], ofAdmin(absent)],
  ['redeem invitation', [redeemMethod, joinerRequest('n2')], ofAnyUser(denied)],
  ['who am i', whoAmI, [unknown, ok, ok, ok, ok, ok, ok, ok]],
  ...clusterViews.map(
    ([name, request]) =>
      [name, request, [unknown, denied, denied, denied, ok, ok, denied, denied]] as const,
  ),
  // The snapshot is incomplete, so an admin gets this error instead of a denial.
  [
    'restore snapshot',
    restore,
    [unknown, denied, denied, denied, denied, 'INVALID_ARGUMENT', denied, denied],
  ],
  ['status', clusterStatus, [unknown, denied, denied, denied, ok, ok, denied, denied]],
  ...gossipViews.map(
    ([name, request]) =>
      [name, request, [unknown, denied, denied, denied, ok, ok, denied, denied]] as const,
  ),
  ['gossip events', gossipEvents, [unknown, denied, denied, denied, open, open, denied, denied]],
  ...[...clusterChanges, ...gossipChanges].map(
    ([name, request]) =>
      [name, request, [unknown, denied, denied, denied, denied, ok, denied, denied]] as const,
  ),
  ...etcdOperations.map(([method, codes]) => [method.path, [method, {}], codes] as const),
  ['disarm an alarm', [maintenanceMethods.alarm, { action: 2 }], ofAdmin(ok)],
  ...etcdKeys.map(
    ([name, method, request, codes]) => [`etcd ${name}`, [method, request], codes] as const,
  ),
  ['health check', check, [unknown, ok, ok, ok, ok, ok, ok, ok]],
  ['health watch', watch, [unknown, open, open, open, open, open, open, open]],
  ['reflection', reflect, [unknown, denied, denied, denied, denied, ok, denied, denied]],
  ['old reflection', reflectAlpha, [unknown, denied, denied, denied, denied, ok, denied, denied]],
  ['unknown', unknownMethod, [unknown, ...callers.slice(1).map(() => 'UNIMPLEMENTED')]],
] as const;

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

function reflectionPath(version: string): string {
  return `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`;
}
