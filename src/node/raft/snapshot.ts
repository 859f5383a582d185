import { invariant } from '../../shared/invariant.ts';
import { reportConfiguration } from './append.ts';
import { compactLog } from './compaction.ts';
import type { SnapshotMeta } from './entry.ts';
import { removedMembersOf } from './membership/removed-members.ts';
import type { InstallSnapshot } from './messages.ts';
import { rejectionTo, responseTo } from './responses.ts';
import { followLeader, resetElectionTimer } from './role.ts';
import type { CatchUpLimits, RaftState } from './state.ts';

/**
 * Handles InstallSnapshot as a follower (Raft paper §7), once the file is durable. A log that holds
 * the last entry of the snapshot continues as it is. Any other log is dropped as a whole, because
 * stale entries would remain after the snapshot otherwise (raft-wire §8.1). The response waits for
 * the write that does this.
 */
export function onInstallSnapshot(state: RaftState, request: InstallSnapshot): void {
  const { persistence, log, outbox } = state;
  const { snapshot } = request;
  if (request.term < persistence.term) {
    outbox.send(rejectionTo(state, request));
    return;
  }
  resetElectionTimer(state, followLeader(state, request));
  if (snapshot.index > state.commitIndex) {
    if (log.termAt(snapshot.index) === snapshot.term) state.commitIndex = snapshot.index;
    else replaceLog(state, snapshot);
  }
  outbox.promise(
    { ...responseTo(state, request), type: 'installSnapshotResponse', success: true },
    persistence.sequenceOf(snapshot.index),
  );
}

/**
 * A snapshot of the applied state is durable. Deletes the entries that it covers, except for some
 * that followers may still need.
 */
export function onSnapshotTaken(
  state: RaftState,
  snapshot: SnapshotMeta,
  limits?: CatchUpLimits,
): void {
  const { log, membership } = state;
  // A newer snapshot may have been received in the meantime.
  if (snapshot.index <= (state.snapshot?.index ?? 0)) return;
  invariant(snapshot.index <= state.applyingIndex, 'a snapshot holds only what was applied');
  invariant(
    log.termAt(snapshot.index) === snapshot.term,
    'a snapshot ends with an entry of the log',
  );
  state.snapshot = snapshot;
  membership.compactThrough(snapshot.index);
  state.catchUp = { ...state.catchUp, ...limits };
  compactLog(state);
}

/** Replaces the whole log by a received snapshot (Raft paper §7, raft-wire §8.1). */
function replaceLog(state: RaftState, snapshot: SnapshotMeta): void {
  invariant(snapshot.index > state.commitIndex, 'a snapshot never takes committed entries back');
  const { persistence, membership } = state;
  persistence.resetTo(snapshot);
  if (snapshot.cluster !== undefined) persistence.setCluster(snapshot.cluster);
  membership.resetTo(snapshot);
  state.snapshot = snapshot;
  Object.assign(state, removedMembersOf(snapshot));
  state.commitIndex = snapshot.index;
  state.restore = { snapshot, after: persistence.sequenceOf(snapshot.index) };
  reportConfiguration(state);
}
