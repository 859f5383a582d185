import type { GossipState, Timers } from './state.ts';

const limits = {
  /** Maximum interval between calls to `Gossip.tick`. */
  tickIntervalMs: 50,
  /** Replaces `tickIntervalMs` while failure detection has no deadline pending. */
  idleTickIntervalMs: 100,
  /**
   * If two consecutive inputs (ticks or messages) are further apart than this, the process is assumed to have stalled.
   */
  stallMs: 150,
} as const;

/**
 * Advances the clock to an input's timestamp. A gap longer than the tick interval can explain means that this process
 * stalled (garbage collection, SIGSTOP or a suspended machine). Node.js then runs timers before reading pending
 * packets, so the stall must not count against other nodes:
 *
 *  - The deadlines of the current probe and of all suspicions are extended by the stall.
 *  - A stall of a full probe interval abandons the probe, because its ack may have been lost.
 *  - A stall of half a probe timeout or more worsens the local health score (Lifeguard §3).
 *
 * The clock is monotonic: an input with an older timestamp is treated as simultaneous with the latest input.
 */
export function advanceClock(state: GossipState, now: number): void {
  const passedMs = now - state.now;
  if (passedMs > limits.stallMs) discountStall(state, passedMs);
  state.now = Math.max(state.now, now);
}

export function tickIntervalOf({ probing, nodes }: GossipState): number {
  const isIdle = !probing.current && probing.pingsForOthers.size + nodes.suspects().size === 0;
  return isIdle ? limits.idleTickIntervalMs : limits.tickIntervalMs;
}

/** Returns whether a periodic task is due and, if so, schedules its next run. Missed runs are skipped. */
export function isDue(state: GossipState, timer: keyof Timers, intervalMs: number): boolean {
  const at = state.timers[timer];
  if (state.now < at) return false;
  const next = at + intervalMs;
  state.timers[timer] = next > state.now ? next : state.now + intervalMs;
  return true;
}

function discountStall(state: GossipState, stalledMs: number): void {
  const { settings, awareness, nodes, probing } = state;
  if (stalledMs >= settings.probeTimeoutMs / 2) awareness.apply(1);
  for (const { status } of nodes.suspects()) {
    if (status.type === 'suspect') status.suspicion.startedAt += stalledMs;
  }
  const { current } = probing;
  if (current === undefined) return;
  if (stalledMs >= settings.probeIntervalMs) {
    probing.current = undefined;
    return;
  }
  current.endsAt += stalledMs;
  if (current.stage.type === 'direct') current.stage.endsAt += stalledMs;
}
