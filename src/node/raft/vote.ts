import { isInGrace } from './clock.ts';
import { mayVote } from './membership/blank.ts';
import { isVoter, type ServerId, serverOf } from './membership/configuration.ts';
import type { PreVote, PreVoteResponse, RequestVote } from './messages.ts';
import { buildRejection, responseEnvelope } from './responses.ts';
import { becomeFollower, resetElectionTimer } from './role.ts';
import { lacksHeardCommit } from './rollback.ts';
import { knownLeader, type RaftState } from './state.ts';

/**
 * Handles RequestVote, applying the rules of raft-wire §5 in order. Rules 1 and 2 reject without updating the term, so
 * that removed or partitioned servers cannot disrupt the cluster.
 *
 * A non-voter grants votes like a voter: the candidate already has the entry that promoted this node, and may need its
 * vote to commit that entry (Raft thesis §4.1). Only a node that started with an empty disk or was relocated withholds
 * its vote, because it, or another node with the same name, may already have voted (membership/blank.ts,
 * membership/relocation.ts).
 */
export function onRequestVote(state: RaftState, request: RequestVote): void {
  const { outbox, persistence } = state;
  const isDisruptive = !request.leadershipTransfer && hasOtherLeader(state, request);
  if (isNonMember(state, request) || isDisruptive || request.term < persistence.term) {
    outbox.send(buildRejection(state, request));
    return;
  }
  if (request.term > persistence.term) {
    becomeFollower(state, request.term, undefined, `${request.from} campaigns in a higher term`);
  }
  const mayGrant = mayVote(state) && isAddressedHere(state, request);
  const granted = mayGrant && isElectable(state, request) && grantVote(state, request);
  if (granted) {
    const cause = `it voted for ${request.from}`;
    resetElectionTimer(state, becomeFollower(state, persistence.term, knownLeader(state), cause));
  }
  const response = {
    ...responseEnvelope(state, request),
    type: 'requestVoteResponse',
    granted,
  } as const;
  if (granted) outbox.sendWhenDurable(response);
  else outbox.send(response);
}

/**
 * Handles PreVote. Granting a pre-vote is non-binding: it persists nothing, adopts no term and resets no timer
 * (raft-wire §8.4). A node that has already voted can still grant a pre-vote, unless its vote is still being written to
 * disk. In that case the election is unfinished, and a new one would only disrupt it.
 */
export function onPreVote(state: RaftState, request: PreVote): void {
  const { outbox, persistence } = state;
  const granted =
    mayVote(state) &&
    persistence.isVoteDurable &&
    isAddressedHere(state, request) &&
    !isNonMember(state, request) &&
    !hasOtherLeader(state, request) &&
    request.term >= persistence.term &&
    isElectable(state, request) &&
    isUpToDate(state, request);
  const term = Math.max(request.term, persistence.term);
  if (granted) state.preVotedFor = request.from;
  if (isVoter(state.membership.configuration, request.from)) {
    state.preVotesAskedAt.set(request.from, state.now);
  }
  const leader = leaderToReport(state);
  outbox.send({
    ...responseEnvelope(state, request),
    term,
    type: 'preVoteResponse',
    granted,
    leader,
  });
}

/**
 * Returns the voters that recently requested a pre-vote, which means that they can reach this node but not a leader. A
 * request is forgotten after two election timeouts, by which time an active candidate would have sent another.
 */
export function recentCandidates(state: RaftState): readonly ServerId[] | undefined {
  const { preVotesAskedAt, now, settings } = state;
  for (const [id, askedAt] of preVotesAskedAt) {
    if (now - askedAt > 2 * settings.electionTimeoutMs) preVotesAskedAt.delete(id);
  }
  return preVotesAskedAt.size === 0 ? undefined : [...preVotesAskedAt.keys()];
}

/**
 * Returns the member to report in a pre-vote response: the leader or, if there is none, the member this node would vote
 * for. A lagging candidate may know that this member was removed, but not that it was later re-added. The report lets
 * the candidate accept that member's requests again (membership/removed-members.ts).
 */
function leaderToReport(state: RaftState): PreVoteResponse['leader'] {
  const { configuration, configurationIndex } = state.membership.latest;
  const id = knownLeader(state)?.id ?? state.preVotedFor;
  const isKnown = id !== undefined && serverOf(configuration, id) !== undefined;
  return isKnown ? { id, configurationIndex } : undefined;
}

/**
 * Returns false if a candidate with a newer log sent its vote request to an address that is not one of this node's own.
 * The member may have moved to that address, so another process with this node's name may be voting from there
 * (membership/relocation.ts).
 */
function isAddressedHere(state: RaftState, request: RequestVote | PreVote): boolean {
  if (state.ownAddresses.has(request.toAddress) || compareLogs(state, request) <= 0) return true;
  state.addressInRequest = request.toAddress;
  return false;
}

/**
 * Grants one vote in each term, to the first candidate whose log is up to date. A repeated request gets the same
 * response (Raft paper §5.2) if the log is still up to date: it may come from the candidate's earlier data directory.
 */
function grantVote(state: RaftState, request: RequestVote): boolean {
  const { term, votedFor, votedForAddress } = state.persistence.hardState;
  if (!isUpToDate(state, request)) return false;
  if (votedFor !== '') return votedFor === request.from && votedForAddress === request.fromAddress;
  const vote = { votedFor: request.from, votedForAddress: request.fromAddress };
  state.persistence.setHardState({ term, ...vote });
  return true;
}

/**
 * Whether to reject the candidate because it is not in our configuration (raft-wire §5, rule 1). Candidates that send
 * no ID (before hashicorp/raft 1.3.7) are exempt. Unlike in hashicorp/raft, candidates with a newer log than ours are
 * exempt too, here and in `isElectable`: the newer log may contain the entry that made the candidate a voter, and no
 * other node may be able to win.
 */
function isNonMember(state: RaftState, request: RequestVote | PreVote): boolean {
  const { from } = request;
  const { configuration } = state.membership;
  if (from === '' || configuration.servers.length === 0) return false;
  return serverOf(configuration, from) === undefined && compareLogs(state, request) <= 0;
}

/**
 * Returns false if the candidate is a non-voter in our configuration, unless its log is newer than ours (raft-wire §5,
 * rule 5).
 */
function isElectable(state: RaftState, request: RequestVote | PreVote): boolean {
  const { from } = request;
  const { configuration } = state.membership;
  if (from === '' || configuration.servers.length === 0) return true;
  return isVoter(configuration, from) || compareLogs(state, request) > 0;
}

/**
 * Whether this node has had contact with a leader other than the candidate within the election timeout (Raft thesis
 * §4.2.3; raft-wire §5, rule 2). Leaders are compared by address (raft-wire §8.4).
 */
function hasOtherLeader(state: RaftState, { fromAddress }: RequestVote | PreVote): boolean {
  const leader = knownLeader(state);
  if (leader === undefined || leader.address === fromAddress) return false;
  if (state.role.type !== 'follower' || isInGrace(state)) return true;
  return state.now - state.role.contactAt < state.settings.electionTimeoutMs;
}

function isUpToDate(state: RaftState, request: RequestVote | PreVote): boolean {
  const { lastLogIndex, lastLogTerm } = request;
  return compareLogs(state, request) >= 0 && !lacksHeardCommit(state, lastLogIndex, lastLogTerm);
}

/** Returns a positive number if the candidate's log is newer than ours, and 0 if they are equal (Raft paper §5.4.1). */
function compareLogs({ log }: RaftState, request: RequestVote | PreVote): number {
  return request.lastLogTerm - log.lastTerm || request.lastLogIndex - log.lastIndex;
}
