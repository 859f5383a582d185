import type { LogPosition } from './entry.ts';
import type { RaftRequest } from './messages.ts';
import type { RaftState } from './state.ts';

/**
 * Remembers the commit index in a heartbeat. Raft alone trusts every voter to keep what it has acknowledged, so one
 * that is rolled back to an earlier disk can help elect a leader without a committed entry. It can't if any voter in
 * that majority has heard of the commit.
 */
export function hearCommit({ persistence }: RaftState, commit: LogPosition | undefined): void {
  if (commit === undefined) return;
  const { term = 0, index = 0 } = persistence.heardCommit ?? {};
  if ((commit.term - term || commit.index - index) > 0) persistence.heardCommit = commit;
}

/** Whether a log with this last entry lacks a commit that this node has heard of. Such a log never gets its vote. */
export function lacksHeardCommit({ persistence }: RaftState, index: number, term: number): boolean {
  const heard = persistence.heardCommit;
  return heard !== undefined && (index < heard.index || term < heard.term);
}

export function isMissingCommit(state: RaftState): boolean {
  return lacksHeardCommit(state, state.log.lastIndex, state.log.lastTerm);
}

/**
 * Persists a commit that the log does not reach, at most once per election timeout, because the hard state costs more
 * to write than entries do.
 */
export function saveHeardCommit(state: RaftState): void {
  const { persistence, now, settings } = state;
  const { heardCommit, hardState } = persistence;
  if (heardCommit === undefined || heardCommit === hardState.heardCommit) return;
  if (now - state.heardCommitSavedAt < settings.electionTimeoutMs || !isMissingCommit(state))
    return;
  state.heardCommitSavedAt = now;
  persistence.record({ heardCommit });
}

/**
 * Whether this node has committed entries that the cluster has lost in a rollback that its voters could not detect. It
 * may hold the only copy, so it takes no further part in the cluster, even after a restart: it may then have forgotten
 * that the entries are committed, and would let a leader overwrite them.
 */
export function holdsLostEntries({ persistence }: RaftState): boolean {
  return persistence.hardState.holdsLostEntries === true;
}

/** Whether a request proves that its sender leads without entries that this node has committed. */
export function provesLostEntries(state: RaftState, request: RaftRequest): boolean {
  const { log, commitIndex, persistence, snapshot } = state;
  const position = positionIn(request, commitIndex);
  if (!position || position.index > commitIndex || request.term < persistence.term) return false;
  const term = log.termAt(position.index);
  // Terms never decrease along the log, so the snapshot's term bounds that of a compacted entry.
  return term === undefined ? position.term > (snapshot?.term ?? 0) : position.term !== term;
}

/** Returns an entry of the leader's log that the request names: the last one up to `index`, if there is a choice. */
function positionIn(request: RaftRequest, index: number): LogPosition | undefined {
  if (request.type === 'installSnapshot') return request.snapshot;
  if (request.type !== 'appendEntries') return undefined;
  const { heartbeat, committed, entries, prevLogIndex, prevLogTerm } = request;
  if (heartbeat) return committed;
  const last = entries[Math.min(index - prevLogIndex, entries.length) - 1];
  return last ?? { index: prevLogIndex, term: prevLogTerm };
}
