import type { RaftState } from './state.ts';

const limits = {
  /** Without any input for longer than this many heartbeat intervals, the process was paused. */
  pauseHeartbeats: 3,
  /** More gaps than this without a punctual tick between them mean a starved process, not a paused one. */
  consecutivePausesMax: 3,
} as const;

/**
 * Takes the time that each input carries. After a pause (a long garbage collection, SIGSTOP, a
 * suspended virtual machine) timers are due only because this node has not read yet what its peers
 * sent: Node runs timers before it reads sockets. So after a gap between two inputs:
 *
 * - For one heartbeat interval no election timer fires, the quorum check waits, and a known leader
 *   counts as alive. The queued messages are handled in that time.
 * - A leader sends heartbeats at once and answers reads only after a quorum has answered those: a
 *   read round that is older than an election timeout starts again (I21).
 * - The gap does not count as time that the disk or the replication took.
 *
 * A process that is starved of CPU sees a gap before every tick. Its gaps count as ordinary time,
 * or its timers would never fire.
 *
 * Time never goes back: an input with an older time counts as simultaneous with the newest one.
 */
export function advanceClock(state: RaftState, now: number): void {
  const { heartbeatIntervalMs } = state.settings;
  const gapMs = now - state.now;
  if (gapMs > limits.pauseHeartbeats * heartbeatIntervalMs) {
    state.graceUntil = now + heartbeatIntervalMs;
    state.consecutiveGaps += 1;
    if (!isStarved(state)) discountPause(state, gapMs);
  }
  state.now = Math.max(state.now, now);
}

/** Takes the time of a tick. A tick is punctual unless it closely follows a gap. */
export function tickClock(state: RaftState, now: number): void {
  advanceClock(state, now);
  if (state.now >= state.graceUntil) state.consecutiveGaps = 0;
}

export function isInGrace(state: RaftState): boolean {
  return state.now < state.graceUntil && !isStarved(state);
}

function isStarved({ consecutiveGaps }: RaftState): boolean {
  return consecutiveGaps > limits.consecutivePausesMax;
}

/** Stall timers are shifted rather than reset, so that frequent pauses cannot hide a stall. */
function discountPause({ persistence, role }: RaftState, pauseMs: number): void {
  persistence.paused(pauseMs);
  if (role.type !== 'leader') return;
  role.committedAt += pauseMs;
  for (const peer of role.peers.values()) peer.servedAt += pauseMs;
}

/**
 * Returns a new time for the election timer. It is random, so that two nodes rarely campaign at
 * once (§5.2).
 */
export function nextElectionAt(state: RaftState): number {
  return state.now + state.settings.electionTimeoutMs * (1 + state.random());
}
