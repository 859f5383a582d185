import type { DashboardState, Setup } from '../state/state.ts';
import { effect, type KeyAction } from './key-action.ts';

interface Interrupt {
  /** What the footer calls it. */
  readonly verb: 'cancel' | 'stop' | 'clear' | 'unwatch' | 'quit';
  readonly action: KeyAction;
}

const quitWarnings: Readonly<Partial<Record<NonNullable<Setup['host']>, string>>> = {
  dev: 'Ctrl-C again stops the cluster and deletes its data (unless --keep)',
  serve: 'Ctrl-C again stops the node and quits',
};

/** Ctrl-C cancels the innermost thing, and quits only when there is none. */
export function interruptOf(state: DashboardState): Interrupt {
  const { dialog, prompt, console, watch } = state.ui;
  if (dialog !== undefined || (prompt !== undefined && prompt.purpose.type !== 'command'))
    return { verb: 'cancel', action: { type: 'dismissed' } };
  if (console.activity !== 'idle') return { verb: 'stop', action: effect({ type: 'stopCommand' }) };
  if (prompt?.text) return { verb: 'clear', action: { type: 'promptEdited', text: '', cursor: 0 } };
  if (watch?.isPinned) return { verb: 'unwatch', action: { type: 'watchEnded' } };
  return { verb: 'quit', action: quitAction(state) };
}

/** Where quitting stops nodes, the first Ctrl-C only shows a warning. */
export function quitAction({ setup, ui }: DashboardState): KeyAction {
  const text = setup.host && quitWarnings[setup.host];
  return text === undefined || ui.notice?.armsQuit
    ? effect({ type: 'quit' })
    : { type: 'noticed', notice: { severity: 'warning', text, armsQuit: true } };
}
