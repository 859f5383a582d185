import { count } from '../../shared/quantity.ts';
import { type Charset, padTo, printable } from '../../terminal/terminal-text.ts';
import { failureText } from '../header.ts';
import { cellGap, type TableRow } from '../lists/table.ts';
import { firstVisible, type List, listOf, shownPage } from '../state/lists.ts';
import type { Resource } from '../state/model.ts';
import { showsValues } from '../state/selectors.ts';
import { type DashboardState, type ListView, type View, views } from '../state/state.ts';
import { keysQuery } from '../state/subscriptions.ts';
import { type Area, glyphsOf, type Pane } from './panes.ts';
import { type Line, plain, type Span } from './styled-line.ts';

/** The visible rows of a view, below the names of the columns. */
export function listPane(state: DashboardState, view: ListView, area: Area): Pane {
  const list = listOf(state, view);
  return { title: paneTitle(state, view, list), lines: listLines(state, view, list, area) };
}

/** The lines of the pane without its title. */
export function listLines(
  state: DashboardState,
  view: ListView,
  list: List,
  { width, height }: Area,
): readonly Line[] {
  const failure = failureText(resourceOf(state, view), state);
  const below = failure === undefined ? [] : [plain(` ${failure}`, 'bad')];
  const { charset } = state.setup;
  if (list.ids.length === 0) {
    return failure === undefined
      ? [plain(` ${printable(emptyText(state, view, list), charset)}`, 'dim')]
      : below;
  }
  // A low pane needs its lines for rows.
  const hasHeader = height > 3 || view === 'nodes';
  const rows = Math.max(height - Number(hasHeader) - below.length, 1);
  // Beside another view, the watch shows its newest changes.
  const from = view === 'changes' && state.ui.view !== view ? 0 : firstVisible(list, rows);
  const table = list.tableOf({ width: width - 2, from, to: from + rows });
  const selectedId = state.ui.view === view ? list.ids[list.selectedIndex] : undefined;
  return [
    ...(hasHeader ? [plain(` ${table.header.join(cellGap)}`, 'dim')] : []),
    ...table.rows.map((row) =>
      row.id === selectedId ? selectedLine(row, width, charset) : rowLine(row),
    ),
    ...below,
  ];
}

/** The selected row has one style over the whole width. */
function selectedLine({ cells }: TableRow, width: number, charset: Charset): Line {
  const text = `${glyphsOf(charset).selected}${cells.map((cell) => cell.text).join(cellGap)}`;
  return [{ text: padTo(text, width, 'left', charset), inverse: true }];
}

function rowLine({ cells }: TableRow): Line {
  const spans: Span[] = [{ text: ' ' }];
  for (const [at, cell] of cells.entries()) {
    if (at > 0) spans.push({ text: cellGap });
    spans.push(cell);
  }
  return spans;
}

function resourceOf(state: DashboardState, view: ListView): Resource<unknown> {
  if (view === 'nodes' || view === 'raft') return state.cluster;
  return view === 'locks' ? state.leases : state[view];
}

const emptyTexts: Readonly<Record<Exclude<ListView, 'keys'>, string>> = {
  nodes: 'no nodes',
  events: 'nothing has happened',
  raft: 'no leader that knows its followers',
  changes: 'nothing has changed',
  leases: 'no leases that this user may see',
  locks: 'no locks or elections that this user may see',
  sessions: 'no sessions that this user may see',
};

function emptyText(state: DashboardState, view: ListView, { total }: List): string {
  if (view === 'keys') return noKeysText(state);
  if (total > 0) return `nothing matches ${state.ui.lists[view].filter}`;
  return resourceOf(state, view).latest === undefined ? 'waiting for an answer' : emptyTexts[view];
}

function noKeysText(state: DashboardState): string {
  const { prefix, search } = keysQuery(state);
  if (shownPage(state) === undefined) return search === '' ? 'waiting for an answer' : 'searching';
  if (search !== '') return `no key has ${search} in its name`;
  return prefix === '' ? 'no keys; W, then n makes one' : `no keys below ${prefix}`;
}

const names: Readonly<Record<View, string>> = {
  nodes: 'Nodes',
  load: 'Load',
  events: 'Events',
  keys: 'Keys',
  raft: 'Raft',
  changes: 'Changes',
  leases: 'Leases',
  locks: 'Locks',
  sessions: 'Sessions',
};

/** The title: the number and the name of the view, its filter and its order. */
function paneTitle(state: DashboardState, view: ListView, list: List): Line {
  return [...viewName(state, view), ...remarks(state, view, list)];
}

export function viewName({ ui }: DashboardState, view: View): Line {
  const text = `${views.indexOf(view) + 1} ${names[view]}`;
  const isActive = ui.view === view;
  return [{ text, bold: isActive, tone: isActive ? 'leader' : 'normal' }, { text: ' ' }];
}

function remarks(state: DashboardState, view: ListView, { ids, total }: List): Line {
  const { sort, filter } = state.ui.lists[view];
  const { charset } = state.setup;
  const texts = [
    ...ownRemarks(state, view),
    ...(filter === '' || view === 'keys' ? [] : [`/${filter} ${ids.length} of ${total}`]),
    ...(sort === undefined
      ? []
      : [`by ${sort.column}, ${sort.direction === 'up' ? 'rising' : 'falling'}`]),
  ];
  if (texts.length === 0) return [];
  return [{ text: `${printable(texts.join(', '), charset)} `, tone: 'warning' }];
}

function ownRemarks(state: DashboardState, view: ListView): readonly string[] {
  const leases = state.leases.latest?.value;
  const { sessions = [], total = 0 } = state.sessions.latest?.value ?? {};
  switch (view) {
    case 'keys':
      return keysRemarks(state);
    case 'changes':
      return changesRemarks(state);
    case 'leases':
      return leases?.hasMoreLeases ? [`the first ${leases.leases.length}`] : [];
    case 'locks':
      return leases?.hasMoreLocks ? ['not all: there are too many leases to look into'] : [];
    case 'sessions':
      return total > sessions.length ? [`the last ${sessions.length} of ${total}`] : [];
    default:
      return [];
  }
}

function keysRemarks(state: DashboardState): readonly string[] {
  const { prefix, search } = keysQuery(state);
  const { total, more, earlier } = shownPage(state) ?? {};
  const where = search === '' ? prefix : `/${search} in all keys`;
  return [
    ...(where === '' ? [] : [where]),
    ...(total === undefined ? [] : [count(total, search === '' ? 'key' : 'hit')]),
    ...(state.ui.keys.values === 'hidden' ? ['v shows values'] : []),
    ...(state.ui.lists.keys.sort !== undefined && (more || earlier)
      ? ['only this page sorted']
      : []),
  ];
}

function changesRemarks(state: DashboardState): readonly string[] {
  const {
    ui: { watch },
    changes,
  } = state;
  if (watch === undefined) return [];
  const { total = 0, rows = [], forgottenUntil } = changes.latest?.value ?? {};
  return [
    watch.prefix === '' ? 'all keys' : watch.prefix,
    forgottenUntil === undefined ? watch.since : `not known up to revision ${forgottenUntil}`,
    total > rows.length ? `the last ${rows.length} of ${total}` : count(total, 'change'),
    ...(showsValues(state) ? [] : ['v shows values']),
  ];
}
