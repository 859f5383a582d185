import type { Line } from '../../terminal/styled-text.ts';
import type { Change } from './changes.ts';
import type { Failure, LoadBucket, Part, Parts } from './model.ts';
import type { Moment } from './moments.ts';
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

/**
 * Everything that changes the state. Only `received` comes from the source; all others come from
 * keys.
 */
export type Action =
  /** Updates since the last tick. Also advances the clock. */
  | { readonly type: 'received'; readonly nowMs: number; readonly updates: readonly Update[] }
  | UiAction;

/** A pure function for each action. */
export type Reducers = {
  readonly [Type in Action['type']]: (
    state: DashboardState,
    action: Action & { readonly type: Type },
  ) => DashboardState;
};

/** New data of a part. Load and events add to what is known, and all others replace it. */
type Data = { [Type in Part]: { readonly type: Type; readonly value: Parts[Type] } }[Exclude<
  Part,
  'load'
>];

export interface Freshness {
  /** Marks stale data, and is when it was last current, in Unix milliseconds. */
  readonly staleSinceMs?: number | undefined;
  /** The revision of the store that was read. */
  readonly revision?: number | undefined;
  /** The data is from the cache, and was current when it was read. */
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
  /** For Tab and Shift-Tab. */
  | { readonly type: 'viewStepped'; readonly by: 1 | -1 }
  /**
   * Moves through the sorted and filtered rows of a list, by default the chosen one; `page` is the
   * number of rows on a page.
   */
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
  /** Moves to the next or previous recording, and freezes the screen. */
  | { readonly type: 'stepped'; readonly by: 1 | -1 }
  /** Shows all nodes together, then one after the other. */
  | { readonly type: 'loadNodeStepped' }
  | { readonly type: 'wideToggled' | 'zoomToggled' | 'mouseToggled' }
  | { readonly type: 'matchStepped'; readonly by: 1 | -1 }
  | { readonly type: 'valuesToggled' }
  | { readonly type: 'keysLayoutToggled' }
  | { readonly type: 'prefixEntered'; readonly prefix: string }
  /** Goes up to the folder above. */
  | { readonly type: 'prefixLeft' }
  /** Selects a key, wherever it is. */
  | { readonly type: 'keyShown'; readonly key: string }
  /** Shows the changes from now on beside every view. */
  | { readonly type: 'watchPinned'; readonly prefix: string }
  | { readonly type: 'watchEnded' }
  | { readonly type: 'changesShown'; readonly prefix: string; readonly since: Moment }
  | { readonly type: 'detailOpened'; readonly detail: Detail }
  | { readonly type: 'versionSelected'; readonly selected: number; readonly scroll: number }
  | { readonly type: 'formatStepped' }
  /** `lines` is the length of the pane, `page` the number of its visible lines. */
  | {
      readonly type: 'scrolled';
      readonly to: Movement;
      readonly page: number;
      readonly lines: number;
      /** The lines that `pageUp` and `pageDown` move, if not a whole page. */
      readonly step?: number;
      /** The number of lines above the pane now. */
      readonly from: number;
      readonly pane: 'help' | 'console' | 'detail';
    }
  | { readonly type: 'dialogOpened'; readonly dialog: Dialog }
  | { readonly type: 'choiceMoved'; readonly by: 1 | -1 }
  | { readonly type: 'changeProposed'; readonly change: Change }
  | { readonly type: 'costReceived'; readonly change: Change; readonly cost: readonly Line[] }
  | { readonly type: 'answerChosen'; readonly choice: Confirmation['choice'] }
  | { readonly type: 'answerTyped'; readonly text: string }
  | { readonly type: 'promptOpened'; readonly purpose: Purpose; readonly text: string }
  | { readonly type: 'promptEdited'; readonly text: string; readonly cursor: number }
  /** Ignored when the user has typed on since `text`. */
  | {
      readonly type: 'promptAdvised';
      readonly text: string;
      readonly hint?: string;
      readonly isRefused?: boolean;
      readonly candidates?: readonly string[];
    }
  /** Closes the prompt; a filter stays. */
  | { readonly type: 'promptAccepted' }
  /** A command was begun in a pane. `before` is the screen without what its letters did there. */
  | { readonly type: 'promptClaimed'; readonly text: string; readonly before: DashboardState['ui'] }
  | { readonly type: 'commandStarted'; readonly line: string; readonly folder?: string }
  | { readonly type: 'consoleFolderChanged'; readonly folder: string }
  | {
      readonly type: 'commandPrinted';
      readonly lines: readonly Line[];
      readonly isQuestion: boolean;
    }
  | { readonly type: 'commandEnded'; readonly route: Line; readonly staysAtEnd: boolean }
  /** A message of the dashboard that is too long for a notice. */
  | { readonly type: 'consoleNoted'; readonly title: Line; readonly lines: readonly Line[] }
  | { readonly type: 'consoleCleared' | 'consoleToggled' }
  | { readonly type: 'quitDisarmed' }
  | { readonly type: 'noticed'; readonly notice: Omit<Notice, 'untilMs'> }
  /**
   * For Esc: closes the topmost of prompt, dialog and detail. Then it clears the filter, the
   * freeze and the prefix.
   */
  | { readonly type: 'dismissed' };

export type Movement = 'up' | 'down' | 'pageUp' | 'pageDown' | 'first' | 'last';

export function noticed(severity: Notice['severity'], text: string): UiAction {
  return { type: 'noticed', notice: { severity, text } };
}

/** Says behind the text of a prompt why it is not accepted. */
export function refusedText({ text }: Prompt, why: string): UiAction {
  return { type: 'promptAdvised', text, hint: `  ! ${why}`, isRefused: true };
}
