import type { GossipState, Timers } from './state.ts';

export const limits = {
  /** How often the owner calls tick, at least. */
  tickIntervalMs: 50,
  /** A longer time between two inputs means that the process stood still. */
  stallMs: 150,
} as const;

/**
 * Every input brings the time. When the time between two inputs is longer than the ticks explain, this process did
 * nothing meanwhile, because of a garbage collection, SIGSTOP or a suspended machine. Node then runs timers before it
 * reads what the others have sent. So that time does not count against other nodes (serf-wire §7.16):
 *
 *  - The running probe and all suspicions go on as if it had not passed.
 *  - After a whole probe interval the probe ends without a result, because its answer may be lost.
 *  - After half a probe timeout or more this node takes itself to be less healthy (Lifeguard §3).
 *
 * Time never goes back: an input with an older time counts as simultaneous with the newest one.
 */
export function advanceClock(state: GossipState, now: number): void {
  const passedMs = now - state.now;
  if (passedMs > limits.stallMs) discountStall(state, passedMs);
  state.now = Math.max(state.now, now);
}

/** Returns whether a periodic rule is due, and sets its next time. Missed times are not made up for. */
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
