import type { DashboardHost } from '../../terminal/dashboard-host.ts';
import type { Line } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';
import type { ValueFormat } from '../../terminal/value-preview.ts';
import type { KeysAnchor } from '../lists/keys.ts';
import type { WatchQuery } from '../lists/watched.ts';
import type { Change } from './changes.ts';
import type { ClusterState, Resource, Resources } from './model.ts';

const limits = { noticeMs: 5000 } as const;

/** The whole state of the dashboard. Only the reducer in store.ts changes it. */
export interface DashboardState extends Resources {
  /** The time of the last update in Unix milliseconds. Ages are relative to it. */
  readonly nowMs: number;
  readonly setup: Setup;
  readonly connection: ConnectionState;
  /** The furthest that the cluster was seen to be. A node that returns during an outage may be behind it. */
  readonly newest: Pick<ClusterState, 'clusterId' | 'term' | 'commitIndex' | 'revision'>;

  /** States of the last 15 minutes, oldest first, at most one for each second. */
  readonly recordings: readonly ClusterState[];
  readonly ui: UiState;
}

/** Values that do not change while the dashboard runs. */
export interface Setup {
  /** The name of the context. If it is empty, the header shows the cluster ID. */
  readonly clusterName: string;
  /** On a production cluster, the user must type the name of the cluster to confirm a change. */
  readonly isProduction: boolean;
  readonly charset: Charset;
  readonly host?: DashboardHost['type'] | undefined;
}

type ConnectionState =
  | { readonly type: 'connecting'; readonly sinceMs: number }
  | { readonly type: 'live' }
  /** The last state stays on the screen. */
  | ({ readonly type: 'stale'; readonly sinceMs: number } & Disconnection);

export interface Disconnection {
  readonly reason: string;
  readonly cause?: unknown;
  /** The time of the next attempt. */
  readonly retryAtMs: number;
}

export const views = [
  'nodes',
  'load',
  'events',
  'keys',
  'raft',
  'changes',
  'leases',
  'locks',
  'sessions',
] as const;
export type View = (typeof views)[number];

/** The name of a view with the key that chooses it, as in "[4] Keys". */
export function viewTitle(view: View): string {
  return `[${views.indexOf(view) + 1}] ${view.charAt(0).toUpperCase()}${view.slice(1)}`;
}

/** Views with rows to select, sort and filter. */
export type ListView = Exclude<View, 'load'>;

interface UiState {
  readonly view: View;
  readonly size: { readonly columns: number; readonly rows: number };
  readonly intervalMs: number;
  /** Whether single keys may change something, which `W` switches. With `forbidden` nothing may. */
  readonly writes: 'off' | 'on' | 'forbidden';
  readonly position: Position;
  /** Undefined: all nodes together. */
  readonly loadNodeId: string | undefined;
  readonly lists: Readonly<Record<ListView, ListState>>;
  readonly keys: KeysUi;
  /** What the view Changes shows. While it is pinned, the other views show it, too. */
  readonly watch: (WatchQuery & { readonly isPinned: boolean }) | undefined;
  readonly wide: boolean;
  /** The focused pane fills the screen. */
  readonly isZoomed: boolean;
  /** While it is off, the terminal selects text with the mouse. */
  readonly mouse: 'on' | 'off';
  /** How far the wheel has scrolled a pane that has no cursor. `id` names the pane and its content. */
  readonly peek: { readonly id: string; readonly scroll: number } | undefined;
  readonly detail: Detail | undefined;
  readonly dialog: Dialog | undefined;
  /** With the purpose `command`, the console has the focus. It stays open below the dialog that confirms it. */
  readonly prompt: Prompt | undefined;
  readonly console: ConsoleState;
  /** One line that replaces the footer for some seconds. */
  readonly notice: Notice | undefined;
}

/** `frozenAtMs` is the shown moment; `[` and `]` move it from recording to recording. */
type Position =
  | { readonly type: 'live' }
  | { readonly type: 'frozen'; readonly frozenAtMs: number };

interface ListState {
  /** Undefined, or an id that is gone, selects the first row. */
  readonly selectedId: string | undefined;
  /** The screen row that a click has put the cursor on. Undefined: the middle one. */
  readonly cursorRow?: number | undefined;
  /** Undefined: the natural order of the list. */
  readonly sort: { readonly column: string; readonly direction: 'up' | 'down' } | undefined;
  /**
   * `text`, `!text` for rows without it, or `column:text`. For the keys it is what the server
   * searches for. Empty shows all rows.
   */
  readonly filter: string;
}

interface KeysUi {
  readonly prefix: string;
  readonly layout: 'tree' | 'flat';
  readonly anchor: KeysAnchor;
  readonly values: 'hidden' | 'shown';
}

export type Detail = {
  /** The number of lines above the pane. */
  readonly scroll: number;
  readonly search?: TextSearch | undefined;
} & (
  | { readonly type: 'node'; readonly id: string }
  | {
      readonly type: 'key';
      readonly key: string;
      readonly format: ValueFormat;
      /** The revision of the version that the cursor is on. */
      readonly selected?: number | undefined;
    }
);

export interface TextSearch {
  readonly text: string;
  /** Which match is the current one, modulo their number. */
  readonly index: number;
  /** The pane shows the current match until the user scrolls. */
  readonly isFollowed: boolean;
}

export type Dialog =
  | { readonly type: 'help'; readonly scroll: number }
  | { readonly type: 'sort'; readonly choices: readonly string[]; readonly chosen: number }
  | { readonly type: 'nodeActions'; readonly choices: readonly Change[]; readonly chosen: number }
  | Confirmation;

export interface Confirmation {
  readonly type: 'confirm';
  readonly change: Change;
  /** What the line for the cost of the change has printed. */
  readonly cost: readonly Line[] | undefined;
  /** In production, this must be the name of the cluster. */
  readonly typed: string;
  /** Typed text begins with `none`, so that Enter cannot discard it. Enter makes that `required`. */
  readonly choice: 'none' | 'required' | 'cancel' | 'confirm';
}

/** A line that the user types. */
export interface Prompt {
  readonly purpose: Purpose;
  readonly text: string;
  /** Position in characters (code points) from the start. */
  readonly cursor: number;
  /** Shown after the text: what may follow, or why the text is refused. */
  readonly hint: string;
  readonly isRefused?: boolean;
  /** What Tab has found, when that is more than one word. */
  readonly candidates: readonly string[];
}

export type Purpose =
  /** `filter` is for a list and `find` for a detail. `before` is the previous text, which Esc restores. */
  | { readonly type: 'filter' | 'find'; readonly before: string }
  | { readonly type: 'command' }
  /** `since` is for the moment of Changes. */
  | { readonly type: 'since' | 'newKey' }
  /** Without a revision the key is new. `notes` say why the last attempt to save has failed. */
  | {
      readonly type: 'value';
      readonly key: string;
      readonly revision: number | undefined;
      readonly notes?: readonly string[];
    }
  | { readonly type: 'copy' | 'rename' | 'ttl'; readonly key: string };

export interface ConsoleState {
  readonly rows: readonly ConsoleRow[];
  /** While a command is `asking`, the next line is its answer. */
  readonly activity: 'idle' | 'running' | 'asking';
  /** The number of rows above the pane; undefined until the user scrolls. */
  readonly scroll: number | undefined;
  /** Whether it covers the view while it has the focus. */
  readonly isLarge: boolean;
  /** The prefix that `cd` has chosen; empty at the root. */
  readonly folder: string;
}

export interface ConsoleRow {
  /** An answer is wrapped at the width that the screen had. */
  readonly line: Line;
  /** Only the row of a command has it: who has answered, and how fast. */
  readonly route?: Line;
}

export interface Notice {
  readonly text: string;
  readonly severity: 'info' | 'warning';
  readonly untilMs: number;
  /** Ctrl-C quits while this notice is shown. */
  readonly armsQuit?: boolean;
}

export const nothing: Resource<never> = { latest: undefined, failure: undefined };
const plainList: ListState = { selectedId: undefined, sort: undefined, filter: '' };

/** The state before the first answer. The default size is that of a terminal that reports none. */
export function initialState({
  setup,
  nowMs,
  intervalMs,
  writes,
  mouse = 'on',
  size = { columns: 80, rows: 24 },
}: {
  readonly setup: Setup;
  readonly nowMs: number;
  readonly intervalMs: number;
  readonly writes: UiState['writes'];
  readonly mouse?: UiState['mouse'];
  readonly size?: UiState['size'];
}): DashboardState {
  return {
    nowMs,
    setup,
    connection: { type: 'connecting', sinceMs: nowMs },
    newest: { clusterId: '', term: 0, commitIndex: 0, revision: 0 },
    cluster: nothing,
    recordings: [],
    load: nothing,
    events: nothing,
    keys: nothing,
    folder: nothing,
    raft: nothing,
    changes: nothing,
    leases: nothing,
    sessions: nothing,
    nodeDetail: nothing,
    keyDetail: nothing,
    ui: {
      view: setup.host === 'dev' ? 'nodes' : 'keys',
      size,
      intervalMs,
      writes,
      position: { type: 'live' },
      loadNodeId: undefined,
      lists: {
        nodes: plainList,
        events: plainList,
        keys: plainList,
        raft: plainList,
        changes: plainList,
        leases: plainList,
        locks: plainList,
        sessions: plainList,
      },
      keys: {
        prefix: '',
        layout: 'tree',
        anchor: { type: 'first' },
        values: setup.isProduction ? 'hidden' : 'shown',
      },
      watch: undefined,
      wide: false,
      isZoomed: false,
      mouse,
      peek: undefined,
      detail: undefined,
      dialog: undefined,
      prompt: undefined,
      console: { rows: [], activity: 'idle', scroll: undefined, isLarge: false, folder: '' },
      notice: undefined,
    },
  };
}

export function withUi(state: DashboardState, change: Partial<UiState>): DashboardState {
  return { ...state, ui: { ...state.ui, ...change } };
}

export function withList(
  state: DashboardState,
  view: ListView,
  change: Partial<ListState>,
): DashboardState {
  const list = { ...state.ui.lists[view], ...change };
  return withUi(state, { lists: { ...state.ui.lists, [view]: list } });
}

/** Shows a line that disappears after some seconds. */
export function withNotice(
  state: DashboardState,
  severity: Notice['severity'],
  text: string,
  armsQuit = false,
): DashboardState {
  const untilMs = state.nowMs + limits.noticeMs;
  return withUi(state, { notice: { text, severity, untilMs, ...(armsQuit && { armsQuit }) } });
}
