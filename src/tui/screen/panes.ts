import { isViewDenied } from '../state/permissions.ts';
import type { DashboardState, ListView } from '../state/state.ts';
import { type ClientPane, costlyRows } from './client-props.ts';
import {
  type Area,
  computeBands,
  detailArea,
  isOverview,
  isWatching,
  split,
  splitKeys,
} from './layout.ts';

type PaneKind =
  | ListView
  | ClientPane
  | 'load'
  | 'loadStrip'
  | 'preview'
  | 'log'
  | 'detail'
  | 'draft'
  | 'help'
  | 'console'
  | 'findings';

interface SizedPane {
  readonly kind: PaneKind;
  readonly area: Area;
}

export interface PlacedPane extends SizedPane {
  /** Zero-based position of the pane's top-left corner. */
  readonly left: number;
  readonly top: number;
}

/** Lays out the panes in rows, top to bottom and left to right. Used for both rendering and mouse hit testing. */
export function paneBands(state: DashboardState): readonly (readonly PlacedPane[])[] {
  const { tabs, nodes, findings, strip, view, selection, console } = computeBands(state);
  const band = (height: number): Area => ({ width: state.ui.size.columns, height });
  const bands: readonly (readonly SizedPane[])[] = [
    nodes > 0 ? [{ kind: 'nodes', area: band(nodes) }] : [],
    findings > 0 ? [{ kind: 'findings', area: band(findings) }] : [],
    strip > 0 ? stripPanes(state, band(strip)) : [],
    view > 0 ? viewPanes(state, band(view)) : [],
    selection > 0 ? clientPanes(state, band(selection)) : [],
    console > 0 ? [{ kind: 'console', area: band(console) }] : [],
  ];
  let next = 1 + tabs;
  return bands.map((panes) => {
    const top = next;
    next += panes[0]?.area.height ?? 0;
    return panes.map((pane, at) => {
      const left = panes.slice(0, at).reduce((sum, { area }) => sum + area.width, 0);
      return { ...pane, top, left };
    });
  });
}

export function paneAt(
  state: DashboardState,
  { column, row }: { readonly column: number; readonly row: number },
): PlacedPane | undefined {
  return paneBands(state)
    .flat()
    .find(
      ({ left, top, area }) =>
        column >= left && column < left + area.width && row >= top && row < top + area.height,
    );
}

/** Returns the row of compact panes: a pinned watch or the load, and in the overview also the events. */
function stripPanes(state: DashboardState, area: Area): readonly SizedPane[] {
  if (!isOverview(state)) return [{ kind: 'changes', area }];
  if (isViewDenied(state, 'keys')) return [{ kind: 'loadStrip', area }];
  const [left, right] = split(area);
  return [
    { kind: isWatching(state) ? 'changes' : 'loadStrip', area: left },
    { kind: 'events', area: right },
  ];
}

function viewPanes(state: DashboardState, area: Area): readonly SizedPane[] {
  const { view, detail, dialog, prompt, isZoomed } = state.ui;
  if (dialog?.type === 'help') return [{ kind: 'help', area }];
  if (prompt?.purpose.type === 'value' && (prompt.text.includes('\n') || prompt.purpose.notes))
    return [{ kind: 'draft', area }];
  if (detail !== undefined) {
    const own = { kind: 'detail', area: detailArea(state) } as const;
    return own.area.width < area.width
      ? [{ kind: 'keys', area: splitKeys(state, area)[0] }, own]
      : [own];
  }
  return isZoomed || view === 'load' ? [{ kind: view, area }] : listPanes(state, view, area);
}

/** Returns a list pane and, if there is space, its side pane. */
function listPanes(state: DashboardState, view: ListView, area: Area): readonly SizedPane[] {
  const { nodes, strip } = computeBands(state);
  // In the Nodes view, show keys or events in the main area if the nodes are already visible in the top pane.
  const below = isViewDenied(state, 'keys') ? 'events' : 'keys';
  const list = view === 'nodes' && nodes > 0 ? below : view;
  const hasWatch = isWatching(state) && strip === 0;
  if (!hasWatch && (area.width < 72 || (list !== 'keys' && list !== 'raft')))
    return [{ kind: list, area }];
  const [left, right] =
    list === 'keys' && !hasWatch
      ? splitKeys(state, area)
      : split(area, list === 'raft' ? 0.55 : undefined);
  const sidePane = list === 'raft' ? 'log' : 'preview';
  const side = { kind: hasWatch ? 'changes' : sidePane, area: right } as const;
  return [{ kind: list, area: left }, ...(right.width > 0 ? [side] : [])];
}

/** Slow or large requests are the exception, so their pane appears only when there are any. */
function clientPanes(state: DashboardState, area: Area): readonly SizedPane[] {
  if (costlyRows(state).length === 0) return [{ kind: 'hotKeys', area }];
  const [left, right] = split(area);
  return [
    { kind: 'hotKeys', area: left },
    { kind: 'costly', area: right },
  ];
}
