import { type GossipSettings, suspicionTimeout } from '../settings.ts';

/**
 * Tracks how long a node stays suspect before it is declared dead (Dadgar, Phillips, Currey: "Lifeguard", §3; serf-wire
 * §4.1). The timeout starts long and shrinks with each independent confirmation, so that a single slow node does not
 * declare healthy peers dead.
 */
export interface Suspicion {
  /**
   * When the suspicion started. Moved forward after this process stalls, so that the stall does not count toward the
   * timeout.
   */
  startedAt: number;
  readonly minMs: number;
  readonly maxMs: number;
  /** The number of confirmations that reduces the timeout to `minMs`, or 0 if the pool is too small to provide them. */
  readonly confirmationsMax: number;
  /** The nodes that reported the suspicion. The first does not count as a confirmation. */
  readonly suspectedBy: Set<string>;
}

export interface SuspicionStart {
  readonly settings: GossipSettings;
  readonly nodes: number;
  readonly from: string;
  readonly now: number;
}

export function startSuspicion({ settings, nodes, from, now }: SuspicionStart): Suspicion {
  const { suspicionMult, suspicionMaxTimeoutMult, probeIntervalMs } = settings;
  const wanted = suspicionMult - 2;
  const minMs = suspicionTimeout(suspicionMult, nodes, probeIntervalMs);
  return {
    startedAt: now,
    minMs,
    maxMs: minMs * suspicionMaxTimeoutMult,
    // Subtract 2 because neither the suspect nor this node can confirm the suspicion.
    confirmationsMax: nodes - 2 < wanted ? 0 : wanted,
    suspectedBy: new Set([from]),
  };
}

/** Records a confirmation. Returns true if it is new and should be rebroadcast. */
export function confirm(suspicion: Suspicion, from: string): boolean {
  const { suspectedBy, confirmationsMax } = suspicion;
  if (confirmationsOf(suspicion) >= confirmationsMax || suspectedBy.has(from)) return false;
  suspectedBy.add(from);
  return true;
}

export function expiresAt(suspicion: Suspicion): number {
  const { startedAt, minMs, maxMs, confirmationsMax } = suspicion;
  if (confirmationsMax < 1) return startedAt + minMs;
  const span = { minMs, maxMs };
  return startedAt + suspicionSpan(confirmationsOf(suspicion), confirmationsMax, span);
}

/** Returns the total suspicion timeout, given `confirmations` out of `wanted` (serf-wire §4.1). */
export function suspicionSpan(
  confirmations: number,
  wanted: number,
  { minMs, maxMs }: { readonly minMs: number; readonly maxMs: number },
): number {
  const fraction = Math.log(confirmations + 1) / Math.log(wanted + 1);
  return Math.max(minMs, Math.floor(maxMs - fraction * (maxMs - minMs)));
}

function confirmationsOf({ suspectedBy }: Suspicion): number {
  return suspectedBy.size - 1;
}
