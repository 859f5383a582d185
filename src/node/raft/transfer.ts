import { invariant } from '../../shared/invariant.ts';
import { mayCampaign, requestVotes } from './election.ts';
import { isVoter, type ServerId, serverOf } from './membership/configuration.ts';
import { invalidChange } from './membership/membership.ts';
import type { TimeoutNow } from './messages.ts';
import type { TransferResult } from './output.ts';
import { rankVoters, transferMs } from './ranking.ts';
import { responseEnvelope } from './responses.ts';
import { stepDown } from './role.ts';
import { type Leadership, type RaftState, requestEnvelope } from './state.ts';

/** The cause logged when a node steps down because it is shutting down. */
const shutdownCause = 'it stops';

/**
 * Starts a leadership transfer (Raft thesis §3.10). The leader stops accepting entries, and the target catches up and
 * then campaigns immediately. The old leader resumes if there is no new leader within `transferMs`.
 */
export function beginTransfer(
  state: RaftState,
  leadership: Leadership,
  wanted: ServerId | undefined,
  isManual = false,
): TransferResult {
  if (leadership.transfer !== undefined) return { type: 'transferring' };
  const target = wanted ?? rankVoters(state, leadership)[0]?.peer.id;
  if (target === undefined) return invalidChange('there is no other voter');
  if (target === state.id) return invalidChange(`${target} is already the leader`);
  const { configuration } = state.membership;
  const server = serverOf(configuration, target);
  if (server === undefined || !isVoter(configuration, target)) {
    return invalidChange(`${target} is not a voter`);
  }
  const { now: startedAt, paceMs } = state;
  leadership.transfer = {
    target: server,
    isManual,
    startedAt,
    paceMs,
    cause: undefined,
    rpcId: undefined,
  };
  return { type: 'transferring', target };
}

/**
 * Prepares for shutdown: the node stops campaigning, and a leader transfers leadership to another voter. A sole voter
 * stays leader until it exits. Returns whether a transfer is in progress.
 */
export function retire(state: RaftState): boolean {
  state.isRetiring = true;
  const { role } = state;
  if (role.type === 'candidate') stepDown(state, shutdownCause);
  return role.type === 'leader' && transferOrStepDown(state, role, shutdownCause);
}

/**
 * Transfers leadership to the best voter, and steps down even if that voter fails to take over. Returns false and stays
 * leader if there is no other voter.
 */
export function transferOrStepDown(
  state: RaftState,
  leadership: Leadership,
  cause: string,
): boolean {
  beginTransfer(state, leadership, undefined);
  if (leadership.transfer === undefined) return false;
  leadership.transfer.cause = cause;
  return true;
}

/** Sends TimeoutNow to the leadership transfer target, asking it to start an election, once its log has caught up. */
export function continueTransfer(state: RaftState, leadership: Leadership): void {
  const { transfer } = leadership;
  if (transfer === undefined || transfer.rpcId !== undefined) return;
  const matchIndex = leadership.peers.get(transfer.target.id)?.matchIndex ?? 0;
  invariant(
    matchIndex <= state.log.lastIndex,
    "a peer's matchIndex must be within the leader's log",
  );
  if (matchIndex < state.log.lastIndex) return;
  const request = requestEnvelope(state, transfer.target);
  transfer.rpcId = request.rpcId;
  const { priorityHandovers } = state;
  state.outbox.send({
    ...request,
    type: 'timeoutNow',
    isManual: transfer.isManual,
    priorityHandovers,
  });
}

export function tickTransfer(state: RaftState, leadership: Leadership): void {
  const { transfer } = leadership;
  if (transfer === undefined) return;
  // Extend the deadline if the measured disk latency rises. After an idle period there is no recent measurement, so
  // slow disks may become apparent only during the transfer.
  transfer.paceMs = Math.max(transfer.paceMs, state.paceMs);
  if (state.now < transfer.startedAt + transferMs(state, transfer.paceMs)) return;
  leadership.transfer = undefined;
  const cause = transfer.cause ?? (state.isRetiring ? shutdownCause : undefined);
  if (cause !== undefined) stepDown(state, cause);
}

/**
 * Handles a lost TimeoutNow request by marking it for resending. Retries continue until the leadership transfer times
 * out.
 */
export function transferLost(leadership: Leadership, rpcId: number): void {
  if (leadership.transfer?.rpcId === rpcId) leadership.transfer.rpcId = undefined;
}

/**
 * Campaigns immediately, skipping pre-vote, but only if the request is from the leader of the current term. A delayed
 * request must not depose that leader's successor. The leader may seem disconnected, because a Go leader can close all
 * of its connections after sending a snapshot.
 */
export function onTimeoutNow(state: RaftState, request: TimeoutNow): void {
  const { lastLeader, persistence, outbox } = state;
  outbox.send({ ...responseEnvelope(state, request), type: 'timeoutNowResponse' });
  if (lastLeader?.term !== persistence.term || lastLeader.address !== request.fromAddress) return;
  if (!mayCampaign(state)) return;
  requestVotes(state, `${request.from} hands leadership over`, { leadershipTransfer: true });
  state.priorityHandovers = request.priorityHandovers ?? 0;
  if (request.isManual) state.heldTerm = persistence.term;
}
