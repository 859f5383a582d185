import { detailLines } from '../screen/detail-pane.tsx';
import { helpLines } from '../screen/help-pane.tsx';
import { bandsOf, isTiny } from '../screen/layout.ts';
import { noticed } from '../state/actions.ts';
import type { Confirmation, DashboardState, Dialog } from '../state/state.ts';
import { effect, type KeyAction, propose } from './key-action.ts';
import { isCharacter, type KeyPress, movementOf } from './key-press.ts';
import { listActions } from './list-keys.ts';
import { promptActions } from './prompt-keys.ts';

/** These work whatever is open. */
const screenKeys: ReadonlyMap<string, KeyAction> = new Map([
  ['ctrl-z', effect({ type: 'suspend' })],
  ['ctrl-l', effect({ type: 'redraw' })],
  ['ctrl-s', effect({ type: 'saveFrame' })],
]);

/** Returns the actions of a key. The topmost of dialog, prompt, detail and list decides. */
export function keyActions(state: DashboardState, key: KeyPress): readonly KeyAction[] {
  const { prompt, dialog, console } = state.ui;
  const always = screenKeys.get(key);
  if (always !== undefined) return [always];
  if (isTiny(state)) return key === 'q' || key === 'ctrl-c' ? [effect({ type: 'quit' })] : [];
  if (dialog === undefined && prompt !== undefined) return promptActions(state, prompt, key);
  if (key === 'ctrl-c')
    return [effect({ type: console.activity === 'idle' ? 'quit' : 'stopCommand' })];
  if (key === 'escape') return [{ type: 'dismissed' }];
  if (dialog !== undefined) return dialogActions(state, dialog, key);
  const scrolled = scrollAction(state, key);
  return scrolled === undefined ? listActions(state, key) : [scrolled];
}

function dialogActions(state: DashboardState, dialog: Dialog, key: KeyPress): readonly KeyAction[] {
  if (dialog.type === 'help') return [scrollAction(state, key) ?? { type: 'dismissed' }];
  if (dialog.type === 'confirm') return confirmActions(state, dialog, key);
  const to = movementOf(key);
  if (to === 'up' || to === 'down') return [{ type: 'choiceMoved', by: to === 'up' ? -1 : 1 }];
  const choice = dialog.choices[dialog.chosen];
  const { view } = state.ui;
  if (key !== 'enter' || choice === undefined || view === 'load') return [];
  return typeof choice === 'string'
    ? [{ type: 'sorted', view, column: choice }]
    : [{ type: 'dismissed' }, propose(choice)];
}

/** Only an arrow chooses to confirm. So no text that was meant for the console does, not even with Tab and Enter. */
function confirmActions(
  { setup }: DashboardState,
  { change, choice, typed }: Confirmation,
  key: KeyPress,
): readonly KeyAction[] {
  if (key === 'enter') {
    if (choice === 'cancel')
      return [{ type: 'dismissed' }, noticed('warning', 'cancelled: nothing was changed')];
    const isConfirmed = !setup.isProduction || typed === setup.clusterName;
    return isConfirmed ? [{ type: 'dismissed' }, effect({ type: 'make', change })] : [];
  }
  if (!setup.isProduction || (!isCharacter(key) && key !== 'backspace'))
    return [{ type: 'answerChosen', choice: key === 'right' ? 'confirm' : 'cancel' }];
  return [
    { type: 'answerTyped', text: key === 'backspace' ? typed.replace(/.$/u, '') : typed + key },
  ];
}

/** Undefined when the key moves the selection instead. */
function scrollAction(state: DashboardState, key: KeyPress): KeyAction | undefined {
  const { dialog, detail } = state.ui;
  const to = movementOf(key);
  if (to === undefined) return undefined;
  const scrolled = { type: 'scrolled', to, page: bandsOf(state).view - 2 } as const;
  if (dialog?.type === 'help')
    return { ...scrolled, pane: 'help', from: dialog.scroll, lines: helpLines.length };
  return (
    detail && {
      ...scrolled,
      pane: 'detail',
      from: detail.scroll,
      lines: detailLines(state, detail).length,
    }
  );
}
