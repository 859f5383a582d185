import { invariant } from '../../shared/invariant.ts';
import { logRoomOf } from './compaction.ts';
import { type Entry, entryTypes, noBytes } from './entry.ts';
import { endBlankness, withholdsSuccess } from './membership/blank.ts';
import type { AppendEntries } from './messages.ts';
import { rejectionTo, responseTo } from './responses.ts';
import { followLeader, resetElectionTimer } from './role.ts';
import type { Leadership, RaftState } from './state.ts';
import { followLeaderTimeout } from './timeouts.ts';
import { recentCandidates } from './vote.ts';

/**
 * Handles AppendEntries as a follower (Raft paper figure 2, raft-wire §5). A success response
 * promises that the log holds everything up to the last entry of the request, durably. This is also
 * true of a request that arrives twice. A blank or displaced node stores the entries but withholds
 * its success while the leader could count it (blank.ts, relocation.ts).
 */
export function onAppendEntries(state: RaftState, request: AppendEntries): void {
  const { persistence, log, outbox } = state;
  if (request.term < persistence.term) {
    outbox.send(rejectionTo(state, request));
    return;
  }
  const follower = followLeader(state, request);
  const lastLogIndex = log.lastIndex;
  const answer = {
    ...responseTo(state, request),
    type: 'appendEntriesResponse',
    lastLogIndex,
  } as const;
  if (!matches(state, request)) {
    outbox.send({ ...answer, success: false, noRetryBackoff: true });
    return;
  }
  resetElectionTimer(state, follower);
  if (request.heartbeat) {
    outbox.send({ ...answer, ...onHeartbeat(state, request), noRetryBackoff: false });
    return;
  }
  const provedIndex = request.prevLogIndex + request.entries.length;
  if (provedIndex > lastLogIndex && logRoomOf(state) === 'none') {
    // The leader sends the entries again after a pause.
    outbox.send({ ...answer, success: false, noRetryBackoff: false });
    return;
  }
  appendMissing(state, request.entries);
  // After the entries of this request, the log may hold entries of an older term (raft-wire §7).
  state.commitIndex = Math.max(state.commitIndex, Math.min(request.leaderCommit, provedIndex));
  invariant(state.commitIndex <= log.lastIndex, 'only what is in the log is committed');
  endBlankness(state, request);
  const success = !withholdsSuccess(state, request);
  const response = { ...answer, success, noRetryBackoff: false };
  outbox.promise(response, persistence.sequenceOf(provedIndex));
}

/**
 * The response to a heartbeat says only that this node knows no newer term. That needs no disk: a
 * majority had made this term durable before its leader could send anything.
 */
function onHeartbeat(state: RaftState, request: AppendEntries) {
  const { persistence, commitIndex, appliedIndex, restore, now } = state;
  state.lag.committed(request.commitBound ?? commitIndex, now);
  state.paceMs = request.paceMs ?? 0;
  const { writingMs, lastWriteMs } = persistence.writeTimes(now);
  followLeaderTimeout(state, request);
  return {
    success: !withholdsSuccess(state, request),
    writingMs,
    lastWriteMs: Math.max(lastWriteMs, 1),
    candidates: recentCandidates(state),
    unapplied: (restore?.snapshot.index ?? state.applyingIndex) - appliedIndex,
  };
}

/**
 * Whether the logs match at prevLogIndex, and therefore everywhere before it (log matching, §5.3).
 */
function matches({ log, commitIndex }: RaftState, request: AppendEntries): boolean {
  const { prevLogIndex, prevLogTerm } = request;
  if (prevLogIndex > log.lastIndex) return false;
  const term = log.termAt(prevLogIndex);
  // Compacted entries were committed, and every leader holds all committed entries (I4).
  if (term === undefined || term === prevLogTerm) return true;
  invariant(prevLogIndex > commitIndex, `a leader without the committed entry ${prevLogIndex}`);
  return false;
}

/**
 * Deletes entries only when they conflict: a late request must not remove what a newer one
 * appended.
 */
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

/** Appends entries. A configuration among them takes effect at once (Raft paper §6). */
export function appendToLog(state: RaftState, entries: readonly Entry[]): void {
  state.persistence.append(entries);
  if (!entries.some((entry) => entry.type === entryTypes.configuration)) return;
  state.membership.append(entries);
  reportConfiguration(state);
}

/** Deletes this entry and all after it. The configurations among them lose their effect. */
function truncateLog(state: RaftState, index: number): void {
  invariant(state.role.type !== 'leader', 'a leader never deletes from its log (I2)');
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
export function appendOwn(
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
