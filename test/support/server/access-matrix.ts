import { api } from '../../../src/api/gen/messages.js';
import { redeemMethod } from '../../../src/api/redeem-method.ts';
import {
  accessService,
  clusterService,
  gossipService,
  healthService,
  invitationService,
  keysService,
  kvService,
} from '../../../src/api/services.ts';
import { authMethods } from '../../../src/node/server/etcd/auth-service.ts';
import { clusterMethods } from '../../../src/node/server/etcd/cluster-service.ts';
import { kvMethods } from '../../../src/node/server/etcd/kv-service.ts';
import { leaseMethods } from '../../../src/node/server/etcd/lease-service.ts';
import { lockMethods } from '../../../src/node/server/etcd/lock-service.ts';
import { maintenanceMethods } from '../../../src/node/server/etcd/maintenance-service.ts';
import { watchMethod } from '../../../src/node/server/etcd/watch-service.ts';
import { joinerRequest } from './invitations.ts';

export const policy = `p, root, *, produce
p, root, *, consume
p, reader, app/*, consume
p, writer, app/*, produce
p, observer, cluster, observe
p, admin, cluster, admin
p, peer, cluster, peer
`;

export const callers = [
  'no user',
  'nobody',
  'reader',
  'writer',
  'observer',
  'admin',
  'root',
  'peer',
] as const;
export type Caller = (typeof callers)[number];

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
  ['dismiss backups', [clusterService.dismissBackups, {}]],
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
  ['list backups', [clusterService.listBackups, {}]],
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

export const [ok, denied, unknown] = ['OK', 'PERMISSION_DENIED', 'UNAUTHENTICATED'] as const;
const absent = 'NOT_FOUND';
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
export const matrix = [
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
  ['set guard', [keysService.setGuard, { name: 'b/', secret: true }], ofAdmin(ok)],
  ['guards', [keysService.guards, {}], ofAnyGrant],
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
  ['commit policy', [accessService.commitPolicy, { policy: '' }], ofAdmin('INVALID_ARGUMENT')],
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
  [
    'remove subject keeping certificates',
    [accessService.removeSubjectKeepingCertificates, { name: 'nobody-else' }],
    ofAdmin(absent),
  ],
  ['create invitation', [invitationService.create, { addrs: ['127.0.0.1:9'] }], ofAdmin(ok)],
  ['list invitations', [invitationService.list, {}], ofAdmin(ok)],
  ['revoke invitation', [invitationService.revoke, { id: '0123456789ab' }], ofAdmin(absent)],
  ['redeem invitation', [redeemMethod, joinerRequest('n2')], ofAnyUser(denied)],
  ['who am i', whoAmI, [unknown, ok, ok, ok, ok, ok, ok, ok]],
  ...clusterViews.map(
    ([name, request]) =>
      [name, request, [unknown, denied, denied, denied, ok, ok, denied, denied]] as const,
  ),
  [
    'clients',
    [clusterService.clients, {}],
    [unknown, denied, denied, denied, open, open, denied, denied],
  ],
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

function reflectionPath(version: string): string {
  return `/grpc.reflection.${version}.ServerReflection/ServerReflectionInfo`;
}
