import type { NodeVerb } from '../../terminal/dashboard-host.ts';
import type { KeyPress } from '../../terminal/input/key-press.ts';
import type { UiAction } from '../state/actions.ts';
import type { Change } from '../state/changes.ts';
import type { Prompt } from '../state/state.ts';

/** The result of a key press: a state change or a side effect. */
export type KeyAction = UiAction | { readonly type: 'effect'; readonly effect: Effect };

/** Effects are run by effects.ts, not by the reducer. */
export type Effect =
  | { readonly type: 'quit' | 'suspend' | 'redraw' | 'reconnect' | 'saveFrame' }
  | { readonly type: 'copy'; readonly text: string; readonly what: string }
  | { readonly type: 'copyValue'; readonly key: string }
  | { readonly type: 'editInLine' | 'checkNewName'; readonly key: string }
  | { readonly type: 'propose'; readonly change: Change }
  /** Applies a confirmed change. `draft` is the user's input, which is reopened if the change fails. */
  | { readonly type: 'make'; readonly change: Change; readonly draft: Prompt | undefined }
  /** `keepLine` adds an abandoned line to the console's history. */
  | { readonly type: 'runLine' | 'keepLine'; readonly line: string }
  | { readonly type: 'controlNode'; readonly verb: NodeVerb; readonly name: string | undefined }
  | { readonly type: 'stopCommand' | 'complete' }
  | { readonly type: 'recall'; readonly key: KeyPress };

export function effect(wanted: Effect): KeyAction {
  return { type: 'effect', effect: wanted };
}

export function propose(change: Change): KeyAction {
  return effect({ type: 'propose', change });
}
