import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { type Entry, entryTypes, type SnapshotMeta } from '../entry.ts';
import type { PreVoteResponse, RaftMessage } from '../messages.ts';
import { knownCluster, type RaftState } from '../state.ts';
import { decodeConfiguration, isOnlyVoter, serverOf } from './configuration.ts';

const limits = {
  /** How many removed members are remembered; the oldest are forgotten first. */
  rememberedMax: 1000,
  /**
   * After this many election timeouts without contact from any member, this node accepts requests from removed members
   * again, in case it missed the entries that re-added them.
   */
  silentTimeouts: 5,
} as const;

/**
 * Log entry extension that marks a removal by an operator. The server can then rejoin only if an operator adds it,
 * whereas a server that left or failed may rejoin automatically.
 */
export const expulsion: Uint8Array = Buffer.from('expelled');

/**
 * Returns the members removed before this snapshot. Each maps to the snapshot's configuration index, an upper bound on
 * the index of its removal.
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

/**
 * Records the time of the last message from a cluster member. Called for both requests and responses, since a leader
 * receives only responses and a follower only requests.
 */
export function noteMemberContact(state: RaftState, { from }: RaftMessage): void {
  const isMember = serverOf(state.membership.configuration, from) !== undefined;
  if (isMember) state.memberContactAt = state.now;
}

/**
 * Whether a request comes from a removed member and must be rejected. A removed node's certificate stays valid, so it
 * could otherwise act as leader or win votes.
 *
 * Only servers with a committed removal are rejected. An unknown server is accepted, because this node may be missing
 * the entry that added it. This node may also be missing an entry that re-added a removed member. That member is
 * therefore accepted again once a voter reports it as the leader or preferred candidate (`onReportedLeader`), or once
 * all other members have been silent for `silentTimeouts`.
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
 * Handles a peer's report that this node was removed from the cluster. A leader ignores the report, because it can only
 * come from a lagging member with an older configuration.
 */
export function onRemovalNotice(state: RaftState, { from }: RaftMessage): void {
  if (state.role.type === 'leader' || state.isReportedRemoved) return;
  state.isReportedRemoved = true;
  state.outbox.report({ type: 'removed', peer: from });
}

/**
 * Handles the leader or preferred candidate reported in a pre-vote response. If that node is recorded as removed but
 * the responder's configuration is newer than the removal, the node must have been re-added, so the record is deleted.
 */
export function onReportedLeader({ removedMembers }: RaftState, { leader }: PreVoteResponse): void {
  if (leader === undefined) return;
  const removedAt = removedMembers.get(leader.id) ?? Number.POSITIVE_INFINITY;
  if (leader.configurationIndex > removedAt) removedMembers.delete(leader.id);
}
