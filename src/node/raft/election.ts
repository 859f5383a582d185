import { invariant } from '../../shared/invariant.ts';
import { appendAsLeader } from './append.ts';
import { isInGrace, nextElectionAt } from './clock.ts';
import { entryTypes, noBytes } from './entry.ts';
import { measureLag } from './freshness.ts';
import { mayVote } from './membership/blank.ts';
import {
  isOnlyVoter,
  isVoter,
  type Server,
  type ServerId,
  votersOf,
} from './membership/configuration.ts';
import { committedDirectory } from './membership/directory.ts';
import { hasQuorum } from './membership/quorum.ts';
import type { PreVoteResponse, RequestVoteResponse } from './messages.ts';
import type { WriteSequence } from './persistence.ts';
import { failForwardedReads } from './read-index.ts';
import { syncPeers } from './replication.ts';
import { becomeFollower, stepDown } from './role.ts';
import { holdsLostEntries, isMissingCommit } from './rollback.ts';
import {
  type Candidate,
  clusterInLog,
  knownLeader,
  type Leadership,
  type RaftState,
  requestEnvelope,
  type VoteTally,
} from './state.ts';

const limits = {
  /** A follower whose leader has disconnected campaigns within this fraction of the election timeout. */
  disconnectedShare: 0.15,
  /** A leader that stepped down for lack of progress does not campaign for this many election timeouts. */
  abstainTimeouts: 5,
  /**
   * Once other nodes start an election, a leader that stepped down for lack of progress extends its campaign delay by
   * this many times the disk write latency. This gives the other nodes time to retry after a split vote.
   */
  abstainWrites: 8,
  /**
   * Upper bound on the disk write latency that `abstainWrites` multiplies to compute the campaign delay. It equals
   * three fsyncs on the slowest tested disk. A longer write indicates a hung disk rather than normal latency.
   */
  abstainWriteMsMax: 15_000,
  /** Interval between a candidate's repeated vote requests, in election timeouts. */
  voteRetryTimeouts: 0.5,
} as const;

/**
 * Called when the last connection from the leader closes, as happens when its process exits, so that the follower need
 * not wait a full election timeout. If the leader is still alive, pre-vote protects it: every node in contact with the
 * leader rejects the pre-vote (Raft thesis §9.6).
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
  if (role.type === 'candidate' && role.votes !== undefined) resendVoteRequests(state, role.votes);
  if (state.now < role.electionAt) return;
  // Do not campaign while this node's vote is still being written to disk. `onWritten` restarts the election timer.
  if (!state.persistence.isVoteDurable && knownLeader(state) === undefined) return;
  if (mayCampaign(state) && !abstains(state)) {
    campaign(state, 'nothing was heard of a leader');
  } else {
    const follower = stepDown(state, 'it may not campaign');
    follower.electionAt = nextElectionAt(state);
  }
}

/**
 * Resends vote requests, because a request can time out while the voter persists its vote to a slow disk. The voter
 * then repeats its response.
 */
function resendVoteRequests(state: RaftState, votes: VoteTally): void {
  const { now, settings, persistence } = state;
  if (now - votes.askedAt < limits.voteRetryTimeouts * settings.electionTimeoutMs) return;
  if (persistence.isVoteDurable) sendVoteRequests(state, votes, false);
}

/**
 * Whether this node may campaign. It may not if it started with an empty disk, or was relocated, removed or demoted
 * (raft-wire §6), or if it lacks a commit that it has heard of, or holds ones that the cluster has lost (rollback.ts).
 *
 * The exception is a node whose removal is not yet known to be committed. It may hold the only copy of that entry, and
 * no node with a shorter log can win its vote until it becomes leader and commits the entry (Raft thesis §4.2.2).
 *
 * A node that has a hung disk or is shutting down does not campaign either, since it would soon lose leadership again.
 */
export function mayCampaign(state: RaftState): boolean {
  const { writingMs } = state.persistence.writeTimes(state.now);
  const isEligible =
    mayVote(state) && !state.isRetiring && !isMissingCommit(state) && !holdsLostEntries(state);
  return isEligible && mayLead(state) && writingMs < state.settings.electionTimeoutMs;
}

/**
 * Whether this node should skip elections because it recently stepped down for lack of progress. It has the longest
 * log, so it would otherwise be re-elected and stall the cluster again.
 */
function abstains({ now, lastYield, settings, persistence }: RaftState): boolean {
  if (lastYield === undefined) return false;
  const slowestMs = Math.max(lastYield.peerWriteMs, persistence.writeTimes(now).lastWriteMs);
  const writeMs =
    persistence.term > lastYield.term ? Math.min(slowestMs, limits.abstainWriteMsMax) : 0;
  const timeoutsMs = limits.abstainTimeouts * settings.electionTimeoutMs;
  return now - lastYield.at < timeoutsMs + limits.abstainWrites * writeMs;
}

function mayLead({ id, membership, commitIndex }: RaftState): boolean {
  if (isVoter(membership.configuration, id)) return true;
  const isCommitted = membership.latest.configurationIndex <= commitIndex;
  return !isCommitted && isVoter(membership.previous, id);
}

function campaign(state: RaftState, cause: string): void {
  const { configuration } = state.membership;
  // Skip the pre-vote if this node is the only voter. Counting the voters is not enough, because a demoted node still
  // campaigns until its demotion is known to be committed.
  const isAlone = isOnlyVoter(configuration, state.id);
  if (state.settings.preVote && !isAlone) preVote(state, cause);
  else requestVotes(state, cause, { leadershipTransfer: false });
}

/**
 * Checks whether this node could win before disrupting the voters with a new term (Raft thesis §9.6). First resends any
 * unanswered vote requests for the current term.
 */
function preVote(state: RaftState, cause: string): void {
  const votes = state.role.type === 'candidate' ? state.role.votes : undefined;
  if (votes !== undefined) sendVoteRequests(state, votes, false);
  const preVotes = newTally(state);
  const term = state.persistence.term + 1;
  const candidacy = candidateFields(state);
  for (const voter of pendingVoters(state, preVotes)) {
    const request = { ...requestEnvelope(state, voter), ...candidacy, term };
    const toDirectory = committedDirectory(state, voter.id);
    state.outbox.send({ ...request, type: 'preVote', toDirectory });
  }
  becomeCandidate(state, { votes, preVotes }, { cause, isHandover: false });
  countVotes(state);
}

/**
 * Campaigns in a new term. The node cannot win before its own vote is durable (invariants I7 and I8 in simulator.md).
 */
export function requestVotes(
  state: RaftState,
  cause: string,
  { leadershipTransfer }: { readonly leadershipTransfer: boolean },
): void {
  invariant(mayLead(state), 'only a voter may start an election');
  const term = state.persistence.term + 1;
  state.persistence.setHardState({ term, votedFor: state.id, votedForAddress: state.address });
  state.outbox.withdrawOlderTerms(term);
  const votes = newTally(state);
  sendVoteRequests(state, votes, leadershipTransfer);
  becomeCandidate(state, { votes, preVotes: undefined }, { cause, isHandover: leadershipTransfer });
}

/**
 * Sends vote requests without waiting for the candidate's own vote to be durable, so that all disks write in parallel.
 * Otherwise, with slow disks, every voter would become a candidate in the meantime.
 *
 * The requests do wait until the candidate's log is durable. Otherwise the candidate could lose entries in a crash and
 * still be elected, because hashicorp/raft voters repeat an earlier vote without rechecking the log.
 */
function sendVoteRequests(state: RaftState, votes: VoteTally, leadershipTransfer: boolean): void {
  const candidacy = { ...candidateFields(state), type: 'requestVote', leadershipTransfer } as const;
  const after = state.persistence.sequenceOf(state.log.lastIndex);
  votes.askedAt = state.now;
  for (const voter of pendingVoters(state, votes)) {
    state.outbox.hold({ ...requestEnvelope(state, voter), ...candidacy }, after);
  }
}

function newTally({ nextRpcId, now }: RaftState): VoteTally {
  return { firstRpcId: nextRpcId, askedAt: now, responses: new Map() };
}

function pendingVoters({ id, membership }: RaftState, { responses }: VoteTally): readonly Server[] {
  const voters = votersOf(membership.configuration);
  return voters.filter((voter) => voter.id !== id && !responses.has(voter.id));
}

/**
 * Returns the fields that voters use to evaluate a candidate. The cluster ID may come from a log entry not yet known to
 * be committed.
 */
function candidateFields(state: RaftState) {
  const { log, persistence } = state;
  const cluster = persistence.hardState.cluster ?? clusterInLog(state);
  return { lastLogIndex: log.lastIndex, lastLogTerm: log.lastTerm, clusterId: cluster?.id };
}

export function onPreVoteResponse(state: RaftState, response: PreVoteResponse): void {
  const proposed = state.persistence.term + 1;
  if (!response.granted && response.term > proposed) {
    becomeFollower(state, response.term, undefined, `${response.from} is in a higher term`);
  } else if (response.term === proposed) {
    recordVote(state, 'preVotes', response);
  }
}

export function onVoteResponse(state: RaftState, response: RequestVoteResponse): void {
  if (response.term === state.persistence.term) recordVote(state, 'votes', response);
}

function recordVote(
  state: RaftState,
  kind: 'votes' | 'preVotes',
  { from, rpcId, granted }: PreVoteResponse | RequestVoteResponse,
): void {
  const tally = state.role.type === 'candidate' ? state.role[kind] : undefined;
  if (tally === undefined || rpcId < tally.firstRpcId || rpcId >= state.nextRpcId) return;
  tally.responses.set(from, granted || tally.responses.get(from) === true);
  countVotes(state);
}

/**
 * Called when a disk write completes. If the write persisted this node's vote, restarts the election timer and extends
 * it by the write's duration, because the other voters may need just as long to persist their votes.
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
 * Moves to the next phase once a majority of voters have granted their votes. Non-voters do not count (invariant I11 in
 * simulator.md).
 */
function countVotes(state: RaftState): void {
  const { role, persistence, membership } = state;
  if (role.type !== 'candidate' || !persistence.isVoteDurable) return;
  const isWon = (tally: VoteTally | undefined): boolean =>
    tally !== undefined &&
    hasQuorum(
      membership.configuration,
      (voter) => voter === state.id || tally.responses.get(voter) === true,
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
  invariant(role.type !== 'leader', 'a leader must not start an election');
  if (role.type === 'follower') failForwardedReads(state, role, undefined);
  state.role = { type: 'candidate', ...polls, electionAt: nextElectionAt(state) };
  outbox.report({ type: 'roleChanged', role: 'candidate', term: persistence.term, ...why });
}

/**
 * Appends a noop first: a leader can commit older entries only together with one of its own term (Raft paper §5.4.2,
 * §8).
 */
function becomeLeader(state: RaftState): void {
  const { role, persistence, log, outbox } = state;
  invariant(role.type === 'candidate', 'only a candidate may become leader');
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
    versionIndex: log.lastIndex + 1,
    hasCommands: log.firstIndex > 1 || log.some(({ type }) => type === entryTypes.command),
    transfer: undefined,
    gate: { index: 0, freshAt: state.now, askedAt: new Map() },
  };
  state.role = leadership;
  state.isReportedRemoved = false;
  const cause = 'a majority voted for it';
  outbox.report({ type: 'roleChanged', role: 'leader', term: persistence.term, cause });
  syncPeers(state, leadership);
  appendAsLeader(state, leadership, [{ type: entryTypes.noop, data: noBytes }]);
  measureLag(state, leadership);
}
