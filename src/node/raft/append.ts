import { invariant } from '../../shared/invariant.ts';
import { logCapacityOf } from './compaction.ts';
import { type Entry, entryTypes, noBytes } from './entry.ts';
import { clearBlankIfSafe, withholdsSuccess } from './membership/blank.ts';
import type { AppendEntries } from './messages.ts';
import { isUnfit } from './ranking.ts';
import { buildRejection, responseEnvelope } from './responses.ts';
import { followLeader, resetElectionTimer } from './role.ts';
import { hearCommit } from './rollback.ts';
import type { Leadership, RaftState } from './state.ts';
import { followLeaderTimeout } from './timeouts.ts';
import { recentCandidates } from './vote.ts';

/**
 * Handles AppendEntries as a follower (Raft paper figure 2, raft-wire §5). A success response guarantees that the log
 * is durable through the request's last entry, even for a duplicate request. A node that started with an empty disk or
 * was relocated stores the entries, but withholds success while the leader could count it toward a quorum (blank.ts,
 * relocation.ts).
 */
export function onAppendEntries(state: RaftState, request: AppendEntries): void {
  const { persistence, log, outbox } = state;
  if (request.term < persistence.term) {
    outbox.send(buildRejection(state, request));
    return;
  }
  const follower = followLeader(state, request);
  const lastLogIndex = log.lastIndex;
  const baseResponse = {
    ...responseEnvelope(state, request),
    type: 'appendEntriesResponse',
    lastLogIndex,
  } as const;
  if (!matches(state, request)) {
    outbox.send({ ...baseResponse, success: false, noRetryBackoff: true });
    return;
  }
  resetElectionTimer(state, follower);
  if (request.heartbeat) {
    outbox.send({ ...baseResponse, ...onHeartbeat(state, request), noRetryBackoff: false });
    return;
  }
  const matchedIndex = request.prevLogIndex + request.entries.length;
  if (matchedIndex > lastLogIndex && logCapacityOf(state) === 'none') {
    // The log is full. The leader resends the entries after a backoff.
    outbox.send({ ...baseResponse, success: false, noRetryBackoff: false });
    return;
  }
  appendMissing(state, request.entries);
  // Commit no further than this request's last entry: the log may hold entries from an older term after it (raft-wire
  // §7).
  state.commitIndex = Math.max(state.commitIndex, Math.min(request.leaderCommit, matchedIndex));
  invariant(state.commitIndex <= log.lastIndex, 'the commit index must be within the log');
  clearBlankIfSafe(state, request);
  const success = !withholdsSuccess(state, request);
  const response = { ...baseResponse, success, noRetryBackoff: false };
  outbox.sendWhenDurable(response, persistence.sequenceOf(matchedIndex));
}

/**
 * Handles a heartbeat and returns the response fields. The response only confirms that this node has seen no newer
 * term. It is sent without waiting for a disk write, because a majority had already persisted the term when it elected
 * the leader.
 */
function onHeartbeat(state: RaftState, request: AppendEntries) {
  const { persistence, commitIndex, appliedIndex, restore, conditions, now } = state;
  state.lag.recordCommit(request.commitBound ?? commitIndex, now);
  hearCommit(state, request.committed);
  state.paceMs = request.paceMs ?? 0;
  state.priorityHandovers = request.priorityHandovers ?? 0;
  const { writingMs, lastWriteMs } = persistence.writeTimes(now);
  followLeaderTimeout(state, request);
  return {
    success: !withholdsSuccess(state, request),
    writingMs,
    lastWriteMs: Math.max(lastWriteMs, 1),
    candidates: recentCandidates(state),
    isDrained: conditions.isDrained,
    isUnfit: isUnfit(state) || state.now < state.unfitUntil,
    priority: conditions.priority,
    unapplied: (restore?.snapshot.index ?? state.applyingIndex) - appliedIndex,
  };
}

/**
 * Whether the logs match at prevLogIndex, and therefore everywhere before it (log matching, §5.3).
 */
function matches({ log }: RaftState, request: AppendEntries): boolean {
  const { prevLogIndex, prevLogTerm } = request;
  if (prevLogIndex > log.lastIndex) return false;
  const term = log.termAt(prevLogIndex);
  // An undefined term means that the entry was compacted. It must match, because only committed entries are compacted
  // and every leader has all committed entries (invariant I4 in simulator.md).
  return term === undefined || term === prevLogTerm;
}

/** Truncates only on conflict: a delayed request must not remove entries that a newer request appended. */
function appendMissing(state: RaftState, entries: readonly Entry[]): void {
  const { log } = state;
  const missing = entries.findIndex(
    ({ index, term }) => index >= log.firstIndex && log.termAt(index) !== term,
  );
  const first = entries[missing];
  if (first === undefined) return;
  if (first.index <= log.lastIndex) truncateLog(state, first.index);
  appendToLog(state, entries.slice(missing));
}

/** Appends entries. Configuration entries take effect immediately (Raft paper §6). */
export function appendToLog(state: RaftState, entries: readonly Entry[]): void {
  state.persistence.append(entries);
  if (!entries.some((entry) => entry.type === entryTypes.configuration)) return;
  state.membership.append(entries);
  reportConfiguration(state);
}

/** Deletes the entries from `index` onward, and rolls back any configuration changes among them. */
function truncateLog(state: RaftState, index: number): void {
  invariant(
    state.role.type !== 'leader',
    'a leader must never delete entries from its log (invariant I2)',
  );
  invariant(index > state.commitIndex, `entry ${index} is committed and would be deleted`);
  state.persistence.truncateFrom(index);
  const { configurationIndex } = state.membership.latest;
  state.membership.truncateFrom(index);
  if (configurationIndex >= index) reportConfiguration(state);
}

export function reportConfiguration(state: RaftState): void {
  const { configuration, configurationIndex: index } = state.membership.latest;
  state.outbox.report({ type: 'configurationChanged', configuration, index });
}

/**
 * Appends entries of the leader's own term and returns the index of the first (Raft paper §5.3).
 */
export function appendAsLeader(
  state: RaftState,
  leadership: Leadership,
  contents: readonly (Pick<Entry, 'type' | 'data'> & Partial<Pick<Entry, 'extensions'>>)[],
): number {
  const first = state.log.lastIndex + 1;
  const entries = contents.map(
    ({ type, data, extensions = noBytes }, offset): Entry => ({
      index: first + offset,
      term: state.persistence.term,
      type,
      data,
      extensions,
      appendedAt: noBytes,
    }),
  );
  appendToLog(state, entries);
  for (const { data } of entries) leadership.uncommittedBytes += data.length;
  return first;
}
