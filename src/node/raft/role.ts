import { invariant } from '../../shared/invariant.ts';
import { nextElectionAt } from './clock.ts';
import { quorumContactAt } from './membership/quorum.ts';
import type { AppendEntries, InstallSnapshot } from './messages.ts';
import type { Leader } from './output.ts';
import { inTerm } from './persistence.ts';
import { failForwardedReads, failLeaderReads } from './read-index.ts';
import { type Follower, knownLeader, type RaftState } from './state.ts';

/**
 * Becomes a follower in the current or a newer term, possibly with no known leader (Raft paper §5.1). An existing
 * follower keeps its election timer, which only a message from the leader or a granted vote resets (raft-wire §5).
 */
export function becomeFollower(
  state: RaftState,
  term: number,
  leader: Leader | undefined,
  cause: string,
): Follower {
  adoptTerm(state, term);
  const { role } = state;
  if (role.type === 'follower') {
    if (role.leader?.id !== leader?.id) failForwardedReads(state, role, leader);
    role.leader = leader;
    return role;
  }
  if (role.type === 'leader') {
    state.leaderContactAt = quorumContactAt(state, role);
    failLeaderReads(state, role, leader);
  }
  const reads = { waiting: [], request: undefined };
  const follower: Follower = {
    type: 'follower',
    leader,
    contactAt: state.now,
    electionAt: nextElectionAt(state),
    reads,
  };
  state.role = follower;
  state.outbox.report({ type: 'roleChanged', role: 'follower', term, cause });
  return follower;
}

/** Becomes a follower in the current term, with no known leader. */
export function stepDown(state: RaftState, cause: string): Follower {
  return becomeFollower(state, state.persistence.term, undefined, cause);
}

/** Accepts the sender as leader, since only a term's leader sends these requests. */
export function followLeader(state: RaftState, request: AppendEntries | InstallSnapshot): Follower {
  const { from: id, fromAddress: address, term } = request;
  if (term === state.persistence.term) {
    invariant(state.role.type !== 'leader', `two leaders in term ${term}: ${id} and this node`);
    const known = knownLeader(state);
    invariant(
      known === undefined || known.id === id,
      `two leaders in term ${term}: ${id} and ${known?.id}`,
    );
  }
  const follower = becomeFollower(state, term, { id, address }, `${id} leads`);
  state.leaderContactAt = state.now;
  state.lastLeader = { address, term };
  state.lastYield = undefined;
  state.isReportedRemoved = false;
  return follower;
}

/** Restarts the election timer after contact with the leader or after granting a vote. */
export function resetElectionTimer(state: RaftState, follower: Follower): void {
  follower.contactAt = state.now;
  follower.electionAt = nextElectionAt(state);
}

function adoptTerm(state: RaftState, term: number): void {
  const { persistence, outbox } = state;
  invariant(
    term >= persistence.term,
    `the term would decrease from ${persistence.term} to ${term}`,
  );
  if (term === persistence.term) return;
  persistence.setHardState(inTerm(persistence.hardState, term));
  outbox.withdrawOlderTerms(term);
}
