import {
  type ClusterIdentity,
  clusterVersions,
  decodeClusterIdentity,
  identityAfter,
} from '../../shared/cluster/cluster-identity.ts';
import type { Random } from '../../shared/random.ts';
import { entryTypes, type SnapshotMeta } from './entry.ts';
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
 * The complete Raft state of one node. election.ts, append.ts, replication.ts and the other files each implement part
 * of the protocol as functions over this state, called from raft.ts.
 */
export interface RaftState {
  readonly id: ServerId;
  address: string;
  readonly directoryId: string | undefined;
  conditions: NodeConditions;
  /** Set once this node has reported that its data directory was replaced (membership/directory.ts). */
  isReplaced: boolean;
  /**
   * The addresses this node treats as its own: `address`, its aliases, and old addresses where no node responds
   * (membership/relocation.ts).
   */
  readonly ownAddresses: Set<string>;
  /**
   * Set when a candidate with a newer log addresses a vote request to this node at an address that is not in
   * `ownAddresses`. Another node with the same name may be running at that address (membership/relocation.ts).
   */
  addressInRequest: string | undefined;
  /** When this node started checking whether another node with the same name is running at its old address. */
  probingSince: number | undefined;
  /** `ownSettings` is this node's configuration; `settings` holds the effective values (timeouts.ts). */
  ownSettings: RaftSettings;
  settings: RaftSettings;
  readonly random: Random;
  /** The highest cluster version that this build supports. */
  readonly clusterVersion: number;
  /** Whether this node keeps the cluster version from being raised (membership/cluster.ts). */
  readonly holdsVersion: boolean;
  /** Only Persistence changes the log. */
  readonly log: Omit<Log, 'append' | 'truncateFrom' | 'compactThrough' | 'resetTo'>;
  readonly persistence: Persistence;
  readonly membership: Membership;
  readonly outbox: Outbox;
  role: Role;
  /** The node is shutting down and stays leader only until another node takes over. */
  isRetiring: boolean;
  /** When this node last received a message from a leader or was the leader itself. Undefined if never. */
  leaderContactAt: number | undefined;
  /** The last leader that this node followed. Kept after contact with it is lost. */
  lastLeader: { readonly address: string; readonly term: number } | undefined;
  /** The highest index that is durable on a quorum, though not necessarily on this node. */
  commitIndex: number;
  /** When this node last persisted a commit that its log did not reach (rollback.ts). */
  heardCommitSavedAt: number;
  /** The newest snapshot. The log holds the entries after it. */
  snapshot: SnapshotMeta | undefined;
  /**
   * A received snapshot that the state machine must load as soon as the reset of the log is
   * durable.
   */
  restore: { readonly snapshot: SnapshotMeta; readonly after: WriteSequence } | undefined;
  /**
   * Set when a node that started with an empty disk has caught up with the leader of `term`, whose log ended at
   * `index`. `isFresh` is false until a second request confirms the index, because the leader may have built the first
   * request before this process started (membership/blank.ts).
   */
  caughtUp:
    | { readonly term: number; readonly index: number; readonly isFresh: boolean }
    | undefined;
  /** Every entry up to this index was handed to the state machine. */
  applyingIndex: number;
  /** Every entry up to this index was applied by the state machine. */
  appliedIndex: number;
  /** How far the state machine lags behind the cluster's commit index. */
  readonly lag: Lag;
  /** The disk write latency of the fastest majority of voters, as last measured by the leader. */
  paceMs: number;
  /** Total duration of the current streak of slow disk writes. */
  slowWritesMs: number;
  catchUp: CatchUp;
  /** Whether a purge waits for `advanceErasure` to start, and the earliest time for that. */
  erasure: { isDue: boolean; notBefore: number };
  /**
   * Records when this node last gave up leadership because replication had stalled, and the slowest peer's write
   * latency at that time. Determines how long this node abstains from elections. Cleared when another node becomes
   * leader.
   */
  lastYield:
    | { readonly at: number; readonly term: number; readonly peerWriteMs: number }
    | undefined;
  /**
   * Until when this node reports that it is unfit to lead, after it stepped down because of its links. Otherwise, a
   * successor with a slow disk would hand the leadership straight back.
   */
  unfitUntil: number;
  /** When this node last began a handover of its own accord (handover.ts). */
  handedOverAt: number;
  /** Handovers for priority since a leadership last lasted. Followers copy the leader's count. */
  priorityHandovers: number;
  /** The term for which an operator chose this node as the leader. Priorities do not move the leadership during it. */
  heldTerm: number | undefined;
  /** When this process started. */
  readonly startedAt: number;
  /** The current time in monotonic milliseconds, as of the latest tick or other input. */
  now: number;
  /** The end of the grace period after a process pause, during which no peer is considered unresponsive (clock.ts). */
  graceUntil: number;
  /** The number of process pauses detected since the last on-time tick (clock.ts). */
  consecutiveGaps: number;
  /**
   * Maps each removed server to the index of the committed configuration that removed it, or an upper bound on that
   * index (membership/removed-members.ts).
   */
  removedMembers: Map<ServerId, number>;
  /** The removed members that may join again only when an operator adds them. */
  expelled: Set<ServerId>;
  /** When the last message from any cluster member arrived. */
  memberContactAt: number;
  /** The last candidate to which this node granted a pre-vote. */
  preVotedFor: ServerId | undefined;
  /** When each voter last requested a pre-vote from this node. Only recent requests are kept. */
  readonly preVotesAskedAt: Map<ServerId, number>;
  /** Set when a member rejects a request because this node was removed. Cleared on contact with a leader. */
  isReportedRemoved: boolean;
  /** Nodes from other clusters that have already been reported. */
  readonly reportedClusters: Set<string>;
  /** The next request ID. Starts at a random value so that IDs are not reused after a restart. */
  nextRpcId: number;
}

/** What Raft needs to know about the rest of the node. */
export interface NodeConditions {
  /** Whether a node that started with an empty disk knows that it can hold the data. */
  readonly isAdmitted: boolean;
  readonly isDrained: boolean;
  readonly isDiverged: boolean;
  /** The `leader-priority` setting. */
  readonly priority: number;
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
  /** When the election timer was last reset, by a successful request from the leader or by granting a vote. */
  contactAt: number;
  electionAt: number;
  readonly reads: ForwardedReads;
}

/**
 * Reads that need the leader's read index. One request is in flight at a time, and later reads wait for the next
 * request.
 */
export interface ForwardedReads {
  waiting: number[];
  request: { readonly rpcId: number; readonly sentAt: number; readonly ids: number[] } | undefined;
}

export interface Candidate {
  readonly type: 'candidate';
  /** The votes for the current term, if this node is campaigning in it. */
  readonly votes: VoteTally | undefined;
  /**
   * The pre-vote tally for the next term. It is separate from `votes`, so that late votes (e.g. from nodes with slow
   * disks) can still win the current term's election.
   */
  readonly preVotes: VoteTally | undefined;
  electionAt: number;
}

export interface VoteTally {
  /** The ID of this election's first vote request. Responses to earlier requests are ignored. */
  readonly firstRpcId: number;
  askedAt: number;
  /** For each voter that has responded, whether it granted the vote. */
  readonly responses: Map<ServerId, boolean>;
}

export interface Leadership {
  readonly type: 'leader';
  /** The index of the leader's noop, which is the first entry of its term. */
  readonly startIndex: number;
  readonly startedAt: number;
  /** Progress for every other server, including removed servers that have not been notified yet. */
  readonly peers: Map<ServerId, Progress>;
  readonly reads: LeaderReads;
  /**
   * The highest commit index that is sent to peers even if there are no entries to send. Later commits wait briefly, so
   * that they can be piggybacked on the next entries (`Raft.sendCommit`).
   */
  commitToSend: number;
  uncommittedBytes: number;
  /** The last time the commit index advanced or no entries were pending. */
  committedAt: number;
  /** The cluster identity according to the log, committed or not. */
  cluster: ClusterIdentity | undefined;
  /** The index of the entry that set `cluster`, or an upper bound on it. */
  versionIndex: number;
  /**
   * Whether the log contains any state machine commands. Until it does, a single-node cluster delays upgrading its
   * cluster version, because an upgrade would prevent hashicorp/raft nodes from joining. Those nodes cannot decode
   * mokv's commands, so the first command removes the reason to wait.
   */
  hasCommands: boolean;
  transfer: Transfer | undefined;
  /**
   * The last no-op that tested the voters' disks, when it was last seen uncommitted, and when each set of voters was
   * last asked about (membership/gate.ts).
   */
  readonly gate: { index: number; freshAt: number; readonly askedAt: Map<string, number> };
}

export interface LeaderReads {
  waiting: Read[];
  round: ReadRound | undefined;
}

/** A linearizable read awaiting confirmation, requested either locally or by a follower. */
export type Read =
  | { readonly type: 'local'; readonly id: number }
  | { readonly type: 'remote'; readonly request: ReadIndex };

export interface ReadRound {
  /** The read index: the commit index at the start of the round. */
  readonly index: number;
  /**
   * The last request ID issued before this round of leadership confirmation started. Only responses to later requests
   * prove that this node was still leader when the reads arrived.
   */
  readonly afterRpcId: number;
  readonly startedAt: number;
  readonly reads: readonly Read[];
  /**
   * The voters that have not yet been asked to confirm leadership for this batch of linearizable reads. They are
   * contacted only if the other voters are slow to respond (`Raft.hedgeRead`).
   */
  spares: readonly Progress[];
}

export interface Transfer {
  readonly target: Leader;
  readonly isManual: boolean;
  readonly startedAt: number;
  /** The highest quorum write latency seen since the transfer began. */
  paceMs: number;
  /**
   * The reason to report for stepping down if the leadership transfer fails. If undefined, this node remains leader
   * after a failed transfer.
   */
  cause: string | undefined;
  /** The ID of the in-flight TimeoutNow. Undefined while the target is catching up. */
  rpcId: number | undefined;
}

/** Builds the envelope common to all requests, with the current term and a new ID. */
export function requestEnvelope(state: RaftState, to: Leader) {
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
  return effectiveIdentity(state, state.persistence.hardState.cluster);
}

/**
 * Returns the cluster identity according to the log, committed or not. On a new leader the result is up to date,
 * because its log contains every committed entry.
 */
export function clusterInLog({ persistence, log }: RaftState): ClusterIdentity | undefined {
  let { cluster } = persistence.hardState;
  log.some(({ type, data }) => {
    if (type === entryTypes.cluster) cluster = identityAfter(cluster, decodeClusterIdentity(data));
    return false;
  });
  return cluster;
}

/**
 * Returns the cluster identity to send with requests. A leader may send an uncommitted identity, since it will either
 * commit that identity or lose leadership.
 */
function requestedCluster(state: RaftState): ClusterIdentity | undefined {
  const { role } = state;
  return role.type === 'leader' ? effectiveIdentity(state, role.cluster) : knownCluster(state);
}

/**
 * Returns `cluster`, or undefined if a multi-node cluster is still at the initial cluster version. At that version the
 * cluster ID is not replicated through the log, so only the node that bootstrapped the cluster has it.
 */
function effectiveIdentity(
  { membership }: RaftState,
  cluster: ClusterIdentity | undefined,
): ClusterIdentity | undefined {
  const isLocalOnly = cluster?.version === clusterVersions.first;
  return isLocalOnly && membership.configuration.servers.length > 1 ? undefined : cluster;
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

/**
 * Limits on how much log a leader retains, and how long it delays writes, so that lagging peers can catch up without a
 * snapshot (compaction.ts). The replica derives them from the cost of a snapshot.
 */
export interface CatchUpLimits {
  /** Entries are not retained for lagging peers once the log exceeds this size. */
  readonly logBytesMax: number;
  /** How long large writes may be blocked while lagging peers catch up. */
  readonly waitMs: number;
}

interface CatchUp extends CatchUpLimits {
  waitingSince: number | undefined;
  cooldownUntil: number;
}
