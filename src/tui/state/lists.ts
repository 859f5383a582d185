import { changeColumns, changeId } from '../lists/changes.ts';
import { clientColumns } from '../lists/clients.ts';
import { type KeyEntry, type KeysPage, keyColumns, nameOf } from '../lists/keys.ts';
import { leaseColumns, lockColumns } from '../lists/leases.ts';
import { paneColumns } from '../lists/nodes.ts';
import { logColumns, peerColumns } from '../lists/peers.ts';
import {
  type Column,
  filterRows,
  fitTable,
  sortRows,
  type Table,
  withFilterHighlight,
} from '../lists/table.ts';
import { timelineColumns } from '../timeline/entry-text.ts';
import {
  clusterOffsetMs,
  keysQuery,
  maskingOf,
  shownAtMs,
  shownCluster,
  shownTimeline,
  showsValues,
} from './selectors.ts';
import { readAtMs } from './staleness.ts';
import type { DashboardState, ListView } from './state.ts';
import { revisionTimeLookup } from './time-or-revision.ts';

/** A table of this width shows its wide columns without Ctrl-W. */
const limits = { wideCells: 130 } as const;

/** A view's sorted and filtered rows, and its selection. */
export interface List {
  readonly ids: readonly string[];
  /** -1 when there are no rows. */
  readonly selectedIndex: number;
  /** Number of rows without the filter. */
  readonly total: number;
  readonly sortColumns: readonly string[];
  /** A column's initial sort direction: descending for numbers, ascending for text. */
  readonly directionOf: (column: string) => 'up' | 'down';
  /** Renders the rows in the range [from, to). */
  readonly renderTable: (window: TableWindow) => Table;
}

interface TableWindow {
  /** Width of a line in terminal cells. */
  readonly width: number;
  readonly from: number;
  readonly to: number;
}

export function buildList(state: DashboardState, view: ListView): List {
  const cluster = shownCluster(state);
  const nowMs = shownAtMs(state);
  const stepMs = clusterOffsetMs(state);
  const leasesAtMs = Math.min(nowMs, readAtMs(state, 'leases'));
  const { leases, locks } = state.leases.latest?.value ?? {};
  const masking = showsValues(state) ? maskingOf(state) : undefined;
  const clients = state.clients.latest?.value;
  const list = <Row>(
    rows: readonly Row[] | undefined,
    columns: readonly Column<Row>[],
    idOf: (row: Row) => string,
    sum?: Row,
  ): List => {
    const { sort } = state.ui.lists[view];
    // Keys are already filtered by the server.
    const filter = view === 'keys' ? '' : state.ui.lists[view].filter;
    const sorted = sortRows(filterRows(rows ?? [], columns, filter), columns, sort);
    // The sum stays on top, unless a filter would make it the sum of rows that are not shown.
    const listed = sum === undefined || filter !== '' ? sorted : [sum, ...sorted];
    const ids = listed.map(idOf);
    return {
      ...plainList(state, listed, withFilterHighlight(columns, filter, state.setup.charset)),
      ids,
      selectedIndex: selectedIndexOf(state, view, ids),
      total: rows?.length ?? 0,
    };
  };
  switch (view) {
    case 'nodes':
      return list(
        cluster?.nodes,
        paneColumns({ cluster, nowMs, stepMs, charset: state.setup.charset }),
        ({ id }) => id,
      );
    case 'events':
      return list(shownTimeline(state), timelineColumns, ({ id }) => id);
    case 'keys':
      return list(
        withoutHiddenValues(state, shownEntries(state)),
        keyColumnsAt(state, keysQuery(state).prefix),
        entryId,
      );
    case 'raft':
      return list(cluster?.peers, peerColumns, ({ id }) => id);
    case 'changes':
      return list(
        state.changes.latest?.value.rows,
        changeColumns(revisionTimeLookup(state), nowMs + stepMs, masking),
        changeId,
      );
    case 'leases':
      return list(leases, leaseColumns(leasesAtMs), ({ id }) => `${id}`);
    case 'locks':
      return list(locks, lockColumns(leasesAtMs, stepMs, masking), ({ key }) => key);
    case 'clients':
      return list(clients?.rows, clientColumns, ({ id }) => id, clients?.total);
  }
}

/** Builds a list with no selection. Empty optional columns are hidden. */
export function plainList<Row>(
  { setup, ui }: DashboardState,
  rows: readonly Row[],
  columns: readonly Column<Row>[],
): List {
  const hasContent = ({ text, hideOrder }: Column<Row>): boolean =>
    hideOrder === 0 || rows.some((row) => !['', '-'].includes(text(row)));
  return {
    ids: rows.map((_, at) => `${at}`),
    selectedIndex: -1,
    total: rows.length,
    sortColumns: columns.flatMap(({ name }) => name || []),
    directionOf: (column) =>
      columns.find(({ name }) => name === column)?.align === 'right' ? 'down' : 'up',
    renderTable: ({ width, from, to }) =>
      fitTable(columns.filter(hasContent), {
        rows: rows.slice(from, to),
        width,
        charset: setup.charset,
        wide: ui.wide || width >= limits.wideCells,
      }),
  };
}

export function logList(state: DashboardState): List {
  return plainList(state, state.raft.latest?.value.entries.toReversed() ?? [], logColumns);
}

export function folderList(state: DashboardState, prefix: string): List {
  const folder = state.folder.latest?.value;
  return plainList(
    state,
    withoutHiddenValues(state, folder?.prefix === prefix ? folder.entries : []),
    keyColumnsAt(state, prefix),
  );
}

/**
 * Strips values from loaded entries when the user hides values. The next fetch would omit them, but it may not succeed
 * during an outage.
 */
function withoutHiddenValues(
  state: DashboardState,
  entries: readonly KeyEntry[],
): readonly KeyEntry[] {
  if (showsValues(state)) return entries;
  return entries.map((entry) => (entry.type === 'key' ? { ...entry, value: undefined } : entry));
}

export function keysPaneOf({ ui }: DashboardState): 'narrow' | 'wide' {
  return ui.size.columns >= 120 ? 'wide' : 'narrow';
}

function keyColumnsAt(state: DashboardState, prefix: string): readonly Column<KeyEntry>[] {
  return keyColumns(
    { ...keysQuery(state), prefix, quotas: state.quotas.latest?.value },
    readAtMs(state, 'keys'),
    keysPaneOf(state),
    maskingOf(state),
  );
}

/** Returns a unique row ID. It includes the entry type, because a key and a folder can both be named "a/". */
export function entryId(entry: KeyEntry): string {
  return `${entry.type} ${nameOf(entry)}`;
}

/** The selected entry of the keys pane. */
export function selectedEntry(state: DashboardState): KeyEntry | undefined {
  const id = selectedIdOf(state, 'keys');
  return shownEntries(state).find((entry) => entryId(entry) === id);
}

export function selectedIdOf(state: DashboardState, view: ListView): string | undefined {
  const { ids, selectedIndex } = buildList(state, view);
  return ids[selectedIndex];
}

/** Returns the loaded page, or undefined if it is for a different prefix, layout or search than the current one. */
export function shownPage(state: DashboardState): KeysPage | undefined {
  const page = state.keys.latest?.value;
  const { prefix, layout, search } = keysQuery(state);
  const { query } = page ?? {};
  return query?.prefix === prefix && query.layout === layout && query.search === search
    ? page
    : undefined;
}

export function shownEntries(state: DashboardState): readonly KeyEntry[] {
  return shownPage(state)?.entries ?? [];
}

/**
 * Returns the selected row's index. If that row no longer exists, falls back to the first row, or to the last row if
 * the user jumped to the end of the key list. Until the user selects a node, the leader is selected.
 */
function selectedIndexOf(state: DashboardState, view: ListView, ids: readonly string[]): number {
  const { ui } = state;
  const { selectedId = view === 'nodes' ? shownCluster(state)?.leaderId : undefined } =
    ui.lists[view];
  const index = selectedId === undefined ? -1 : ids.indexOf(selectedId);
  if (index >= 0 || ids.length === 0) return index;
  return view === 'keys' && ui.keys.anchor.type === 'last' ? ids.length - 1 : 0;
}
