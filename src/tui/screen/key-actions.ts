import type { DashboardState, Dialog } from '../state/state.ts';
import { scrolledOf } from './frame.ts';
import { effect, type KeyAction } from './key-action.ts';
import { type KeyPress, keyName, movementOf } from './key-press.ts';
import { layoutOf } from './layout.ts';
import { listActions } from './list-keys.ts';
import { nodeActions } from './node-actions.ts';
import { promptActions } from './prompt-keys.ts';

/** These work whatever is open. */
const screenKeys: ReadonlyMap<string, KeyAction> = new Map([
  ['ctrl-z', effect({ type: 'suspend' })],
  ['ctrl-l', effect({ type: 'redraw' })],
  ['ctrl-s', effect({ type: 'saveFrame' })],
]);

/** Returns the actions of a key. The topmost of prompt, dialog, output, detail and list decides. */
export function keyActions(state: DashboardState, press: KeyPress): readonly KeyAction[] {
  const { prompt, dialog, output } = state.ui;
  const key = keyName(press);
  const always = screenKeys.get(key);
  if (always !== undefined) return [always];
  if (layoutOf(state).type === 'line')
    return key === 'q' || key === 'ctrl-c' ? [effect({ type: 'quit' })] : [];
  if (prompt !== undefined) return promptActions(state, prompt, press);
  const isRunning = dialog === undefined && output !== undefined && output.exitCode === undefined;
  if (key === 'ctrl-c') return [effect({ type: isRunning ? 'stopCommand' : 'quit' })];
  if (key === 'escape')
    return [isRunning ? effect({ type: 'stopCommand' }) : { type: 'dismissed' }];
  if (dialog !== undefined) return dialogActions(state, dialog, press);
  const scrolled = scrollAction(state, press);
  return scrolled === undefined ? listActions(state, press) : [scrolled];
}

function dialogActions(
  state: DashboardState,
  dialog: Dialog,
  press: KeyPress,
): readonly KeyAction[] {
  switch (dialog.type) {
    case 'help':
      return [scrollAction(state, press) ?? { type: 'dismissed' }];
    case 'sort': {
      const column = dialog.columns[dialog.chosen];
      const { view } = state.ui;
      const taken: readonly KeyAction[] =
        column === undefined || view === 'load' ? [] : [{ type: 'sorted', view, column }];
      return choiceActions(press, dialog.columns.length, taken);
    }
    case 'nodeActions': {
      const actions = nodeActions(state, dialog.nodeId);
      const action = actions[dialog.chosen];
      const taken = action === undefined ? [] : [effect({ type: 'change', change: action.change })];
      return choiceActions(press, actions.length, taken);
    }
    case 'confirm':
      return confirmActions(dialog, press);
  }
}

function choiceActions(
  press: KeyPress,
  count: number,
  taken: readonly KeyAction[],
): readonly KeyAction[] {
  if (keyName(press) === 'enter') return taken;
  const to = movementOf(press);
  if (to === 'up') return [{ type: 'choiceMoved', by: -1, count }];
  return to === 'down' ? [{ type: 'choiceMoved', by: 1, count }] : [];
}

/** No letter confirms, so that a word which was meant for a prompt cannot delete anything. */
function confirmActions(
  {
    confirmation: { choice, mustType, typed, progress },
  }: Extract<Dialog, { readonly type: 'confirm' }>,
  press: KeyPress,
): readonly KeyAction[] {
  if (progress === 'running') return [];
  if (press.type === 'character' && mustType !== undefined) {
    return [{ type: 'answerTyped', text: typed + press.character }];
  }
  switch (keyName(press)) {
    case 'tab':
    case 'shift-tab':
    case 'left':
    case 'right':
      return [{ type: 'answerToggled' }];
    case 'backspace':
      return [{ type: 'answerTyped', text: [...typed].slice(0, -1).join('') }];
    case 'enter':
      return [choice === 'cancel' ? { type: 'dismissed' } : { type: 'changeStarted' }];
    default:
      return [];
  }
}

function scrollAction(state: DashboardState, press: KeyPress): KeyAction | undefined {
  const to = movementOf(press);
  const scrolled = to === undefined ? undefined : scrolledOf(state);
  return to === undefined || scrolled === undefined
    ? undefined
    : { type: 'scrolled', to, ...scrolled };
}
