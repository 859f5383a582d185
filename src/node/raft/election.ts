import { invariant } from '../../shared/invariant.ts';
import { appendOwn } from './append.ts';
import { isInGrace, nextElectionAt } from './clock.ts';
import { measureLag } from './current.ts';
import { entryTypes, noBytes } from './entry.ts';
import { mayVote } from './membership/blank.ts';
import { clusterInLog } from './membership/cluster.ts';
import {
  isOnlyVoter,
  isVoter,
  type Server,
  type ServerId,
  votersOf,
} from './membership/configuration.ts';
import { hasQuorum } from './membership/quorum.ts';
import type { PreVoteResponse, RequestVoteResponse } from './messages.ts';
import type { WriteSequence } from './persistence.ts';
import { failForwardedReads } from './read-index.ts';
import { syncPeers } from './replication.ts';
import { becomeFollower, stepDown } from './role.ts';
import {
  type Candidate,
  knownLeader,
  type Leadership,
  type Poll,
  type RaftState,
  requestTo,
} from './state.ts';

const limits = {
  /**
   * A follower whose leader has disconnected campaigns within this share of the election timeout.
   */
  disconnectedShare: 0.15,
  /** A leader that gave way leaves the elections to others for so many election timeouts, ... */
  abstainTimeouts: 5,
  /** ... and so many writes once they have begun one. The first votes may be split. */
  abstainWrites: 8,
  /** Three syncs of the slowest disk that is tested. A longer write has hung, and tells nothing of the next. */
  abstainWriteMsMax: 15_000,
  /** In election timeouts: a candidate asks again after this time. */
  askAgainTimeouts: 0.5,
} as const;

/**
 * The leader's last connection broke, as it does when its process ends, so the follower need not
 * wait for the whole election timeout. The leader may still be alive. The pre-vote protects it:
 * every node that hears from the leader refuses (Raft thesis §9.6).
 */
export function leaderDisconnected(state: RaftState, id: ServerId): void {
  const { role, settings } = state;
  if (!settings.preVote || role.type !== 'follower' || role.leader?.id !== id) return;
  const follower = stepDown(state, `${id} is disconnected`);
  const soonMs = settings.electionTimeoutMs * limits.disconnectedShare * state.random();
  follower.electionAt = Math.min(follower.electionAt, state.now + soonMs);
}

/** Campaigns when the election timer has fired (Raft paper §5.2). */
export function tickElection(state: RaftState): void {
  const { role } = state;
  if (role.type === 'leader' || isInGrace(state)) return;
  if (role.type === 'candidate' && role.votes !== undefined) askAgain(state, role.votes);
  if (state.now < role.electionAt) return;
  // A slow disk is still writing the vote of this node. The timer starts again with `onWritten`.
  if (!state.persistence.isVoteDurable && knownLeader(state) === undefined) return;
  if (mayCampaign(state) && !abstains(state)) {
    campaign(state, 'nothing was heard of a leader');
  } else {
    const follower = stepDown(state, 'it may not campaign');
    follower.electionAt = nextElectionAt(state);
  }
}

/** A slow disk may keep a vote for longer than a request waits. The voter then repeats its answer. */
function askAgain(state: RaftState, votes: Poll): void {
  const { now, settings, persistence } = state;
  if (now - votes.askedAt < limits.askAgainTimeouts * settings.electionTimeoutMs) return;
  if (persistence.isVoteDurable) askForVotes(state, votes, false);
}

/**
 * Whether this node may campaign. A blank, displaced, removed or demoted node may not (raft-wire
 * §6).
 *
 * There is one exception: a node that does not know whether its removal is committed. It may be the
 * only one that holds the entry, and no node with a shorter log can win its vote until it leads and
 * commits that entry (Raft thesis §4.2.2).
 *
 * A node with a hanging disk, or one that is about to stop, does not campaign either: it would soon
 * lose its leadership again.
 */
export function mayCampaign(state: RaftState): boolean {
  const { writingMs } = state.persistence.writeTimes(state.now);
  const isFit = mayVote(state) && !state.isRetiring;
  return isFit && mayLead(state) && writingMs < state.settings.electionTimeoutMs;
}

/** A leader that gave way has the longest log. It would win the next election, and be stuck again. */
function abstains({ now, gaveWay, settings, persistence }: RaftState): boolean {
  if (gaveWay === undefined) return false;
  const slowestMs = Math.max(gaveWay.peerWriteMs, persistence.writeTimes(now).lastWriteMs);
  const writeMs =
    persistence.term > gaveWay.term ? Math.min(slowestMs, limits.abstainWriteMsMax) : 0;
  const timeoutsMs = limits.abstainTimeouts * settings.electionTimeoutMs;
  return now - gaveWay.at < timeoutsMs + limits.abstainWrites * writeMs;
}

function mayLead({ id, membership, commitIndex }: RaftState): boolean {
  if (isVoter(membership.configuration, id)) return true;
  const isCommitted = membership.latest.configurationIndex <= commitIndex;
  return !isCommitted && isVoter(membership.previous, id);
}

function campaign(state: RaftState, cause: string): void {
  const { configuration } = state.membership;
  // A demoted node that does not know that its demotion is committed may see one voter, which is
  // another node.
  const isAlone = isOnlyVoter(configuration, state.id);
  if (state.settings.preVote && !isAlone) preVote(state, cause);
  else requestVotes(state, cause, { leadershipTransfer: false });
}

/**
 * Asks the voters whether it could win, before it disturbs them with a new term (Raft thesis §9.6).
 * Voters that owe it an answer in the current term are asked for that first.
 */
function preVote(state: RaftState, cause: string): void {
  const votes = state.role.type === 'candidate' ? state.role.votes : undefined;
  if (votes !== undefined) askForVotes(state, votes, false);
  const preVotes = newPoll(state);
  const term = state.persistence.term + 1;
  const candidacy = candidacyOf(state);
  for (const voter of unanswered(state, preVotes)) {
    state.outbox.send({ ...requestTo(state, voter), ...candidacy, type: 'preVote', term });
  }
  becomeCandidate(state, { votes, preVotes }, { cause, isHandover: false });
  countVotes(state);
}

/** Campaigns in a new term. The node cannot win before its own vote is durable (I7, I8). */
export function requestVotes(
  state: RaftState,
  cause: string,
  { leadershipTransfer }: { readonly leadershipTransfer: boolean },
): void {
  invariant(mayLead(state), 'only a voter campaigns');
  const term = state.persistence.term + 1;
  state.persistence.setHardState({ term, votedFor: state.id, votedForAddress: state.address });
  state.outbox.withdrawOlderTerms(term);
  const votes = newPoll(state);
  askForVotes(state, votes, leadershipTransfer);
  becomeCandidate(state, { votes, preVotes: undefined }, { cause, isHandover: leadershipTransfer });
}

/**
 * The requests do not wait for the candidate's own vote, so that all disks work at once. With slow
 * disks every voter would otherwise have become a candidate meanwhile. They do wait for the log that
 * they name: a voter repeats its vote without a look at the log, also after the candidate's crash.
 */
function askForVotes(state: RaftState, votes: Poll, leadershipTransfer: boolean): void {
  const candidacy = { ...candidacyOf(state), type: 'requestVote', leadershipTransfer } as const;
  const after = state.persistence.sequenceOf(state.log.lastIndex);
  votes.askedAt = state.now;
  for (const voter of unanswered(state, votes)) {
    state.outbox.hold({ ...requestTo(state, voter), ...candidacy }, after);
  }
}

function newPoll({ nextRpcId, now }: RaftState): Poll {
  return { firstRpcId: nextRpcId, askedAt: now, answers: new Map() };
}

function unanswered({ id, membership }: RaftState, { answers }: Poll): readonly Server[] {
  const voters = votersOf(membership.configuration);
  return voters.filter((voter) => voter.id !== id && !answers.has(voter.id));
}

/**
 * Returns what voters judge a candidate by. The log may name the cluster before the candidate knows
 * that this is committed.
 */
function candidacyOf(state: RaftState) {
  const { log, persistence } = state;
  const cluster = persistence.hardState.cluster ?? clusterInLog(state);
  return { lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm, clusterId: cluster?.id };
}

export function onPreVoteResponse(state: RaftState, response: PreVoteResponse): void {
  const proposed = state.persistence.term + 1;
  if (!response.granted && response.term > proposed) {
    becomeFollower(state, response.term, undefined, `${response.from} is in a higher term`);
  } else if (response.term === proposed) {
    count(state, 'preVotes', response);
  }
}

export function onVoteResponse(state: RaftState, response: RequestVoteResponse): void {
  if (response.term === state.persistence.term) count(state, 'votes', response);
}

function count(
  state: RaftState,
  kind: 'votes' | 'preVotes',
  { from, rpcId, granted }: PreVoteResponse | RequestVoteResponse,
): void {
  const poll = state.role.type === 'candidate' ? state.role[kind] : undefined;
  if (poll === undefined || rpcId < poll.firstRpcId || rpcId >= state.nextRpcId) return;
  poll.answers.set(from, granted || poll.answers.get(from) === true);
  countVotes(state);
}

/**
 * A write has become durable. If it carried the vote, the other disks get as long again before this
 * node takes the election for failed.
 */
export function onWritten(state: RaftState, sequence: WriteSequence): void {
  const { role, persistence } = state;
  if (role.type === 'leader' || sequence !== persistence.hardStateSequence) return;
  if (persistence.hardState.votedFor !== '' && knownLeader(state) === undefined) {
    role.electionAt = nextElectionAt(state) + persistence.writeTimes(state.now).lastWriteMs;
  }
  countVotes(state);
}

/**
 * Moves to the next phase when a majority of the voters has granted its vote. Votes of non-voters
 * do not count (I11).
 */
function countVotes(state: RaftState): void {
  const { role, persistence, membership } = state;
  if (role.type !== 'candidate' || !persistence.isVoteDurable) return;
  const isWon = (poll: Poll | undefined): boolean =>
    poll !== undefined &&
    hasQuorum(
      membership.configuration,
      (voter) => voter === state.id || poll.answers.get(voter) === true,
    );
  if (isWon(role.votes)) becomeLeader(state);
  else if (isWon(role.preVotes)) requestVotes(state, 'it would win', { leadershipTransfer: false });
}

function becomeCandidate(
  state: RaftState,
  polls: Pick<Candidate, 'votes' | 'preVotes'>,
  why: { readonly cause: string; readonly isHandover: boolean },
): void {
  const { role, persistence, outbox } = state;
  invariant(role.type !== 'leader', 'a leader does not campaign');
  if (role.type === 'follower') failForwardedReads(state, role, undefined);
  state.role = { type: 'candidate', ...polls, electionAt: nextElectionAt(state) };
  outbox.report({ type: 'roleChanged', role: 'candidate', term: persistence.term, ...why });
}

/**
 * Appends a noop first: a leader can commit older entries only together with one of its own term
 * (§5.4.2, §8).
 */
function becomeLeader(state: RaftState): void {
  const { role, persistence, log, outbox } = state;
  invariant(role.type === 'candidate', 'only a candidate becomes leader');
  const leadership: Leadership = {
    type: 'leader',
    startIndex: log.lastIndex + 1,
    startedAt: state.now,
    peers: new Map(),
    reads: { waiting: [], round: undefined },
    commitToSend: state.commitIndex,
    uncommittedBytes: 0,
    committedAt: state.now,
    cluster: clusterInLog(state),
    hasCommands: log.firstIndex > 1 || log.some(({ type }) => type === entryTypes.command),
    transfer: undefined,
  };
  state.role = leadership;
  state.isReportedRemoved = false;
  const cause = 'a majority voted for it';
  outbox.report({ type: 'roleChanged', role: 'leader', term: persistence.term, cause });
  syncPeers(state, leadership);
  appendOwn(state, leadership, [{ type: entryTypes.noop, data: noBytes }]);
  measureLag(state, leadership);
}
