import type { ClusterIdentity } from '../../shared/cluster/cluster-identity.ts';
import { commitBound, isCurrent, isUnreached } from './current.ts';
import { hasSlowDisk } from './give-way.ts';
import { isBlank } from './membership/blank.ts';
import { type Configuration, type ServerId, serverOf } from './membership/configuration.ts';
import { quorumContactAt } from './membership/quorum.ts';
import { addressToProbe } from './membership/relocation.ts';
import type { Leader, ProgressState, RoleName } from './output.ts';
import type { WriteTimes } from './persistence.ts';
import type { Progress } from './progress.ts';
import { knownCluster, knownLeader, type Leadership, type RaftState } from './state.ts';

/** Returns what an operator sees of a node. */
export function statusOf(state: RaftState, now: number): RaftStatus {
  const { role, persistence, log, membership } = state;
  const peers = role.type === 'leader' ? [...role.peers.values()] : [];
  return {
    role: role.type,
    term: persistence.term,
    leader: knownLeader(state),
    leaderContactMs: leaderContactMs(state, now),
    electionTimeoutMs: state.settings.electionTimeoutMs,
    ...currencyOf(state, now),
    disk: { ...persistence.writeTimes(now), isSlow: hasSlowDisk(state) },
    paceMs: state.paceMs,
    uncommittedMs: role.type === 'leader' ? uncommittedMs(state, role, now) : 0,
    isTransferring: role.type === 'leader' && role.transfer !== undefined,
    isBlank: isBlank(state),
    isRemoved: isRemovedMember(state),
    expelled: state.expelled,
    addressToProbe: addressToProbe(state),
    cluster: knownCluster(state),
    commitIndex: state.commitIndex,
    lastIndex: log.lastIndex,
    durableIndex: persistence.durableIndex,
    snapshotIndex: state.snapshot?.index ?? 0,
    logBytes: log.bytes,
    configuration: membership.latest.configuration,
    configurationIndex: membership.latest.configurationIndex,
    peers: peers.map((peer) => peerStatusOf(state, peer, now)),
  };
}

/** A node that knows no leader cannot know what is committed. */
export function currencyOf(state: RaftState, now: number): OwnCurrency {
  const { role, appliedIndex, lag } = state;
  const hasAll = role.type === 'leader' && appliedIndex >= commitBound(state, role);
  const lagMs = hasAll ? leaderContactMs(state, now) : lag.msAt(now);
  return {
    lagMs,
    isCurrent: knownLeader(state) !== undefined && isCurrent(state, lagMs),
    isOutOfTouch: !isCurrent(state, lagMs ?? now - state.startedAt),
  };
}

function uncommittedMs({ commitIndex, log }: RaftState, role: Leadership, now: number): number {
  return commitIndex === log.lastIndex ? 0 : now - role.committedAt;
}

function peerStatusOf(state: RaftState, peer: Progress, now: number): PeerStatus {
  const lastContactMs = peer.contactAt === undefined ? undefined : now - peer.contactAt;
  // A silent peer may hold everything, but it cannot know that.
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
    lagMs,
    isCurrent: isCurrent(state, lagMs),
    writingMs: peer.writingMs,
    unreachedMs: isUnreached(state, peer) ? now - peer.servedAt : 0,
  };
}

/**
 * Whether this node was removed, as far as it knows. A node that joins hears from a leader before
 * it has the entry that adds it.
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

export interface Currency {
  /**
   * The node has applied everything that was committed so many milliseconds ago. Undefined when it
   * has not got that far since it started; of a peer, since this leader began.
   */
  readonly lagMs: number | undefined;
  /** By the definition in current.ts. A node that is not current is behind. */
  readonly isCurrent: boolean;
}

/** What a node knows of itself. */
export interface OwnCurrency extends Currency {
  /** It is behind, and for longer than an election or its own start takes. */
  readonly isOutOfTouch: boolean;
}

export interface RaftStatus extends OwnCurrency {
  readonly role: RoleName;
  readonly term: number;
  readonly leader: Leader | undefined;
  /**
   * Milliseconds since this node last heard from a leader. Undefined when it never did. On a
   * leader: 0 within the lease, else the time since a quorum last responded.
   */
  readonly leaderContactMs: number | undefined;
  /** `isSlow`: its last writes were all slow, for some seconds. */
  readonly disk: WriteTimes & { readonly isSlow: boolean };
  /** How long a write takes on a majority of the disks, as the leader last measured it. */
  readonly paceMs: number;
  /** For how long this leader has had entries to commit, and has committed none. Else 0. */
  readonly uncommittedMs: number;
  /** This leader is handing leadership over. */
  readonly isTransferring: boolean;
  /** The one in force: the longest of all members, as far as this node knows. */
  readonly electionTimeoutMs: number;
  /** The node started with an empty disk, and its votes and acknowledgements do not count yet. */
  readonly isBlank: boolean;
  /** The node was removed from the cluster, as far as it knows. */
  readonly isRemoved: boolean;
  /** Members that an operator removed. They may join again only when an operator adds them. */
  readonly expelled?: ReadonlySet<ServerId>;
  /**
   * The address at which other nodes expect this one. Its vote does not count while it runs
   * elsewhere (membership/relocation.ts).
   */
  readonly addressToProbe?: string | undefined;
  /** Undefined while the cluster has no committed identity. */
  readonly cluster?: ClusterIdentity | undefined;
  readonly commitIndex: number;
  readonly lastIndex: number;
  readonly durableIndex: number;
  readonly snapshotIndex: number;
  /** Bytes of entry data held in memory. */
  readonly logBytes: number;
  readonly configuration: Configuration;
  readonly configurationIndex: number;
  /** One for each other server; empty unless this node leads. */
  readonly peers: readonly PeerStatus[];
}

export interface PeerStatus extends Currency {
  readonly id: ServerId;
  readonly state: ProgressState;
  readonly matchIndex: number;
  readonly nextIndex: number;
  readonly inflight: number;
  /**
   * Milliseconds since the peer last responded. Undefined when it never responded to this leader.
   */
  readonly lastContactMs: number | undefined;
  /** Whether the last response to a heartbeat was a success. A blank peer rejects heartbeats. */
  readonly acceptsHeartbeats: boolean;
  /** How long a write to its disk has been under way, as it last said. 0 when there is none. */
  readonly writingMs: number;
  /** For how long entries have not reached it, though heartbeats do. 0 until that is certain. */
  readonly unreachedMs: number;
}
