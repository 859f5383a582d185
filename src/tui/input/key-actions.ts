import { newEditor } from '../../terminal/editor/editor-state.ts';
import { isCharacter, type KeyPress } from '../../terminal/input/key-press.ts';
import { detailText, linesPerVersion } from '../screen/detail-text.ts';
import { contentArea, detailArea, isTiny } from '../screen/layout.ts';
import { showNotice } from '../state/actions.ts';
import { interruptVerb, listedVersions } from '../state/selectors.ts';
import {
  type Confirmation,
  type DashboardState,
  type Dialog,
  type Setup,
  shownOffer,
} from '../state/state.ts';
import { effect, type KeyAction, propose } from './key-action.ts';
import { listActions } from './list-keys.ts';
import { movementOf } from './movement-keys.ts';
import { promptActions } from './prompt-keys.ts';
import { scrolledAction } from './scrolling.ts';

/** Global shortcuts, which work in every view, prompt and dialog. */
const globalKeys: ReadonlyMap<string, KeyAction> = new Map([
  ['ctrl-z', effect({ type: 'suspend' })],
  ['ctrl-l', effect({ type: 'redraw' })],
  ['ctrl-s', effect({ type: 'saveFrame' })],
]);

/** Maps a key press to actions. The topmost layer handles it: dialog, prompt, detail, then list. */
export function keyActions(state: DashboardState, key: KeyPress): readonly KeyAction[] {
  const { prompt, dialog } = state.ui;
  const globalAction = globalKeys.get(key);
  if (globalAction !== undefined) return [globalAction];
  if (key === 'ctrl-c') return [isTiny(state) ? quitAction(state) : interruptAction(state)];
  if (isTiny(state)) return key === 'q' ? [effect({ type: 'quit' })] : [];
  if (dialog === undefined && prompt !== undefined) return promptActions(state, prompt, key);
  if (key === 'escape') return [{ type: 'dismissed' }];
  if (dialog !== undefined) return dialogActions(state, dialog, key);
  const scrolled = versionAction(state, key) ?? scrollAction(state, key);
  return scrolled === undefined ? (findActions(state, key) ?? listActions(state, key)) : [scrolled];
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

/**
 * Handles a key press in the confirmation dialog. Only the right arrow selects Confirm, so stray text meant for the
 * console cannot confirm a change, even if it includes Tab and Enter.
 */
function confirmActions(
  state: DashboardState,
  dialog: Confirmation,
  key: KeyPress,
): readonly KeyAction[] {
  if (key === 'enter') return answerActions(state, dialog);
  const { setup } = state;
  const { typed } = dialog;
  const to = isCharacter(key) ? undefined : movementOf(key);
  if (to !== undefined) return [scrolledAction(state, 'confirm', to)];
  if (key === 'right' || key === 'left') return [stepButton(dialog, key === 'right' ? 1 : -1)];
  // If a character arrives while the dialog is confirming unsaved input, require the user to select Confirm or Cancel
  // explicitly. The character may belong to a multiline paste that is still arriving, which would otherwise dismiss the
  // dialog and be silently lost.
  if (!setup.isProduction && isCharacter(key) && state.ui.prompt !== undefined)
    return [{ type: 'answerChosen', choice: 'required' }];
  if (!setup.isProduction || (!isCharacter(key) && key !== 'backspace'))
    return [{ type: 'answerChosen', choice: 'cancel' }];
  return [
    { type: 'answerTyped', text: key === 'backspace' ? typed.replace(/.$/u, '') : typed + key },
  ];
}

/** Selects the next or previous button. Cancel is the leftmost. */
function stepButton({ choice, offers, offered }: Confirmation, by: 1 | -1): KeyAction {
  const next = Math.min((choice === 'confirm' ? offered : -1) + by, offers.length - 1);
  return next < 0
    ? { type: 'answerChosen', choice: 'cancel' }
    : { type: 'answerChosen', choice: 'confirm', offered: next };
}

function answerActions({ setup, ui }: DashboardState, dialog: Confirmation): readonly KeyAction[] {
  const { choice, typed } = dialog;
  switch (choice) {
    case 'none':
    case 'required':
      return [{ type: 'answerChosen', choice: 'required' }];
    case 'cancel':
      if (ui.prompt !== undefined) return [{ type: 'dismissed' }];
      return [{ type: 'dismissed' }, showNotice('warning', 'canceled: nothing was changed')];
    case 'confirm':
      if (setup.isProduction && typed !== setup.clusterName) return [];
      return [
        { type: 'dismissed' },
        { type: 'promptAccepted' },
        effect({ type: 'make', change: shownOffer(dialog).change, draft: ui.prompt }),
      ];
  }
}

/** In a detail pane, `/` searches the text, and `n` and `N` step through the matches. */
function findActions(
  { ui: { detail } }: DashboardState,
  key: KeyPress,
): readonly KeyAction[] | undefined {
  if (detail !== undefined && key === '/')
    return [
      {
        type: 'promptOpened',
        purpose: { type: 'find', before: detail.search?.text ?? '' },
        text: '',
      },
      { type: 'promptEdited', editor: newEditor() },
    ];
  if (detail?.search === undefined || (key !== 'n' && key !== 'N')) return undefined;
  return [{ type: 'matchStepped', by: key === 'n' ? 1 : -1 }];
}

/** Up and Down select among a key's versions once the version list is scrolled into view. */
function versionAction(state: DashboardState, key: KeyPress): KeyAction | undefined {
  const { detail } = state.ui;
  const to = movementOf(key);
  if (detail?.type !== 'key' || (to !== 'up' && to !== 'down')) return undefined;
  const versions = listedVersions(state);
  const { lines, scroll: top } = detailText(state, detail);
  const lineOf = (index: number): number =>
    lines.length - (versions.length - index) * linesPerVersion;
  const { height } = contentArea(detailArea(state));
  const at = versions.findIndex(({ revision }) => revision === detail.selected);
  const firstShown = versions.findIndex((_, index) => lineOf(index) >= top);
  if (at < 0 && (to === 'up' || lineOf(firstShown) > top + height)) return undefined;
  const next = at < 0 ? firstShown : Math.min(at + (to === 'up' ? -1 : 1), versions.length - 1);
  const selected = versions[next]?.revision;
  if (selected === undefined) return undefined;
  const scroll = Math.min(Math.max(top, lineOf(next + 1) - height), lineOf(next));
  return { type: 'versionSelected', selected, scroll };
}

/** Returns a scroll action for the help or detail pane, or undefined if the key does not scroll either. */
function scrollAction(state: DashboardState, key: KeyPress): KeyAction | undefined {
  const { dialog, detail } = state.ui;
  const to = movementOf(key);
  if (to === undefined) return undefined;
  if (dialog?.type === 'help') return scrolledAction(state, 'help', to);
  return detail && scrolledAction(state, 'detail', to);
}

const quitWarnings: Readonly<Partial<Record<NonNullable<Setup['host']>, string>>> = {
  dev: 'Ctrl-C again to stop the cluster and delete its data (unless --keep)',
  serve: 'press Ctrl-C again to stop the node and quit',
};

function interruptAction(state: DashboardState): KeyAction {
  switch (interruptVerb(state)) {
    case 'cancel':
      return { type: 'dismissed' };
    case 'stop':
      return effect({ type: 'stopCommand' });
    case 'clear':
      return { type: 'promptEdited', editor: newEditor() };
    case 'unwatch':
      return { type: 'watchEnded' };
    case 'quit':
      return quitAction(state);
  }
}

/** Returns the quit action. If quitting would stop running nodes, the first Ctrl-C only shows a warning. */
function quitAction({ setup, ui }: DashboardState): KeyAction {
  const text = setup.host && quitWarnings[setup.host];
  return text === undefined || ui.notice?.armsQuit
    ? effect({ type: 'quit' })
    : { type: 'noticed', notice: { severity: 'warning', text, armsQuit: true } };
}
