import { durationToMs } from '../../shared/text/quantity.ts';
import {
  applyKey,
  continueCommand,
  insertText,
  pasteCommand,
} from '../../terminal/editor/apply-key.ts';
import { type Editor, newEditor } from '../../terminal/editor/editor-state.ts';
import { startsRecall } from '../../terminal/editor/history-recall.ts';
import type { KeyPress } from '../../terminal/input/key-press.ts';
import { pastedLines, pastedText } from '../../terminal/input/paste.ts';
import { listPageSize } from '../screen/layout.ts';
import { rejectInput, showNotice } from '../state/actions.ts';
import { editKey, expireKey, moveKey, setKey } from '../state/changes.ts';
import { showsValues } from '../state/selectors.ts';
import type { DashboardState, Prompt } from '../state/state.ts';
import { parseTimeOrRevision, timeOrRevisionHint, ttlHint } from '../state/time-or-revision.ts';
import { effect, type KeyAction, propose } from './key-action.ts';
import { movementOf } from './movement-keys.ts';
import { scrolledAction } from './scrolling.ts';

const limits = { charactersMax: 16_384 } as const;

const accepted: KeyAction = { type: 'promptAccepted' };

/** Maps a key press to actions while a prompt is open. */
export function promptActions(
  state: DashboardState,
  prompt: Prompt,
  key: KeyPress,
): readonly KeyAction[] {
  const { type } = prompt.purpose;
  // Ignore a leading colon so that `:get` also works when the console already has focus.
  if (type === 'command' && key === ':' && prompt.text === '' && !prompt.mode) return [];
  const isNewline = type === 'value' && (key === 'ctrl-o' || key === 'alt-enter');
  const edited = isNewline ? insertText(prompt, '\n') : applyKey(prompt, key);
  if (edited !== undefined) return editActions(prompt, edited);
  const own = type === 'command' ? consoleActions(state, prompt, key) : undefined;
  if (own !== undefined) return own;
  if (key === 'enter') return acceptActions(state, prompt);
  if (key === 'escape') return [{ type: 'dismissed' }];
  return movementActions(state, prompt, key);
}

function movementActions(
  state: DashboardState,
  prompt: Prompt,
  key: KeyPress,
): readonly KeyAction[] {
  const { type } = prompt.purpose;
  const to = movementOf(key);
  if (to && type === 'filter') return [{ type: 'selectionMoved', to, page: listPageSize(state) }];
  const isStep = type === 'find' && (to === 'up' || to === 'down');
  return isStep ? [{ type: 'matchStepped', by: to === 'up' ? -1 : 1 }] : [];
}

/** Handles console-specific keys. Returns undefined for keys common to all prompts. */
function consoleActions(
  state: DashboardState,
  prompt: Prompt,
  key: KeyPress,
): readonly KeyAction[] | undefined {
  if (key === 'pageUp' || key === 'pageDown') return [scrolledAction(state, 'console', key)];
  if (key === 'ctrl-o') return [{ type: 'consoleToggled' }];
  if (state.ui.console.activity === 'asking') return undefined;
  if (key === 'escape' && prompt.text.trim() !== '')
    return [{ type: 'dismissed' }, effect({ type: 'keepLine', line: prompt.text })];
  if (key === 'tab') return [effect({ type: 'complete' })];
  if (startsRecall(key)) return [effect({ type: 'recall', key })];
  const continued = continueCommand(prompt, key);
  return continued && editActions(prompt, continued);
}

/**
 * Inserts pasted text without interpreting it as shortcuts. Newlines are preserved in values, and also in commands,
 * where they may be part of a quoted argument.
 */
export function pasteActions(
  { ui: { prompt, dialog } }: DashboardState,
  text: string,
): readonly KeyAction[] {
  if (dialog?.type === 'confirm') return [];
  if (prompt === undefined)
    return [showNotice('info', 'paste ignored: press : or / to open a prompt first')];
  const { type } = prompt.purpose;
  if (type === 'command') return editActions(prompt, pasteCommand(prompt, text));
  const inserted =
    type === 'value' ? pastedText(text) : pastedLines(text).replace(/\p{Cc}+/gu, ' ');
  return editActions(prompt, insertText(prompt, inserted));
}

/** Only the console lays out text of any length. It must take it too, or `set` would run without its pasted value. */
function editActions(prompt: Prompt, editor: Editor): readonly KeyAction[] {
  const isLimited = prompt.purpose.type !== 'command' && editor.text.length > prompt.text.length;
  const isTooLong = isLimited && [...editor.text].length > limits.charactersMax;
  return [isTooLong ? rejectInput(prompt, 'input too long') : { type: 'promptEdited', editor }];
}

/**
 * Handles Enter in a prompt. If the input needs confirmation, the prompt stays open behind the dialog so that its text
 * is not lost.
 */
function acceptActions(state: DashboardState, prompt: Prompt): readonly KeyAction[] {
  const { purpose, text } = prompt;
  switch (purpose.type) {
    case 'filter':
    case 'find':
      return [accepted];
    case 'command':
      return [
        { type: 'promptEdited', editor: { ...newEditor(), kills: prompt.kills } },
        effect({ type: 'runLine', line: text }),
      ];
    case 'since': {
      const since = parseTimeOrRevision(text.trim(), state.nowMs + state.stepMs);
      if (since === undefined) return [rejectInput(prompt, timeOrRevisionHint)];
      return [accepted, { type: 'changesShown', prefix: state.ui.watch?.prefix ?? '', since }];
    }
    case 'newKey':
      if (text === '') return [rejectInput(prompt, 'name is required')];
      return [
        {
          type: 'promptOpened',
          purpose: { type: 'value', key: text, revision: undefined },
          text: '',
        },
        effect({ type: 'checkNewName', key: text }),
      ];
    case 'value': {
      const { key, revision, stored } = purpose;
      // Empty input opens the editor. An empty value must be set explicitly, in the editor or with `set KEY ''`.
      if (text === '') return [propose({ ...editKey(key, showsValues(state)), selectAfter: key })];
      return [propose(setKey(key, text, revision, stored))];
    }
    case 'copy':
    case 'rename':
      if (text === '' || text === purpose.key) return [rejectInput(prompt, 'enter a new name')];
      return [propose(moveKey(purpose.type, purpose.key, text))];
    case 'ttl': {
      const ttl = text.trim();
      if (ttl !== 'never' && !(durationToMs(ttl) >= 1)) return [rejectInput(prompt, ttlHint)];
      return [propose(expireKey(purpose.key, ttl))];
    }
  }
}
