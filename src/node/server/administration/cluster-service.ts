import type { mokv } from '../../../api/gen/messages.js';
import { clusterService } from '../../../api/services.ts';
import { within } from '../../../shared/async/within.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import type { StopVerdict } from '../../../shared/cluster/member-state.ts';
import { oldestReleaseFor } from '../../../shared/cluster/version-hold.ts';
import { ignoreMokvError } from '../../../shared/errors.ts';
import { quotaWarningShare } from '../../../shared/guards/guard.ts';
import { resolver } from '../../../shared/net/resolver.ts';
import { sum } from '../../../shared/sum.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { commit, version } from '../../../shared/version.ts';
import { toCoverageMessage } from '../../kv/restored-coverage.ts';
import type { BackupCoverage } from '../../kv/trust.ts';
import type { Alarms } from '../../observability/alarms.ts';
import {
  type FolderUsage,
  findLargestFolders,
  measureQuotas,
} from '../../observability/folder-usage.ts';
import type { Journal } from '../../observability/journal.ts';
import type { Statistics, StatisticsBucket } from '../../observability/operation-statistics.ts';
import type { Readiness } from '../../observability/readiness.ts';
import type { ResourceUsage } from '../../observability/resource-usage.ts';
import type { NodeFreshness, PeerStatus } from '../../raft/status.ts';
import { memberState } from '../../raft/voter-health.ts';
import type { Authorization } from '../access/authorization.ts';
import type { Caller } from '../access/caller.ts';
import { type Actor, internal } from '../actor.ts';
import { callLeader, isLeader, type LeaderCalls } from '../grpc/leader-calls.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import type { LocalNode } from '../local-node.ts';
import { hideRules, maySeePrefix } from './hide-key-names.ts';

const limits = {
  /** Timeout for fetching the leader's status, in case the leader is unresponsive. */
  leaderStatusMs: 1000,
  quotasMax: 5,
} as const;

export interface ClusterServiceOptions {
  readonly node: LocalNode;
  readonly leaderCalls?: LeaderCalls | undefined;
  readonly membership: ClusterMembership;
  readonly readiness: Readiness;
  readonly statistics: Statistics;
  readonly journal: Journal;
  readonly alarms: Alarms;
  readonly reserve: { space(): Record<'bytes' | 'freeBytes', number> | undefined };
  readonly gossip: { keyFingerprints(): string[] };
  readonly ownElectionTimeoutMs: number;
  readonly authorization: Pick<Authorization, 'activeRules' | 'policy'>;
  readonly shared: { status(): mokv.v1.ISharedState | null };
  readonly tls: () => TlsStatus;
  readonly usage: () => ResourceUsage;
  /** Returns the status of the node's CRLs, or undefined if it has none. */
  readonly revocations: () => mokv.v1.IRevocationLists | undefined;
  /** Why audit logging is failing; undefined if it is healthy. */
  readonly auditFailure: () => string | undefined;
  /** The node's audited prefixes, or undefined if the user may not see them. */
  readonly auditedPrefixes: (
    user: string,
  ) => Record<'reads' | 'writes', readonly string[]> | undefined;
  readonly coverage: { readonly current: BackupCoverage | undefined };
  /** The node's scheduled backups. Undefined unless backup-dir is set. */
  readonly backups?: { status(): mokv.v1.IBackupStatus } | undefined;
}

/** The TLS fields of a status response. Empty for a node without TLS. */
export type TlsStatus = Pick<
  mokv.v1.IStatusResponse,
  | 'certificateExpiryMs'
  | 'certificates'
  | 'tlsFiles'
  | 'managed'
  | 'uncoveredHost'
  | 'rotation'
  | 'caKeyWarning'
>;

/** Implements the mokv.v1.Cluster admin service. */
export function clusterRpcs(options: ClusterServiceOptions): Rpc[] {
  const startedMs = performance.now();
  return [
    unary({
      method: clusterService.status,
      requires: { type: 'cluster', actions: ['observe', 'admin'] },
      handle: async (request, call) =>
        (await relayedStatus(options, request, call).catch(ignoreMokvError)) ??
        statusResponse(options, performance.now() - startedMs, call.caller.user),
    }),
    ...membershipRpcs(options),
  ];
}

/** Fetches another node's status, if requested. Requests for a follower are relayed through the leader. */
async function relayedStatus(
  { node, leaderCalls }: ClusterServiceOptions,
  { ofLeader, ofMember }: mokv.v1.StatusRequest,
  { caller }: ServedCall,
): Promise<mokv.v1.IStatusResponse | undefined> {
  if (leaderCalls === undefined) return undefined;
  const call = { caller, clientRetries: true };
  if (ofMember && ofMember !== node.id) {
    if (!isLeader(node)) return callLeader(leaderCalls, clusterService.status, { ofMember }, call);
    const member = node.status().raft.configuration.servers.find(({ id }) => id === ofMember);
    return member && callLeader(leaderCalls, clusterService.status, {}, { ...call, member });
  }
  if (!ofLeader || isLeader(node)) return undefined;
  const timeoutMs = scaleTimeout(limits.leaderStatusMs, node);
  return within(timeoutMs, callLeader(leaderCalls, clusterService.status, {}, call));
}

function membershipRpcs({ membership, journal }: ClusterServiceOptions): Rpc[] {
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  const memberRpc = (
    method: typeof clusterService.promoteMember,
    change: (caller: Caller, id: string) => Promise<unknown>,
  ) =>
    unary({
      method,
      onLeader: true,
      requires,
      audit: { type: 'admin', objectOf: ({ id }) => ({ member: id }) },
      handle: ({ id }, { caller }) => change(caller, id).then(() => ({})),
    });
  return [
    unary({
      method: clusterService.addMember,
      onLeader: true,
      requires,
      audit: {
        type: 'admin',
        objectOf: ({ id, addr, nonVoter }) => ({ member: id, address: addr, non_voter: nonVoter }),
      },
      handle: async ({ id, addr, nonVoter, waitMs }, { caller }) => {
        await membership.add(caller, { id, address: addr, nonVoter }, waitMs || undefined);
        return {};
      },
    }),
    memberRpc(clusterService.promoteMember, (caller, id) => membership.promote(caller, id)),
    memberRpc(clusterService.demoteMember, (caller, id) => membership.demote(caller, id)),
    memberRpc(clusterService.removeMember, (caller, id) => membership.remove(caller, id, true)),
    unary({
      method: clusterService.transferLeadership,
      onLeader: true,
      requires,
      audit: {
        type: 'admin',
        objectOf: ({ targetId }) => (targetId ? { member: targetId } : {}),
      },
      handle: async ({ targetId }, { caller }) => ({
        leaderId: await transferLeadership({ membership, journal }, targetId || undefined, caller),
      }),
    }),
    unary({
      method: clusterService.stepDown,
      onLeader: true,
      requires,
      audit: { type: 'admin' },
      handle: async (_, { caller }) => {
        await membership.stepDown(caller);
        return {};
      },
    }),
  ];
}

/** Transfers leadership, records the requesting user in the journal, and resolves with the new leader's ID. */
export async function transferLeadership(
  { membership, journal }: Pick<ClusterServiceOptions, 'membership' | 'journal'>,
  target: string | undefined,
  caller: Caller,
): Promise<string> {
  const leaderId = await membership.transferLeadership(caller, target, true);
  journal.record({ code: 'transferred', node: leaderId, actor: caller.user });
  return leaderId;
}

function accessRulesFor({ authorization, node }: ClusterServiceOptions, user: string) {
  const { refusal = '', ...rules } = authorization.activeRules;
  const isHidden =
    refusal !== '' &&
    !authorization.policy.with(node.summary.subjects.byName).allowsCluster(user, 'admin');
  return { ...rules, refusal: isHidden ? hideRules(refusal) : refusal };
}

/** Alarms are logged and shown to every observer, so the folders that fill the store are named here instead. */
function spaceUsageFor(
  { authorization, node, alarms }: ClusterServiceOptions,
  user: string,
): mokv.v1.ISpaceUsage {
  const [store, { subjects }] = [node.read(internal), node.summary];
  const hide = (folder: FolderUsage): FolderUsage =>
    maySeePrefix(folder.prefix, authorization.policy.with(subjects.byName), user)
      ? folder
      : { ...folder, prefix: '' };
  const quotas = measureQuotas(subjects.trust, store)
    .filter(({ usedBytes, quotaBytes }) => usedBytes >= quotaWarningShare * quotaBytes)
    .sort((a, b) => b.usedBytes / b.quotaBytes - a.usedBytes / a.quotaBytes);
  const isFilling = alarms.raised.some(({ kind }) => kind.startsWith('store-'));
  return {
    fullestQuotas: quotas.slice(0, limits.quotasMax).map(hide),
    moreQuotas: Math.max(quotas.length - limits.quotasMax, 0),
    largestFolders: isFilling ? findLargestFolders(store.view()).map(hide) : [],
  };
}

function statusResponse(
  options: ClusterServiceOptions,
  uptimeMs: number,
  user: string,
): mokv.v1.IStatusResponse {
  const { node, readiness, statistics } = options;
  const { raft, appliedIndex, revision, keys, storeBytes } = node.status();
  const state = readiness.state();
  const audited = options.auditedPrefixes(user);
  return {
    nodeId: node.id,
    version,
    commit,
    role: raft.role,
    leaderId: raft.leader?.id ?? '',
    leaderAddr: raft.leader?.address ?? '',
    term: raft.term,
    commitIndex: raft.commitIndex,
    appliedIndex,
    lastIndex: raft.lastIndex,
    servers: raft.configuration.servers.map((server) => ({
      id: server.id,
      addr: server.address,
      voter: server.suffrage === 'voter',
      clientAddr: node.clientAddressOf(server),
      state: raft.role === 'leader' ? memberState(raft, server.id) : null,
      awaitsPromotion:
        (server.suffrage !== 'voter' &&
          node.summary.subjects.trust.pendingVoters.includes(server.id)) ||
        null,
    })),
    revision,
    keys,
    storeBytes,
    logBytes: raft.logBytes,
    snapshotIndex: raft.snapshotIndex,
    nodeVersion: process.version,
    lookups: { failed: resolver.failures },
    uptimeMs: Math.round(uptimeMs),
    wallClockMs: unixTimeMs(),
    storeClockMs: node.timeMs,
    ...options.tls(),
    ...options.usage(),
    revocations: options.revocations() ?? null,
    configurationIndex: raft.configurationIndex,
    peers: raft.peers.map(peerProgress),
    ...(raft.leaderContactMs === undefined
      ? {}
      : { leaderContactMs: Math.round(raft.leaderContactMs) }),
    ...toLagFields(raft),
    ready: state.type === 'ready',
    notReadyReason: state.type === 'ready' ? null : state.code,
    gossipKeys: { fingerprints: options.gossip.keyFingerprints() },
    drained: readiness.isDrained,
    rssBytes: process.memoryUsage.rss(),
    storeBytesMax: node.quota.bytesMax,
    compactedRevision: node.summary.history.compactedRevision,
    operationsPerSecond: countOperations(statistics.last(1)),
    clusterId: raft.cluster?.id ?? '',
    clusterVersion: raft.cluster?.version ?? clusterVersions.first,
    clusterVersionMax: clusterVersions.current,
    versionHold: {
      members: [...raft.versionHolders],
      release: oldestReleaseFor(raft.cluster?.version),
    },
    blank: raft.isBlank,
    electionTimeoutMs: raft.electionTimeoutMs,
    ownElectionTimeoutMs: options.ownElectionTimeoutMs,
    accessRules: accessRulesFor(options, user),
    sharedState: options.shared.status(),
    auditFailure: options.auditFailure() ?? '',
    backup: options.backups?.status() ?? null,
    backupCoverage: toCoverageMessage(options.coverage.current),
    auditedPrefixes: audited ? { reads: [...audited.reads], writes: [...audited.writes] } : null,
    space: node.hasStore ? spaceUsageFor(options, user) : null,
    ...toDiskFields(options),
    alarms: options.alarms.raised.map((alarm) => ({ ...alarm, subject: alarm.subject ?? '' })),
  };
}

function toDiskFields({ reserve }: ClusterServiceOptions): mokv.v1.IStatusResponse {
  const { bytes = 0, freeBytes = 0 } = reserve.space() ?? {};
  return { diskBytes: bytes, diskFreeBytes: freeBytes };
}

function countOperations(buckets: readonly StatisticsBucket[]): number {
  const all = buckets.flatMap(({ operations }) => operations);
  return sum(all, ({ count, errors, refused }) => count - errors - (refused ?? 0));
}

function peerProgress(peer: PeerStatus): mokv.v1.IPeerProgress {
  const { id, state, matchIndex, nextIndex, inflight, lastContactMs, acceptsHeartbeats } = peer;
  const contact = lastContactMs === undefined ? {} : { lastContactMs: Math.round(lastContactMs) };
  const withholdsVote = !acceptsHeartbeats;
  return {
    id,
    state,
    matchIndex,
    nextIndex,
    inFlight: inflight,
    withholdsVote,
    ...contact,
    ...toLagFields(peer),
  };
}

function toLagFields({
  isCurrent,
  lagMs,
}: NodeFreshness): Pick<mokv.v1.IPeerProgress, 'behind' | 'lagMs'> {
  return { behind: !isCurrent, ...(lagMs === undefined ? {} : { lagMs: Math.round(lagMs) }) };
}

/** The mokv.v1.Cluster methods that act on a single node. */
export function administrationRpcs(administration: NodeAdministration): Rpc[] {
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  return [
    unary({
      method: clusterService.compact,
      requires,
      audit: { type: 'admin' },
      handle: async () => ({ snapshotIndex: await administration.compact() }),
    }),
    unary({
      method: clusterService.reload,
      requires,
      audit: { type: 'admin' },
      handle: async () => {
        await administration.reload();
        return {};
      },
    }),
    unary({
      method: clusterService.setLogLevel,
      requires,
      audit: {
        type: 'admin',
        // A request without a level only reads the current log level, so it is not audited.
        objectOf: ({ level }) => (level === '' ? undefined : { level }),
      },
      handle: ({ level }) => {
        if (level !== '') administration.setLogLevel(level);
        return { level: administration.logLevel };
      },
    }),
    unary({
      method: clusterService.drain,
      requires,
      audit: { type: 'admin', objectOf: ({ drained }) => ({ drained }) },
      handle: async ({ drained }, { caller }) => {
        await administration.drain(caller, drained);
        return {};
      },
    }),
  ];
}

/** Admin operations on a single node, implemented in start/administration.ts. */
export interface NodeAdministration {
  /**
   * Drains or undrains the node. A drained node reports not ready, and leads only if no better voter is available.
   */
  drain(actor: Actor, drained: boolean): Promise<void>;
  /** Takes a snapshot and compacts the log. Resolves with the snapshot's last included index. */
  compact(): Promise<number>;
  /** Reloads certificates and access control files. On failure, rejects with CONFIG and keeps the previous ones. */
  reload(): Promise<void>;
  /** @throws INVALID_ARGUMENT for an unknown level. */
  setLogLevel(level: string): void;
  readonly logLevel: string;
  facts(): Promise<NodeFacts>;
  /** Returns the node's most recent log lines, oldest first. */
  logLines(count: number): readonly string[];
}

export interface NodeFacts {
  /** The value of each configuration key, without secrets. */
  readonly configuration: Readonly<Record<string, string>>;
  readonly certificates: readonly mokv.v1.ICertificateInfo[];
  readonly connected?: readonly mokv.v1.IConnectedName[];
}

/**
 * Membership changes, implemented in membership/member-changes.ts. Each method resolves once the change is committed.
 * All reject with NOT_LEADER if this node is not the leader, INVALID_ARGUMENT for bad arguments, and OUTCOME_UNKNOWN if
 * leadership is lost in the meantime. The actor is reauthorized while a change waits, and when it is proposed.
 */
export interface ClusterMembership {
  /**
   * Adds a node as a non-voter and, unless `nonVoter` is set, promotes it once it has caught up. For an existing
   * member, updates the address and keeps its progress. Rejects with DEADLINE_EXCEEDED if catching up takes too long,
   * in which case the node votes later. `waitMs` shortens the wait for an unreachable node.
   */
  add(actor: Actor, member: NewMember, waitMs?: number): Promise<void>;
  promote(actor: Actor, id: string): Promise<void>;
  /**
   * Makes a voter a non-voter, or cancels a pending promotion. Rejects with CONDITION_FAILED if the remaining voters
   * could not form a quorum.
   */
  demote(actor: Actor, id: string): Promise<void>;
  /**
   * Removes a member. Fails in the same cases as `demote`. With `isExpulsion`, the node cannot rejoin until it is
   * explicitly added.
   */
  remove(actor: Actor, id: string, isExpulsion: boolean): Promise<void>;
  /**
   * Resolves with the new leader's ID. The default target is the best voter (raft/ranking.ts). After a manual transfer,
   * priorities do not move the leadership until the next election.
   */
  transferLeadership(actor: Actor, target: string | undefined, isManual?: boolean): Promise<string>;
  stepDown(actor: Actor): Promise<void>;
  /**
   * Whether the cluster would stay available if these nodes stopped, based on the leader's current view.
   * @throws NOT_FOUND
   */
  okToStop(ids: readonly string[]): StopVerdict;
}

export interface NewMember {
  readonly id: string;
  /** The member's RPC address, as host:port. */
  readonly address: string;
  readonly nonVoter: boolean;
}
