import type { Consistency } from '../../client/kv-api.ts';
import type { Part } from './model.ts';
import type { DashboardState } from './state.ts';

/** Resources that each node reports locally, so they stay up to date without a quorum. */
const nodeLocalParts: ReadonlySet<Part> = new Set([
  'cluster',
  'load',
  'events',
  'clients',
  'nodeDetail',
]);

/** Returns the reason that the cluster cannot serve linearizable reads, or undefined if there is no outage. */
export function outageOf({
  connection,
  cluster,
}: DashboardState): 'unreachable' | 'leaderless' | undefined {
  if (connection.type === 'stale') return 'unreachable';
  const known = cluster.failure === undefined ? cluster.latest?.value : undefined;
  const isLeaderless = known && (known.leaderId === undefined || known.quorum.canLose < 0);
  return isLeaderless ? 'leaderless' : undefined;
}

/**
 * Returns the read consistency to use. During an outage it is `stale`, because any surviving node can serve stale
 * reads, whereas linearizable reads would block.
 */
export function consistencyOf(state: DashboardState): Consistency {
  return outageOf(state) === undefined ? 'linearizable' : 'stale';
}

/** The age of data that may be out of date, in milliseconds; undefined for current or missing data. */
export function staleAgeMs(state: DashboardState, part: Part): number | undefined {
  const { connection, nowMs } = state;
  const { latest, failure } = state[part];
  if (latest === undefined) return undefined;
  const isNodeLocal = nodeLocalParts.has(part);
  if (isNodeLocal && connection.type === 'stale') return Math.max(nowMs - connection.sinceMs, 0);
  const isStale =
    latest.isStale || failure?.type === 'failed' || (!isNodeLocal && outageOf(state) !== undefined);
  return isStale ? Math.max(nowMs - latest.atMs, 0) : undefined;
}

/** The time that a part's data describes. Stale TTLs do not count down from it, because they may have been renewed. */
export function readAtMs(state: DashboardState, part: Part): number {
  return state.nowMs - (staleAgeMs(state, part) ?? 0);
}
