import { lastCommand } from '../state/reduce-console.ts';
import { hasConsoleFocus, shownCluster } from '../state/selectors.ts';
import type { DashboardState } from '../state/state.ts';
import { isRoomy } from '../state/subscriptions.ts';

/** In cells of the terminal. */
export interface Area {
  readonly width: number;
  readonly height: number;
}

/**
 * The height of each band of panes; 0 leaves it out. Ink could find the heights, but only after it has drawn a frame,
 * and a table must know its room before: it chooses its rows and columns by it.
 */
export type Bands = Readonly<Record<'tabs' | 'nodes' | 'strip' | 'view' | 'console', number>>;

export function bandsOf(state: DashboardState): Bands {
  const { size, console, dialog, isZoomed } = state.ui;
  const none = { tabs: 0, nodes: 0, strip: 0, view: 0, console: 0 };
  // The header and the footer take a line each.
  const body = size.rows - 2;
  if (dialog?.type === 'help') return { ...none, view: body };
  const tabs = isRoomy(size) ? 1 : 0;
  if (size.rows < 18 || isZoomed)
    return { ...none, tabs, [hasConsoleFocus(state) ? 'console' : 'view']: body - tabs };
  const count = shownCluster(state)?.nodes.length || 1;
  const nodes = Math.min(count + 3, Math.floor(body * 0.41));
  const rest = body - tabs - nodes;
  if (console.isLarge && hasConsoleFocus(state)) return { ...none, tabs, nodes, console: rest };
  const strip = isRoomy(size) ? Math.max(Math.round(rest * 0.22), 5) : 0;
  const own = consoleHeight(state, rest - strip);
  return { tabs, nodes, strip, view: rest - strip - own, console: own };
}

/** The console grows with its rows up to two fifths of the room, and with the focus further for a long answer. */
function consoleHeight(state: DashboardState, room: number): number {
  const {
    console: { rows },
    detail,
    view,
  } = state.ui;
  const fitting = (lines: number, share: number): number =>
    Math.min(lines + 3, Math.round(room * share));
  const usual = fitting(Math.max(rows.length, 2), 0.41);
  if (hasConsoleFocus(state))
    return Math.max(usual, fitting(rows.length - lastCommand(rows), 0.62));
  // Charts and what is opened need the room more.
  return detail !== undefined || view === 'load' ? 3 : usual;
}

/** Such a terminal shows a single line. */
export function isTiny({ ui: { size } }: DashboardState): boolean {
  return size.columns < 40 || size.rows < 8;
}

/** What the border of a pane and a blank on each side leave. */
export function inside({ width, height }: Area): Area {
  return { width: width - 4, height: height - 2 };
}

/** Divides an area for two panes. The right one is wider, because it holds values and sentences. */
export function split({ width, height }: Area): readonly [Area, Area] {
  const left = Math.round(width * 0.45);
  return [
    { width: left, height },
    { width: width - left, height },
  ];
}

/** The area of what is opened. Where there is room, the keys stay beside it. */
export function detailArea(state: DashboardState): Area {
  const { size, view, isZoomed } = state.ui;
  const whole = { width: size.columns, height: bandsOf(state).view };
  return view === 'keys' && size.columns >= 120 && !isZoomed ? split(whole)[1] : whole;
}

/** The rows by which PgUp and PgDn move in a list. */
export function listPageOf(state: DashboardState): number {
  return Math.max(bandsOf(state).view - 3, 1);
}

/** The first visible line of a text, so that its end does not scroll above the bottom of the pane. */
export function clampScroll(scroll: number, lines: number, height: number): number {
  return Math.max(Math.min(scroll, lines - height), 0);
}

/** Scrolls a line to the middle of a pane, unless it is on the first page. */
export function scrollTo(line: number, height: number): number {
  return line < height ? 0 : line - Math.floor(height / 2);
}
