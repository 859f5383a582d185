import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { entryTypes } from '../entry.ts';
import type { AppendEntries } from '../messages.ts';
import { clusterInLog, type RaftState } from '../state.ts';
import { type Configuration, isVoter, type ServerId, votersOf } from './configuration.ts';
import { committedDirectory, recordsOtherDirectory } from './directory.ts';
import { relocatedFrom } from './relocation.ts';

/**
 * Whether this node is "blank": it started with an empty disk and was not asked to bootstrap a cluster. It may be a
 * voter that lost its disk, along with the votes and entries it had promised to retain. A blank node therefore:
 *
 * - grants no votes or pre-votes, and does not campaign;
 * - acknowledges only entries that are already committed, and never heartbeats, so that no commit or
 *   read depends on it. It may previously have promised not to follow this leader.
 *
 * A node stays blank, across restarts, until a committed configuration records its data directory. The leader does that
 * only for a non-voter (directory.ts). A blank directory gets a new ID at each start, so the record is newer than every
 * promise made under this name. Below the cluster version that records directories, the node must be admitted, unless
 * a quorum may depend on it, and one of these conditions must hold:
 *
 * - It is not a voter in the leader's committed configuration. None of its votes count then, and a
 *   leader that later promotes it relies only on its state from that point on.
 * - It is one of two voters, and the other is the leader. No election or commit was possible without
 *   that leader, so the leader's state covers everything this node could have promised.
 * - The cluster has no ID, the leader has just made this node a voter, and no command has been
 *   committed since. The node is new.
 * - Its log matched the leader's entire log, and a later entry was then committed. That entry is newer
 *   than every promise and is stored on a quorum that excludes this node. Any candidate this node may
 *   have voted for is missing the entry, so it cannot win a term in which this node could vote again.
 *
 * The last three cases cover clusters that do not demote and re-promote the node: a hashicorp/raft leader adds a node
 * directly as a voter, and may mistake a node that lost its disk for a new one. Clusters with an ID have no
 * hashicorp/raft leaders, so the third case does not apply to them.
 *
 * Two known problems remain. A node that is still being added may vote for a new leader, lose its disk, and be mistaken
 * for a new node by the old leader; without a cluster ID, this is possible until the first command commits after its
 * promotion. If a hashicorp/raft leader that is the only voter adds a second one and crashes before replicating the
 * change, recovery requires that library's peers.json. Such a leader may also step down once while a blank node joins,
 * because its VerifyLeader needs heartbeat acknowledgments.
 */
export function isBlank({ persistence }: RaftState): boolean {
  return persistence.hardState.blank === true;
}

/** Whether this node may vote: its vote counts, and there is no risk of it voting twice in one term. */
export function mayVote(state: RaftState): boolean {
  if (recordsOtherDirectory(state.membership.configuration, state.id, state.directoryId))
    return false;
  return !isBlank(state) && relocatedFrom(state) === undefined;
}

/**
 * Whether this node must reject an AppendEntries request to avoid being counted toward a quorum. A node that may not
 * vote yet, because it started with an empty disk or at a new address, rejects heartbeats and uncommitted entries.
 */
export function withholdsSuccess(state: RaftState, request: AppendEntries): boolean {
  // An accepted heartbeat gets this node promoted, so it must not be blank again after a crash.
  if (request.heartbeat && state.persistence.isClearingBlank) return true;
  if (mayVote(state)) return false;
  return request.heartbeat || lastIndexOf(request) > request.leaderCommit;
}

/**
 * Clears the `blank` flag, which stops a node that started with an empty disk from voting, if an accepted AppendEntries
 * request proves that voting is now safe. See `isBlank` for the conditions.
 */
export function clearBlankIfSafe(state: RaftState, request: AppendEntries): void {
  if (!isBlank(state) || request.heartbeat) return;
  const recorded = committedDirectory(state, state.id);
  if (recorded !== undefined) {
    if (recorded.directoryId === state.directoryId)
      clearBlank(state, 'its data directory is recorded');
    return;
  }
  if (!state.conditions.isAdmitted && !isVoter(state.membership.configuration, state.id)) return;
  const cause = causeWithoutDirectories(state, request);
  // Check the version last, because that searches the log.
  if (cause !== undefined && (clusterInLog(state)?.version ?? 0) < clusterVersions.directories)
    clearBlank(state, cause);
}

function causeWithoutDirectories(state: RaftState, request: AppendEntries): string | undefined {
  const known = committedConfiguration(state, request);
  if (known !== undefined) {
    if (!isVoter(known, state.id))
      return `it is no voter in the configuration at entry ${request.leaderCommit}`;
    if (isVoterPair(state, known, request.from))
      return `${request.from}, the only other voter, leads`;
    if (isNewlyAddedVoter(state, request)) return `${request.from} has just made it a voter`;
  }
  return hasLaterCommit(state, request)
    ? `entry ${state.commitIndex} was committed without it`
    : undefined;
}

/**
 * Returns the cluster's current committed configuration, or undefined if it cannot be determined from this request. The
 * request must carry the leader's actual commit index, and the entry at that index must be from the leader's term,
 * since a new leader's commit index may be out of date (Raft paper §8). A delayed request is not usable, because it
 * identifies an older configuration that a snapshot may have replaced.
 */
function committedConfiguration(
  { log, membership, commitIndex }: RaftState,
  request: AppendEntries,
): Configuration | undefined {
  const { leaderCommit, term } = request;
  const isLate = leaderCommit < commitIndex;
  if (isLate || !hasExactCommitIndex(request) || log.termAt(leaderCommit) !== term)
    return undefined;
  return membership.at(leaderCommit).configuration;
}

/** Whether the leader and this node are the only voters, with no configuration change pending. */
function isVoterPair(
  { id, membership }: RaftState,
  known: Configuration,
  leader: ServerId,
): boolean {
  const isSettled = membership.configuration === known;
  return isSettled && votersOf(known).length === 2 && isVoter(known, id) && isVoter(known, leader);
}

/** Whether `leaderCommit` is the leader's actual commit index, and was not clamped to the request's last entry. */
function hasExactCommitIndex(request: AppendEntries): boolean {
  const { entries, leaderCommit } = request;
  return leaderCommit < lastIndexOf(request) || entries.length === 0;
}

/** Whether this leader made the node a voter and no command has been committed since. */
function isNewlyAddedVoter({ id, log, membership }: RaftState, request: AppendEntries): boolean {
  const { leaderCommit, term, clusterId } = request;
  const since = membership.voterSince(id, leaderCommit);
  if (clusterId !== undefined || since === undefined || log.termAt(since) !== term) return false;
  for (let index = since; index <= leaderCommit; index += 1) {
    if (log.entryAt(index)?.type === entryTypes.command) return false;
  }
  return true;
}

/**
 * Whether an entry was committed after this node caught up with the leader's log.
 *
 * An AppendEntries request with less than a full batch shows where the leader's log ends. The first such request may be
 * outdated, even predating the loss of this node's disk: hashicorp/raft reads its last index and then backs off for up
 * to ten seconds before sending to a failed peer. It rereads the index for the next request, so only the second one is
 * trusted.
 */
function hasLaterCommit(state: RaftState, request: AppendEntries): boolean {
  const { term, entries, entriesMax = 1 } = request;
  const known = state.caughtUp?.term === term ? state.caughtUp : undefined;
  if (known?.isFresh) return state.commitIndex > known.index;
  if (entries.length < entriesMax) {
    const index = Math.max(lastIndexOf(request), known?.index ?? 0);
    state.caughtUp = { term, index, isFresh: known !== undefined };
  }
  return false;
}

function clearBlank(state: RaftState, cause: string): void {
  state.persistence.clearBlank();
  state.outbox.report({
    type: 'blanknessEnded',
    cause,
    isVoter: isVoter(state.membership.configuration, state.id),
  });
}

function lastIndexOf({ prevLogIndex, entries }: AppendEntries): number {
  return prevLogIndex + entries.length;
}
