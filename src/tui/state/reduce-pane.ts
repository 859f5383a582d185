import { formatTimeOfDay } from '../../shared/quantity.ts';
import { valueFormats } from '../../terminal/value-preview.ts';
import type { Movement, UiAction } from './actions.ts';
import { type Moment, startOf } from './moments.ts';
import { isUnderWay } from './reduce-dialog.ts';
import { withParentPrefix } from './reduce-list.ts';
import { withFilter, withoutPrompt } from './reduce-prompt.ts';
import { shownCluster } from './selectors.ts';
import {
  type DashboardState,
  type Detail,
  nothing,
  type View,
  views,
  withNotice,
  withUi,
} from './state.ts';

/** The view Changes begins with all that the nodes know the time of. */
const recently: Moment = { type: 'ago', ms: 14 * 60_000 };

/** The possible poll intervals in milliseconds. */
const intervalsMs = [500, 1000, 2000, 5000, 10_000, 30_000, 60_000] as const;

type PaneAction = Extract<
  UiAction,
  {
    readonly type:
      | 'resized'
      | 'viewChosen'
      | 'viewStepped'
      | 'intervalChanged'
      | 'writesToggled'
      | 'freezeToggled'
      | 'stepped'
      | 'loadNodeStepped'
      | 'wideToggled'
      | 'detailOpened'
      | 'formatStepped'
      | 'scrolled'
      | 'watchPinned'
      | 'watchEnded'
      | 'changesShown'
      | 'noticed';
  }
>;

/** Changes the shown pane, the shown moment and the scroll position. */
export function reducePane(state: DashboardState, action: PaneAction): DashboardState {
  const { ui } = state;
  switch (action.type) {
    case 'resized':
      return withUi(state, { size: { columns: action.columns, rows: action.rows } });
    case 'viewChosen':
      return withView(state, action.view);
    case 'viewStepped': {
      const index = (views.indexOf(ui.view) + action.by + views.length) % views.length;
      return withView(state, views[index] ?? ui.view);
    }
    case 'intervalChanged':
      return withUi(state, { intervalMs: nextInterval(ui.intervalMs, action.by) });
    case 'writesToggled':
      return withUi(state, { writes: ui.writes === 'off' ? 'on' : 'off', notice: undefined });
    case 'freezeToggled':
      return ui.position.type === 'frozen'
        ? withUi(state, { position: { type: 'live' } })
        : frozen(state, 0);
    case 'stepped':
      return frozen(state, action.by);
    case 'loadNodeStepped':
      return withUi(state, { loadNodeId: nextLoadNode(state) });
    case 'wideToggled':
      return withUi(state, { wide: !ui.wide });
    case 'detailOpened':
      return openedDetail(state, action.detail);
    case 'formatStepped':
      return withNextFormat(state);
    case 'scrolled':
      return scrolled(state, action);
    case 'watchPinned':
      return withPinnedWatch(state, action.prefix);
    case 'watchEnded':
      return withoutPin(state);
    case 'changesShown':
      return withChanges(state, action.prefix, action.since);
    case 'noticed':
      return withNotice(state, action.notice.severity, action.notice.text);
  }
}

/** Esc closes one thing at a time, starting with the topmost. */
export function dismiss(state: DashboardState): DashboardState {
  const { prompt, dialog, output, detail, view, lists, position } = state.ui;
  if (isUnderWay(state)) return state;
  if (prompt !== undefined) return withoutPrompt(state, prompt);
  if (dialog !== undefined) return withUi(state, { dialog: undefined });
  if (output !== undefined) return withUi(state, { output: undefined });
  if (detail !== undefined) return withUi(state, { detail: undefined });
  if (view !== 'load' && lists[view].filter !== '') return withFilter(state, '');
  if (view === 'keys' && state.ui.keys.prefix !== '') return withParentPrefix(state);
  return position.type === 'frozen' ? withUi(state, { position: { type: 'live' } }) : state;
}

/** A watch that is not pinned ends with its view, and so does an output that has ended. */
function withView(state: DashboardState, view: View): DashboardState {
  const { watch, output } = state.ui;
  const isKept = watch?.isPinned || view === state.ui.view;
  const chosen = withUi(state, {
    view,
    detail: undefined,
    notice: undefined,
    watch: isKept ? watch : undefined,
    output: output?.exitCode === undefined ? output : undefined,
  });
  return view === 'changes' && !isKept ? withChanges(chosen, '', recently) : chosen;
}

function withChanges(state: DashboardState, prefix: string, since: Moment): DashboardState {
  const isPinned = state.ui.watch?.isPinned ?? false;
  const watch = { prefix, ...startOf(state, since), isPinned };
  return withUi({ ...state, changes: nothing }, { view: 'changes', detail: undefined, watch });
}

function withPinnedWatch(state: DashboardState, prefix: string): DashboardState {
  const since = `since ${formatTimeOfDay(state.nowMs)}`;
  const watch = { prefix, fromRevision: undefined, since, isPinned: true };
  return withUi({ ...state, changes: nothing }, { watch });
}

/** In its own view the watch goes on. */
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

function frozen(state: DashboardState, by: 1 | -1 | 0): DashboardState {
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

/** Clears the old data, which belong to another node or key. */
function openedDetail(state: DashboardState, detail: Detail): DashboardState {
  const part = detail.type === 'node' ? 'nodeDetail' : 'keyDetail';
  return withUi({ ...state, [part]: nothing }, { detail });
}

function withNextFormat(state: DashboardState): DashboardState {
  const { detail } = state.ui;
  if (detail?.type !== 'key') return state;
  const next = (valueFormats.indexOf(detail.format) + 1) % valueFormats.length;
  const format = valueFormats[next] ?? detail.format;
  return withUi(state, { detail: { ...detail, format, scroll: 0 } });
}

type Scrolling = Extract<UiAction, { readonly type: 'scrolled' }>;

function scrolled(state: DashboardState, scrolling: Scrolling): DashboardState {
  const { output, detail } = state.ui;
  const scroll = scrollOf(scrolling);
  switch (scrolling.pane) {
    case 'help':
      return withUi(state, { dialog: { type: 'help', scroll } });
    case 'output':
      return withUi(state, { output: output && { ...output, scroll } });
    case 'detail':
      return withUi(state, { detail: detail && { ...detail, scroll } });
  }
}

function scrollOf({ from, to, page, lines }: Scrolling): number {
  const steps: Readonly<Record<Movement, number>> = {
    up: -1,
    down: 1,
    pageUp: -page,
    pageDown: page,
    first: -lines,
    last: lines,
  };
  return Math.max(Math.min(from + steps[to], lines - page), 0);
}
