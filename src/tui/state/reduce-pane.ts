import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import { valueFormats } from '../../terminal/value-preview.ts';
import type { Reducers, UiAction } from './actions.ts';
import { isViewDenied, withDenialNotice } from './permissions.ts';
import { updateConfirmation } from './reduce-dialog.ts';
import { movedIndex, withParentPrefix } from './reduce-list.ts';
import { withFilter, withoutPrompt, withSearch } from './reduce-prompt.ts';
import { openChange, readOnlyMessage, shownCluster, valueSearchText } from './selectors.ts';
import {
  type DashboardState,
  type Detail,
  emptyResource,
  type View,
  views,
  withNotice,
  withUi,
} from './state.ts';
import { resolveStart, type TimeOrRevision } from './time-or-revision.ts';

/**
 * By default, the Changes view starts 14 minutes ago, because times can be mapped to revisions only for the last 15
 * minutes.
 */
const defaultChangesStart: TimeOrRevision = { type: 'ago', ms: 14 * 60_000 };

/** The possible poll intervals in milliseconds. */
const intervalsMs = [500, 1000, 2000, 5000, 10_000, 30_000, 60_000] as const;

/** Reducers for the active pane, the displayed time and the scroll position. */
export const paneReducers = {
  resized: (state, action) =>
    withUi(state, { size: { columns: action.columns, rows: action.rows } }),
  viewChosen: (state, action) => withView(state, action.view),
  viewStepped: (state, action) => {
    const usable = views.filter((one) => one === state.ui.view || !isViewDenied(state, one));
    const index = (usable.indexOf(state.ui.view) + action.by) % usable.length;
    return withView(state, usable.at(index) ?? state.ui.view);
  },
  intervalChanged: (state, action) =>
    withUi(state, { intervalMs: nextInterval(state.ui.intervalMs, action.by) }),
  writesToggled: (state) => {
    if (state.ui.writes === 'forbidden') return withNotice(state, 'warning', readOnlyMessage);
    return withUi(state, { writes: state.ui.writes === 'off' ? 'on' : 'off', notice: undefined });
  },
  freezeToggled: (state) =>
    state.ui.position.type === 'frozen'
      ? withUi(state, { position: { type: 'live' } })
      : freeze(state, 0),
  stepped: (state, action) => freeze(state, action.by),
  loadNodeStepped: (state) => withUi(state, { loadNodeId: nextLoadNode(state) }),
  wideToggled: (state) => withUi(state, { wide: !state.ui.wide }),
  zoomToggled: (state) => withUi(state, { isZoomed: !state.ui.isZoomed }),
  mouseToggled: (state) =>
    state.ui.mouse === 'on'
      ? withNotice(
          withUi(state, { mouse: 'off' }),
          'info',
          'mouse off: drag to select text, M turns it on',
        )
      : withNotice(withUi(state, { mouse: 'on' }), 'info', 'mouse on'),
  peeked: (state, { id, scroll }) => withUi(state, { peek: { id, scroll } }),
  matchStepped: (state, { by }) => {
    const { detail } = state.ui;
    if (detail?.search === undefined) return state;
    const search = { ...detail.search, index: detail.search.index + by, isFollowed: true };
    return withUi(state, { detail: { ...detail, search } });
  },
  detailOpened: (state, action) => openDetail(state, action.detail),
  versionSelected: (state, { selected, scroll }) => {
    const { detail } = state.ui;
    return detail?.type === 'key'
      ? withUi(state, { detail: { ...withScroll(detail, scroll), selected } })
      : state;
  },
  formatStepped: (state) => withNextFormat(state),
  scrolled: (state, action) => applyScroll(state, action),
  watchPinned: (state, action) => withPinnedWatch(state, action.prefix),
  watchEnded: (state) => withoutPin(state),
  changesShown: (state, action) => withChanges(state, action.prefix, action.since),
  noticed: (state, { notice }) => withNotice(state, notice.severity, notice.text, notice.armsQuit),
  quitDisarmed: (state) =>
    state.ui.notice?.armsQuit ? withUi(state, { notice: undefined }) : state,
  dismissed: dismiss,
} satisfies Partial<Reducers>;

/** Esc closes one thing at a time, starting with the topmost. */
function dismiss(state: DashboardState): DashboardState {
  const { prompt, dialog, detail, view, lists, position } = state.ui;

  if (dialog !== undefined) return withUi(state, { dialog: undefined });
  if (prompt !== undefined) return withoutPrompt(state, prompt);
  if (detail?.search && detail.search.text !== valueSearchText(state)) return withSearch(state, '');
  if (detail !== undefined) return withUi(state, { detail: openChange(state)?.back });
  if (view !== 'load' && lists[view].filter !== '') return withFilter(state, '');
  if (view === 'keys' && state.ui.keys.prefix !== '') return withParentPrefix(state);
  if (state.ui.isZoomed) return withUi(state, { isZoomed: false });
  return position.type === 'frozen' ? withUi(state, { position: { type: 'live' } }) : state;
}

/** Switches views. Leaving the Changes view closes its watch unless the watch is pinned. */
function withView(state: DashboardState, view: View): DashboardState {
  if (view !== state.ui.view && isViewDenied(state, view)) return withDenialNotice(state, view);
  const { watch } = state.ui;
  const isKept = watch?.isPinned || view === state.ui.view;
  const chosen = withUi(state, {
    view,
    detail: undefined,
    notice: undefined,
    peek: undefined,
    watch: isKept ? watch : undefined,
  });
  return view === 'changes' && !isKept ? withChanges(chosen, '', defaultChangesStart) : chosen;
}

function withChanges(state: DashboardState, prefix: string, since: TimeOrRevision): DashboardState {
  if (isViewDenied(state, 'changes')) return withDenialNotice(state, 'changes');
  const isPinned = state.ui.watch?.isPinned ?? false;
  const watch = { prefix, ...resolveStart(state, since), isPinned };
  return withUi(
    { ...state, changes: emptyResource },
    { view: 'changes', detail: undefined, watch },
  );
}

function withPinnedWatch(state: DashboardState, prefix: string): DashboardState {
  const since = `since ${formatTimeOfDay(state.nowMs + state.stepMs)}`;
  const watch = { prefix, fromRevision: undefined, since, isPinned: true };
  return withUi({ ...state, changes: emptyResource }, { watch });
}

/** Unpins the watch. It keeps running only if the Changes view is open. */
function withoutPin(state: DashboardState): DashboardState {
  const { view, watch } = state.ui;
  return withUi(state, {
    watch: view === 'changes' && watch ? { ...watch, isPinned: false } : undefined,
  });
}

function nextInterval(intervalMs: number, by: 1 | -1): number {
  const next =
    by > 0
      ? intervalsMs.find((ms) => ms > intervalMs)
      : intervalsMs.findLast((ms) => ms < intervalMs);
  return next ?? intervalMs;
}

function freeze(state: DashboardState, by: 1 | -1 | 0): DashboardState {
  const { recordings } = state;
  const shown = shownCluster(state);
  if (shown === undefined) return withNotice(state, 'info', 'nothing has been recorded yet');
  const at = recordings.findLastIndex(({ atMs }) => atMs <= shown.atMs);
  const index = Math.min(Math.max(at + by, 0), recordings.length - 1);
  const frozenAtMs = by === 0 ? shown.atMs : (recordings[index]?.atMs ?? shown.atMs);
  return withUi(state, { position: { type: 'frozen', frozenAtMs } });
}

function nextLoadNode({ ui, load }: DashboardState): string | undefined {
  const ids = [...(load.latest?.value.keys() ?? [])].toSorted();
  return ui.loadNodeId === undefined ? ids[0] : ids[ids.indexOf(ui.loadNodeId) + 1];
}

/**
 * Opens a detail pane, clearing the previous node's or key's data. If the key was found by a value search, the pane
 * scrolls to the match.
 */
function openDetail(state: DashboardState, detail: Detail): DashboardState {
  const part = detail.type === 'node' ? 'nodeDetail' : 'keyDetail';
  // A key's watch keeps running between the key and its diffs, and would not send its data again.
  const open = state.ui.detail;
  const isSameKey = open?.type === 'key' && detail.type === 'key' && open.key === detail.key;
  const cleared = { ...state, diff: emptyResource, ...(!isSameKey && { [part]: emptyResource }) };
  return withSearch(withUi(cleared, { detail }), valueSearchText(state));
}

function withNextFormat(state: DashboardState): DashboardState {
  const { detail } = state.ui;
  if (detail?.type !== 'key') return state;
  const next = (valueFormats.indexOf(detail.format) + 1) % valueFormats.length;
  const format = valueFormats[next] ?? detail.format;
  return withUi(state, { detail: { ...detail, format, scroll: 0 } });
}

type Scrolling = Extract<UiAction, { readonly type: 'scrolled' }>;

function applyScroll(state: DashboardState, scrolling: Scrolling): DashboardState {
  const { console, detail } = state.ui;
  const scroll = movedIndex(scrolling.from, Math.max(scrolling.lines - scrolling.page, 0) + 1, {
    to: scrolling.to,
    page: scrolling.step ?? scrolling.page,
  });
  switch (scrolling.pane) {
    case 'help':
      return withUi(state, { dialog: { type: 'help', scroll } });
    case 'confirm':
      return updateConfirmation(state, { scroll });
    case 'console': {
      // Scrolling to the bottom resumes following a running command's output.
      const follows = console.activity !== 'idle' && scroll >= scrolling.lines - scrolling.page;
      return withUi(state, { console: { ...console, scroll: follows ? undefined : scroll } });
    }
    case 'detail':
      if (detail?.type === 'key')
        return withUi(state, { detail: { ...withScroll(detail, scroll), selected: undefined } });
      return withUi(state, { detail: detail && withScroll(detail, scroll) });
  }
}

function withScroll<Open extends Detail>(detail: Open, scroll: number): Open {
  return { ...detail, scroll, search: detail.search && { ...detail.search, isFollowed: false } };
}
