import { invariant } from '../../shared/invariant.ts';
import { appendOwn } from './append.ts';
import { isInGrace, nextElectionAt } from './clock.ts';
import { entryTypes, noBytes } from './entry.ts';
import { mayVote } from './membership/blank.ts';
import { clusterInLog } from './membership/cluster.ts';
import { isOnlyVoter, isVoter, type ServerId, votersOf } from './membership/configuration.ts';
import { hasQuorum } from './membership/quorum.ts';
import type { PreVoteResponse, RequestVoteResponse } from './messages.ts';
import { failForwardedReads } from './read-index.ts';
import { syncPeers } from './replication.ts';
import { becomeFollower, stepDown } from './role.ts';
import { type Candidate, type Leadership, type RaftState, requestTo } from './state.ts';

const limits = {
  /**
   * A follower whose leader has disconnected campaigns within this share of the election timeout.
   */
  disconnectedShare: 0.15,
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
  if (role.type === 'leader' || state.now < role.electionAt || isInGrace(state)) return;
  if (mayCampaign(state)) {
    campaign(state, 'nothing was heard of a leader');
  } else {
    const follower = stepDown(state, 'it may not campaign');
    follower.electionAt = nextElectionAt(state);
  }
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
  const { persistence, settings } = state;
  const writingFor = state.now - (persistence.writingSince ?? state.now);
  const isFit = mayVote(state) && !state.isRetiring;
  return isFit && mayLead(state) && writingFor < settings.electionTimeoutMs;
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
 */
function preVote(state: RaftState, cause: string): void {
  const term = state.persistence.term + 1;
  const candidacy = candidacyOf(state);
  const rpcIds = sendToVoters(state, (envelope) =>
    state.outbox.send({ ...envelope, ...candidacy, type: 'preVote', term }),
  );
  becomeCandidate(state, 'preVote', rpcIds, { cause, isHandover: false });
  countVotes(state);
}

/**
 * Campaigns in a new term. The node's own vote counts once it is durable, like any other (I7, I8).
 */
export function requestVotes(
  state: RaftState,
  cause: string,
  { leadershipTransfer }: { readonly leadershipTransfer: boolean },
): void {
  invariant(mayLead(state), 'only a voter campaigns');
  const term = state.persistence.term + 1;
  state.persistence.setHardState({ term, votedFor: state.id, votedForAddress: state.address });
  state.outbox.withdrawOlderTerms(term);
  const candidacy = candidacyOf(state);
  const rpcIds = sendToVoters(state, (envelope) =>
    state.outbox.send({ ...envelope, ...candidacy, type: 'requestVote', leadershipTransfer }),
  );
  becomeCandidate(state, 'vote', rpcIds, { cause, isHandover: leadershipTransfer });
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
  } else if (response.granted && response.term === proposed) {
    count(state, 'preVote', response);
  }
}

export function onVoteResponse(state: RaftState, response: RequestVoteResponse): void {
  if (response.granted && response.term === state.persistence.term) count(state, 'vote', response);
}

function count(
  state: RaftState,
  phase: Candidate['phase'],
  { from, rpcId }: PreVoteResponse | RequestVoteResponse,
): void {
  const { role } = state;
  if (role.type !== 'candidate' || role.phase !== phase || role.rpcIds.get(from) !== rpcId) return;
  role.granted.add(from);
  countVotes(state);
}

/**
 * Moves to the next phase when a majority of the voters has granted its vote. Votes of non-voters
 * do not count (I11).
 */
export function countVotes(state: RaftState): void {
  const { role, persistence } = state;
  if (role.type !== 'candidate') return;
  const ownVoteCounts =
    role.phase === 'preVote' || persistence.isDurable(persistence.hardStateSequence);
  const won = hasQuorum(state.membership.configuration, (voter) =>
    voter === state.id ? ownVoteCounts : role.granted.has(voter),
  );
  if (!won) return;
  if (role.phase === 'vote') becomeLeader(state);
  else requestVotes(state, 'it would win', { leadershipTransfer: false });
}

function becomeCandidate(
  state: RaftState,
  phase: Candidate['phase'],
  rpcIds: Candidate['rpcIds'],
  why: { readonly cause: string; readonly isHandover: boolean },
): void {
  const { role, persistence, outbox } = state;
  invariant(role.type !== 'leader', 'a leader does not campaign');
  if (role.type === 'follower') failForwardedReads(state, role, undefined);
  const electionAt = nextElectionAt(state);
  state.role = { type: 'candidate', phase, rpcIds, granted: new Set(), electionAt };
  outbox.report({ type: 'roleChanged', role: 'candidate', term: persistence.term, ...why });
}

function sendToVoters(
  state: RaftState,
  send: (envelope: ReturnType<typeof requestTo>) => void,
): ReadonlyMap<ServerId, number> {
  const rpcIds = new Map<ServerId, number>();
  for (const voter of votersOf(state.membership.configuration)) {
    if (voter.id === state.id) continue;
    const envelope = requestTo(state, voter);
    rpcIds.set(voter.id, envelope.rpcId);
    send(envelope);
  }
  return rpcIds;
}

/**
 * Appends a noop first: a leader can commit older entries only together with one of its own term
 * (§5.4.2, §8).
 */
function becomeLeader(state: RaftState): void {
  const { role, persistence, log, outbox } = state;
  invariant(role.type === 'candidate' && role.phase === 'vote', 'only a candidate becomes leader');
  const leadership: Leadership = {
    type: 'leader',
    startIndex: log.lastIndex + 1,
    startedAt: state.now,
    peers: new Map(),
    reads: { waiting: [], round: undefined },
    commitToSend: state.commitIndex,
    uncommittedBytes: 0,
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
}
