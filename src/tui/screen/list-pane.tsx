import type { ReactNode } from 'react';
import { count, formatTimeOfDay } from '../../shared/quantity.ts';
import { plain } from '../../terminal/styled-text.ts';
import { printable, shortenMiddle, wrapLine } from '../../terminal/terminal-text.ts';
import { failureText } from '../header.ts';
import { searchOf } from '../lists/keys.ts';
import { type List, listOf, logList, shownPage } from '../state/lists.ts';
import type { Resource } from '../state/model.ts';
import { hasViewFocus, keysQuery, shownStory, showsValues } from '../state/selectors.ts';
import { type DashboardState, type ListView, viewTitle } from '../state/state.ts';
import { inside } from './layout.ts';
import { Pane, type PaneProps } from './pane.tsx';
import { Row, Rows } from './row.tsx';
import { Table } from './table.tsx';

/** The rows of a view, or why it has none. */
export function ListPane({
  state,
  area,
  view,
  foot,
}: PaneProps & { readonly view: ListView; readonly foot?: ReactNode }): ReactNode {
  const { ui } = state;
  const list = listOf(state, view);
  const { width, height } = inside(area);
  const failure = failureText(resourceOf(state, view), state);
  const isEmpty = list.ids.length === 0;
  const note = failure ?? (isEmpty ? emptyText(state, view, list) : undefined);
  const notes = note === undefined ? [] : wrapLine(note, width).slice(0, isEmpty ? height : 2);
  const room = height - notes.length;
  const isChosen = ui.view === view;
  const hasFocus = isChosen && ui.detail === undefined && hasViewFocus(state);
  const remarks = [...ownRemarks(state, view, width), ...orderRemarks(state, view, list)];
  const cursor = hasFocus ? 'bar' : isChosen || view === 'keys' ? 'mark' : 'none';
  const isHeaded = hasHeader(view, list, room);
  const isCut = cursor !== 'none' && list.ids.length > room - Number(isHeaded);
  return (
    <Pane
      area={area}
      title={viewTitle(view)}
      remarks={remarks}
      foot={
        foot ||
        (isCut && <Row line={plain(` ${placeText(state, view, list)} `, 'dim')} width={width} />)
      }
      hasFocus={hasFocus}
    >
      {!isEmpty && (
        <Table list={list} width={width} height={room} cursor={cursor} hasHeader={isHeaded} />
      )}
      <Rows lines={notes.map((text) => plain(text, failure ? 'bad' : 'dim'))} width={width} />
    </Pane>
  );
}

/** The last entries of the leader's log, newest first, without their contents. */
export function LogPane({ state, area }: PaneProps): ReactNode {
  const tail = state.raft.latest?.value;
  const failure = failureText(state.cluster, state) ?? failureText(state.raft, state);
  const { width, height } = inside(area);
  return (
    <Pane
      area={area}
      title="Log"
      remarks={tail ? [`of ${tail.nodeId}, from ${tail.firstIndex} on`] : []}
    >
      {failure === undefined ? (
        <Table list={logList(state)} width={width} height={height} cursor="none" hasHeader />
      ) : (
        <Row line={plain(failure, 'bad')} width={width} />
      )}
    </Pane>
  );
}

/** The newest line of the story, for a screen where the events have no room for a whole one. */
export function LastHappening({ state }: { readonly state: DashboardState }): ReactNode {
  const [last] = shownStory(state);
  // The row of the leader says since when it leads.
  if (last === undefined || /^\S+ leads since \S+$/.test(last.text)) return undefined;
  const line = [
    ...plain(last.text.includes(' since ') ? '' : ` ${formatTimeOfDay(last.timeMs)}`, 'dim'),
    ...plain(` ${last.text} `, last.tone),
  ];
  return <Row line={line} width={state.ui.size.columns - 3} />;
}

/** Of many keys only a page is loaded, whose place among them is not known. */
function placeText(state: DashboardState, view: ListView, { ids, selectedIndex }: List): string {
  const page = view === 'keys' ? shownPage(state) : undefined;
  if (page?.earlier)
    return page.more ? 'more above and below' : `${ids.length - selectedIndex - 1} to the end`;
  return `${selectedIndex + 1} of ${page?.more ? 'many' : ids.length}`;
}

/** A low pane needs its lines for rows, and the events need no explaining. */
function hasHeader(view: ListView, { ids }: List, rows: number): boolean {
  if (view === 'nodes') return rows > ids.length;
  return view !== 'events' && rows > (view === 'keys' ? 9 : 4);
}

function resourceOf(state: DashboardState, view: ListView): Resource<unknown> {
  // Only the nodes of the cluster are asked for events.
  if (view === 'nodes' || view === 'raft' || (view === 'events' && !state.cluster.latest))
    return state.cluster;
  return view === 'locks' ? state.leases : state[view];
}

const emptyTexts: Readonly<Record<Exclude<ListView, 'keys'>, string>> = {
  nodes: 'no nodes',
  events: 'nothing has happened',
  raft: 'no followers are known',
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
  if (search === '') return prefix === '' ? 'no keys yet' : `no keys below ${prefix}`;
  const sought = searchOf(search);
  return sought.in === 'values'
    ? `no key has ${sought.text} in its value`
    : `no key has ${search} in its name; /=${search} searches the values`;
}

function orderRemarks(
  { ui }: DashboardState,
  view: ListView,
  list: List,
): readonly (string | false)[] {
  const { sort, filter } = ui.lists[view];
  return [
    filter !== '' && view !== 'keys' && `/${filter} ${list.ids.length} of ${list.total}`,
    sort !== undefined && `by ${sort.column}, ${sort.direction === 'up' ? 'rising' : 'falling'}`,
  ];
}

function ownRemarks(
  state: DashboardState,
  view: ListView,
  width: number,
): readonly (string | false)[] {
  const leases = state.leases.latest?.value;
  const { sessions = [], total = 0 } = state.sessions.latest?.value ?? {};
  switch (view) {
    case 'keys':
      return keysRemarks(state, width);
    case 'changes':
      return changesRemarks(state);
    case 'leases':
      return leases?.hasMoreLeases ? [`the first ${leases.leases.length}`] : [];
    case 'locks':
      return leases?.hasMoreLocks ? ['not all: there are too many leases to look into'] : [];
    case 'sessions':
      return [total > sessions.length && `the last ${sessions.length} of ${total}`];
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
    state.ui.lists.keys.sort !== undefined && (more || earlier) && 'only this page sorted',
  ];
}

function changesRemarks(state: DashboardState): readonly (string | false)[] {
  const { prefix, since = '' } = state.ui.watch ?? {};
  const { total = 0, rows = [], forgottenUntil } = state.changes.latest?.value ?? {};
  return [
    prefix || 'all keys',
    forgottenUntil === undefined ? since : `not known up to revision ${forgottenUntil}`,
    total > rows.length ? `the last ${rows.length} of ${total}` : count(total, 'change'),
    !showsValues(state) && 'v shows values',
  ];
}
