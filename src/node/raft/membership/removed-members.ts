import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { type Entry, entryTypes, type SnapshotMeta } from '../entry.ts';
import type { PreVoteResponse, RaftMessage } from '../messages.ts';
import { knownCluster, type RaftState } from '../state.ts';
import { decodeConfiguration, isOnlyVoter, serverOf } from './configuration.ts';

const limits = {
  /** How many removed members are remembered; the oldest are forgotten first. */
  rememberedMax: 1000,
  /**
   * In election timeouts: when no member was heard for this long, requests of removed members are
   * accepted again.
   */
  silentTimeouts: 5,
} as const;

/**
 * Extension of the log entry with which an operator removes a server. That server joins again only
 * when an operator adds it. One that left or failed may join again by itself.
 */
export const expulsion: Uint8Array = Buffer.from('expelled');

/**
 * Returns the members that were removed before this snapshot, each with the snapshot's
 * configuration index: the removal is not newer than that.
 */
export function removedMembersOf(
  snapshot: SnapshotMeta | undefined,
): Pick<RaftState, 'removedMembers' | 'expelled'> {
  const { removed = [], expelled = [], configurationIndex = 0 } = snapshot ?? {};
  return {
    removedMembers: new Map(removed.map((id) => [id, configurationIndex])),
    expelled: new Set(expelled),
  };
}

/** Updates the removed members from committed entries. */
export function updateRemovedMembers(state: RaftState, committed: readonly Entry[]): void {
  for (const entry of committed) {
    if (entry.type === entryTypes.configuration) noteConfiguration(state, entry);
  }
}

function noteConfiguration(
  { removedMembers, expelled, membership }: RaftState,
  entry: Entry,
): void {
  const after = decodeConfiguration(entry.data);
  const isExpulsion = Buffer.compare(entry.extensions, expulsion) === 0;
  for (const { id } of membership.at(entry.index - 1).configuration.servers) {
    if (serverOf(after, id) !== undefined) continue;
    removedMembers.set(id, entry.index);
    if (isExpulsion) expelled.add(id);
  }
  const [oldest] = removedMembers.keys();
  const forgotten =
    oldest !== undefined && removedMembers.size > limits.rememberedMax ? [oldest] : [];
  for (const id of [...forgotten, ...after.servers.map((server) => server.id)]) {
    removedMembers.delete(id);
    expelled.delete(id);
  }
}

/** Returns the members that were removed at or before this index, to be stored in a snapshot. */
export function removedMembersAt(
  state: RaftState,
  index: number,
): Pick<SnapshotMeta, 'removed' | 'expelled'> {
  const removed = [...state.removedMembers]
    .filter(([, removedAt]) => removedAt <= index)
    .map(([id]) => id);
  const expelled = removed.filter((id) => state.expelled.has(id));
  return {
    ...(removed.length === 0 ? {} : { removed }),
    ...(expelled.length === 0 ? {} : { expelled }),
  };
}

/** Called for every message: a leader receives only responses, and a follower only requests. */
export function noteMemberContact(state: RaftState, { from }: RaftMessage): void {
  const isMember = serverOf(state.membership.configuration, from) !== undefined;
  if (isMember) state.memberContactAt = state.now;
}

/**
 * Whether a request comes from a removed member and must be refused. The certificate of such a node
 * stays valid, so it could lead or win votes.
 *
 * Only a committed removal counts: a server that this node does not know may have been added by an
 * entry that this node lacks. A removed member may have been added again in the same way. Then a
 * voter reports it as the leader or as a possible one (`onReportedLeader`), or no other member that
 * could lead is left.
 */
export function isFromRemovedMember(state: RaftState, { from }: RaftMessage): boolean {
  const { removedMembers, membership, now, settings } = state;
  const version = knownCluster(state)?.version ?? clusterVersions.first;
  if (!removedMembers.has(from) || version < clusterVersions.guarded) return false;
  if (serverOf(membership.configuration, from) !== undefined) return false;
  const silenceMs = now - state.memberContactAt;
  return (
    isOnlyVoter(membership.configuration, state.id) ||
    silenceMs < limits.silentTimeouts * settings.electionTimeoutMs
  );
}

/**
 * A leader ignores the notice, because it knows the configuration better than a member that lags.
 */
export function onRemovalNotice(state: RaftState, { from }: RaftMessage): void {
  if (state.role.type === 'leader' || state.isReportedRemoved) return;
  state.isReportedRemoved = true;
  state.outbox.report({ type: 'removed', peer: from });
}

/**
 * A voter that was asked for its vote reports a leader or the candidate that it prefers. That node
 * is a member again if the voter's configuration is newer than the removal.
 */
export function onReportedLeader({ removedMembers }: RaftState, { leader }: PreVoteResponse): void {
  if (leader === undefined) return;
  const removedAt = removedMembers.get(leader.id) ?? Number.POSITIVE_INFINITY;
  if (leader.configurationIndex > removedAt) removedMembers.delete(leader.id);
}
