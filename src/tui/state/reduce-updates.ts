import { type EventRow, isRoutine } from '../lists/events.ts';
import { coversKey, delimiters, foldersOf, type KeyEntry, type KeysPage } from '../lists/keys.ts';
import type { Freshness, Update } from './actions.ts';
import { entryId, shownEntries, shownPage } from './lists.ts';
import type { ClusterState, LoadBucket, Part, Parts, Resource } from './model.ts';
import { isViewDenied, withDenialNotice } from './permissions.ts';
import { outageOf } from './staleness.ts';
import { type DashboardState, type Disconnection, withList, withUi } from './state.ts';
import { subscriptionsOf } from './subscriptions.ts';

const limits = {
  recordedMs: 15 * 60_000,
  /**
   * Minimum interval between the cluster states saved in the dashboard's history (`recordings`). More frequent updates
   * are displayed but not saved.
   */
  recordingGapMs: 900,
  bucketsMax: 900,
  eventsMax: 1000,
  disconnectionsMax: 100,
  /** Maximum gap between different nodes' reports of the same event. */
  mergeWindowMs: 10_000,
} as const;

/** Applies one update from the data source. */
export function reduceUpdate(state: DashboardState, update: Update): DashboardState {
  const { nowMs } = state;
  switch (update.type) {
    case 'cluster':
      return withWatchesCurrentAt(update.value.heard.statusAtMs, {
        ...state,
        cluster: toResource(update.value, nowMs),
        newest: updateNewest(state.newest, update.value),
        recordings: appendRecording(state.recordings, update.value),
      });
    case 'load':
      return {
        ...state,
        load: toResource(withBuckets(state, update.nodeId, update.buckets), nowMs),
      };
    case 'events': {
      const before = state.events.latest?.value ?? [];
      return { ...state, events: toResource(mergeEvents(before, update.value), nowMs) };
    }
    case 'keys':
      return acceptsPage(state, update.value)
        ? withPage(withRevision(state, update), update.value, update)
        : state;
    case 'folder': {
      const { latest } = state.folder;
      const sameAtMs = latest?.value.prefix === update.value.prefix ? latest.atMs : 0;
      return {
        ...withRevision(state, update),
        folder: toResource(update.value, nowMs, update, sameAtMs),
      };
    }
    case 'failure':
      if (update.failure.type === 'denied') return withDenial(state, update);
      return { ...state, [update.part]: { ...state[update.part], failure: update.failure } };
    case 'connected':
      if (state.connection.type !== 'live') return toConnected(state);
      return isViewDenied(state, 'nodes') ? withWatchesCurrentAt(nowMs, state) : state;
    case 'disconnected':
      return { ...state, connection: toStaleConnection(state, update) };
    default:
      return isFrozenList(state, update.type)
        ? state
        : { ...state, [update.type]: toResource(update.value, nowMs, update) };
  }
}

/**
 * Drops the data that the user may no longer see, and leaves a view that the user may not open. Load and events come
 * from several nodes and are sent only once, and masking must continue, so those are kept.
 */
function withDenial(
  before: DashboardState,
  { part, failure }: Extract<Update, { type: 'failure' }>,
): DashboardState {
  const latest = ['load', 'events', 'secrets'].includes(part) ? before[part].latest : undefined;
  const state = { ...before, [part]: { latest, failure } };
  const { view, watch } = state.ui;
  const next = isViewDenied(state, 'keys') && !isViewDenied(state, 'nodes') ? 'nodes' : 'keys';
  if (!isViewDenied(state, view) || view === next) return state;
  const moved = withUi(state, {
    view: next,
    detail: undefined,
    watch: watch?.isPinned && next === 'keys' ? watch : undefined,
  });
  // The user did not choose the view that the dashboard opens with.
  return view === 'keys' && !before.keys.latest ? moved : withDenialNotice(moved, view);
}

/**
 * Wraps a loaded value with the time at which it was last known to be up to date. If the same data is already on
 * screen, `sameAtMs` is the timestamp of the on-screen copy. It prevents a value reloaded from the cache from appearing
 * older than that copy.
 */
function toResource<Value>(
  value: Value,
  atMs: number,
  { staleSinceMs, revision, wasCurrent }: Freshness = {},
  sameAtMs = 0,
): Resource<Value> {
  if (staleSinceMs === undefined) return { latest: { value, atMs }, failure: undefined };
  const age = wasCurrent
    ? { atMs: Math.max(staleSinceMs, sameAtMs) }
    : { atMs: staleSinceMs, staleRevision: revision };
  return { latest: { value, isStale: true, ...age }, failure: undefined };
}

/**
 * Tracks the highest term, commit index and revision seen. Resets them when the cluster ID changes or a leader has a
 * quorum in a different term, because disaster recovery may have rolled them back.
 */
function updateNewest(
  known: DashboardState['newest'],
  { clusterId, term, commitIndex, revision, leaderId, quorum }: ClusterState,
): DashboardState['newest'] {
  const isOther = clusterId !== '' && known.clusterId !== '' && clusterId !== known.clusterId;
  if (isOther || (leaderId !== undefined && quorum.canLose >= 0 && term !== known.term))
    return { clusterId, term, commitIndex, revision };
  return {
    clusterId: clusterId || known.clusterId,
    term: Math.max(term, known.term),
    commitIndex: Math.max(commitIndex, known.commitIndex),
    revision: Math.max(revision, known.revision),
  };
}

function withRevision(state: DashboardState, { revision = 0 }: Freshness): DashboardState {
  const { newest } = state;
  return revision > newest.revision ? { ...state, newest: { ...newest, revision } } : state;
}

/**
 * Marks watched data as up to date at `atMs`, since a healthy watch with no events means that nothing changed. If an
 * outage follows, the data's age then counts from the outage rather than from the last change.
 */
function withWatchesCurrentAt(atMs: number, state: DashboardState): DashboardState {
  if (outageOf(state) !== undefined || state.ui.position.type === 'frozen') return state;
  const subscribed = subscriptionsOf(state);
  const confirmed = (['keys', 'folder', 'keyDetail', 'changes'] as const).flatMap((part) => {
    const { latest, failure } = state[part];
    const isCurrent = subscribed[part] && latest && !latest.isStale && failure === undefined;
    return isCurrent && latest.atMs < atMs ? [[part, toResource(latest.value, atMs)] as const] : [];
  });
  return { ...state, ...Object.fromEntries(confirmed) };
}

/**
 * Whether to ignore an update to a list because the dashboard is frozen. A list that has no data yet still accepts its
 * first response.
 */
function isFrozenList(state: DashboardState, part: Part): boolean {
  const isList = ['raft', 'changes', 'leases', 'clients', 'quotas'].includes(part);
  return isList && state.ui.position.type === 'frozen' && state[part].latest !== undefined;
}

/** Applies a new page of keys. If the selected key is gone, selects the entry that replaced it. */
function withPage(state: DashboardState, page: KeysPage, freshness: Freshness): DashboardState {
  const sameAtMs = shownPage(state) && state.keys.latest?.atMs;
  const next = { ...state, keys: toResource(page, state.nowMs, freshness, sameAtMs) };
  if (page.entries.length === 0 && (page.earlier || page.more)) {
    // All keys on this page were deleted, but others remain. Jump to the last or first page.
    const anchor = { type: page.earlier ? 'last' : 'first' } as const;
    return withUi(next, { keys: { ...state.ui.keys, anchor } });
  }
  const { keys, lists } = state.ui;
  if (!shownPage(state) && shownPage(next) && isUnlistedFolder(page)) {
    const prefix = foldersOf(page.query.prefix).at(-2) ?? '';
    const above = withUi(state, { keys: { ...keys, prefix } });
    if (lists.keys.selectedId?.startsWith('key')) return above;
    return withList(above, 'keys', { selectedId: `group ${keys.prefix}` });
  }
  const { selectedId } = lists.keys;
  const isSelected = (entry: KeyEntry): boolean => entryId(entry) === selectedId;
  if (selectedId === undefined || page.entries.some(isSelected)) return next;
  const name = selectedId.slice(selectedId.indexOf(' ') + 1);
  const index = Math.min(shownEntries(state).findIndex(isSelected), page.entries.length - 1);
  const replacement = page.entries.find((entry) => coversKey(entry, name)) ?? page.entries[index];
  return replacement ? withList(next, 'keys', { selectedId: entryId(replacement) }) : next;
}

/**
 * Whether jumping to a key such as `user:1` opened a folder (`user:`) that contains only that key. The key tree treats
 * a prefix ending in ":" as a folder only if several keys share it, so the key must be shown in the parent folder
 * instead.
 */
function isUnlistedFolder({ query: { anchor, prefix }, total }: KeysPage): boolean {
  return anchor.type === 'around' && total === 1 && prefix.endsWith(delimiters.softDelimiter);
}

function appendRecording(
  recordings: readonly ClusterState[],
  cluster: ClusterState,
): readonly ClusterState[] {
  const last = recordings.at(-1);
  if (last !== undefined && cluster.atMs - last.atMs < limits.recordingGapMs) return recordings;
  const oldestMs = cluster.atMs - limits.recordedMs;
  return [...recordings.filter(({ atMs }) => atMs >= oldestMs), cluster];
}

/** Appends a node's load buckets, and drops nodes with no data left in the retention window. */
function withBuckets(
  { load }: DashboardState,
  nodeId: string,
  buckets: readonly LoadBucket[],
): Parts['load'] {
  const all = new Map(load.latest?.value);
  const own = [...(all.get(nodeId) ?? [])];
  for (const bucket of buckets) {
    // An earlier second means that the node's clock was set back, or that it is resending its history.
    own.length = own.findLastIndex(({ second }) => second <= bucket.second) + 1;
    if (bucket.second !== own.at(-1)?.second) own.push(bucket);
  }
  const newest = own.at(-1)?.second ?? 0;
  const isKept = ({ second }: LoadBucket): boolean => second > newest - limits.bucketsMax;
  all.set(nodeId, own.filter(isKept));
  return new Map([...all].filter(([, series]) => series.some(isKept)));
}

/**
 * Whether to apply a fetched page of keys. While the dashboard is frozen, only the result of a new query is applied.
 */
function acceptsPage({ ui, keys }: DashboardState, { query }: KeysPage): boolean {
  if (ui.position.type === 'live') return true;
  const shown = keys.latest?.value.query;
  return JSON.stringify(shown) !== JSON.stringify(query);
}

function toConnected(state: DashboardState): DashboardState {
  const { connection, cluster, nowMs } = state;
  const ended =
    connection.type === 'stale' && cluster.latest
      ? [{ fromMs: connection.sinceMs, toMs: nowMs }]
      : [];
  const disconnections = [...state.disconnections, ...ended].slice(-limits.disconnectionsMax);
  return { ...state, connection: { type: 'live' }, disconnections };
}

function toStaleConnection(
  { connection, cluster, nowMs }: DashboardState,
  disconnection: Disconnection,
): DashboardState['connection'] {
  // Measure the disconnection from the last successful response. The cluster state's own timestamp cannot be used,
  // because failed polls also update it.
  const respondedAtMs = cluster.latest?.value.heard.statusAtMs ?? nowMs;
  const sinceMs = connection.type === 'live' ? respondedAtMs : connection.sinceMs;
  return { ...disconnection, type: 'stale', sinceMs };
}

/**
 * Merges both lists, oldest first. Reports of the same event by several nodes become one event. Starts again from the
 * single reports, so that the result does not depend on the order in which the nodes' streams arrive.
 */
export function mergeEvents(
  known: readonly EventRow[],
  added: readonly EventRow[],
): readonly EventRow[] {
  const reports = [...known, ...added].flatMap((event) => event.merged ?? event);
  const rows: EventRow[] = [];
  const latest = new Map<string, number>();
  for (const event of new Map(reports.sort(byTime).map((one) => [one.id, one])).values()) {
    const content = contentOf(event);
    const at = latest.get(content);
    const same = at === undefined ? undefined : rows[at];
    if (
      at !== undefined &&
      same !== undefined &&
      isSame(same, event) &&
      !followsFailure(event, rows.slice(at))
    ) {
      rows[at] = mergeEvent(same, event);
      continue;
    }
    latest.set(content, rows.length);
    rows.push(event);
  }
  // Drop routine notices first, so that a slow disk cannot push out failovers.
  const notices = rows.filter(isRoutine);
  const dropped = new Set(notices.slice(0, Math.max(rows.length - limits.eventsMax, 0)));
  return rows.filter((row) => !dropped.has(row)).slice(-limits.eventsMax);
}

function contentOf({ type, text }: EventRow): string {
  return `${type} ${text}`;
}

function byTime(left: EventRow, right: EventRow): number {
  return left.timeMs - right.timeMs;
}

/** Whether two reports are the same event. Identical reports from one node are separate events. */
function isSame(first: EventRow, second: EventRow): boolean {
  if (Math.abs(second.timeMs - first.timeMs) > limits.mergeWindowMs) return false;
  return !second.seenBy.every((reporter) => first.seenBy.includes(reporter));
}

/**
 * Whether a member-join event comes from a node that earlier reported the same member as failed. If so, the member has
 * recovered, and the event must not be merged with an earlier join.
 */
function followsFailure(
  { type, fields, seenBy: [node = ''] }: EventRow,
  since: readonly EventRow[],
): boolean {
  const isOwn = (one: EventRow): boolean =>
    one.fields?.node === fields?.node && one.seenBy.includes(node);
  return type === 'member-join' && since.some((one) => one.type === 'member-failed' && isOwn(one));
}

function mergeEvent(first: EventRow, second: EventRow): EventRow {
  return {
    ...first,
    merged: [...(first.merged ?? [first]), second],
    seenBy: [...new Set([...first.seenBy, ...second.seenBy])],
    cause: first.cause ?? second.cause,
  };
}
