import { electionTimeouts } from '../../shared/cluster/election-timeout.ts';
import { entryOverheadBytes } from './log.ts';

/**
 * The defaults are those of hashicorp/raft where it has the setting (raft-wire §6). Times are in
 * milliseconds.
 */
export interface RaftSettings {
  /** A follower that hears nothing for a random time in [t, 2t) campaigns. */
  readonly electionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** A leader relies on the answer of a peer for this long. At most the election timeout. */
  readonly leaderLeaseTimeoutMs: number;
  /** A request without a response counts as lost after this time. */
  readonly rpcTimeoutMs: number;
  readonly appendEntriesMax: number;
  readonly appendBytesMax: number;
  /** AppendEntries requests to one peer that may be without a response while pipelining. */
  readonly inflightMax: number;
  /** How many entries that a snapshot covers are kept for followers that lag a little. */
  readonly trailingEntries: number;
  /** How many bytes of such entries are kept. */
  readonly trailingBytesMax: number;
  /**
   * Bytes of this leader's entries that may wait to be committed. Further proposals are refused.
   */
  readonly uncommittedBytesMax: number;
  /** The memory that the log may take (compaction.ts). */
  readonly logBytesMax: number;
  /** Must be off while a voter older than hashicorp/raft 1.7 belongs to the cluster. */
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
  preVote: true,
};

/**
 * The other timeouts follow. The heartbeat interval does not: distance delays heartbeats, but does
 * not thin them out, and a follower with the default timeout must find them often enough.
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

/** What is kept before a snapshot takes an eighth of the log at most. */
export function withLogBytes(settings: RaftSettings, logBytesMax: number): RaftSettings {
  const sixteenth = Math.floor(logBytesMax / 16);
  return {
    ...settings,
    logBytesMax,
    trailingEntries: Math.min(settings.trailingEntries, Math.floor(sixteenth / entryOverheadBytes)),
    trailingBytesMax: Math.min(settings.trailingBytesMax, sixteenth),
  };
}
