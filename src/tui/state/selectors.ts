import type { EventRow } from '../lists/events.ts';
import type { ClusterState } from './model.ts';
import type { DashboardState } from './state.ts';

/**
 * The shown state of the cluster: the latest or, when frozen, that of the chosen moment. Undefined
 * before the first answer.
 */
export function shownCluster({
  ui,
  cluster,
  recordings,
}: DashboardState): ClusterState | undefined {
  if (ui.position.type === 'live') return cluster.latest?.value;
  const { frozenAtMs } = ui.position;
  return recordings.findLast(({ atMs }) => atMs <= frozenAtMs) ?? recordings[0];
}

/** The shown moment, in Unix milliseconds. */
export function shownAtMs({ ui, nowMs }: DashboardState): number {
  return ui.position.type === 'live' ? nowMs : ui.position.frozenAtMs;
}

/** The newest event comes first. */
export function shownEvents(state: DashboardState): readonly EventRow[] {
  const events = state.events.latest?.value ?? [];
  const { position } = state.ui;
  const known =
    position.type === 'live'
      ? events
      : events.filter(({ timeMs }) => timeMs <= position.frozenAtMs);
  return known.toReversed();
}

/** Whether the cluster answers and has no problem that `mokv doctor` would report. */
export function isHealthy(state: DashboardState): boolean {
  return unhealthyReason(state) === undefined;
}

/** The worst problem, not escaped; undefined when the cluster is healthy. */
export function unhealthyReason(state: DashboardState): string | undefined {
  const { connection } = state;
  if (connection.type === 'stale') return connection.reason;
  if (state.cluster.failure !== undefined) return state.cluster.failure.message;
  const cluster = shownCluster(state);
  return cluster === undefined ? 'nothing has been heard of the cluster' : cluster.alarms[0];
}

/** Why nothing may be changed now; undefined when it may. */
export function refusalOfChanges({ ui }: DashboardState): string | undefined {
  if (ui.writes === 'off') return 'read-only: W allows changes';
  if (ui.position.type === 'frozen') return 'frozen: z shows the present, which changes are about';
  return undefined;
}

/** Whether a key that was opened or is watched shows its value. In production that takes `v`. */
export function showsValues({ ui, setup }: DashboardState): boolean {
  return ui.keys.values === 'shown' || !setup.isProduction;
}
