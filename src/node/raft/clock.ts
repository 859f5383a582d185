import type { RaftState } from './state.ts';

const limits = {
  /** A gap between inputs of more than this many heartbeat intervals is treated as a process pause. */
  pauseHeartbeats: 3,
  /**
   * Maximum consecutive pauses with no on-time tick between them. Beyond this, the process is considered CPU-starved,
   * and further delays count as normal elapsed time.
   */
  consecutivePausesMax: 3,
} as const;

/**
 * Advances the clock to an input's timestamp. After a pause (a long garbage collection, SIGSTOP, a suspended VM),
 * timers are due only because messages from peers are still unread: Node.js runs timers before it reads sockets. So
 * after a gap between two inputs:
 *
 * - For one heartbeat interval, election timers and the quorum check are suspended and a known leader
 *   is assumed alive. The queued messages are handled during this grace period.
 * - A leader sends heartbeats immediately and serves reads only after a quorum has acknowledged them:
 *   a read round older than an election timeout is restarted (invariant I21 in simulator.md).
 * - The gap does not count toward disk or replication latency.
 *
 * A CPU-starved process sees a gap before every tick. Its gaps count as ordinary time, or its timers would never fire.
 *
 * The clock is monotonic: an input with an older timestamp is treated as simultaneous with the latest input.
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

/**
 * Advances the clock on a timer tick. A tick that is not within the grace period after a process pause counts as on
 * time, and resets the count of consecutive pauses.
 */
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

/**
 * Excludes a process pause from the timers that detect stalled disk writes and replication. The timers are shifted
 * rather than reset, so that frequent pauses cannot hide a real stall.
 */
function discountPause({ persistence, role }: RaftState, pauseMs: number): void {
  persistence.onPaused(pauseMs);
  if (role.type !== 'leader') return;
  role.committedAt += pauseMs;
  for (const peer of role.peers.values()) peer.servedAt += pauseMs;
}

/** Returns a new election deadline, randomized so that two nodes rarely campaign simultaneously (Raft paper §5.2). */
export function nextElectionAt(state: RaftState): number {
  return state.now + state.settings.electionTimeoutMs * (1 + state.random());
}
