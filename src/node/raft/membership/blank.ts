import { entryTypes } from '../entry.ts';
import type { AppendEntries } from '../messages.ts';
import type { RaftState } from '../state.ts';
import { type Configuration, isVoter, type ServerId, votersOf } from './configuration.ts';
import { displacedFrom } from './relocation.ts';

/**
 * Whether this node is blank: it started with an empty disk and was not told to bootstrap a
 * cluster. It may be a voter that has lost its disk, and with it the votes and entries that it had
 * promised to keep. A blank node
 *
 * - grants no vote and no pre-vote, and does not campaign;
 * - acknowledges only entries that are committed already, and no heartbeat. So nothing is committed
 *   and no read is answered because of it. The leader may be one that this node had promised not to
 *   follow.
 *
 * A node stays blank, across restarts, until one of these is true:
 *
 * - It is no voter in the configuration that its leader has committed. None of its votes counts
 *   then, and whoever promotes it later relies only on what it holds from then on.
 * - It is one of two voters, and the leader is the other one. Nobody could have won or committed
 *   anything without that leader, so the leader knows everything that this node can have promised.
 * - Its leader, of a cluster without an id, has just made it a voter, and no command was committed
 *   since. The node is new.
 * - Its log equalled the leader's log, and a later entry was committed. That entry is newer than
 *   every promise and is on a quorum without this node. A candidate that this node may have voted for
 *   lacks the entry, and cannot win a term in which this node could vote again.
 *
 * The last three cases are for clusters that do not demote and promote the node: a leader of
 * hashicorp/raft adds a node as a voter at once. Such a leader may mistake a node that has lost its
 * disk for a new one. Clusters with an id have no such leaders, and the third case does not apply
 * to them.
 */
export function isBlank({ persistence }: RaftState): boolean {
  return persistence.hardState.blank === true;
}

/** Whether this node may vote: its vote counts, and it cannot have voted twice in one term. */
export function mayVote(state: RaftState): boolean {
  return !isBlank(state) && displacedFrom(state) === undefined;
}

/**
 * Whether a blank or displaced node must not answer this request with success, because the leader
 * could count it.
 */
export function withholdsSuccess(state: RaftState, request: AppendEntries): boolean {
  if (mayVote(state)) return false;
  return request.heartbeat || lastIndexOf(request) > request.leaderCommit;
}

/** Ends blankness if an accepted request shows that one of the conditions of `isBlank` is true. */
export function endBlankness(state: RaftState, request: AppendEntries): void {
  if (!isBlank(state) || request.heartbeat) return;
  const known = committedConfiguration(state, request);
  if (known !== undefined && !isVoter(known, state.id)) {
    end(state, `it is no voter in the configuration at entry ${request.leaderCommit}`);
  } else if (known !== undefined && isPair(state, known, request.from)) {
    end(state, `${request.from}, the only other voter, leads`);
  } else if (known !== undefined && isNewcomer(state, request)) {
    end(state, `${request.from} has just made it a voter`);
  } else if (hasLaterCommit(state, request)) {
    end(state, `entry ${state.commitIndex} was committed without it`);
  }
}

/**
 * Returns the committed configuration in force, if this request proves which one that is. The log
 * holds older configurations, too. Only the one at the leader's own commit index counts, and only
 * if an entry of the leader's term is committed there: before that, the leader does not know what
 * is committed (Raft paper §8). A late request proves only an older configuration, which a snapshot
 * may have replaced.
 */
function committedConfiguration(
  { log, membership, commitIndex }: RaftState,
  request: AppendEntries,
): Configuration | undefined {
  const { leaderCommit, term } = request;
  const isLate = leaderCommit < commitIndex;
  if (isLate || !isExact(request) || log.termAt(leaderCommit) !== term) return undefined;
  return membership.at(leaderCommit).configuration;
}

/**
 * Whether the leader and this node are the only voters, and no other configuration is being
 * committed.
 */
function isPair({ id, membership }: RaftState, known: Configuration, leader: ServerId): boolean {
  const isSettled = membership.configuration === known;
  return isSettled && votersOf(known).length === 2 && isVoter(known, id) && isVoter(known, leader);
}

/**
 * Whether the request carries the leader's real commit index, which is otherwise cut to the last
 * entry of the request.
 */
function isExact(request: AppendEntries): boolean {
  const { entries, leaderCommit } = request;
  return leaderCommit < lastIndexOf(request) || entries.length === 0;
}

/** Whether this leader has made the node a voter, and no command was committed since. */
function isNewcomer({ id, log, membership }: RaftState, request: AppendEntries): boolean {
  const { leaderCommit, term, clusterId } = request;
  const since = membership.voterSince(id, leaderCommit);
  if (clusterId !== undefined || since === undefined || log.termAt(since) !== term) return false;
  for (let index = since; index <= leaderCommit; index += 1) {
    if (log.entryAt(index)?.type === entryTypes.command) return false;
  }
  return true;
}

/**
 * A request with room for more entries shows where the leader's log ends. The first one may show an
 * end from before the disk was lost: hashicorp/raft looks at its log, and then waits up to ten
 * seconds for a peer that has failed. It looks again only after that request, so the second counts.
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

function end(state: RaftState, cause: string): void {
  state.persistence.endBlankness();
  state.outbox.report({ type: 'blanknessEnded', cause });
}

function lastIndexOf({ prevLogIndex, entries }: AppendEntries): number {
  return prevLogIndex + entries.length;
}
