import { widthOf } from '../../terminal/terminal-text.ts';
import { nameOf } from '../lists/keys.ts';
import { keysPaneOf, shownEntries } from '../state/lists.ts';
import { isViewDenied } from '../state/permissions.ts';
import { lastCommand } from '../state/reduce-console.ts';
import { hasConsoleFocus, keysQuery, shownCluster } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';
import { consoleInput } from './console-input.ts';
import { findingLines } from './findings-text.ts';

const limits = {
  /** The nodes pane is hidden if it would leave the chosen view less than this share of the rows. */
  viewShare: 0.62,
  /** A console with one line, and its border. */
  consoleRowsMin: 3,
  /** What the key list needs besides the names: the border, the cursor, the change marker and the size. */
  keyMarginCells: 19,
  /** What a folder's bytes and quota add to that, so that they don't displace the TTLs or values. */
  usageCells: { narrow: { bytes: 10, quota: 6 }, wide: { bytes: 19, quota: 4 } },
  /** With a wider key list, the preview would be too narrow to read. */
  keysShareMax: 0.75,
  /** A narrower detail pane replaces the key list. */
  detailCellsMin: 66,
} as const;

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
  const { size, view, detail, console, dialog, isZoomed } = state.ui;
  const none = { tabs: 0, nodes: 0, findings: 0, strip: 0, view: 0, selection: 0, console: 0 };
  // The header and the footer take a line each.
  const body = size.rows - 2;
  if (dialog?.type === 'help') return { ...none, view: body };
  const tabs = isLargeScreen(state) ? 1 : 0;
  if (size.rows < 18 || isZoomed)
    return { ...none, tabs, [hasConsoleFocus(state) ? 'console' : 'view']: body - tabs };
  const nodes = nodesHeight(state, body - tabs);
  const rest = body - tabs - nodes;
  if (console.isLarge && hasConsoleFocus(state)) return { ...none, tabs, nodes, console: rest };
  const hasStrip = isLargeScreen(state) && (isOverview(state) || isWatching(state));
  const strip = hasStrip ? Math.max(Math.round(rest * 0.25), 5) : 0;
  const own = consoleHeight(state, rest - strip);
  const findings = findingsHeight(state, rest - strip - own);
  const main = rest - strip - findings - own;
  const hasSelection = view === 'clients' && detail === undefined && main >= 10;
  const selection = hasSelection ? Math.round(main * 0.4) : 0;
  return { tabs, nodes, findings, strip, view: main - selection, selection, console: own };
}

function nodesHeight(state: DashboardState, available: number): number {
  if (isViewDenied(state, 'nodes')) return 0;
  const count = shownCluster(state)?.nodes.length || 1;
  const height = Math.min(count + 3, Math.floor(available * 0.41));
  const left = available - height - limits.consoleRowsMin;
  return isOpeningScreen(state) || left >= limits.viewShare * state.ui.size.rows ? height : 0;
}

/** Whether the screen is one that the dashboard opens with, which shows nodes, keys and the console. */
function isOpeningScreen({ ui: { view, detail } }: DashboardState): boolean {
  return (view === 'nodes' || view === 'keys') && detail === undefined;
}

/** Only the Nodes view adds the load and the events, because its own list is short. */
export function isOverview(state: DashboardState): boolean {
  return isOpeningScreen(state) && state.ui.view === 'nodes';
}

function isLargeScreen({ ui: { size } }: DashboardState): boolean {
  return size.columns >= 100 && size.rows >= 30;
}

export function isWatching({ ui }: DashboardState): boolean {
  return ui.watch?.isPinned === true && ui.view !== 'changes';
}

/** Returns the findings pane's height, or 0 if the cluster is healthy or there is no space for a finding and its fix. */
function findingsHeight(state: DashboardState, available: number): number {
  const { size, prompt } = state.ui;
  const lines = findingLines(state, size.columns - 4).length;
  const isCompact = !isOpeningScreen(state) || prompt?.purpose.type === 'value';
  const height = Math.min(lines + 2, Math.floor(available * (isCompact ? 0.35 : 0.65)));
  return height < 4 ? 0 : height;
}

/**
 * Returns the console's height. With focus, it grows with its content up to about 40% of the available rows, or more if
 * the last command's output or the input is long. Without, it shows at most the last command.
 */
function consoleHeight(state: DashboardState, available: number): number {
  const { console, prompt, size } = state.ui;
  const fitting = (lines: number, share: number): number =>
    Math.max(Math.min(lines + 3, Math.round(available * share)), limits.consoleRowsMin);
  const last = console.rows.length - Math.max(lastCommand(console.rows), 0);
  if (!(prompt && hasConsoleFocus(state)))
    return fitting(console.isCollapsed && console.activity !== 'asking' ? 0 : last, 0.41);
  const viewport = { columns: size.columns - 4, rows: available, charset: state.setup.charset };
  const input = consoleInput(console, prompt, viewport).length;
  const usual = fitting(Math.max(console.rows.length, 2), 0.41);
  return Math.max(usual, fitting(Math.max(last, input - 1), 0.62));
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

/** Splits an area into the key list and the pane next to it. Long names widen the list, or take the whole area. */
export function splitKeys(state: DashboardState, area: Area): readonly [Area, Area] {
  const { prefix, search } = keysQuery(state);
  const names = shownEntries(state).map((entry) => widthOf(nameOf(entry).slice(prefix.length)));
  const needed = (Math.max(0, ...names) + limits.keyMarginCells) / area.width;
  if (needed > limits.keysShareMax) return split(area, 1);
  const { bytes, quota } = limits.usageCells[keysPaneOf(state)];
  const folders = shownEntries(state).filter((entry) => entry.type === 'group');
  const hasQuota = folders.some((one) => state.quotas.latest?.value.has(one.prefix));
  const usage = (folders.length > 0 ? bytes : 0) + (hasQuota ? quota : 0);
  const share = Math.min(needed + usage / area.width, limits.keysShareMax);
  // Search results also show the part of a value that matched.
  return split(area, Math.max(share, search === '' ? 0.45 : 0.55));
}

/** Returns the detail pane's area. On wide terminals, the key list stays visible next to it. */
export function detailArea(state: DashboardState): Area {
  const { size, view, isZoomed } = state.ui;
  const whole = { width: size.columns, height: computeBands(state).view };
  const [, right] = splitKeys(state, whole);
  return view === 'keys' && right.width >= limits.detailCellsMin && !isZoomed ? right : whole;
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
