import { invariant } from '../../shared/invariant.ts';
import { reportConfiguration } from './append.ts';
import { compactLog } from './compaction.ts';
import type { SnapshotMeta } from './entry.ts';
import { removedMembersOf } from './membership/removed-members.ts';
import type { InstallSnapshot } from './messages.ts';
import { buildRejection, responseEnvelope } from './responses.ts';
import { followLeader, resetElectionTimer } from './role.ts';
import type { CatchUpLimits, RaftState } from './state.ts';

/**
 * Handles InstallSnapshot as a follower (Raft paper §7), once the file is durable. If the log contains the snapshot's
 * last entry, it is kept. Otherwise the whole log is discarded, so that no stale entries remain after the snapshot
 * (raft-wire §8.1). The response is held until that write is durable.
 */
export function onInstallSnapshot(state: RaftState, request: InstallSnapshot): void {
  const { persistence, log, outbox } = state;
  const { snapshot } = request;
  if (request.term < persistence.term) {
    outbox.send(buildRejection(state, request));
    return;
  }
  resetElectionTimer(state, followLeader(state, request));
  if (snapshot.index > state.commitIndex) {
    if (log.termAt(snapshot.index) === snapshot.term) state.commitIndex = snapshot.index;
    else replaceLog(state, snapshot);
  }
  outbox.sendWhenDurable(
    { ...responseEnvelope(state, request), type: 'installSnapshotResponse', success: true },
    persistence.sequenceOf(snapshot.index),
  );
}

/**
 * Called once a snapshot of the applied state is durable. Deletes the entries it covers, except those that followers
 * may still need.
 */
export function onSnapshotTaken(
  state: RaftState,
  snapshot: SnapshotMeta,
  limits?: CatchUpLimits,
): void {
  const { log, membership } = state;
  // A newer snapshot may have been received in the meantime.
  if (snapshot.index <= (state.snapshot?.index ?? 0)) return;
  invariant(snapshot.index <= state.applyingIndex, 'a snapshot must cover only applied entries');
  invariant(
    log.termAt(snapshot.index) === snapshot.term,
    "the snapshot's last entry must be in the log",
  );
  state.snapshot = snapshot;
  membership.compactThrough(snapshot.index);
  state.catchUp = { ...state.catchUp, ...limits };
  compactLog(state);
}

/** Replaces the whole log with a received snapshot (Raft paper §7, raft-wire §8.1). */
function replaceLog(state: RaftState, snapshot: SnapshotMeta): void {
  invariant(snapshot.index > state.commitIndex, 'a snapshot must not roll back committed entries');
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
