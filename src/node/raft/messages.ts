import type { Entry, LogPosition, SnapshotMeta } from './entry.ts';
import type { ServerId } from './membership/configuration.ts';

/**
 * Every message is a request or a response. The requester chooses `rpcId` and the response echoes it. Each transport
 * connection returns responses in request order.
 */
interface Envelope {
  readonly rpcId: number;
  readonly from: ServerId;
  /** The sender's address as listed in the configuration. */
  readonly fromAddress: string;
  readonly to: ServerId;
  /**
   * The address of `to` in the sender's latest configuration. The transport tries the address from gossip first. Only
   * vote requests carry this field on the wire; for other messages the receiver fills in its own address.
   */
  readonly toAddress: string;
  readonly term: number;
  /** The sender's cluster ID, if it has one (membership/cluster.ts). */
  readonly clusterId?: string | undefined;
  /** The sender's data directory (membership/directory.ts). Sent only in responses and read index requests. */
  readonly directoryId?: string | undefined;
  /**
   * The data directory that the sender has on record for `to`, so that a replaced node can stop. Sent in pre-votes and
   * their responses, and in heartbeats to a peer that responded from another directory.
   */
  readonly toDirectory?: DirectoryRecord | undefined;
}

/** A member's data directory and address in the configuration that was in effect at `commitIndex`. */
export interface DirectoryRecord {
  /** Without TLS, a message can reach another member that has taken over the address. */
  readonly id: ServerId;
  readonly directoryId: string;
  readonly address: string;
  readonly commitIndex: number;
}

/**
 * Fields common to all responses. `clusterVersion` is the highest cluster version that the sender supports, or
 * undefined if it supports only the initial version.
 */
interface Response extends Envelope {
  readonly clusterVersion?: number | undefined;
  /** The sender has hold-version, so `clusterVersion` is the one that it uses. */
  readonly holdsVersion?: boolean | undefined;
  /** The sender's configured election timeout, or undefined for the default (timeouts.ts). */
  readonly electionTimeoutMs?: number | undefined;
  /** The node that sent the request was removed from the cluster. */
  readonly isRemovalNotice?: boolean | undefined;
  /** The sender started with an empty disk and cannot vote yet (membership/blank.ts). Unset by Go mökv. */
  readonly isBlank?: boolean | undefined;
}

/** Raft paper §5.3. With no entries and prevLogIndex 0, this is a hashicorp/raft heartbeat (raft-wire §1). */
export interface AppendEntries extends Envelope {
  readonly type: 'appendEntries';
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly Entry[];
  /** The leader's commit index, capped at prevLogIndex + entries.length (raft-wire §7). */
  readonly leaderCommit: number;
  /** Heartbeats use a dedicated connection, so they never queue behind entries. */
  readonly heartbeat: boolean;
  /**
   * mokv heartbeats only: an upper bound on the commit index. The receiver uses it to check whether it is up to date,
   * never to commit entries (freshness.ts).
   */
  readonly commitBound?: number | undefined;
  /**
   * mokv heartbeats only: the last entry that the leader knows to be committed. It only restricts votes (rollback.ts).
   */
  readonly committed?: LogPosition | undefined;
  /**
   * The disk write latency of the fastest majority of voters. Followers use it as a baseline to decide whether they are
   * lagging. Set only in heartbeats from mokv leaders.
   */
  readonly paceMs?: number | undefined;
  /** mokv heartbeats only: the longest election timeout of any member, or undefined for the default (timeouts.ts). */
  readonly electionTimeoutMs?: number | undefined;
  /** mokv heartbeats only: the leader's count of recent handovers for priority (handover.ts). */
  readonly priorityHandovers?: number | undefined;
  /**
   * The leader's maximum entries per request, if the leader runs hashicorp/raft. That library always sends full batches
   * when it can, so a request with fewer entries marks the end of its log. Set by the receiving transport and never
   * sent on the wire.
   */
  readonly entriesMax?: number;
}

export interface AppendEntriesResponse extends Response {
  readonly type: 'appendEntriesResponse';
  /**
   * The receiver's last index before this append (raft-wire §3). The leader continues from there
   * when the logs do not match.
   */
  readonly lastLogIndex: number;
  readonly success: boolean;
  /** Set on a log mismatch, so that the leader retries immediately from an earlier entry. */
  readonly noRetryBackoff: boolean;
  /** mokv heartbeat responses only: the follower's disk latency (`WriteTimes`). `lastWriteMs` is at least 1. */
  readonly writingMs?: number | undefined;
  readonly lastWriteMs?: number | undefined;
  /** mokv heartbeat responses only: the number of entries that are ready to apply but not yet applied. */
  readonly unapplied?: number | undefined;
  /** Set by the follower's transport if part of a large request has arrived since the last heartbeat. */
  readonly isReceiving?: boolean | undefined;
  /** mokv heartbeat responses only: the voters that recently requested a pre-vote from the follower. */
  readonly candidates?: readonly ServerId[] | undefined;
  /** mokv heartbeat responses only: how fit the follower is to lead (ranking.ts). */
  readonly isDrained?: boolean | undefined;
  readonly isUnfit?: boolean | undefined;
  readonly priority?: number | undefined;
}

export interface RequestVote extends Envelope {
  readonly type: 'requestVote';
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  /** The leader requested this election, so voters may grant their vote even while in contact with the leader. */
  readonly leadershipTransfer: boolean;
}

export interface RequestVoteResponse extends Response {
  readonly type: 'requestVoteResponse';
  readonly granted: boolean;
}

/** A pre-vote request (Raft thesis §9.6). `term` is the term in which the candidate would campaign. */
export interface PreVote extends Envelope {
  readonly type: 'preVote';
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

export interface PreVoteResponse extends Response {
  readonly type: 'preVoteResponse';
  readonly granted: boolean;
  /**
   * The sender's current leader or, if it has none, the candidate that it granted a pre-vote to. `configurationIndex`
   * is the log index of the sender's latest membership configuration, which includes that node.
   */
  readonly leader?: { readonly id: ServerId; readonly configurationIndex: number } | undefined;
  /** The sender's gossip host:port. Added by the transport and ignored by the core. */
  readonly gossipAddress?: string | undefined;
}

/**
 * Raft paper §7. The sender's transport streams the snapshot file. The receiver's core gets this message once the whole
 * file is durable.
 */
export interface InstallSnapshot extends Envelope {
  readonly type: 'installSnapshot';
  readonly snapshot: SnapshotMeta;
}

export interface InstallSnapshotResponse extends Response {
  readonly type: 'installSnapshotResponse';
  readonly success: boolean;
}

/** Raft thesis §3.10: the receiver campaigns immediately. */
export interface TimeoutNow extends Envelope {
  readonly type: 'timeoutNow';
  /** An operator asked for this transfer. */
  readonly isManual?: boolean | undefined;
  readonly priorityHandovers?: number | undefined;
}

export interface TimeoutNowResponse extends Response {
  readonly type: 'timeoutNowResponse';
}

/** A follower's request for a read index (Raft thesis §6.4). Specific to mokv and never sent to Go peers. */
export interface ReadIndex extends Envelope {
  readonly type: 'readIndex';
  /** Whether the sender would have acknowledged a heartbeat of this term. */
  readonly mayVote?: boolean | undefined;
}

export interface ReadIndexResponse extends Response {
  readonly type: 'readIndexResponse';
  /** The read index, or 0 if the responder is not the leader or could not confirm its leadership. */
  readonly index: number;
  /** The leader's clock, used for key expiry. Added by the replica and ignored by the core. */
  readonly timeMs?: number | undefined;
}

export type RaftRequest =
  AppendEntries | RequestVote | PreVote | InstallSnapshot | TimeoutNow | ReadIndex;

export type RaftResponse =
  | AppendEntriesResponse
  | RequestVoteResponse
  | PreVoteResponse
  | InstallSnapshotResponse
  | TimeoutNowResponse
  | ReadIndexResponse;

export type RaftMessage = RaftRequest | RaftResponse;

export function isRequest(message: RaftMessage): message is RaftRequest {
  return !message.type.endsWith('Response');
}

/** Whether the response shows that its sender is receiving or writing entries, however slowly. */
export function isBusy(response: RaftResponse): boolean {
  if (response.type !== 'appendEntriesResponse') return false;
  return (response.writingMs ?? 0) > 0 || response.isReceiving === true;
}
