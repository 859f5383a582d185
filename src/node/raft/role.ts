import { invariant } from '../../shared/invariant.ts';
import { nextElectionAt } from './clock.ts';
import { quorumContactAt } from './membership/quorum.ts';
import type { AppendEntries, InstallSnapshot } from './messages.ts';
import type { Leader } from './output.ts';
import { inTerm } from './persistence.ts';
import { failForwardedReads, failLeaderReads } from './read-index.ts';
import { type Follower, knownLeader, type RaftState } from './state.ts';

/**
 * Follows in the current or a newer term, without a leader until one is known (Raft paper §5.1). A
 * node that already follows keeps its election timer: only a message of the leader or a granted
 * vote resets it (raft-wire §5).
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

/** Follows in the current term, without a leader until one is known. */
export function stepDown(state: RaftState, cause: string): Follower {
  return becomeFollower(state, state.persistence.term, undefined, cause);
}

/** Follows the sender of a request that only the leader of a term sends. */
export function followLeader(state: RaftState, request: AppendEntries | InstallSnapshot): Follower {
  const { from: id, fromAddress: address, term } = request;
  if (term === state.persistence.term) {
    invariant(state.role.type !== 'leader', `${id} leads in term ${term}, and so does this node`);
    const known = knownLeader(state);
    invariant(
      known === undefined || known.id === id,
      `${id} and ${known?.id} lead in term ${term}`,
    );
  }
  const follower = becomeFollower(state, term, { id, address }, `${id} leads`);
  state.leaderContactAt = state.now;
  state.gaveWay = undefined;
  state.isReportedRemoved = false;
  return follower;
}

/** Starts the election timer again, because the leader was heard or a vote was granted. */
export function resetElectionTimer(state: RaftState, follower: Follower): void {
  follower.contactAt = state.now;
  follower.electionAt = nextElectionAt(state);
}

function adoptTerm(state: RaftState, term: number): void {
  const { persistence, outbox } = state;
  invariant(term >= persistence.term, `term ${term} would go back from ${persistence.term}`);
  if (term === persistence.term) return;
  persistence.setHardState(inTerm(persistence.hardState, term));
  outbox.withdrawOlderTerms(term);
}
