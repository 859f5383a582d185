import { lastCommand } from '../state/reduce-console.ts';
import { hasConsoleFocus, shownCluster } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';
import { isLargeScreen } from '../state/subscriptions.ts';
import { consoleInput } from './console-input.ts';
import { findingBlocks } from './findings-text.ts';

/** A size in terminal cells. */
export interface Area {
  readonly width: number;
  readonly height: number;
}

/**
 * The height of each row of panes, or 0 to hide it. Computed here because Ink measures only after rendering, and tables
 * need their size in advance to choose which rows and columns to show.
 */
export type Bands = Readonly<
  Record<'tabs' | 'nodes' | 'findings' | 'strip' | 'view' | 'selection' | 'console', number>
>;

export function computeBands(state: DashboardState): Bands {
  const { size, console, dialog, isZoomed } = state.ui;
  const none = { tabs: 0, nodes: 0, findings: 0, strip: 0, view: 0, selection: 0, console: 0 };
  // The header and the footer take a line each.
  const body = size.rows - 2;
  if (dialog?.type === 'help') return { ...none, view: body };
  const tabs = isLargeScreen(size) ? 1 : 0;
  if (size.rows < 18 || isZoomed)
    return { ...none, tabs, [hasConsoleFocus(state) ? 'console' : 'view']: body - tabs };
  const nodes = nodesHeight(state, body);
  const rest = body - tabs - nodes;
  if (console.isLarge && hasConsoleFocus(state)) return { ...none, tabs, nodes, console: rest };
  // On a wide screen, the load and events panes are next to other panes, so only a watch needs the strip.
  const hasStrip = isWideScreen(state) ? isWatching(state) : isLargeScreen(size);
  const strip = hasStrip ? Math.max(Math.round(rest * 0.22), 5) : 0;
  const own = consoleHeight(state, rest - strip);
  const findings = findingsHeight(state, rest - strip - own);
  const main = rest - strip - findings - own;
  const selection = hasClientPanes(state) && main >= 10 ? Math.round(main * 0.45) : 0;
  return { tabs, nodes, findings, strip, view: main - selection, selection, console: own };
}

function nodesHeight(state: DashboardState, body: number): number {
  // On a small screen, the three panes of the Clients view need the space.
  if (hasClientPanes(state) && !isLargeScreen(state.ui.size)) return 0;
  const count = shownCluster(state)?.nodes.length || 1;
  return Math.min(Math.max(count + 3, isWideScreen(state) ? 8 : 0), Math.floor(body * 0.41));
}

function hasClientPanes({ ui }: DashboardState): boolean {
  return ui.view === 'clients' && ui.detail === undefined;
}

/** Whether the main pane takes space from the console and the findings. */
function needsSpace({ ui: { detail, view } }: DashboardState): boolean {
  return detail !== undefined || view === 'load' || view === 'clients';
}

/** Whether the terminal has room for panes next to the nodes and the main view. */
export function isWideScreen({ ui: { size } }: DashboardState): boolean {
  return size.columns >= 190 && size.rows >= 30;
}

export function isWatching({ ui }: DashboardState): boolean {
  return ui.watch?.isPinned === true && ui.view !== 'changes';
}

/** Returns the findings pane's height, or 0 if the cluster is healthy or there is no space for a finding and its fix. */
function findingsHeight(state: DashboardState, available: number): number {
  const { size, prompt } = state.ui;
  const lines = findingBlocks(state, size.columns - 4).flat().length;
  const isCompact = needsSpace(state) || prompt?.purpose.type === 'value';
  const height = Math.min(lines + 2, Math.floor(available * (isCompact ? 0.35 : 0.65)));
  return height < 4 ? 0 : height;
}

/**
 * Returns the console's height. It grows with its content up to about 40% of the available rows, or more if it has
 * focus and the last command's output or the input is long.
 */
function consoleHeight(state: DashboardState, available: number): number {
  const { rows } = state.ui.console;
  const fitting = (lines: number, share: number): number =>
    Math.min(lines + 3, Math.round(available * share));
  const usual = fitting(Math.max(rows.length, 2), 0.41);
  const { prompt, size } = state.ui;
  if (prompt && hasConsoleFocus(state)) {
    const viewport = { columns: size.columns - 4, rows: available, charset: state.setup.charset };
    const input = consoleInput(state.ui.console, prompt, viewport).length;
    return Math.max(usual, fitting(Math.max(rows.length - lastCommand(rows), input - 1), 0.62));
  }
  // An empty console also shrinks to make space for the findings.
  const isSpare = rows.length === 0 && findingBlocks(state, state.ui.size.columns).length > 0;
  return needsSpace(state) || isSpare ? 3 : usual;
}

/** Whether the terminal is so small that only a one-line summary is shown. */
export function isTiny({ ui: { size } }: DashboardState): boolean {
  return size.columns < 40 || size.rows < 8;
}

/** Returns a pane's content area, excluding the border and one space of padding on each side. */
export function contentArea({ width, height }: Area): Area {
  return { width: width - 4, height: height - 2 };
}

/**
 * Splits an area into left and right panes. By default, the right pane is wider, because it shows values and event
 * messages.
 */
export function split({ width, height }: Area, leftShare = 0.45): readonly [Area, Area] {
  const left = Math.round(width * leftShare);
  return [
    { width: left, height },
    { width: width - left, height },
  ];
}

/** Returns the detail pane's area. On wide terminals, the key list stays visible next to it. */
export function detailArea(state: DashboardState): Area {
  const { size, view, isZoomed } = state.ui;
  const whole = { width: size.columns, height: computeBands(state).view };
  return view === 'keys' && size.columns >= 120 && !isZoomed ? split(whole)[1] : whole;
}

/** The number of rows that PgUp and PgDn move in a list. */
export function listPageSize(state: DashboardState): number {
  return Math.max(computeBands(state).view - 3, 1);
}

/** Clamps a scroll offset so that the last line cannot scroll above the bottom of the pane. */
export function clampScroll(scroll: number, lines: number, height: number): number {
  return Math.max(Math.min(scroll, lines - height), 0);
}

/** Returns the scroll offset that centers a line in the pane, or 0 if the line is visible without scrolling. */
export function scrollTo(line: number, height: number): number {
  return line < height ? 0 : line - Math.floor(height / 2);
}
