import type { ClusterIdentity } from '../../shared/cluster/cluster-identity.ts';
import { commitBound, isReplicationStalled, isResponsive, isWithinLagLimit } from './freshness.ts';
import { isBlank } from './membership/blank.ts';
import { mayChangeConfiguration } from './membership/change-configuration.ts';
import { versionHolders } from './membership/cluster.ts';
import { type Configuration, type ServerId, serverOf } from './membership/configuration.ts';
import { unrecordedServers } from './membership/directory.ts';
import { quorumContactAt } from './membership/quorum.ts';
import { addressToProbe } from './membership/relocation.ts';
import type { Leader, ProgressState, RoleName } from './output.ts';
import type { WriteTimes } from './persistence.ts';
import type { Progress } from './progress.ts';
import { successorIfDrained } from './ranking.ts';
import { holdsLostEntries, isMissingCommit } from './rollback.ts';
import { knownCluster, knownLeader, type Leadership, type RaftState } from './state.ts';
import { hasSlowDisk } from './yield-leadership.ts';

/** Builds the node status shown to operators. */
export function buildRaftStatus(state: RaftState, now: number): RaftStatus {
  const { role, persistence, log, membership } = state;
  const { lagMs, isCurrent, isStale } = computeFreshness(state, now);
  const { writingMs, lastWriteMs } = persistence.writeTimes(now);
  return {
    role: role.type,
    term: persistence.term,
    leader: knownLeader(state),
    leaderContactMs: leaderContactMs(state, now),
    electionTimeoutMs: state.settings.electionTimeoutMs,
    lagMs,
    isCurrent,
    isStale,
    disk: { writingMs, lastWriteMs, isSlow: hasSlowDisk(state) },
    paceMs: state.paceMs,
    uncommittedMs: role.type === 'leader' ? uncommittedMs(state, role, now) : 0,
    isTransferring: role.type === 'leader' && role.transfer !== undefined,
    ...(role.type === 'leader'
      ? leaderFields(state, role)
      : { acceptsChange: false, unrecorded: [] }),
    isBlank: isBlank(state),
    isRemoved: isRemovedMember(state),
    missingCommit: isMissingCommit(state) ? persistence.heardCommit?.index : undefined,
    holdsLostEntries: holdsLostEntries(state),
    removedMembers: state.removedMembers,
    expelled: state.expelled,
    addressToProbe: addressToProbe(state),
    cluster: knownCluster(state),
    versionHolders: versionHolders(state),
    commitIndex: state.commitIndex,
    lastIndex: log.lastIndex,
    durableIndex: persistence.durableIndex,
    snapshotIndex: state.snapshot?.index ?? 0,
    logBytes: log.bytes,
    configuration: membership.latest.configuration,
    configurationIndex: membership.latest.configurationIndex,
    peers:
      role.type === 'leader'
        ? [...role.peers.values()].map((peer) => buildPeerStatus(state, role, peer, now))
        : [],
  };
}

/**
 * Computes how up to date this node is. A node without a leader is never up to date, because it cannot tell what has
 * been committed.
 */
export function computeFreshness(state: RaftState, now: number): LocalFreshness {
  const { role, appliedIndex, lag } = state;
  const hasAll = role.type === 'leader' && appliedIndex >= commitBound(state, role);
  const lagMs = hasAll ? leaderContactMs(state, now) : lag.msAt(now);
  return {
    lagMs,
    isCurrent: knownLeader(state) !== undefined && isWithinLagLimit(state, lagMs),
    isStale: !isWithinLagLimit(state, lagMs ?? now - state.startedAt),
  };
}

function leaderFields(state: RaftState, leadership: Leadership) {
  const isReady = leadership.transfer === undefined && state.appliedIndex >= leadership.startIndex;
  return {
    acceptsChange: isReady && mayChangeConfiguration(state, leadership),
    unrecorded: unrecordedServers(state, leadership),
    successorIfDrained: successorIfDrained(state, leadership),
  };
}

function uncommittedMs({ commitIndex, log }: RaftState, role: Leadership, now: number): number {
  return commitIndex === log.lastIndex ? 0 : now - role.committedAt;
}

function buildPeerStatus(
  state: RaftState,
  { startedAt }: Leadership,
  peer: Progress,
  now: number,
): PeerStatus {
  const lastContactMs = peer.contactAt === undefined ? undefined : now - peer.contactAt;
  // Report a lag of at least the time since the last contact. Even if a disconnected peer has every entry, it has no
  // way to confirm that it is up to date.
  const heldMs = peer.lag.msAt(now);
  const lagMs = heldMs === undefined ? undefined : Math.max(heldMs, lastContactMs ?? 0);
  return {
    id: peer.id,
    state: peer.state,
    matchIndex: peer.matchIndex,
    nextIndex: peer.nextIndex,
    inflight: peer.inflight.length,
    lastContactMs,
    acceptsHeartbeats: peer.acceptsHeartbeats,
    isResponsive: isResponsive(state, peer),
    isBlank: peer.isBlank,
    clusterVersion: peer.clusterVersion,
    lagMs,
    isCurrent: isWithinLagLimit(state, lagMs),
    // A former leader, and whoever still follows it, count as up to date until its lease ends, within this margin.
    isStale: !isWithinLagLimit(
      state,
      (lagMs ?? now - startedAt) - state.settings.electionTimeoutMs,
    ),
    writingMs: peer.writingMs,
    unreachedMs: isReplicationStalled(state, peer) ? now - peer.servedAt : 0,
  };
}

/**
 * Whether this node appears to have been removed from the cluster. Always false while the node has a leader. Otherwise
 * a joining node would appear removed until it received the entry that adds it.
 */
function isRemovedMember(state: RaftState): boolean {
  const { id, membership, commitIndex, isReportedRemoved } = state;
  const { configuration, configurationIndex } = membership.latest;
  if (knownLeader(state) !== undefined) return false;
  const isIn = configuration.servers.length === 0 || serverOf(configuration, id) !== undefined;
  return isReportedRemoved || (!isIn && configurationIndex <= commitIndex);
}

function leaderContactMs(state: RaftState, now: number): number | undefined {
  const { role, settings, leaderContactAt } = state;
  if (role.type === 'leader') {
    const silenceMs = now - quorumContactAt(state, role);
    return silenceMs < settings.leaderLeaseTimeoutMs ? 0 : silenceMs;
  }
  return leaderContactAt === undefined ? undefined : now - leaderContactAt;
}

export interface NodeFreshness {
  /**
   * Replication lag in milliseconds: the node has applied every entry that was committed at least this long ago.
   * Undefined if the node has not caught up since it started or, for a peer, since this leader was elected.
   */
  readonly lagMs: number | undefined;
  /** Whether the node is up to date, as defined in freshness.ts. */
  readonly isCurrent: boolean;
}

/** How up to date the local node is. */
export interface LocalFreshness extends NodeFreshness {
  /** Whether the node is stale: it has been behind for longer than an election or its own startup would explain. */
  readonly isStale: boolean;
}

export interface RaftStatus extends LocalFreshness {
  readonly role: RoleName;
  readonly term: number;
  readonly leader: Leader | undefined;
  /**
   * Milliseconds since the last contact with a leader, or undefined if there has been none. On a leader, this is the
   * time since a quorum last responded, or 0 if that was within the leader lease timeout.
   */
  readonly leaderContactMs: number | undefined;
  /** `isSlow` is set if every write in the last several seconds was slow. */
  readonly disk: WriteTimes & { readonly isSlow: boolean };
  /** The quorum's write latency, as last measured by the leader. */
  readonly paceMs: number;
  /** How long this leader has had pending entries without committing any, or 0. */
  readonly uncommittedMs: number;
  /** Whether a leadership transfer is in progress. */
  readonly isTransferring: boolean;
  /** Whether this node leads, has applied its predecessors' entries, and would accept a configuration change now. */
  readonly acceptsChange: boolean;
  /** On the leader, the servers that run on a data directory that is yet to be recorded (membership/directory.ts). */
  readonly unrecorded: readonly ServerId[];
  /** On the leader, a healthy, undrained voter that could take over. */
  readonly successorIfDrained?: ServerId | undefined;
  /** The effective election timeout: the longest known timeout of any member. */
  readonly electionTimeoutMs: number;
  /** The node started with an empty disk, and its votes and acknowledgments do not count yet. */
  readonly isBlank: boolean;
  /** Whether the node has learned that it was removed from the cluster. */
  readonly isRemoved: boolean;
  /** A commit index that the node has heard of, but that its log does not reach (rollback.ts). */
  readonly missingCommit?: number | undefined;
  /** Whether the node has committed entries that the cluster has lost (rollback.ts). */
  readonly holdsLostEntries?: boolean;
  /** Members whose removal is committed, with an upper bound on its index. */
  readonly removedMembers?: ReadonlyMap<ServerId, number>;
  /** Members that an operator removed. They may join again only when an operator adds them. */
  readonly expelled?: ReadonlySet<ServerId>;
  /**
   * An address that the cluster lists for this node, but that is not one of its own. The address must be probed to
   * detect a second node running under the same name. Until that is resolved, this node does not vote
   * (membership/relocation.ts).
   */
  readonly addressToProbe?: string | undefined;
  /** Undefined while the cluster has no committed identity. */
  readonly cluster?: ClusterIdentity | undefined;
  /** The members that are known to have hold-version. */
  readonly versionHolders: readonly ServerId[];
  readonly commitIndex: number;
  readonly lastIndex: number;
  readonly durableIndex: number;
  readonly snapshotIndex: number;
  /** Bytes of entry data held in memory. */
  readonly logBytes: number;
  readonly configuration: Configuration;
  readonly configurationIndex: number;
  /** The status of every other server. Empty unless this node is the leader. */
  readonly peers: readonly PeerStatus[];
}

export interface PeerStatus extends NodeFreshness {
  /** Whether the peer has been behind or cut off for so long that it must have noticed by itself. */
  readonly isStale: boolean;
  readonly id: ServerId;
  readonly state: ProgressState;
  readonly matchIndex: number;
  readonly nextIndex: number;
  readonly inflight: number;
  /**
   * Milliseconds since the peer last responded. Undefined when it never responded to this leader.
   */
  readonly lastContactMs: number | undefined;
  /** Whether the last heartbeat succeeded. A peer that started with an empty disk rejects heartbeats. */
  readonly acceptsHeartbeats: boolean;
  /** Whether the peer would count toward a quorum now. */
  readonly isResponsive: boolean;
  /** Whether the peer reports that it started with an empty disk. Go mökv never does. */
  readonly isBlank: boolean;
  /** The highest cluster version that the peer accepts, once it has responded. */
  readonly clusterVersion?: number | undefined;
  /** The last reported elapsed time of the peer's in-flight disk write, or 0 if there is none. */
  readonly writingMs: number;
  /**
   * How long replication to the peer has been stalled while heartbeats get through. 0 until the stall threshold is
   * reached.
   */
  readonly unreachedMs: number;
}
