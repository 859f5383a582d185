import { eventColumns } from '../lists/events.ts';
import { type KeyEntry, type KeysPage, keyColumns, nameOf } from '../lists/keys.ts';
import { leaseColumns, lockColumns, sessionColumns } from '../lists/leases.ts';
import { nodeColumns } from '../lists/nodes.ts';
import { peerColumns } from '../lists/peers.ts';
import { type Column, filterRows, fitTable, sortRows, type Table } from '../lists/table.ts';
import { changeColumns, changeId } from '../lists/watched.ts';
import { timeOfRevisions } from './moments.ts';
import { shownAtMs, shownCluster, shownEvents, showsValues } from './selectors.ts';
import type { DashboardState, ListView } from './state.ts';
import { keysQuery } from './subscriptions.ts';

/** The sorted and filtered rows of a view, and the selected one. */
export interface List {
  readonly ids: readonly string[];
  /** -1 when there are no rows. */
  readonly selectedIndex: number;
  /** Number of rows without the filter. */
  readonly total: number;
  readonly sortColumns: readonly string[];
  /**
   * The first direction when the user sorts by a column: numbers start with the largest, texts with
   * the first.
   */
  readonly directionOf: (column: string) => 'up' | 'down';
  /** Draws the rows from `from` up to but without `to`. */
  readonly tableOf: (window: TableWindow) => Table;
}

interface TableWindow {
  /** Width of a line in terminal cells. */
  readonly width: number;
  readonly from: number;
  readonly to: number;
}

export function listOf(state: DashboardState, view: ListView): List {
  switch (view) {
    case 'nodes': {
      const cluster = shownCluster(state);
      const columns = nodeColumns({
        connectedId: cluster?.connectedId,
        nowMs: shownAtMs(state),
        charset: state.setup.charset,
      });
      return build(state, view, { rows: cluster?.nodes ?? [], columns, idOf: ({ id }) => id });
    }
    case 'events':
      return build(state, view, {
        rows: shownEvents(state),
        columns: eventColumns,
        idOf: ({ id }) => id,
      });
    case 'keys': {
      const columns = keyColumns(keysQuery(state), state.nowMs);
      return build(state, view, { rows: shownEntries(state), columns, idOf: entryId });
    }
    case 'raft': {
      const rows = shownCluster(state)?.peers ?? [];
      return build(state, view, { rows, columns: peerColumns, idOf: ({ id }) => id });
    }
    case 'changes': {
      const rows = state.changes.latest?.value.rows ?? [];
      return build(state, view, {
        rows,
        columns: changeColumns(timeOfRevisions(state), showsValues(state)),
        idOf: changeId,
      });
    }
    case 'leases': {
      const rows = state.leases.latest?.value.leases ?? [];
      return build(state, view, {
        rows,
        columns: leaseColumns(shownAtMs(state)),
        idOf: ({ id }) => `${id}`,
      });
    }
    case 'locks': {
      const rows = state.leases.latest?.value.locks ?? [];
      const columns = lockColumns(shownAtMs(state), showsValues(state));
      return build(state, view, { rows, columns, idOf: ({ key }) => key });
    }
    case 'sessions': {
      const rows = state.sessions.latest?.value.sessions ?? [];
      const idOf = ({ user, client }: (typeof rows)[number]): string => `${user} ${client}`;
      return build(state, view, { rows, columns: sessionColumns, idOf });
    }
  }
}

/** Names alone are not unique: there can be a key "a/" and a group "a/". */
export function entryId(entry: KeyEntry): string {
  return `${entry.type} ${nameOf(entry)}`;
}

/** The selected entry of the keys pane. */
export function selectedEntry(state: DashboardState): KeyEntry | undefined {
  const id = selectedIdOf(state, 'keys');
  return shownEntries(state).find((entry) => entryId(entry) === id);
}

export function selectedIdOf(state: DashboardState, view: ListView): string | undefined {
  const { ids, selectedIndex } = listOf(state, view);
  return ids[selectedIndex];
}

/** Undefined while the page is of another prefix or search than the one on the screen. */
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

/** Index of the first visible row, when the selected row stays in the middle. */
export function firstVisible({ ids, selectedIndex }: List, height: number): number {
  const last = Math.max(ids.length - height, 0);
  return Math.min(Math.max(selectedIndex - Math.floor(height / 2), 0), last);
}

interface Source<Row> {
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  readonly idOf: (row: Row) => string;
}

function build<Row>(
  state: DashboardState,
  view: ListView,
  { rows, columns, idOf }: Source<Row>,
): List {
  const { sort, filter } = state.ui.lists[view];
  // The server has searched the keys.
  const found = view === 'keys' ? rows : filterRows(rows, columns, filter);
  const listed = sortRows(found, columns, sort);
  const ids = listed.map(idOf);
  const named = columns.filter(({ name }) => name !== '');
  return {
    ids,
    selectedIndex: selectedIndexOf(state, view, ids),
    total: rows.length,
    sortColumns: named.map(({ name }) => name),
    directionOf: (column) =>
      columns.find(({ name }) => name === column)?.align === 'right' ? 'down' : 'up',
    tableOf: ({ width, from, to }) =>
      fitTable(columns, {
        rows: listed.slice(from, to),
        idOf,
        width,
        charset: state.setup.charset,
        wide: state.ui.wide,
      }),
  };
}

/**
 * When the selected row is gone, the first row is selected; at the end of all keys, the last one.
 */
function selectedIndexOf({ ui }: DashboardState, view: ListView, ids: readonly string[]): number {
  const { selectedId } = ui.lists[view];
  const index = selectedId === undefined ? -1 : ids.indexOf(selectedId);
  if (index >= 0 || ids.length === 0) return index;
  return view === 'keys' && ui.keys.anchor.type === 'last' ? ids.length - 1 : 0;
}
