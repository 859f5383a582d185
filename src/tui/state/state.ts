import type { LineAdvice } from '../../terminal/command-shell.ts';
import type { DashboardHost } from '../../terminal/dashboard-host.ts';
import type { Editor } from '../../terminal/editor/editor-state.ts';
import type { Line } from '../../terminal/styled-text.ts';
import type { Charset } from '../../terminal/terminal-text.ts';
import type { ValueFormat } from '../../terminal/value-preview.ts';
import type { ChangeRow, WatchQuery } from '../lists/changes.ts';
import type { KeysQuery } from '../lists/keys.ts';
import type { Sealed } from '../lists/sealed.ts';
import type { Change } from './changes.ts';
import type { ClusterState, Resource, Resources } from './model.ts';

const limits = { noticeMs: 5000 } as const;

/** The whole state of the dashboard. Only the reducer in store.ts changes it. */
export interface DashboardState extends Resources {
  /** The time of the last update by `steadyTimeMs`. Ages are relative to it. */
  readonly nowMs: number;
  /** Add this to a time by `steadyTimeMs` before printing it. */
  readonly stepMs: number;
  readonly setup: Setup;
  readonly connection: ConnectionState;
  /** The past periods in which no node responded, oldest first. */
  readonly disconnections: readonly { readonly fromMs: number; readonly toMs: number }[];
  /**
   * The highest term, commit index and revision seen so far. Tracked separately, because a lagging node that comes back
   * during an outage may report lower values.
   */
  readonly newest: Pick<ClusterState, 'clusterId' | 'term' | 'commitIndex' | 'revision'>;

  /** Cluster states from the last 15 minutes, oldest first, at most about one per second. */
  readonly recordings: readonly ClusterState[];
  readonly ui: UiState;
}

/** Values that do not change while the dashboard runs. */
export interface Setup {
  /** The context name. If empty, the header shows the cluster ID. */
  readonly clusterName: string;
  /** The context or addresses that a confirmation shows. Defaults to `clusterName`. */
  readonly place?: string;
  /** In production, the user must type the cluster name to confirm a change. */
  readonly isProduction: boolean;
  readonly charset: Charset;
  readonly host?: DashboardHost['type'] | undefined;
}

type ConnectionState =
  | { readonly type: 'connecting'; readonly sinceMs: number }
  | { readonly type: 'live' }
  /** Disconnected. The last known state stays on the screen. */
  | ({ readonly type: 'stale'; readonly sinceMs: number } & Disconnection);

export interface Disconnection {
  readonly reason: string;
  readonly cause?: unknown;
  /** The time of the next reconnection attempt. */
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
  'clients',
] as const;
export type View = (typeof views)[number];

export function viewName(view: View): string {
  return view.charAt(0).toUpperCase() + view.slice(1);
}

/** Returns a view's name with its shortcut, e.g. "[4] Keys". */
export function viewTitle(view: View): string {
  return `[${views.indexOf(view) + 1}] ${viewName(view)}`;
}

/** Views with rows to select, sort and filter. */
export type ListView = Exclude<View, 'load'>;

interface UiState {
  readonly view: View;
  readonly size: { readonly columns: number; readonly rows: number };
  readonly intervalMs: number;
  /** Whether write shortcuts are enabled, toggled with `W`. `forbidden` (--read-only) blocks all writes. */
  readonly writes: 'off' | 'on' | 'forbidden';
  readonly position: Position;
  /** The node shown in the load view, or undefined for all nodes combined. */
  readonly loadNodeId: string | undefined;
  readonly lists: Readonly<Record<ListView, ListState>>;
  readonly keys: KeysUi;
  readonly revealsSecrets: boolean;
  /** The watch shown in the Changes view. A pinned watch also appears in the other views. */
  readonly watch: (WatchQuery & { readonly isPinned: boolean }) | undefined;
  readonly wide: boolean;
  /** The focused pane fills the screen. */
  readonly isZoomed: boolean;
  /** Mouse reporting. Turning it off restores the terminal's own text selection. */
  readonly mouse: 'on' | 'off';
  /**
   * How far the mouse wheel has scrolled a pane that has no selectable rows. `id` identifies the pane and its content.
   */
  readonly peek: { readonly id: string; readonly scroll: number } | undefined;
  readonly detail: Detail | undefined;
  readonly dialog: Dialog | undefined;
  /**
   * The open prompt. A `command` prompt means that the console has focus. A prompt stays open behind its confirmation
   * dialog.
   */
  readonly prompt: Prompt | undefined;
  /** An edited value that was closed without being saved. It comes back when its key is edited again. */
  readonly unsaved: Prompt | undefined;
  readonly console: ConsoleState;
  /** A one-line message that replaces the footer for a few seconds. */
  readonly notice: Notice | undefined;
}

/**
 * Whether the dashboard shows live data or is frozen at `frozenAtMs`. The `[` and `]` keys step through the recorded
 * states.
 */
type Position =
  { readonly type: 'live' } | { readonly type: 'frozen'; readonly frozenAtMs: number };

interface ListState {
  /** The selected row's ID. If it is undefined or no longer in the list, the first row is selected. */
  readonly selectedId: string | undefined;
  /** The cursor's screen row after a click. Defaults to the middle row. */
  readonly cursorRow?: number | undefined;
  /** If undefined, the list keeps its natural order. */
  readonly sort: { readonly column: string; readonly direction: 'up' | 'down' } | undefined;
  /**
   * `text`, `!text` to exclude, or `column:text`. In the keys view, this is a server-side search. Empty shows all rows.
   */
  readonly filter: string;
}

type KeysUi = Omit<KeysQuery, 'search' | 'rows'>;

export type Detail = {
  /** The scroll offset in lines. */
  readonly scroll: number;
  readonly search?: TextSearch | undefined;
} & (
  | { readonly type: 'node'; readonly id: string }
  | {
      readonly type: 'key';
      readonly key: string;
      readonly format: ValueFormat;
      /** The revision of the version selected in the key's history. */
      readonly selected?: number | undefined;
      /** If set, the pane shows the diff of this change instead of the key. */
      readonly change?: OpenChange | undefined;
    }
);

export interface OpenChange extends Pick<ChangeRow, 'key' | 'revision' | 'author'> {
  readonly isDeletion: boolean;
  /** The pane that Esc returns to. */
  readonly back: Detail | undefined;
}

export interface TextSearch {
  readonly text: string;
  /** The current match's index, modulo the match count. */
  readonly index: number;
  /** Whether the pane keeps the current match in view. Cleared when the user scrolls. */
  readonly isFollowed: boolean;
}

export type Dialog =
  | { readonly type: 'help'; readonly scroll: number }
  | { readonly type: 'sort'; readonly choices: readonly string[]; readonly chosen: number }
  | { readonly type: 'nodeActions'; readonly choices: readonly Change[]; readonly chosen: number }
  | Confirmation;

export interface Confirmation {
  readonly type: 'confirm';
  /** The change that the user asked for, and a broader one if there is one. Each has a button. */
  readonly offers: readonly [Offer, ...Offer[]];
  /** The index of the offer that is shown. It is -1, for the first, until the user selects a button. */
  readonly offered: number;
  /** The preview's scroll offset in lines. */
  readonly scroll: number;
  /** The text typed into the dialog. On a production cluster, the user must type the cluster name to confirm. */
  readonly typed: string;
  /**
   * The selected dialog button. If the dialog is confirming unsaved input, no button is selected at first (`none`), so
   * that a stray Enter cannot discard the input. Pressing Enter in that state sets `required`, which prompts the user
   * to select a button.
   */
  readonly choice: 'none' | 'required' | 'cancel' | 'confirm';
}

export interface Offer {
  readonly change: Change;
  /** The change's impact. Undefined until its dry run has finished. */
  readonly preview: Sealed<readonly Line[]> | undefined;
}

export function shownOffer({ offers, offered }: Confirmation): Offer {
  return offers[offered] ?? offers[0];
}

/** The state of a text input. */
export interface Prompt extends Editor, LineAdvice {
  readonly purpose: Purpose;
  /** Whether the hint is a validation error. */
  readonly isRejected?: boolean;
}

export type Purpose =
  /**
   * `filter` filters a list, and `find` searches a detail pane. `before` is the previous search text, which Esc
   * restores.
   */
  | { readonly type: 'filter' | 'find'; readonly before: string }
  | { readonly type: 'command' }
  /** Prompts for the Changes view's start time (`since`) or for a new key's name (`newKey`). */
  | { readonly type: 'since' | 'newKey' }
  /** Prompts for a key's value. `revision` is undefined for a new key, and `notes` explain why the last save failed. */
  | {
      readonly type: 'value';
      readonly key: string;
      readonly revision: number | undefined;
      /** The value that a save would replace, if it may be shown. */
      readonly stored?: Uint8Array | undefined;
      readonly notes?: readonly string[];
    }
  | { readonly type: 'copy' | 'rename' | 'ttl'; readonly key: string };

export type ValuePurpose = Extract<Purpose, { type: 'value' }>;

export interface ConsoleState {
  readonly rows: readonly ConsoleRow[];
  /** The console command's state. `asking` means that the command is waiting for the user to answer a prompt. */
  readonly activity: 'idle' | 'running' | 'asking';
  /** The scroll offset in rows. Undefined until the user scrolls. */
  readonly scroll: number | undefined;
  /** Whether the console expands over the view while it has focus. */
  readonly isLarge: boolean;
  /** Whether the user has moved on since the last output began, which shrinks it to one line. */
  readonly isCollapsed: boolean;
  /** The current folder, as set by `cd`. Empty at the root. */
  readonly folder: string;
}

export interface ConsoleRow {
  /** The row's text, already wrapped to the width that the screen had when it was printed. */
  readonly line: Line;
  /** The node that served the command, and its latency. Set only on command rows. */
  readonly route?: Line;
  /** Marks the title of a message from the dashboard, which is laid out like a command. */
  readonly isNote?: true;
}

export interface Notice {
  readonly text: string;
  readonly severity: 'info' | 'warning';
  readonly untilMs: number;
  /** Whether this notice is the quit warning. While the warning is shown, a second Ctrl-C quits. */
  readonly armsQuit?: boolean;
}

export const emptyResource: Resource<never> = { latest: undefined, failure: undefined };
const plainList: ListState = { selectedId: undefined, sort: undefined, filter: '' };

/** Assumed for terminals that do not report their size. */
export const defaultSize = { columns: 80, rows: 24 } as const;

/** Creates the state before the first response. */
export function initialState({
  setup,
  nowMs,
  stepMs = 0,
  intervalMs,
  writes,
  mouse = 'on',
  size = defaultSize,
}: {
  readonly setup: Setup;
  readonly nowMs: number;
  readonly stepMs?: number;
  readonly intervalMs: number;
  readonly writes: UiState['writes'];
  readonly mouse?: UiState['mouse'];
  readonly size?: UiState['size'];
}): DashboardState {
  return {
    nowMs,
    stepMs,
    setup,
    connection: { type: 'connecting', sinceMs: nowMs },
    disconnections: [],
    newest: { clusterId: '', term: 0, commitIndex: 0, revision: 0 },
    cluster: emptyResource,
    recordings: [],
    load: emptyResource,
    events: emptyResource,
    keys: emptyResource,
    folder: emptyResource,
    raft: emptyResource,
    changes: emptyResource,
    leases: emptyResource,
    clients: emptyResource,
    nodeDetail: emptyResource,
    keyDetail: emptyResource,
    diff: emptyResource,
    secrets: emptyResource,
    quotas: emptyResource,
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
        clients: plainList,
      },
      keys: {
        prefix: '',
        layout: 'tree',
        anchor: { type: 'first' },
        values: setup.isProduction ? 'hidden' : 'shown',
      },
      revealsSecrets: false,
      watch: undefined,
      wide: false,
      isZoomed: false,
      mouse,
      peek: undefined,
      detail: undefined,
      dialog: undefined,
      prompt: undefined,
      unsaved: undefined,
      console: {
        rows: [],
        activity: 'idle',
        scroll: undefined,
        isLarge: false,
        isCollapsed: true,
        folder: '',
      },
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

/** Shows a notice that disappears after a few seconds. */
export function withNotice(
  state: DashboardState,
  severity: Notice['severity'],
  text: string,
  armsQuit = false,
): DashboardState {
  const untilMs = state.nowMs + limits.noticeMs;
  return withUi(state, { notice: { text, severity, untilMs, ...(armsQuit && { armsQuit }) } });
}
