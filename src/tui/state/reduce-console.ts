import { folderLabel } from '../../terminal/folder-label.ts';
import { type Line, plain } from '../../terminal/styled-text.ts';
import { wrapSpans } from '../../terminal/value-lines.ts';
import { fitMask } from '../lists/sealed.ts';
import type { Action, Reducers } from './actions.ts';
import { type ConsoleRow, type ConsoleState, type DashboardState, withUi } from './state.ts';

const limits = {
  /** A command's title is one row, and a pasted value would slow down every frame. */
  titleCharacters: 1000,

  rowsMax: 5000,
  /** The pane's border plus one space of padding on each side. */
  marginCells: 4,
} as const;

/** Reducers for console commands and their output. */
export const consoleReducers = {
  commandStarted: (state, { line, folder }) =>
    withConsole(withUi(state, { notice: undefined }), {
      rows: trimRows([
        ...state.ui.console.rows,
        { line: fitMask(commandLine(line, folder), state.setup.charset), route: [] },
      ]),
      activity: 'running',
      scroll: undefined,
      isCollapsed: false,
    }),
  commandPrinted: (state, { lines, isQuestion }) =>
    withConsole(state, {
      rows: trimRows([...state.ui.console.rows, ...wrapRows(state, lines)]),
      activity: isQuestion ? 'asking' : 'running',
    }),
  commandEnded: (state, { route, staysAtEnd }) => {
    const { rows, scroll = staysAtEnd ? rows.length : undefined } = state.ui.console;
    const command = lastCommand(rows);
    const routed = rows.map((row, at) => (at === command ? { ...row, route } : row));
    return withConsole(state, { rows: routed, activity: 'idle', scroll });
  },
  consoleNoted: (state, { title, lines }) => {
    const { rows, activity } = state.ui.console;
    // Insert the message above a running command, so that the command's output stays directly below it.
    const at = activity === 'idle' ? rows.length : lastCommand(rows);
    const noted = rows.toSpliced(
      at,
      0,
      { line: title, route: [], isNote: true },
      ...wrapRows(state, lines),
    );
    return withConsole(state, {
      rows: trimRows(noted),
      scroll: activity === 'idle' || lines.length === 0 ? undefined : at,
      isCollapsed: false,
    });
  },
  consoleCleared: (state) => {
    const { rows, activity } = state.ui.console;
    return withConsole(state, {
      rows: activity === 'idle' ? [] : rows.slice(lastCommand(rows)),
      scroll: undefined,
    });
  },
  consoleFolderChanged: (state, { folder }) => withConsole(state, { folder }),
  consoleToggled: (state) => withConsole(state, { isLarge: !state.ui.console.isLarge }),
} satisfies Partial<Reducers>;

const navigation: ReadonlySet<Action['type']> = new Set([
  'viewChosen',
  'viewStepped',
  'selectionMoved',
  'detailOpened',
  'prefixEntered',
  'prefixLeft',
  'dismissed',
]);

/** Collapses the console if the action shows that the user has moved on to another pane. */
export function withConsoleLeft(state: DashboardState, { type }: Action): DashboardState {
  const hasLeft = navigation.has(type) && !state.ui.console.isCollapsed;
  return hasLeft ? withConsole(state, { isCollapsed: true }) : state;
}

export function consolePrompt(folder: string): string {
  return `${folderLabel(folder)}> `;
}

export function commandLine(text: string, folder = ''): Line {
  const shown = text.trim().slice(0, limits.titleCharacters);
  return [...plain(consolePrompt(folder), 'strong'), ...plain(shown, 'strong')];
}

/** The width at which command output is wrapped. */
export function consoleColumns({ ui }: DashboardState): number {
  return Math.max(ui.size.columns - limits.marginCells, 2);
}

/**
 * Returns the console's scroll offset. By default, follows a running command's output and shows finished output from
 * its start.
 */
export function consoleTop({ rows, scroll, activity }: ConsoleState, height: number): number {
  const from = scroll ?? (activity === 'idle' ? lastCommand(rows) : rows.length);
  return Math.max(Math.min(from, rows.length - height), 0);
}

function withConsole(state: DashboardState, change: Partial<ConsoleState>): DashboardState {
  return withUi(state, { console: { ...state.ui.console, ...change } });
}

function wrapRows(state: DashboardState, lines: readonly Line[]): readonly ConsoleRow[] {
  const available = { width: consoleColumns(state), charset: state.setup.charset };
  return lines
    .slice(-limits.rowsMax)
    .flatMap((one) =>
      wrapSpans(fitMask(one, available.charset), available).map((line) => ({ line })),
    );
}

export function lastCommand(rows: readonly ConsoleRow[]): number {
  return rows.findLastIndex(({ route }) => route !== undefined);
}

/**
 * Drops the oldest rows. If one command's output exceeds the limit, keeps the command line and adds a truncation
 * notice.
 */
function trimRows(rows: readonly ConsoleRow[]): readonly ConsoleRow[] {
  const at = lastCommand(rows);
  const kept = rows.slice(-limits.rowsMax);
  if (rows.length - at <= limits.rowsMax) return kept;
  const gap = { line: plain(`(only the last ${limits.rowsMax} lines are kept)`, 'warning') };
  return [...rows.slice(at, at + 1), gap, ...kept];
}
