import { Secrets } from '../../shared/guards/secrets.ts';
import type { EventRow } from '../lists/events.ts';
import { type KeysQuery, parseSearch } from '../lists/keys.ts';
import type { Condition } from '../lists/nodes.ts';
import type { Masking } from '../lists/sealed.ts';
import type { TimelineEntry } from '../timeline/entry.ts';
import { buildTimeline } from '../timeline/timeline.ts';
import type { ClusterState, KeyVersion } from './model.ts';
import { outageEntries } from './outage-entries.ts';
import type { DashboardState, OpenChange } from './state.ts';

const limits = { rowsMin: 10, rowsMax: 200 } as const;

/**
 * Returns the cluster state to display: the latest, or the selected recording when frozen. Undefined before the first
 * response.
 */
export function shownCluster({
  ui,
  cluster,
  recordings,
}: DashboardState): ClusterState | undefined {
  if (ui.position.type === 'live' || !cluster.latest) return cluster.latest?.value;
  const { frozenAtMs } = ui.position;
  return recordings.findLast(({ atMs }) => atMs <= frozenAtMs) ?? recordings[0];
}

/** The displayed point in time, by `steadyTimeMs`. */
export function shownAtMs({ ui, nowMs }: DashboardState): number {
  return ui.position.type === 'live' ? nowMs : ui.position.frozenAtMs;
}

/** What to add to a time by `steadyTimeMs` before comparing it with a node's timestamp. */
export function clusterOffsetMs({ cluster, stepMs }: DashboardState): number {
  return cluster.latest?.value.clockOffsetMs ?? stepMs;
}

/** Returns the events to display, newest first. */
export function shownEvents(state: DashboardState): readonly EventRow[] {
  const events = state.events.latest?.value ?? [];
  const { position } = state.ui;
  const known =
    position.type === 'live'
      ? events
      : events.filter(({ timeMs }) => timeMs <= position.frozenAtMs + clusterOffsetMs(state));
  return known.toReversed();
}

/** Whether the cluster is reachable and has no problems that `mokv doctor` would report. */
export function isHealthy(state: DashboardState): boolean {
  return unhealthyReason(state) === undefined;
}

/** Returns the most severe problem as unescaped text, or undefined if the cluster is healthy. */
export function unhealthyReason(state: DashboardState): string | undefined {
  const { connection } = state;
  if (connection.type === 'stale') return connection.reason;
  if (state.cluster.failure !== undefined) return state.cluster.failure.message;
  const cluster = shownCluster(state);
  return cluster === undefined ? 'no response from the cluster' : cluster.alarms[0];
}

/** Returns the condition of a node that responds but refuses this user, if no other node serves the dashboard. */
export function refusalOf({
  connection,
  cluster,
}: DashboardState): Extract<Condition, { type: 'refusing' }> | undefined {
  const nodes = connection.type === 'stale' ? cluster.latest?.value.nodes : undefined;
  return nodes?.map(({ condition }) => condition).find((one) => one.type === 'refusing');
}

const timelines = new WeakMap<object, ReturnType<typeof buildTimeline>>();

/** Returns the timeline, newest entry first. The events are replayed only when they or the displayed time change. */
export function shownTimeline(state: DashboardState): readonly TimelineEntry[] {
  const source = state.ui.position.type === 'live' ? state.events : state.ui.position;
  const cluster = shownCluster(state);
  const voters =
    cluster?.nodes
      .filter(({ raft }) => raft === 'leader' || raft === 'voter')
      .map(({ id }) => id) ?? [];
  const timeline = timelines.getOrInsertComputed(source, () =>
    buildTimeline(shownEvents(state), voters),
  );
  const periods = outageEntries(
    { ...state, stepMs: clusterOffsetMs(state) },
    timeline.outages,
    cluster,
    shownAtMs(state),
  );
  const codes = state.connection.type === 'live' ? cluster?.findings.map(({ code }) => code) : [];
  const entries = timeline.entries.map((entry) => withoutRepeatedFinding(entry, codes ?? []));
  return [...periods, ...entries].sort((a, b) => b.timeMs - a.timeMs);
}

/** Shortens an alarm to its name while a finding explains it. */
function withoutRepeatedFinding(entry: TimelineEntry, codes: readonly string[]): TimelineEntry {
  const [event] = entry.events;
  const code = event?.code === 'alarm-raised' ? event.kind : event?.code;
  return event?.type === 'alarm' && code && codes.includes(code)
    ? { ...entry, fact: { type: 'explained', event, code } }
    : entry;
}

export const readOnlyMessage = 'read-only: restart mokv top without --read-only to make changes';

/** Returns why write shortcuts are currently blocked, or undefined if they are allowed. */
export function changesBlockedReason({ ui }: DashboardState): string | undefined {
  if (ui.writes === 'forbidden') return readOnlyMessage;
  if (ui.writes === 'off') return 'press W to enable write shortcuts';
  if (ui.console.activity !== 'idle') return 'a command is running: press Ctrl-C to stop it';
  if (ui.position.type === 'frozen') return 'frozen: press z to resume before making changes';
  return undefined;
}

/**
 * Returns why console commands cannot write, or undefined if they can. In production, the user must first enable writes
 * by pressing `W`.
 */
export function readOnlyReason({ ui, setup }: DashboardState): string | undefined {
  if (ui.writes === 'forbidden') return readOnlyMessage;
  return ui.writes === 'off' && setup.isProduction
    ? 'production: press Esc, then W to allow writes'
    : undefined;
}

/**
 * Returns the action that Ctrl-C would perform. It cancels the innermost activity, and quits only if there is nothing
 * to cancel.
 */
export function interruptVerb({
  ui: { dialog, prompt, console, watch },
}: DashboardState): 'cancel' | 'stop' | 'clear' | 'unwatch' | 'quit' {
  if (dialog !== undefined || (prompt !== undefined && prompt.purpose.type !== 'command'))
    return 'cancel';
  if (console.activity !== 'idle') return 'stop';
  if (prompt?.text) return 'clear';
  return watch?.isPinned ? 'unwatch' : 'quit';
}

/** Whether the user has selected a node. Until the user moves it, the Nodes view's cursor follows the leader. */
export function hasChosenNode({ ui: { view, detail, lists } }: DashboardState): boolean {
  const { selectedId, filter } = lists.nodes;
  return view === 'raft' || (view === 'nodes' && Boolean(detail ?? selectedId ?? filter));
}

export function showsValues({ ui }: DashboardState): boolean {
  return ui.keys.values === 'shown';
}

const everyKey = new Secrets(() => true);

/** Every value is a secret until a node has answered the request for the guards, because keys may arrive first. */
export function secretsOf({ secrets }: DashboardState): Secrets {
  return secrets.latest?.value ?? everyKey;
}

export function maskingOf(state: DashboardState): Masking {
  const secrets = state.ui.revealsSecrets ? Secrets.revealed : secretsOf(state);
  return { secrets, charset: state.setup.charset };
}

export function hasConsoleFocus({ ui }: DashboardState): boolean {
  return ui.dialog === undefined && ui.prompt?.purpose.type === 'command';
}

export function hasViewFocus({ ui }: DashboardState): boolean {
  return ui.dialog === undefined && ui.prompt?.purpose.type !== 'command';
}

/** Builds the keys pane's query. A search covers all keys, regardless of the current folder. */
export function keysQuery({ ui: { keys, lists, size } }: DashboardState): KeysQuery {
  const rows = Math.min(Math.max(size.rows, limits.rowsMin), limits.rowsMax);
  const search = lists.keys.filter;
  const scope = search === '' ? keys : ({ prefix: '', layout: 'flat' } as const);
  const { anchor, values } = keys;
  return { prefix: scope.prefix, layout: scope.layout, search, anchor, rows, values };
}

/** Returns the text of the active value search, or an empty string if there is none. */
export function valueSearchText({ ui }: DashboardState): string {
  const search = parseSearch(ui.lists.keys.filter);
  return ui.view === 'keys' && search.in === 'values' ? search.text : '';
}

/** Returns a pane's mouse wheel scroll offset, or undefined if it has not been scrolled. */
export function wheelScrollOffset(
  { ui: { peek } }: DashboardState,
  id: string,
): number | undefined {
  return peek?.id === id ? peek.scroll : undefined;
}

/** Returns the change whose diff is open. */
export function openChange({ ui: { detail } }: DashboardState): OpenChange | undefined {
  return detail?.type === 'key' ? detail.change : undefined;
}

/** Returns the latest known revision of a change's key. */
export function lastRevision({ keyDetail }: DashboardState, { revision }: OpenChange): number {
  return Math.max(keyDetail.latest?.value.history[0]?.revision ?? 0, revision);
}

/** Returns the open key's versions, newest first. Empty if only the current version is known. */
export function listedVersions({ ui, keyDetail }: DashboardState): readonly KeyVersion[] {
  const known = keyDetail.latest?.value;
  const isOpen = ui.detail?.type === 'key' && known?.key === ui.detail.key && !ui.detail.change;
  return isOpen && known.history.length > 1 ? known.history : [];
}
