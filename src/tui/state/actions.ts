import type { Mark } from '../../terminal/command-shell.ts';
import type { Editor } from '../../terminal/editor/editor-state.ts';
import type { Line } from '../../terminal/styled-text.ts';
import type { Change } from './changes.ts';
import type { Failure, LoadBucket, Part, Parts } from './model.ts';
import type {
  Confirmation,
  DashboardState,
  Detail,
  Dialog,
  Disconnection,
  ListView,
  Notice,
  Prompt,
  Purpose,
  View,
} from './state.ts';
import type { TimeOrRevision } from './time-or-revision.ts';

/** All state changes. `received` comes from the data source, and the rest come from the UI. */
export type Action =
  /** Delivers a batch of updates from the data source and advances the dashboard's clock. */
  | {
      readonly type: 'received';
      readonly nowMs: number;
      readonly stepMs?: number;
      readonly updates: readonly Update[];
    }
  | UiAction;

/** Maps each action type to its reducer, a pure function. */
export type Reducers = {
  readonly [Type in Action['type']]: (
    state: DashboardState,
    action: Action & { readonly type: Type },
  ) => DashboardState;
};

/** New data for one resource. Load and events are appended, and all other resources are replaced. */
type Data = { [Type in Part]: { readonly type: Type; readonly value: Parts[Type] } }[Exclude<
  Part,
  'load'
>];

export interface Freshness {
  /** Set only for stale data: when it was last up to date, in Unix milliseconds. */
  readonly staleSinceMs?: number | undefined;
  /** The store revision at which the data was read. */
  readonly revision?: number | undefined;
  /** True for cached data that was up to date when it was fetched, as opposed to the result of a stale read. */
  readonly wasCurrent?: boolean | undefined;
}

export type Update =
  | (Data & Freshness)
  | { readonly type: 'load'; readonly nodeId: string; readonly buckets: readonly LoadBucket[] }
  | { readonly type: 'failure'; readonly part: Part; readonly failure: Failure }
  | { readonly type: 'connected' }
  | ({ readonly type: 'disconnected' } & Disconnection);

export type UiAction =
  | { readonly type: 'resized'; readonly columns: number; readonly rows: number }
  | { readonly type: 'viewChosen'; readonly view: View }
  /** Switches to the next (Tab) or previous (Shift-Tab) view. */
  | { readonly type: 'viewStepped'; readonly by: 1 | -1 }
  /** Moves the selection in `view`, or in the current view by default. `page` is the number of rows per page. */
  | {
      readonly type: 'selectionMoved';
      readonly to: Movement;
      readonly page: number;
      readonly view?: ListView;
    }
  | {
      readonly type: 'rowClicked';
      readonly view: ListView;
      readonly id: string;
      readonly cursorRow: number;
    }
  | { readonly type: 'peeked'; readonly id: string; readonly scroll: number }
  | { readonly type: 'sorted'; readonly view: ListView; readonly column: string | undefined }
  | { readonly type: 'sortReversed' }
  | { readonly type: 'intervalChanged'; readonly by: 1 | -1 }
  | { readonly type: 'writesToggled' }
  | { readonly type: 'freezeToggled' }
  /** Freezes the dashboard and steps to the next or previous recorded state. */
  | { readonly type: 'stepped'; readonly by: 1 | -1 }
  /** Cycles the load view from all nodes through each individual node. */
  | { readonly type: 'loadNodeStepped' }
  | { readonly type: 'wideToggled' | 'zoomToggled' | 'mouseToggled' }
  | { readonly type: 'matchStepped'; readonly by: 1 | -1 }
  | { readonly type: 'valuesToggled' }
  | { readonly type: 'secretsRevealed'; readonly isRevealed: boolean }
  | { readonly type: 'keysLayoutToggled' }
  | { readonly type: 'prefixEntered'; readonly prefix: string }
  /** Moves to the parent folder. */
  | { readonly type: 'prefixLeft' }
  /** Navigates to a key and selects it. */
  | { readonly type: 'keyShown'; readonly key: string }
  /** Starts a watch whose changes stay visible in every view. */
  | { readonly type: 'watchPinned'; readonly prefix: string }
  | { readonly type: 'watchEnded' }
  | { readonly type: 'changesShown'; readonly prefix: string; readonly since: TimeOrRevision }
  | { readonly type: 'detailOpened'; readonly detail: Detail }
  | { readonly type: 'versionSelected'; readonly selected: number; readonly scroll: number }
  | { readonly type: 'formatStepped' }
  /** Scrolls a text pane that has `lines` lines in total and shows `page` lines at a time. */
  | {
      readonly type: 'scrolled';
      readonly to: Movement;
      readonly page: number;
      readonly lines: number;
      /** How many lines `pageUp` and `pageDown` move. Defaults to a full page. */
      readonly step?: number;
      /** The current scroll offset in lines. */
      readonly from: number;
      readonly pane: 'help' | 'console' | 'detail' | 'confirm';
    }
  | { readonly type: 'dialogOpened'; readonly dialog: Dialog }
  | { readonly type: 'choiceMoved'; readonly by: 1 | -1 }
  | { readonly type: 'changeProposed'; readonly change: Change }
  /** Ignored unless the first offer is for the change in the open dialog. */
  | { readonly type: 'offersLoaded'; readonly offers: Confirmation['offers'] }
  | {
      readonly type: 'answerChosen';
      readonly choice: Confirmation['choice'];
      readonly offered?: number;
    }
  | { readonly type: 'answerTyped'; readonly text: string }
  | { readonly type: 'promptOpened'; readonly purpose: Purpose; readonly text: string }
  | { readonly type: 'promptEdited'; readonly editor: Editor }
  /** Sets the prompt's hint and highlighting. Ignored if the input no longer equals `text`. */
  | {
      readonly type: 'promptAdvised';
      readonly text: string;
      readonly hint: string;
      readonly isRejected?: boolean;
      readonly marks?: readonly Mark[];
    }
  /** Closes the prompt, keeping any filter applied. */
  | { readonly type: 'promptAccepted' }
  /**
   * Moves a command to the console after the user started typing it while a pane had focus. `before` is the UI state to
   * restore, undoing any shortcuts that its letters triggered.
   */
  | { readonly type: 'promptClaimed'; readonly text: string; readonly before: DashboardState['ui'] }
  /** Restores the UI state from before an Esc that was the first byte of a delayed escape sequence. */
  | { readonly type: 'escapeUndone'; readonly before: DashboardState['ui'] }
  | { readonly type: 'commandStarted'; readonly line: string; readonly folder?: string }
  | { readonly type: 'consoleFolderChanged'; readonly folder: string }
  | {
      readonly type: 'commandPrinted';
      readonly lines: readonly Line[];
      readonly isQuestion: boolean;
    }
  | { readonly type: 'commandEnded'; readonly route: Line; readonly staysAtEnd: boolean }
  /** Prints a message to the console. Used for messages that are too long for a footer notice. */
  | { readonly type: 'consoleNoted'; readonly title: Line; readonly lines: readonly Line[] }
  | { readonly type: 'consoleCleared' | 'consoleToggled' }
  | { readonly type: 'quitDisarmed' }
  | { readonly type: 'noticed'; readonly notice: Omit<Notice, 'untilMs'> }
  /**
   * Handles Esc by closing the topmost dialog, prompt or detail pane. Further presses clear the filter, leave the
   * folder, unzoom the pane and resume live updates.
   */
  | { readonly type: 'dismissed' };

export type Movement = 'up' | 'down' | 'pageUp' | 'pageDown' | 'first' | 'last';

export function showNotice(severity: Notice['severity'], text: string): UiAction {
  return { type: 'noticed', notice: { severity, text } };
}

/** Shows a validation error after the prompt's text. */
export function rejectInput({ text }: Prompt, reason: string): UiAction {
  return { type: 'promptAdvised', text, hint: `  ! ${reason}`, isRejected: true };
}
