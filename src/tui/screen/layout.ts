import { listOf } from '../state/lists.ts';
import type { DashboardState } from '../state/state.ts';
import { roomySize } from '../state/subscriptions.ts';
import { resultLine } from './output-pane.ts';

const limits = {
  compact: { columns: 60, rows: 15 },
  line: { columns: 40, rows: 8 },
  nodesRowsMin: 5,
  /** The strip of the load is left out where the view would have fewer rows than this. */
  restRowsMin: 7,
  /** From this width on, the keys stay beside the one that is opened. */
  besideColumns: 120,
} as const;

/**
 * How the screen is divided. Heights are in lines without borders. The frame is one line shorter
 * than the terminal, which would scroll otherwise.
 */
export type Layout =
  | { readonly type: 'line'; readonly width: number }
  | { readonly type: 'compact'; readonly width: number; readonly bodyRows: number }
  | FullLayout;

/** From top to bottom: the nodes, a strip, the view, the output. A pane with 0 rows is left out. */
export interface FullLayout {
  readonly type: 'full';
  readonly width: number;
  /** Lines between the header and the result line or footer, with borders. */
  readonly bodyRows: number;
  readonly nodesRows: number;
  /** The pinned watch, or else the load. On a roomy screen another pane stands beside it. */
  readonly stripRows: number;
  /** The chosen view, the keys below the nodes, or a detail. */
  readonly restRows: number;
  readonly outputRows: number;
  readonly isRoomy: boolean;
  readonly isDetailBeside: boolean;
}

export function layoutOf(state: DashboardState): Layout {
  const { columns: width, rows } = state.ui.size;
  if (width < limits.line.columns || rows < limits.line.rows) return { type: 'line', width };
  const bodyRows = rows - 3 - (resultLine(state) === undefined ? 0 : 1);
  if (width < limits.compact.columns || rows < limits.compact.rows) {
    return { type: 'compact', width, bodyRows };
  }
  return fullLayout(state, bodyRows);
}

function fullLayout(state: DashboardState, bodyRows: number): FullLayout {
  const { size, view, detail } = state.ui;
  const isRoomy = size.columns >= roomySize.columns && size.rows >= roomySize.rows;
  const nodes = Math.max(listOf(state, 'nodes').ids.length, 1);
  const most = Math.max(limits.nodesRowsMin, Math.floor(bodyRows / 4));
  const nodesRows = Math.min(1 + Math.min(nodes, most), Math.floor(bodyRows / 3));
  const belowNodes = bodyRows - nodesRows - 3;
  const outputRows = outputRowsOf(state, belowNodes);
  const aboveOutput = belowNodes - withBorder(outputRows);
  const stripRows = stripRowsOf(state, aboveOutput, isRoomy);
  return {
    ...{ type: 'full', width: size.columns, bodyRows, nodesRows, stripRows, outputRows, isRoomy },
    restRows: aboveOutput - withBorder(stripRows),
    isDetailBeside: view === 'keys' && detail !== undefined && size.columns >= limits.besideColumns,
  };
}

function withBorder(rows: number): number {
  return rows === 0 ? 0 : rows + 1;
}

/** Whether the strip shows the watch. */
export function isWatchInStrip({ ui }: DashboardState): boolean {
  return ui.watch?.isPinned === true && ui.view !== 'changes';
}

/** As many as it has lines, up to half of the room. A result line needs none. */
function outputRowsOf(state: DashboardState, room: number): number {
  const { output } = state.ui;
  if (output === undefined || resultLine(state)?.isOutput) return 0;
  const share = Math.floor(room / (isWatchInStrip(state) ? 3 : 2));
  return Math.max(Math.min(output.lines.length, share), 1);
}

function stripRowsOf(state: DashboardState, room: number, isRoomy: boolean): number {
  const { view, detail } = state.ui;
  if (isWatchInStrip(state)) return Math.max(Math.floor((room - 1) / (room > 20 ? 3 : 2.5)), 0);
  const wanted = isRoomy ? Math.max(Math.floor(room / 4), 5) : 2;
  const isLeftOut = !isRoomy && (view === 'load' || view === 'raft' || detail !== undefined);
  return isLeftOut || room - withBorder(wanted) < limits.restRowsMin ? 0 : wanted;
}

/** Visible rows of the chosen list, for PgUp and PgDn. */
export function listPageOf(state: DashboardState): number {
  const layout = layoutOf(state);
  if (layout.type === 'line') return 1;
  if (layout.type === 'compact') return Math.max(layout.bodyRows - 1, 1);
  const { nodesRows, restRows } = layout;
  const { view } = state.ui;
  const rows = view === 'nodes' ? nodesRows : view === 'raft' ? peersRowsOf(restRows) : restRows;
  return Math.max(rows - 1, 1);
}

/** Lines of the followers in the Raft view; the log has the rest. */
export function peersRowsOf(restRows: number): number {
  return restRows < 5 ? restRows : Math.min(5, Math.floor(restRows / 2));
}
