import { count, formatTimeOfDay } from '../../shared/text/quantity.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { printable, shortenMiddle, wrapLine } from '../../terminal/terminal-text.ts';
import { clientsRemarks } from '../lists/clients.ts';
import { parseSearch } from '../lists/keys.ts';
import { buildList, type List, logList, shownPage } from '../state/lists.ts';
import type { Part } from '../state/model.ts';
import {
  hasViewFocus,
  keysQuery,
  shownCluster,
  showsValues,
  wheelScrollOffset,
} from '../state/selectors.ts';
import { type DashboardState, type ListView, viewTitle } from '../state/state.ts';
import { type PaneStatus, paneStatus } from '../state/status-text.ts';
import { type Area, clampScroll, contentArea } from './layout.ts';
import type { ListPaneProps } from './list-pane.tsx';
import { headingWidth } from './pane.tsx';

/** Builds a list pane: the rows around the selection, or a message explaining why the list is empty. */
export function listPaneProps(state: DashboardState, view: ListView, area: Area): ListPaneProps {
  const { ui } = state;
  const list = buildList(state, view);
  const part = partOf(state, view);
  const hasData = (view === 'keys' ? shownPage(state) : state[part].latest) !== undefined;
  const { staleMs, ...status } = paneStatus(state, part, hasData);
  const notes = notesOf(list, area, status, emptyText(state, view, list));
  const { width, height } = contentArea(area);
  const showsHeader = list.ids.length > 0 && hasHeader(view, list, height - notes.length);
  const available = height - notes.length - Number(showsHeader);
  const isChosen = ui.view === view;
  const hasFocus = isChosen && ui.detail === undefined && hasViewFocus(state);
  const cursor = hasFocus ? 'bar' : isChosen || view === 'keys' ? 'mark' : 'none';
  const cursorRow = Math.min(ui.lists[view].cursorRow ?? Math.floor(available / 2), available - 1);
  const scroll =
    cursor === 'none' ? (wheelScrollOffset(state, view) ?? 0) : list.selectedIndex - cursorRow;
  const from = clampScroll(scroll, list.ids.length, available);
  return {
    area,
    title: viewTitle(view),
    remarks: [
      ...viewRemarks(state, view, headingWidth(area, staleMs)),
      ...orderRemarks(state, view, list),
    ],
    staleMs,
    hasFocus,
    table: { list, from, width, height: height - notes.length, cursor, hasHeader: showsHeader },
    notes,
    place:
      cursor !== 'none' && list.ids.length > available
        ? positionText(state, view, list)
        : undefined,
  };
}

/** Builds the log pane: the leader's latest Raft entries, newest first, without payloads. */
export function logPaneProps(state: DashboardState, area: Area): ListPaneProps {
  const tail = state.raft.latest?.value;
  const own = paneStatus(state, 'raft');
  const failure = paneStatus(state, 'cluster').failure ?? own.failure;
  return {
    ...sidePaneProps(state, logList(state), { ...own, id: 'log', area, failure, empty: '' }),
    title: 'Log',
    remarks: tail ? [`${tail.nodeId}, first index ${tail.firstIndex}`, logTimeRemark(state)] : [],
  };
}

interface SidePane extends PaneStatus {
  /** Identifies the pane to the mouse wheel. */
  readonly id: string;
  readonly area: Area;
  /** Shown if the list has no rows. */
  readonly empty: string;
}

/** Builds a list pane without a selection. */
export function sidePaneProps(
  state: DashboardState,
  list: List,
  { id, area, staleMs, empty, ...status }: SidePane,
): Omit<ListPaneProps, 'title'> {
  const notes = notesOf(list, area, status, empty);
  const { width, height: whole } = contentArea(area);
  const height = whole - notes.length;
  const from = clampScroll(wheelScrollOffset(state, id) ?? 0, list.ids.length, height - 1);
  return {
    area,
    staleMs,
    table: { list, from, width, height, cursor: 'none', hasHeader: true },
    notes,
  };
}

/** Shows when the log was read if it contains commits that are newer than the displayed cluster state. */
function logTimeRemark(state: DashboardState): string | false {
  const { value, atMs = 0 } = state.raft.latest ?? {};
  const newest = value?.entries.findLast(({ committed }) => committed)?.index ?? 0;
  return (
    newest > (shownCluster(state)?.commitIndex ?? newest) &&
    `at ${formatTimeOfDay(atMs + state.stepMs)}`
  );
}

/** Returns the error or empty-list message, limited to two lines if there are rows to show. */
function notesOf(
  { ids }: List,
  area: Area,
  { failure, tone = 'bad' }: Omit<PaneStatus, 'staleMs'>,
  empty: string,
): readonly Line[] {
  const { width, height } = contentArea(area);
  if (failure === undefined && ids.length > 0) return [];
  return wrapLine(failure ?? empty, width)
    .slice(0, ids.length === 0 ? height : 2)
    .map((text) => plain(text, failure ? tone : 'dim'));
}

/** Formats the cursor position. Long key lists are paginated, so the absolute position may be unknown. */
function positionText(state: DashboardState, view: ListView, { ids, selectedIndex }: List): string {
  const page = view === 'keys' ? shownPage(state) : undefined;
  if (page?.earlier)
    return page.more ? 'more above and below' : `${ids.length - selectedIndex - 1} more below`;
  return `${selectedIndex + 1} of ${page?.more ? 'many' : ids.length}`;
}

/**
 * Whether to show the table header. It is hidden in short panes to fit more rows, and in the Events view, whose columns
 * are self-explanatory.
 */
function hasHeader(view: ListView, { ids }: List, rows: number): boolean {
  if (view === 'nodes') return rows > ids.length;
  return view !== 'events' && rows > (view === 'keys' ? 9 : 4);
}

function partOf(state: DashboardState, view: ListView): Part {
  // Events and clients cannot be fetched until the nodes are known. Until then, their panes show the cluster poll's
  // loading or error state.
  const awaitsNodes = (view === 'events' || view === 'clients') && !state.cluster.latest;
  if (view === 'nodes' || view === 'raft' || awaitsNodes) return 'cluster';
  return view === 'locks' ? 'leases' : view;
}

const emptyTexts: Readonly<Record<Exclude<ListView, 'keys'>, string>> = {
  nodes: 'no nodes',
  events: 'no events',
  raft: 'no known followers',
  changes: 'no changes',
  leases: 'no leases visible to this user',
  locks: 'no locks or elections visible to this user',
  clients: 'no clients',
};

function emptyText(state: DashboardState, view: ListView, { total }: List): string {
  if (view === 'keys') return noKeysText(state);
  if (total > 0) return `nothing matches ${state.ui.lists[view].filter}`;
  return state[partOf(state, view)].latest === undefined ? 'loading' : emptyTexts[view];
}

function noKeysText(state: DashboardState): string {
  const { prefix, search } = keysQuery(state);
  if (shownPage(state) === undefined) return search === '' ? 'loading' : 'searching';
  if (search === '') return prefix === '' ? 'no keys yet' : `no keys under ${prefix}`;
  const sought = parseSearch(search);
  return sought.in === 'values'
    ? `no values contain ${sought.text}`
    : `no keys match ${search}; use /=${search} to search values`;
}

function orderRemarks(
  { ui }: DashboardState,
  view: ListView,
  list: List,
): readonly (string | false)[] {
  const { sort, filter } = ui.lists[view];
  return [
    filter !== '' && view !== 'keys' && `/${filter} ${list.ids.length} of ${list.total}`,
    sort !== undefined && `by ${sort.column}, ${sort.direction === 'up' ? 'asc' : 'desc'}`,
  ];
}

function viewRemarks(
  state: DashboardState,
  view: ListView,
  width: number,
): readonly (string | false)[] {
  const leases = state.leases.latest?.value;
  const clients = state.clients.latest?.value;
  switch (view) {
    case 'keys':
      return keysRemarks(state, width);
    case 'changes':
      return changesRemarks(state);
    case 'leases':
      return leases?.hasMoreLeases ? [`first ${leases.leases.length}`] : [];
    case 'locks':
      return leases?.hasMoreLocks ? ['incomplete: too many leases or waiters'] : [];
    case 'clients':
      return clients ? [...clientsRemarks(clients), clients.isMeasuring && 'measuring'] : [];
    default:
      return [];
  }
}

function keysRemarks(state: DashboardState, width: number): readonly (string | false)[] {
  const { prefix, search } = keysQuery(state);
  const { total, more = false, earlier = false } = shownPage(state) ?? {};
  const { charset } = state.setup;
  return [
    shortenMiddle(printable(search === '' ? prefix : `/${search}`, charset), width - 12, charset),
    total !== undefined && count(total, search === '' ? 'key' : 'hit'),
    state.ui.lists.keys.sort !== undefined && (more || earlier) && 'sorted within page',
  ];
}

function changesRemarks(state: DashboardState): readonly (string | false)[] {
  const { prefix, since = '' } = state.ui.watch ?? {};
  const { total = 0, rows = [], compactedUntil } = state.changes.latest?.value ?? {};
  return [
    prefix || 'all keys',
    compactedUntil === undefined ? since : `compacted up to revision ${compactedUntil}`,
    total > rows.length ? `last ${rows.length} of ${total}` : count(total, 'change'),
    !showsValues(state) && 'v shows values',
  ];
}
