import { mayBeInexact } from '../../shared/keys/byte-string.ts';
import { foldersOf, type KeysAnchor, nameOf } from '../lists/keys.ts';
import type { Movement, Reducers } from './actions.ts';
import { buildList, shownEntries } from './lists.ts';
import { type DashboardState, type ListView, withList, withNotice, withUi } from './state.ts';

/** Reducers for row selection, sorting and key navigation. */
export const listReducers = {
  selectionMoved: (
    state,
    { view = state.ui.view === 'load' ? undefined : state.ui.view, ...movement },
  ) => (view === undefined ? state : moveSelection(state, view, movement)),
  rowClicked: (state, { view, id, cursorRow }) =>
    withList(state, view, { selectedId: id, cursorRow }),
  sorted: (state, action) => withSort(state, action.view, action.column),
  sortReversed: (state) =>
    state.ui.view === 'load' ? state : withReversedSort(state, state.ui.view),
  keyShown: (state, action) => withKeyShown(state, action.key),
  prefixEntered: (state, action) => withPrefix(state, action.prefix, { type: 'first' }, undefined),
  prefixLeft: (state) => withParentPrefix(state),
  keysLayoutToggled: (state) => {
    const layout = state.ui.keys.layout === 'tree' ? 'flat' : 'tree';
    return withUi(state, { keys: { ...state.ui.keys, layout, anchor: { type: 'first' } } });
  },
  valuesToggled: (state) => {
    const values = state.ui.keys.values === 'hidden' ? 'shown' : 'hidden';
    return withUi(state, { keys: { ...state.ui.keys, values }, revealsSecrets: false });
  },
  secretsRevealed: (state, { isRevealed }) =>
    withUi(state, { keys: { ...state.ui.keys, values: 'shown' }, revealsSecrets: isRevealed }),
} satisfies Partial<Reducers>;

/** Moves to the parent folder and selects the folder just left. Does nothing at the root. */
export function withParentPrefix(state: DashboardState): DashboardState {
  const { prefix } = state.ui.keys;
  if (prefix === '') return state;
  const parent = foldersOf(prefix.slice(0, -1)).at(-1) ?? '';
  return withPrefix(state, parent, { type: 'around', key: prefix }, `group ${prefix}`);
}

function withPrefix(
  state: DashboardState,
  prefix: string,
  anchor: KeysAnchor,
  selectedId: string | undefined,
): DashboardState {
  const keys = { ...state.ui.keys, prefix, anchor };
  return withList(withUi(state, { keys }), 'keys', { selectedId, filter: '' });
}

function withKeyShown(state: DashboardState, key: string): DashboardState {
  const { keys } = state.ui;
  const parent = foldersOf(key).at(-1) ?? '';
  const prefix = keys.layout === 'flat' && key.startsWith(keys.prefix) ? keys.prefix : parent;
  const shown = withUi(state, {
    view: 'keys',
    detail: undefined,
    keys: { ...keys, prefix, anchor: { type: 'around', key } },
  });
  return withList(shown, 'keys', { selectedId: `key ${key}`, filter: '' });
}

function moveSelection(
  state: DashboardState,
  view: ListView,
  { to, page }: { readonly to: Movement; readonly page: number },
): DashboardState {
  const { ids, selectedIndex } = buildList(state, view);
  if (view === 'keys' && (to === 'first' || to === 'last')) {
    const keys = { ...state.ui.keys, anchor: { type: to } };
    const selectedId = shownEnd(state, to);
    return withList(withUi(state, { keys }), view, { selectedId });
  }
  const index = movedIndex(selectedIndex, ids.length, { to, page });
  const cursorRow = towardMiddle(state.ui.lists[view].cursorRow, index - selectedIndex, page);
  const next = withList(state, view, { selectedId: ids[index], cursorRow });
  return view === 'keys' ? withAnchorFor(next, { index, to, page }) : next;
}

/**
 * Returns the cursor's screen row after moving the selection `by` rows. The cursor is normally centered, but a click
 * can place it on any row. An off-center cursor only moves toward the center: moving the selection the other way
 * scrolls the list instead.
 */
function towardMiddle(row: number | undefined, by: number, page: number): number | undefined {
  if (row === undefined) return undefined;
  const middle = Math.floor(page / 2);
  return Math.min(Math.max(row + by, Math.min(row, middle)), Math.max(row, middle));
}

/** Returns the first or last key's row ID, or undefined if its page is not loaded yet. */
function shownEnd(state: DashboardState, to: 'first' | 'last'): string | undefined {
  const page = state.keys.latest?.value;
  const isThere = to === 'first' ? page?.earlier === false : page?.more === false;
  return isThere ? buildList(state, 'keys').ids.at(to === 'first' ? 0 : -1) : undefined;
}

export function movedIndex(
  from: number,
  length: number,
  { to, page }: { readonly to: Movement; readonly page: number },
): number {
  const steps: Readonly<Record<Movement, number>> = {
    up: -1,
    down: 1,
    pageUp: -page,
    pageDown: page,
    first: -length,
    last: length,
  };
  return Math.min(Math.max(from + steps[to], 0), length - 1);
}

/**
 * Requests the next or previous page of keys when the selection nears either end of the loaded page. The two pages
 * overlap by half.
 */
function withAnchorFor(
  state: DashboardState,
  { index, to, page }: { readonly index: number; readonly to: Movement; readonly page: number },
): DashboardState {
  const loaded = state.keys.latest?.value;
  const entries = shownEntries(state);
  if (loaded === undefined || entries.length === 0) return state;
  const isDown = to === 'down' || to === 'pageDown';
  const near = Math.ceil(page / 2);
  let anchor: KeysAnchor | undefined;
  if (isDown && loaded.more && index >= entries.length - near) {
    const key = anchorNear(entries.map(nameOf), Math.max(entries.length - page, 0));
    anchor = { type: 'from', key };
  }
  if (!isDown && loaded.earlier && index < near) {
    const key = anchorNear(entries.map(nameOf).reverse(), Math.max(entries.length - 1 - page, 0));
    anchor = { type: 'before', key };
  }
  return anchor === undefined ? state : withUi(state, { keys: { ...state.ui.keys, anchor } });
}

/**
 * Picks the key from which to fetch the next page: the name at `index` or, if that is not valid UTF-8 and cannot be
 * sent to the server, a nearby valid name.
 */
function anchorNear(names: readonly string[], index: number): string {
  const candidates = [
    ...names.slice(Math.min(index, 1), index + 1).reverse(),
    ...names.slice(index),
  ];
  return candidates.find((name) => !mayBeInexact(name)) ?? names[index] ?? '';
}

function withSort(
  state: DashboardState,
  view: ListView,
  column: string | undefined,
): DashboardState {
  const sort =
    column === undefined
      ? undefined
      : { column, direction: buildList(state, view).directionOf(column) };
  return withUi(withList(state, view, { sort }), { dialog: undefined });
}

function withReversedSort(state: DashboardState, view: ListView): DashboardState {
  const { sort } = state.ui.lists[view];
  if (sort === undefined) return withNotice(state, 'info', 'press s to choose a sort column first');
  const direction = sort.direction === 'up' ? 'down' : 'up';
  return withList(state, view, { sort: { ...sort, direction } });
}
