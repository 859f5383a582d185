import type { LineCompletion } from '../command-shell.ts';
import type { Draft } from './text-edits.ts';

/**
 * The state of a text input, in the REPL and in the dashboard. All functions on it are pure. Its owner reads the keys,
 * fetches completions, keeps the history and draws.
 */
export interface Editor extends Draft {
  readonly mode: Menu | Recall | undefined;
}

/** An open completion menu. The selected candidate is already in the text. */
export interface Menu extends Pick<LineCompletion, 'candidates' | 'isCutOff'> {
  readonly type: 'menu';
  /** The input without a selection, which Esc restores. */
  readonly before: Draft;
  /** Where the word starts that a candidate replaces. */
  readonly start: number;
  /** -1 if nothing is selected. */
  readonly selected: number;
}

/** A walk through the history: `recall` shows the entries that start with `query`, `search` those that contain it. */
export interface Recall {
  readonly type: 'recall' | 'search';
  /** The input before the walk, which Esc restores. */
  readonly before: Draft;
  /** Newest first. */
  readonly entries: readonly string[];
  readonly query: string;
  /** The entry that is shown, or -1 for the input itself. */
  readonly index: number;
  /** Whether the last step found nothing. */
  readonly isFailing: boolean;
}

export function newEditor(text = ''): Editor {
  const unedited = { undo: [], redo: [], kills: [], lastEdit: undefined };
  return { ...unedited, text, cursor: text.length, mode: undefined };
}
