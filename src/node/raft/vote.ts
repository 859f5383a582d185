import { isInGrace } from './clock.ts';
import { mayVote } from './membership/blank.ts';
import { isVoter, type ServerId, serverOf } from './membership/configuration.ts';
import type { PreVote, PreVoteResponse, RequestVote } from './messages.ts';
import { rejectionTo, responseTo } from './responses.ts';
import { becomeFollower, resetElectionTimer } from './role.ts';
import { knownLeader, type RaftState } from './state.ts';

/**
 * Handles RequestVote, in the order of raft-wire §5. Rules 1 and 2 do not even change the term, so
 * that removed and disconnected servers disturb nobody.
 *
 * A non-voter grants its vote like a voter: the candidate already has the entry that made this node
 * a voter, and may need its vote to commit that entry (Raft thesis §4.1). Only a blank or displaced
 * node grants none, because it, or the other node of its name, may have voted before
 * (membership/blank.ts, membership/relocation.ts).
 */
export function onRequestVote(state: RaftState, request: RequestVote): void {
  const { outbox, persistence } = state;
  const disturbs = !request.leadershipTransfer && hasOtherLeader(state, request);
  if (isNonMember(state, request) || disturbs || request.term < persistence.term) {
    outbox.send(rejectionTo(state, request));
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
  const response = { ...responseTo(state, request), type: 'requestVoteResponse', granted } as const;
  if (granted) outbox.promise(response);
  else outbox.send(response);
}

/**
 * Handles PreVote. A granted pre-vote promises nothing: no state is stored, no term adopted, no
 * timer reset (raft-wire §8.8), and an earlier vote does not matter. But while a slow disk is still
 * writing that vote, its election is not over, and the next one would only undo it.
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
  outbox.send({ ...responseTo(state, request), term, type: 'preVoteResponse', granted, leader });
}

/**
 * Returns the voters that reach this node and no leader, if there are any. They ask again within two
 * election timeouts.
 */
export function recentCandidates(state: RaftState): readonly ServerId[] | undefined {
  const { preVotesAskedAt, now, settings } = state;
  for (const [id, askedAt] of preVotesAskedAt) {
    if (now - askedAt > 2 * settings.electionTimeoutMs) preVotesAskedAt.delete(id);
  }
  return preVotesAskedAt.size === 0 ? undefined : [...preVotesAskedAt.keys()];
}

/**
 * Returns the leader or, without one, the member that this node would vote for. The candidate may
 * think that this member was removed (membership/removed-members.ts).
 */
function leaderToReport(state: RaftState): PreVoteResponse['leader'] {
  const { configuration, configurationIndex } = state.membership.latest;
  const id = knownLeader(state)?.id ?? state.preVotedFor;
  const isKnown = id !== undefined && serverOf(configuration, id) !== undefined;
  return isKnown ? { id, configurationIndex } : undefined;
}

/**
 * Whether the request names an address of this node. A candidate with a newer log may know that
 * another node has this name and votes there (membership/relocation.ts).
 */
function isAddressedHere(state: RaftState, request: RequestVote | PreVote): boolean {
  if (state.ownAddresses.has(request.toAddress) || compareLogs(state, request) <= 0) return true;
  state.addressInRequest = request.toAddress;
  return false;
}

/**
 * Grants one vote in each term, to the first candidate whose log is up to date. A repeated request
 * gets the same response (§5.2).
 */
function grantVote(state: RaftState, request: RequestVote): boolean {
  const { term, votedFor, votedForAddress } = state.persistence.hardState;
  if (votedFor !== '') return votedFor === request.from && votedForAddress === request.fromAddress;
  if (!isUpToDate(state, request)) return false;
  const vote = { votedFor: request.from, votedForAddress: request.fromAddress };
  state.persistence.setHardState({ term, ...vote });
  return true;
}

/**
 * Rule 1: the candidate is not in our configuration. Peers older than hashicorp/raft 1.3.7 send no
 * id. Unlike hashicorp/raft, this rule and rule 5 apply only if our log is as new as the
 * candidate's. A newer log may hold the entry that made the candidate a voter, and the candidate
 * may be the only one that can win.
 */
function isNonMember(state: RaftState, request: RequestVote | PreVote): boolean {
  const { from } = request;
  const { configuration } = state.membership;
  if (from === '' || configuration.servers.length === 0) return false;
  return serverOf(configuration, from) === undefined && compareLogs(state, request) <= 0;
}

/** Rule 5: the candidate is in our configuration, but not as a voter. */
function isElectable(state: RaftState, request: RequestVote | PreVote): boolean {
  const { from } = request;
  const { configuration } = state.membership;
  if (from === '' || configuration.servers.length === 0) return true;
  return isVoter(configuration, from) || compareLogs(state, request) > 0;
}

/**
 * Rule 2: this node has heard from another leader within the election timeout (Raft thesis §4.2.3).
 * Leaders are compared by address (raft-wire §8.8).
 */
function hasOtherLeader(state: RaftState, { fromAddress }: RequestVote | PreVote): boolean {
  const leader = knownLeader(state);
  if (leader === undefined || leader.address === fromAddress) return false;
  if (state.role.type !== 'follower' || isInGrace(state)) return true;
  return state.now - state.role.contactAt < state.settings.electionTimeoutMs;
}

function isUpToDate(state: RaftState, request: RequestVote | PreVote): boolean {
  return compareLogs(state, request) >= 0;
}

/**
 * Returns more than 0 when the candidate's log is newer than ours, and 0 when they are equal (Raft
 * paper §5.4.1).
 */
function compareLogs({ log }: RaftState, request: RequestVote | PreVote): number {
  return request.lastLogTerm - log.lastTerm || request.lastLogIndex - log.lastIndex;
}
