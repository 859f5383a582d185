import { electionTimeouts } from '../../shared/cluster/election-timeout.ts';
import { entryOverheadBytes } from './log.ts';

/** Defaults match hashicorp/raft where it has an equivalent setting (raft-wire §6). Times are in milliseconds. */
export interface RaftSettings {
  /** A follower campaigns after a random time in [t, 2t) without leader contact. */
  readonly electionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** How long after a response the leader still considers a peer reachable. Must not exceed the election timeout. */
  readonly leaderLeaseTimeoutMs: number;
  /** A request without a response counts as lost after this time. */
  readonly rpcTimeoutMs: number;
  readonly appendEntriesMax: number;
  readonly appendBytesMax: number;
  /** Maximum in-flight AppendEntries requests per peer while pipelining. */
  readonly inflightMax: number;
  /** How many entries covered by a snapshot are retained for slightly lagging followers. */
  readonly trailingEntries: number;
  /** Maximum total size of the log entries kept after a snapshot (see `trailingEntries`). */
  readonly trailingBytesMax: number;
  /** Maximum size of this leader's uncommitted entries. Further proposals are rejected. */
  readonly uncommittedBytesMax: number;
  /** The log's memory limit (compaction.ts). */
  readonly logBytesMax: number;
  /** How long a voter must be healthy before it gets the leadership for its priority (handover.ts). */
  readonly priorityWaitMs: number;
  /** Enables the pre-vote phase of elections. Must be false if any voter runs hashicorp/raft older than 1.7. */
  readonly preVote: boolean;
}

export const defaultRaftSettings: RaftSettings = {
  electionTimeoutMs: electionTimeouts.defaultMs,
  heartbeatIntervalMs: 100,
  leaderLeaseTimeoutMs: 500,
  rpcTimeoutMs: 2000,
  appendEntriesMax: 64,
  appendBytesMax: 1024 * 1024,
  inflightMax: 2,
  trailingEntries: 10_240,
  trailingBytesMax: 16 * 1024 * 1024,
  uncommittedBytesMax: 64 * 1024 * 1024,
  logBytesMax: Number.POSITIVE_INFINITY,
  priorityWaitMs: 30_000,
  preVote: true,
};

/**
 * Sets the election timeout and scales the other timeouts with it. The heartbeat interval is unchanged: latency delays
 * heartbeats without lowering their rate, and a follower still using the default timeout must receive them often
 * enough.
 */
export function withElectionTimeout(
  settings: RaftSettings,
  electionTimeoutMs: number,
): RaftSettings {
  const factor = electionTimeoutMs / settings.electionTimeoutMs;
  return {
    ...settings,
    electionTimeoutMs,
    leaderLeaseTimeoutMs: Math.round(settings.leaderLeaseTimeoutMs * factor),
    rpcTimeoutMs: Math.round(settings.rpcTimeoutMs * factor),
  };
}

/** Sets the log's memory limit, and caps trailing entries at one eighth of it. */
export function withLogBytes(settings: RaftSettings, logBytesMax: number): RaftSettings {
  const sixteenth = Math.floor(logBytesMax / 16);
  return {
    ...settings,
    logBytesMax,
    trailingEntries: Math.min(settings.trailingEntries, Math.floor(sixteenth / entryOverheadBytes)),
    trailingBytesMax: Math.min(settings.trailingBytesMax, sixteenth),
  };
}
