import { isInGrace } from './clock.ts';
import type { Progress } from './progress.ts';
import { isUnfit, ownRank, type RankedVoter, ranks, rankVoters } from './ranking.ts';
import type { Leadership, RaftState } from './state.ts';
import { beginTransfer } from './transfer.ts';

const limits = {
  /** Election timeouts between two of this node's handovers. An attempt blocks writes even if it fails. */
  retryTimeouts: 10,
  /** Each handover for priority multiplies the wait for the next by this: 30 s, 2 min, 8 min. */
  backoffFactor: 4,
  /** The wait is reset once a leadership has lasted this many times the shortest wait: 10 min. */
  backoffResetFactor: 20,
} as const;

/**
 * Hands the leadership to a strictly better voter (ranking.ts), if this node is drained or diverged or has a lower
 * priority. A new leader first waits for an election timeout, so that it has heard from every voter.
 */
export function tickHandover(state: RaftState, leadership: Leadership): void {
  const { now, settings, handedOverAt } = state;
  if (isInGrace(state) || leadership.transfer !== undefined) return;
  const voters = rankVoters(state, leadership);
  for (const voter of voters) trackHealth(voter, now);
  const stableMs = now - Math.max(leadership.startedAt, handedOverAt);
  if (stableMs >= limits.backoffResetFactor * settings.priorityWaitMs) state.priorityHandovers = 0;
  const isEarly =
    now - leadership.startedAt < settings.electionTimeoutMs ||
    now - handedOverAt < limits.retryTimeouts * settings.electionTimeoutMs;
  const [best] = voters;
  if (best === undefined || isEarly) return;
  if (best.rank > ownRank(state)) {
    const cause = isUnfit(state) ? 'this node has diverged or is stopping' : 'this node is drained';
    handOver(state, leadership, best.peer, cause);
  } else if (isPreferred(state, best)) {
    state.priorityHandovers += 1;
    // Tell the followers now, because any of them may lead after a handover that goes wrong.
    for (const peer of leadership.peers.values()) peer.heartbeatAt = now;
    handOver(state, leadership, best.peer, 'it has a higher leader-priority');
  }
}

function trackHealth({ peer, rank }: RankedVoter, now: number): void {
  peer.healthySince = rank === ranks.healthy ? (peer.healthySince ?? now) : undefined;
}

function isPreferred(state: RaftState, { peer }: RankedVoter): boolean {
  const { now, conditions, settings, handedOverAt, priorityHandovers } = state;
  const { priority, healthySince = now } = peer;
  if (priority <= conditions.priority || state.heldTerm === state.persistence.term) return false;
  const waitMs = settings.priorityWaitMs * limits.backoffFactor ** priorityHandovers;
  return now - Math.max(healthySince, handedOverAt) >= waitMs;
}

function handOver(state: RaftState, leadership: Leadership, { id }: Progress, cause: string): void {
  state.handedOverAt = state.now;
  beginTransfer(state, leadership, id);
  state.outbox.report({ type: 'handingOver', peer: id, cause });
}
