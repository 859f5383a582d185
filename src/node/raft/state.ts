import { type ClusterIdentity, clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import type { Random } from '../../shared/random.ts';
import type { SnapshotMeta } from './entry.ts';
import type { Lag } from './lag.ts';
import type { Log } from './log.ts';
import type { ServerId } from './membership/configuration.ts';
import type { Membership } from './membership/membership.ts';
import type { ReadIndex } from './messages.ts';
import type { Leader, Outbox } from './output.ts';
import type { Persistence, WriteSequence } from './persistence.ts';
import type { Progress } from './progress.ts';
import type { RaftSettings } from './settings.ts';

/**
 * The whole state of one node. The rules are functions of it: election.ts, append.ts,
 * replication.ts and the other files each hold one part of the protocol, and raft.ts calls them.
 */
export interface RaftState {
  readonly id: ServerId;
  readonly address: string;
  /**
   * The addresses at which this node accepts requests: `address`, other names of the same place,
   * and old addresses at which nobody answers (membership/relocation.ts).
   */
  readonly ownAddresses: Set<string>;
  /**
   * The address to which a candidate with a newer log sent its vote request, if that is not one of
   * this node's own.
   */
  addressInRequest: string | undefined;
  /** Since when this node has probed for another node of its name, without finding one. */
  probingSince: number | undefined;
  /** As this node is configured, and as they are in force (timeouts.ts). */
  ownSettings: RaftSettings;
  settings: RaftSettings;
  readonly random: Random;
  /** The newest cluster version that this program can follow. */
  readonly clusterVersion: number;
  /** Only Persistence changes the log. */
  readonly log: Omit<Log, 'append' | 'truncateFrom' | 'compactThrough' | 'resetTo'>;
  readonly persistence: Persistence;
  readonly membership: Membership;
  readonly outbox: Outbox;
  role: Role;
  /** The node is about to stop. It leads only until another node does. */
  isRetiring: boolean;
  /**
   * When a leader last sent something, or this node last led. Undefined when neither ever happened.
   */
  leaderContactAt: number | undefined;
  /** Everything up to this index is on a quorum of disks, though not necessarily on this node's. */
  commitIndex: number;
  /** The newest snapshot. The log holds the entries after it. */
  snapshot: SnapshotMeta | undefined;
  /**
   * A received snapshot that the state machine must load as soon as the reset of the log is
   * durable.
   */
  restore: { readonly snapshot: SnapshotMeta; readonly after: WriteSequence } | undefined;
  /**
   * While the node is blank: in this term, the leader had no entry after this index, up to which
   * this log equals its log. `isFresh`: that was so after this process had started.
   */
  caughtUp:
    | { readonly term: number; readonly index: number; readonly isFresh: boolean }
    | undefined;
  /** Every entry up to this index was handed to the state machine. */
  applyingIndex: number;
  /** Every entry up to this index was applied by the state machine. */
  appliedIndex: number;
  /** How far the state machine is from what a majority has committed. */
  readonly lag: Lag;
  /** How long a write takes on the fastest majority of the disks, as the leader last measured. */
  paceMs: number;
  /** How long the last writes to this node's disk took together, as far as all were slow. */
  slowWritesMs: number;
  catchUp: CatchUp;
  /**
   * When this node gave up leadership for lack of progress, if no other has led since, and how long
   * the last write of the slowest peer had taken.
   */
  gaveWay: { readonly at: number; readonly term: number; readonly peerWriteMs: number } | undefined;
  /** When this process began. */
  readonly startedAt: number;
  /** The time of the newest input. */
  now: number;
  /** After a pause, until this time no other node counts as silent (clock.ts). */
  graceUntil: number;
  /** Gaps between inputs since the last punctual tick (clock.ts). */
  consecutiveGaps: number;
  /**
   * Servers that a committed configuration removed, each with the index of that configuration or of
   * a later one (membership/removed-members.ts).
   */
  removedMembers: Map<ServerId, number>;
  /** The removed members that may join again only when an operator adds them. */
  expelled: Set<ServerId>;
  /** When a member of the cluster last sent something. */
  memberContactAt: number;
  /** The candidate that this node last granted a pre-vote. */
  preVotedFor: ServerId | undefined;
  /** When each voter last asked this node for a pre-vote, while that is recent. */
  readonly preVotesAskedAt: Map<ServerId, number>;
  /**
   * A member refused a request because this node was removed, and this node has heard from no
   * leader since.
   */
  isReportedRemoved: boolean;
  /** Nodes of other clusters that were reported. */
  readonly reportedClusters: Set<string>;
  /**
   * The number of the next request. It starts at random, so that no number is used again after a
   * restart.
   */
  nextRpcId: number;
}

/**
 *                election timeout              quorum of votes
 *     follower ────────────────> candidate ───────────────────> leader
 *        ^ ^                         │                             │
 *        │ └─ leader of this term ───┘                             │
 *        └──────── higher term, lost quorum, removed ──────────────┘
 */
export type Role = Follower | Candidate | Leadership;

export interface Follower {
  readonly type: 'follower';
  leader: Leader | undefined;
  /** When the leader last sent a request that succeeded. */
  contactAt: number;
  electionAt: number;
  readonly reads: ForwardedReads;
}

/**
 * Reads that need the leader's read index. One request is under way at a time, and the other reads
 * wait for the next.
 */
export interface ForwardedReads {
  waiting: number[];
  request: { readonly rpcId: number; readonly sentAt: number; readonly ids: number[] } | undefined;
}

export interface Candidate {
  readonly type: 'candidate';
  /** The votes in the current term, if this node campaigns in it. */
  readonly votes: Poll | undefined;
  /** The pre-votes for the next term. Votes that slow disks delay still count meanwhile. */
  readonly preVotes: Poll | undefined;
  electionAt: number;
}

export interface Poll {
  /** Only responses to this request and to later ones count. */
  readonly firstRpcId: number;
  askedAt: number;
  /** Whether each voter that has responded has granted it. */
  readonly answers: Map<ServerId, boolean>;
}

export interface Leadership {
  readonly type: 'leader';
  /** The index of the leader's noop. All entries from there on are of its term. */
  readonly startIndex: number;
  readonly startedAt: number;
  /** One for each other server, and for removed ones that do not know of their removal yet. */
  readonly peers: Map<ServerId, Progress>;
  readonly reads: LeaderReads;
  /**
   * The commit index that peers are sent at once. A newer one waits for a moment, to travel with
   * entries (`Raft.sendCommit`).
   */
  commitToSend: number;
  uncommittedBytes: number;
  /** When the commit index last grew, or nothing waited for it. */
  committedAt: number;
  /** The identity that the log gives the cluster, committed or not. */
  cluster: ClusterIdentity | undefined;
  /**
   * The log holds commands. Nodes of hashicorp/raft could not read those if this leader is alone.
   */
  hasCommands: boolean;
  transfer: Transfer | undefined;
}

export interface LeaderReads {
  waiting: Read[];
  round: ReadRound | undefined;
}

/** A read of this node's own state machine, or of a follower's. */
export type Read =
  | { readonly type: 'local'; readonly id: number }
  | { readonly type: 'remote'; readonly request: ReadIndex };

export interface ReadRound {
  /** The commit index at the start of the round, which is the result of the reads. */
  readonly index: number;
  /**
   * Responses to requests with higher numbers prove that this node led after the round had started.
   */
  readonly afterRpcId: number;
  readonly startedAt: number;
  readonly reads: readonly Read[];
  /** The voters that were not sent a heartbeat for this round (`Raft.hedgeRead`). */
  spares: readonly Progress[];
}

export interface Transfer {
  readonly target: Leader;
  readonly begunAt: number;
  /** The slowest pace of the majority's disks since the transfer began. */
  paceMs: number;
  /** Why the leader steps down if the target does not take over. Undefined: it goes on then. */
  cause: string | undefined;
  /** The TimeoutNow without a response. Undefined while the target is catching up. */
  rpcId: number | undefined;
}

/**
 * Returns the fields that all requests to a peer have, in the current term and with a new number.
 */
export function requestTo(state: RaftState, to: Leader) {
  const rpcId = state.nextRpcId;
  state.nextRpcId += 1;
  return {
    rpcId,
    from: state.id,
    fromAddress: state.address,
    to: to.id,
    toAddress: to.address,
    term: state.persistence.term,
    clusterId: requestedCluster(state)?.id,
  };
}

/** Returns the committed identity of this node's cluster. */
export function knownCluster(state: RaftState): ClusterIdentity | undefined {
  return whileItCounts(state, state.persistence.hardState.cluster);
}

/**
 * Returns the identity to send with requests. A leader may use an uncommitted one: it will commit
 * it, or lose its leadership.
 */
function requestedCluster(state: RaftState): ClusterIdentity | undefined {
  const { role } = state;
  return role.type === 'leader' ? whileItCounts(state, role.cluster) : knownCluster(state);
}

/**
 * Returns the identity unless only the founder can know it: no log entry holds an identity of the
 * first version.
 */
function whileItCounts(
  { membership }: RaftState,
  cluster: ClusterIdentity | undefined,
): ClusterIdentity | undefined {
  const isFoundersOwn = cluster?.version === clusterVersions.first;
  return isFoundersOwn && membership.configuration.servers.length > 1 ? undefined : cluster;
}

/** Returns the leader, if this node knows one. */
export function knownLeader(state: RaftState): Leader | undefined {
  switch (state.role.type) {
    case 'leader':
      return { id: state.id, address: state.address };
    case 'follower':
      return state.role.leader;
    case 'candidate':
      return undefined;
  }
}

/** What a leader spends on peers that catch up (compaction.ts). The driver knows what a snapshot costs instead. */
export interface CatchUpLimits {
  /** A longer log is not kept for them. */
  readonly logBytesMax: number;
  /** Large commands wait so long for them. */
  readonly waitMs: number;
}

interface CatchUp extends CatchUpLimits {
  waitsSince: number | undefined;
  restsUntil: number;
}
