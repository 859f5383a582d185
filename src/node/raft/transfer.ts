import { invariant } from '../../shared/invariant.ts';
import { diskMs, isResponsive } from './current.ts';
import { mayCampaign, requestVotes } from './election.ts';
import { isVoter, type ServerId, serverOf } from './membership/configuration.ts';
import type { TimeoutNow } from './messages.ts';
import type { Refusal } from './output.ts';
import type { Progress } from './progress.ts';
import { responseTo } from './responses.ts';
import { stepDown } from './role.ts';
import { type Leadership, type RaftState, requestTo } from './state.ts';

/** The cause of the change of role in the operator's log. */
const stops = 'it stops';

/**
 * Starts a leadership transfer (Raft thesis §3.10). The leader accepts no new entries, the target
 * catches up, and then the target campaigns at once. If there is no new leader after an election
 * timeout, and the two writes that the target may need to catch up, the old one continues.
 */
export function beginTransfer(
  state: RaftState,
  leadership: Leadership,
  wanted: ServerId | undefined,
): Refusal | { readonly type: 'transferring'; readonly target: ServerId } {
  if (leadership.transfer !== undefined) return { type: 'transferring' };
  const target = wanted ?? bestTarget(state, leadership);
  if (target === undefined) return invalid('there is no other voter');
  if (target === state.id) return invalid(`${target} leads already`);
  const { configuration } = state.membership;
  const server = serverOf(configuration, target);
  if (server === undefined || !isVoter(configuration, target)) {
    return invalid(`${target} is no voter`);
  }
  const { now: begunAt, paceMs } = state;
  leadership.transfer = { target: server, begunAt, paceMs, cause: undefined, rpcId: undefined };
  return { type: 'transferring', target };
}

/**
 * Prepares for a stop: the node does not campaign any more, and a leader transfers its leadership
 * to another voter. The only voter leads until the end. Returns whether leadership is being
 * transferred.
 */
export function retire(state: RaftState): boolean {
  state.isRetiring = true;
  const { role } = state;
  if (role.type === 'candidate') stepDown(state, stops);
  return role.type === 'leader' && handOver(state, role, stops);
}

/**
 * Transfers leadership to the best voter, and steps down if that does not take over. Returns false,
 * and goes on leading, when there is no other voter.
 */
export function handOver(state: RaftState, leadership: Leadership, cause: string): boolean {
  beginTransfer(state, leadership, undefined);
  if (leadership.transfer === undefined) return false;
  leadership.transfer.cause = cause;
  return true;
}

/** Asks the target to campaign once it holds the whole log. */
export function continueTransfer(state: RaftState, leadership: Leadership): void {
  const { transfer } = leadership;
  if (transfer === undefined || transfer.rpcId !== undefined) return;
  const matchIndex = leadership.peers.get(transfer.target.id)?.matchIndex ?? 0;
  invariant(matchIndex <= state.log.lastIndex, 'a peer holds no more than its leader');
  if (matchIndex < state.log.lastIndex) return;
  const request = requestTo(state, transfer.target);
  transfer.rpcId = request.rpcId;
  state.outbox.send({ ...request, type: 'timeoutNow' });
}

export function tickTransfer(state: RaftState, leadership: Leadership): void {
  const { transfer } = leadership;
  if (transfer === undefined) return;
  // After an idle period, only the write in progress shows that the disks are slow.
  transfer.paceMs = Math.max(transfer.paceMs, state.paceMs);
  if (state.now < transfer.begunAt + state.settings.electionTimeoutMs + 2 * transfer.paceMs) return;
  leadership.transfer = undefined;
  const cause = transfer.cause ?? (state.isRetiring ? stops : undefined);
  if (cause !== undefined) stepDown(state, cause);
}

/** TimeoutNow got no response. It is sent again while there is time. */
export function transferLost(leadership: Leadership, rpcId: number): void {
  if (leadership.transfer?.rpcId === rpcId) leadership.transfer.rpcId = undefined;
}

/**
 * Campaigns at once, without a pre-vote, if the request comes from the leader that this node
 * follows. A late request must not depose that leader's successor.
 */
export function onTimeoutNow(state: RaftState, request: TimeoutNow): void {
  const { role, outbox } = state;
  outbox.send({ ...responseTo(state, request), type: 'timeoutNowResponse' });
  if (role.type !== 'follower' || role.leader?.address !== request.fromAddress) return;
  if (!mayCampaign(state)) return;
  requestVotes(state, `${request.from} hands leadership over`, { leadershipTransfer: true });
}

/**
 * Returns the voter that holds most of the log, and among equals not one with a slow disk. Voters that do not respond come last, because they
 * may hold as much.
 */
function bestTarget(state: RaftState, leadership: Leadership): ServerId | undefined {
  const voters = [...leadership.peers.values()].filter((peer) =>
    isVoter(state.membership.configuration, peer.id),
  );
  const rank = (peer: Progress): number => Number(isResponsive(state, peer));
  const slowness = (peer: Progress): number =>
    Math.floor(diskMs(peer) / state.settings.heartbeatIntervalMs);
  const [best] = voters.sort(
    (one, other) =>
      rank(other) - rank(one) ||
      other.matchIndex - one.matchIndex ||
      slowness(one) - slowness(other),
  );
  return best?.id;
}

function invalid(reason: string): Refusal {
  return { type: 'invalidChange', reason };
}
