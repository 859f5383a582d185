import type { Entry, SnapshotMeta } from './entry.ts';
import type { ServerId } from './membership/configuration.ts';

/**
 * Every message is a request or the response to one. The sender of a request chooses `rpcId`, and
 * the response returns it. The transport uses connections that answer in order.
 */
interface Envelope {
  readonly rpcId: number;
  readonly from: ServerId;
  /** The sender's address as the configuration has it. */
  readonly fromAddress: string;
  readonly to: ServerId;
  /**
   * The address of `to` in the sender's latest configuration. The transport first tries the address
   * that the gossip pool has. Only vote requests carry this field over the wire; in others the
   * receiver fills in its own address.
   */
  readonly toAddress: string;
  readonly term: number;
  /** The cluster of the sender, if it knows one (membership/cluster.ts). */
  readonly clusterId?: string | undefined;
}

/**
 * A response also carries the newest cluster version that its sender can follow. Undefined means
 * the first.
 */
interface Response extends Envelope {
  readonly clusterVersion?: number | undefined;
  /** The one that its sender is configured with; undefined for the default (timeouts.ts). */
  readonly electionTimeoutMs?: number | undefined;
  /** The node that sent the request was removed from the cluster. */
  readonly isRemovalNotice?: boolean | undefined;
}

/**
 * Raft paper §5.3. Without entries and with prevLogIndex 0 it is a heartbeat of hashicorp/raft
 * (raft-wire §1).
 */
export interface AppendEntries extends Envelope {
  readonly type: 'appendEntries';
  readonly prevLogIndex: number;
  readonly prevLogTerm: number;
  readonly entries: readonly Entry[];
  /** Never above prevLogIndex + entries.length (raft-wire §7). */
  readonly leaderCommit: number;
  /** A heartbeat has a connection of its own and never waits for entries. */
  readonly heartbeat: boolean;
  /**
   * Only in heartbeats of mokv: nothing is committed after this index. It commits nothing, and tells
   * the receiver whether it is current (current.ts).
   */
  readonly commitBound?: number | undefined;
  /** With it: how long a write takes on the fastest majority of the disks. */
  readonly paceMs?: number | undefined;
  /** With it: the longest of all members; undefined for the default (timeouts.ts). */
  readonly electionTimeoutMs?: number | undefined;
  /**
   * Not on the wire. The receiver sets it if it knows that the sender fills a request up to this
   * many entries, whatever their size.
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
  /** The logs did not match: the leader tries again at once with an earlier entry. */
  readonly noRetryBackoff: boolean;
  /** Only from mokv, to a heartbeat: how long its disk takes (`WriteTimes`). The second is at least 1. */
  readonly writingMs?: number | undefined;
  readonly lastWriteMs?: number | undefined;
  /** With them: how many entries it could apply, and has not yet. */
  readonly unapplied?: number | undefined;
  /** Set by its transport: since the last heartbeat, a part of a large request has arrived. */
  readonly isReceiving?: boolean | undefined;
  /** With them: the voters that have lately asked it for a pre-vote. */
  readonly candidates?: readonly ServerId[] | undefined;
}

export interface RequestVote extends Envelope {
  readonly type: 'requestVote';
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
  /** The leader asked for this election, so voters that hear from it may vote all the same. */
  readonly leadershipTransfer: boolean;
}

export interface RequestVoteResponse extends Response {
  readonly type: 'requestVoteResponse';
  readonly granted: boolean;
}

/** Raft thesis §9.6. `term` is the term in which the candidate would campaign. */
export interface PreVote extends Envelope {
  readonly type: 'preVote';
  readonly lastLogIndex: number;
  readonly lastLogTerm: number;
}

export interface PreVoteResponse extends Response {
  readonly type: 'preVoteResponse';
  readonly granted: boolean;
  /**
   * The member that the sender follows or would vote for, and the index of the sender's
   * configuration.
   */
  readonly leader?: { readonly id: ServerId; readonly configurationIndex: number } | undefined;
  /** Where the sender gossips, as host:port. The transport adds it, and the core ignores it. */
  readonly gossipAddress?: string | undefined;
}

/**
 * Raft paper §7. The sender's transport streams the file of `snapshot`. The receiver's core gets
 * this message once the whole file is durable.
 */
export interface InstallSnapshot extends Envelope {
  readonly type: 'installSnapshot';
  readonly snapshot: SnapshotMeta;
}

export interface InstallSnapshotResponse extends Response {
  readonly type: 'installSnapshotResponse';
  readonly success: boolean;
}

/** Raft thesis §3.10: the receiver campaigns at once. */
export interface TimeoutNow extends Envelope {
  readonly type: 'timeoutNow';
}

export interface TimeoutNowResponse extends Response {
  readonly type: 'timeoutNowResponse';
}

/**
 * A follower asks the leader for a read index (Raft thesis §6.4). Only mokv nodes know this
 * message, and Go peers never get it.
 */
export interface ReadIndex extends Envelope {
  readonly type: 'readIndex';
}

export interface ReadIndexResponse extends Response {
  readonly type: 'readIndexResponse';
  /** 0 when the receiver does not lead, or could not confirm that it does. */
  readonly index: number;
  /** The leader's clock, by which keys expire. The replica adds it, and the core ignores it. */
  readonly timeMs?: number | undefined;
}

export type RaftRequest =
  | AppendEntries
  | RequestVote
  | PreVote
  | InstallSnapshot
  | TimeoutNow
  | ReadIndex;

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

/** Whether the response says that entries are on their way to the sender's disk, however slowly. */
export function isBusy(response: RaftResponse): boolean {
  if (response.type !== 'appendEntriesResponse') return false;
  return (response.writingMs ?? 0) > 0 || response.isReceiving === true;
}
