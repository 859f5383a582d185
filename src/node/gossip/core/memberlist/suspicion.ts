import { type GossipSettings, suspicionTimeout } from '../settings.ts';

/**
 * How long a node is suspected before it counts as dead (Dadgar, Phillips, Currey: "Lifeguard", §3; serf-wire §4.1).
 * The time starts long and gets shorter with each other node that suspects it, so that one slow node alone declares
 * nobody dead.
 */
export interface Suspicion {
  /** It is moved forward by any time in which this process stood still. */
  startedAt: number;
  readonly minMs: number;
  readonly maxMs: number;
  /** With so many confirmations the time is `minMs`. It is 0 in pools that are too small for them. */
  readonly confirmationsMax: number;
  /** The nodes that suspect it. The first one does not count as a confirmation. */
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
    // The suspect node and this one cannot confirm it.
    confirmationsMax: nodes - 2 < wanted ? 0 : wanted,
    suspectedBy: new Set([from]),
  };
}

/** Another node suspects it, too. Returns whether that is a new confirmation, which is to be passed on. */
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

/** The whole time of a suspicion after so many of the `wanted` confirmations (serf-wire §4.1). */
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
