import type { TimelineEntry } from '../timeline/entry.ts';
import type { Outage } from '../timeline/outages.ts';
import type { ClusterState } from './model.ts';
import type { DashboardState } from './state.ts';

const limits = {
  /** A leader keeps its role for up to this many election timeouts after it has lost its quorum. */
  stepDownTimeouts: 2,
} as const;

/**
 * Returns the timeline entries for outages, and for the dashboard's own disconnections, which prove no outage. An entry
 * has the time at which the period ended, or the displayed time while it lasts.
 */
export function outageEntries(
  state: DashboardState,
  outages: readonly Outage[],
  cluster: ClusterState | undefined,
  atMs: number,
): readonly TimelineEntry[] {
  const { connection, disconnections, stepMs } = state;
  const isLeaderless = cluster && cluster.leaderId === undefined && cluster.quorum.voters > 0;
  const lost =
    connection.type === 'stale' && cluster ? [{ fromMs: connection.sinceMs, toMs: atMs }] : [];
  return [
    ...outages
      .filter(({ toMs }) => toMs !== undefined || isLeaderless)
      .map((one) =>
        outageEntry(
          afterLastLeader(one, state, atMs + stepMs),
          (cluster?.heard.statusAtMs ?? atMs) + stepMs,
          atMs + stepMs,
        ),
      ),
    ...[...disconnections, ...lost]
      .filter(({ fromMs, toMs }) => fromMs < toMs && toMs <= atMs)
      .map(({ fromMs, toMs }) => ({
        id: `disconnection ${fromMs}`,
        timeMs: toMs + stepMs,
        fact: { type: 'disconnected', durationMs: toMs - fromMs } as const,
        events: [],
      })),
  ];
}

/** Shortens an outage that only a minority reported, if the dashboard itself saw a leader after it began. */
function afterLastLeader(
  outage: Outage,
  { recordings, stepMs }: DashboardState,
  atMs: number,
): Outage {
  const { fromMs, toMs = atMs, minority } = outage;
  const seen = recordings.findLast(({ heard: { leaderAtMs = 0 }, electionTimeoutMs }) => {
    const marginMs = limits.stepDownTimeouts * electionTimeoutMs;
    return fromMs + marginMs < leaderAtMs + stepMs && leaderAtMs + stepMs < toMs;
  })?.heard.leaderAtMs;
  return seen && minority.length > 0 ? { ...outage, fromMs: seen + stepMs, minority: [] } : outage;
}

function outageEntry(outage: Outage, heardAtMs: number, atMs: number): TimelineEntry {
  const { fromMs, toMs } = outage;
  const fact = { type: 'outage', outage, durationMs: (toMs ?? heardAtMs) - fromMs } as const;
  return { id: `outage ${fromMs}`, timeMs: toMs ?? atMs, fact, events: [] };
}
