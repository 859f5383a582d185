import { invariant } from '../../shared/invariant.ts';
import { type Entry, entryTypes, type SnapshotMeta } from './entry.ts';
import { adoptCluster } from './membership/cluster.ts';
import { quorumIndex } from './membership/quorum.ts';
import { updateRemovedMembers } from './membership/removed-members.ts';
import type { Leadership, RaftState } from './state.ts';

/**
 * Commits the entries that are durable on a majority of voters. The leader counts itself only if it is a voter, and
 * only up to its own durable index. Entries from older terms are committed together with the first entry of this term,
 * never by counting replicas (Raft paper §5.4.2, figure 8).
 *
 * Peers are notified immediately when a configuration entry or the noop commits, because the commit may make the leader
 * step down, and a removed peer is waiting for it.
 */
export function advanceCommit(state: RaftState, leadership: Leadership): void {
  const { membership, persistence, log } = state;
  const index = quorumIndex(membership.configuration, (voter) =>
    voter === state.id ? persistence.durableIndex : (leadership.peers.get(voter)?.matchIndex ?? 0),
  );
  if (index <= state.commitIndex || index < leadership.startIndex) return;
  invariant(log.termAt(index) === persistence.term, 'the committed entry must be from this term');
  for (let at = Math.max(state.commitIndex + 1, leadership.startIndex); at <= index; at += 1) {
    const entry = log.entryAt(at);
    leadership.uncommittedBytes -= entry?.data.length ?? 0;
    if (entry?.type !== entryTypes.command) leadership.commitToSend = index;
  }
  state.commitIndex = index;
  leadership.committedAt = state.now;
}

/**
 * Returns the snapshot received from the leader, for the state machine to load. Installing a snapshot resets the log,
 * so this returns undefined until that reset is on disk.
 */
export function takeRestore(state: RaftState): SnapshotMeta | undefined {
  const { restore, persistence } = state;
  if (restore === undefined || !persistence.isDurable(restore.after)) return undefined;
  invariant(
    restore.snapshot.index > state.applyingIndex,
    'a restored snapshot must be newer than the applied entries',
  );
  state.restore = undefined;
  state.applyingIndex = restore.snapshot.index;
  return restore.snapshot;
}

/**
 * Returns the entries to apply, which are both committed and locally durable (invariant I9 in simulator.md). Returns
 * none while a snapshot restore is pending.
 */
export function takeCommitted(state: RaftState): readonly Entry[] {
  const { commitIndex, persistence, applyingIndex, log } = state;
  const through = Math.min(commitIndex, persistence.durableIndex);
  if (state.restore !== undefined || through <= applyingIndex) return [];
  state.applyingIndex = through;
  const committed = log.slice(applyingIndex + 1, through);
  adoptCluster(state, committed);
  updateRemovedMembers(state, committed);
  return committed;
}
