import { interruptVerb } from '../state/selectors.ts';
import type { DashboardState, Setup } from '../state/state.ts';
import { effect, type KeyAction } from './key-action.ts';

const quitWarnings: Readonly<Partial<Record<NonNullable<Setup['host']>, string>>> = {
  dev: 'Ctrl-C again to stop the cluster and delete its data (unless --keep)',
  serve: 'press Ctrl-C again to stop the node and quit',
};

export function interruptAction(state: DashboardState): KeyAction {
  switch (interruptVerb(state)) {
    case 'cancel':
      return { type: 'dismissed' };
    case 'stop':
      return effect({ type: 'stopCommand' });
    case 'clear':
      return { type: 'promptEdited', text: '', cursor: 0 };
    case 'unwatch':
      return { type: 'watchEnded' };
    case 'quit':
      return quitAction(state);
  }
}

/** Returns the quit action. If quitting would stop running nodes, the first Ctrl-C only shows a warning. */
export function quitAction({ setup, ui }: DashboardState): KeyAction {
  const text = setup.host && quitWarnings[setup.host];
  return text === undefined || ui.notice?.armsQuit
    ? effect({ type: 'quit' })
    : { type: 'noticed', notice: { severity: 'warning', text, armsQuit: true } };
}
