import { crc32 } from 'node:zlib';
import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { stringOf } from '../../../shared/keys/stored-bytes.ts';
import { type StoreView, treesOf } from '../../kv/store-state.ts';
import type { Alarms } from '../../observability/alarms.ts';
import type { Journal } from '../../observability/journal.ts';
import type { Authorization } from '../access/authorization.ts';
import { permissionDenied } from '../access/denials.ts';
import { clusterObject } from '../access/policy-file.ts';
import { transferLeadership } from '../administration/cluster-service.ts';
import { type Rpc, serverStream, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import { viewAt } from '../local-node.ts';
import { type ClusterContext, findServerByMemberId } from './cluster-service.ts';
import { etcdError, revisionError } from './errors.ts';
import { memberIdOf } from './member.ts';
import { etcdMethod, etcdVersion } from './method.ts';
import { sendSnapshot } from './send-snapshot.ts';

const path = '/etcdserverpb.Maintenance';

export const maintenanceMethods = {
  status: etcdMethod(`${path}/Status`, pb.StatusRequest, pb.StatusResponse),
  alarm: etcdMethod(`${path}/Alarm`, pb.AlarmRequest, pb.AlarmResponse),
  hash: etcdMethod(`${path}/Hash`, pb.HashRequest, pb.HashResponse),
  hashKv: etcdMethod(`${path}/HashKV`, pb.HashKVRequest, pb.HashKVResponse),
  snapshot: {
    ...etcdMethod(`${path}/Snapshot`, pb.SnapshotRequest, pb.SnapshotResponse),
    responseStream: true,
  },
  moveLeader: etcdMethod(`${path}/MoveLeader`, pb.MoveLeaderRequest, pb.MoveLeaderResponse),
  defragment: etcdMethod(`${path}/Defragment`, pb.DefragmentRequest, pb.DefragmentResponse),
  downgrade: etcdMethod(`${path}/Downgrade`, pb.DowngradeRequest, pb.DowngradeResponse),
};

export interface MaintenanceContext extends ClusterContext {
  readonly authorization: Pick<Authorization, 'policy'>;
  readonly journal: Journal;
  readonly alarms: Pick<Alarms, 'raised'>;
}

const { AlarmAction } = pb.AlarmRequest;

/**
 * Implements etcd's Maintenance service. Status and Alarm are open to ordinary users, who use them as health checks.
 */
export function maintenanceRpcs(context: MaintenanceContext): Rpc[] {
  const observes = { type: 'cluster', actions: ['observe', 'admin'] } as const;
  const administration = {
    requires: { type: 'cluster', actions: ['admin'] },
    audit: { type: 'admin' },
  } as const;
  return [
    unary({
      method: maintenanceMethods.status,
      requires: { type: 'anyGrant' },
      handle: (_, call) => status(context, call),
    }),
    unary({
      method: maintenanceMethods.alarm,
      requires: { type: 'anyGrant' },
      audit: {
        type: 'admin',
        objectOf: ({ action }) =>
          action === AlarmAction.GET ? undefined : { action: AlarmAction[action] ?? action },
      },
      handle: (request, { caller }) => alarm(context, request, caller.user),
    }),
    unary({
      method: maintenanceMethods.hash,
      requires: observes,
      handle: (_, call) => hashAt(context, 0, call),
    }),
    unary({
      method: maintenanceMethods.hashKv,
      requires: observes,
      handle: ({ revision }, call) => hashAt(context, revision, call),
    }),
    serverStream({
      ...administration,
      method: maintenanceMethods.snapshot,
      handle: (_, stream, { caller }) => sendSnapshot(context, stream, caller),
    }),
    unary({
      ...administration,
      method: maintenanceMethods.moveLeader,
      onLeader: true,
      handle: ({ targetID }, call) => moveLeader(context, targetID, call),
    }),
    // Defragment is a no-op: the store is in memory, and the log reclaims space automatically.
    unary({ ...administration, method: maintenanceMethods.defragment, handle: () => ({}) }),
    unary({ ...administration, method: maintenanceMethods.downgrade, handle: rejectDowngrade }),
  ];
}

/**
 * Member IDs for etcd's CORRUPT alarm: the members that diverged from the majority. As in etcd, ID 0 means that no
 * majority agrees.
 */
export function corruptMembers({ alarms }: Pick<MaintenanceContext, 'alarms'>): bigint[] {
  return alarms.raised
    .filter(({ kind }) => kind === 'contents-differ')
    .map(({ subject }) => (subject === undefined ? 0n : memberIdOf(subject)));
}

function raisedAlarms(context: MaintenanceContext): { memberID: bigint; alarm: pb.AlarmType }[] {
  return [
    ...(context.node.quota.isFull
      ? [{ memberID: context.member.id, alarm: pb.AlarmType.NOSPACE }]
      : []),
    ...corruptMembers(context).map((memberID) => ({ memberID, alarm: pb.AlarmType.CORRUPT })),
  ];
}

async function status(context: MaintenanceContext, call: ServedCall): Promise<pb.IStatusResponse> {
  const { node, member } = context;
  const errors: string[] = [];
  if (node.leader === undefined) errors.push('etcdserver: no leader');
  else await member.ready(call).catch((error: unknown) => errors.push(messageOf(error)));
  for (const { memberID, alarm } of raisedAlarms(context)) {
    errors.push(`memberID:${memberID} alarm:${pb.AlarmType[alarm]}`);
  }
  const { raft, appliedIndex, storeBytes } = node.status();
  // Never report 0, because etcdctl divides by the size.
  const dbSize = Math.max(storeBytes, 1);
  return {
    header: member.header(),
    version: etcdVersion,
    storageVersion: etcdVersion,
    dbSize,
    dbSizeInUse: dbSize,
    dbSizeQuota: node.quota.bytesMax,
    leader: raft.leader === undefined ? 0n : memberIdOf(raft.leader.id),
    raftIndex: raft.commitIndex,
    raftTerm: raft.term,
    raftAppliedIndex: appliedIndex,
    isLearner: findServerByMemberId(node, member.id)?.suffrage !== 'voter',
    errors,
    downgradeInfo: {},
  };
}

/**
 * Implements the Alarm RPC. Alarms are derived from the current state rather than stored, so they clear when the cause
 * is fixed.
 */
async function alarm(
  context: MaintenanceContext,
  { action, alarm: type }: pb.AlarmRequest,
  user: string,
): Promise<pb.IAlarmResponse> {
  const { node, member, authorization, store } = context;
  if (!node.isDiverged) await store.reads.barrier();
  const alarms = raisedAlarms(context).filter((one) => !type || one.alarm === type);
  const header = member.header();
  if (action === AlarmAction.GET) return { header, alarms };
  if (!authorization.policy.allowsCluster(user, 'admin')) {
    throw permissionDenied(authorization.policy, user, 'admin', clusterObject);
  }
  if (action !== AlarmAction.DEACTIVATE) {
    throw new MokvError('UNIMPLEMENTED', 'mokv does not support raising alarms manually', {
      hint: "to block writes, revoke write permissions with 'mokv acl'",
    });
  }
  if (alarms.length === 0) return { header };
  if (alarms.some((one) => one.alarm === pb.AlarmType.CORRUPT)) {
    throw new MokvError('CONDITION_FAILED', 'data still differs between nodes', {
      hint: "run 'mokv doctor' for the fix; the alarm then clears automatically",
    });
  }
  throw new MokvError('CONDITION_FAILED', 'the store is still full', {
    hint: `${node.quota.fix}; the alarm then clears automatically`,
  });
}

/** Hashes the store at `revision`, or at the current revision if it is below 1. */
async function hashAt(
  { node, member, store }: MaintenanceContext,
  revision: number,
  call: ServedCall,
): Promise<pb.IHashKVResponse> {
  using _ = store.lists.take(call.caller.user);
  await member.ready(call);
  if (node.leader !== undefined) await member.catchUp();
  if (revision > 0 && revision < node.summary.history.compaction) throw revisionError('compacted');
  const view =
    revision > 0 ? await viewAt(node, call.caller, revision) : node.read(call.caller).view();
  if (view === undefined)
    throw revisionError(revision > node.summary.revision ? 'future' : 'compacted');
  return {
    header: member.header(),
    compactRevision: node.summary.history.compaction || -1,
    hashRevision: view.revision,
    hash: await hashView(view, node, call),
  };
}

/** Hashes the keys at one revision without their history, so compaction does not affect the result. */
async function hashView(
  view: StoreView,
  { pacer, views }: MaintenanceContext['node'],
  call: ServedCall,
): Promise<number> {
  using held = views.read(treesOf(view));
  const slices = pacer.slices('bulk');
  let hash = crc32(`${view.revision}`);
  for (const [key, { value, createRevision, modRevision, version, leaseId }] of view.entries()) {
    const numbers = [key.length, value.length, createRevision, modRevision, version, leaseId];
    hash = crc32(`${numbers} ${key}${stringOf(value)}`, hash);
    if (slices.isOver()) await slices.next();
    held.throwIfCancelled();
    if (call.cancelled) throw new MokvError('CANCELLED', 'the client canceled the request');
  }
  return hash;
}

async function moveLeader(
  context: MaintenanceContext,
  memberId: bigint,
  call: ServedCall,
): Promise<pb.IMoveLeaderResponse> {
  const target = findServerByMemberId(context.node, memberId);
  call.record.auditDetail = { member: target?.id ?? memberId.toString(16) };
  if (target?.suffrage !== 'voter') throw etcdError('CONDITION_FAILED', 'bad leader transferee');
  if (target.id === context.node.leader?.id) return {};
  const leaderId = await transferLeadership(context, target.id, call.caller);
  if (leaderId === target.id) return {};
  throw etcdError('UNAVAILABLE', 'leader changed');
}

function rejectDowngrade(): never {
  throw new MokvError('UNIMPLEMENTED', 'mokv does not support the etcd downgrade API', {
    hint: "to downgrade mokv, restore a backup from 'mokv snapshot save' into a new cluster",
  });
}
