import { detailLines, linesOfVersion } from '../screen/detail-pane.tsx';
import { helpLines } from '../screen/help-pane.tsx';
import { bandsOf, detailArea, inside, isTiny } from '../screen/layout.ts';
import { noticed } from '../state/actions.ts';
import { listedVersions } from '../state/selectors.ts';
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
  const scrolled = versionAction(state, key) ?? scrollAction(state, key);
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

/** Up and Down go through the versions of a key, once the pane has scrolled to them. */
function versionAction(state: DashboardState, key: KeyPress): KeyAction | undefined {
  const { detail } = state.ui;
  const to = movementOf(key);
  if (detail?.type !== 'key' || (to !== 'up' && to !== 'down')) return undefined;
  const versions = listedVersions(state);
  const { length } = detailLines(state, detail);
  const lineOf = (index: number): number => length - (versions.length - index) * linesOfVersion;
  const { height } = inside(detailArea(state));
  const at = versions.findIndex(({ revision }) => revision === detail.selected);
  const firstShown = versions.findIndex((_, index) => lineOf(index) >= detail.scroll);
  if (at < 0 && (to === 'up' || lineOf(firstShown) > detail.scroll + height)) return undefined;
  const next = at < 0 ? firstShown : Math.min(at + (to === 'up' ? -1 : 1), versions.length - 1);
  const selected = versions[next]?.revision;
  if (selected === undefined) return undefined;
  const scroll = Math.min(Math.max(detail.scroll, lineOf(next + 1) - height), lineOf(next));
  return { type: 'versionSelected', selected, scroll };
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
