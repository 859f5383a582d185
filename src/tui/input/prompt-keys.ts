import { durationToMs } from '../../shared/text/quantity.ts';
import { listPageSize } from '../screen/layout.ts';
import { type Movement, rejectInput, showNotice } from '../state/actions.ts';
import { editKey, expireKey, moveKey, setKey } from '../state/changes.ts';
import { showsValues } from '../state/selectors.ts';
import type { DashboardState, Prompt } from '../state/state.ts';
import { parseTimeOrRevision, timeOrRevisionHint, ttlHint } from '../state/time-or-revision.ts';
import { effect, type KeyAction, propose } from './key-action.ts';
import { isCharacter, type KeyPress, movementOf } from './key-press.ts';
import { scrolledAction } from './scrolling.ts';

const limits = { charactersMax: 16_384 } as const;

const accepted: KeyAction = { type: 'promptAccepted' };

const commandKeys: ReadonlyMap<string, KeyAction> = new Map<string, KeyAction>([
  ['ctrl-o', { type: 'consoleToggled' }],
  ['tab', effect({ type: 'complete' })],
  ['up', effect({ type: 'recall', which: 'older' })],
  ['ctrl-p', effect({ type: 'recall', which: 'older' })],
  ['down', effect({ type: 'recall', which: 'newer' })],
  ['ctrl-n', effect({ type: 'recall', which: 'newer' })],
  ['ctrl-r', effect({ type: 'recall', which: 'containing' })],
]);

/** Maps a key press to actions while a prompt is open. */
export function promptActions(
  state: DashboardState,
  prompt: Prompt,
  key: KeyPress,
): readonly KeyAction[] {
  const { type } = prompt.purpose;
  const own = type === 'command' ? consoleActions(state, prompt, key) : undefined;
  if (own !== undefined) return own;
  if (isCharacter(key)) return insertActions(prompt, key);
  if (key === 'ctrl-o' && type === 'value') return insertActions(prompt, '\n');
  if (key === 'enter') return acceptActions(state, prompt);
  if (key === 'escape') return [{ type: 'dismissed' }];
  const next = applyEditKey([...prompt.text], prompt.cursor, key);
  if (next !== undefined) return [editAction(next.characters, next.cursor)];
  const to = movementOf(key);
  return to === undefined ? [] : movementActions(state, prompt, to);
}

function movementActions(
  state: DashboardState,
  prompt: Prompt,
  to: Movement,
): readonly KeyAction[] {
  const { type } = prompt.purpose;
  if (type === 'filter') return [{ type: 'selectionMoved', to, page: listPageSize(state) }];
  if (to !== 'up' && to !== 'down') return [];
  if (type === 'find') return [{ type: 'matchStepped', by: to === 'up' ? -1 : 1 }];
  return type === 'value' ? [editAction([...prompt.text], cursorInNextLine(prompt, to))] : [];
}

/** Handles console-specific keys. Returns undefined for keys common to all prompts. */
function consoleActions(
  state: DashboardState,
  { text }: Prompt,
  key: string,
): readonly KeyAction[] | undefined {
  if (key === 'pageUp' || key === 'pageDown') return [scrolledAction(state, 'console', key)];
  // Ignore a leading colon so that `:get` also works when the console already has focus.
  if (key === ':' && text === '') return [];
  const action = commandKeys.get(key);
  return action && [action];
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
  // Terminals send pasted newlines as CR.
  const lines = text.replace(/\r\n?/g, '\n');
  const { type } = prompt.purpose;
  if (type === 'value') return insertActions(prompt, lines);
  const inner = lines.replace(/\n+$/, '');
  return insertActions(prompt, type === 'command' ? inner : inner.replace(/\p{Cc}+/gu, ' '));
}

function insertActions(prompt: Prompt, inserted: string): readonly KeyAction[] {
  const characters = [...prompt.text];
  const added = [...inserted];
  if (characters.length + added.length > limits.charactersMax)
    return [rejectInput(prompt, 'input too long')];
  return [
    editAction(characters.toSpliced(prompt.cursor, 0, ...added), prompt.cursor + added.length),
  ];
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
      return [editAction([], 0), effect({ type: 'runLine', line: text })];
    case 'since': {
      const since = parseTimeOrRevision(text.trim(), state.nowMs);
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
      const { key, revision } = purpose;
      // Empty input opens the editor. An empty value must be set explicitly, in the editor or with `set KEY ''`.
      if (text === '') return [propose({ ...editKey(key, showsValues(state)), selectAfter: key })];
      return [propose(setKey(key, text, revision))];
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

interface EditResult {
  readonly characters: readonly string[];
  readonly cursor: number;
}

function applyEditKey(
  characters: readonly string[],
  cursor: number,
  key: string,
): EditResult | undefined {
  switch (key) {
    case 'left':
      return { characters, cursor: Math.max(cursor - 1, 0) };
    case 'right':
      return { characters, cursor: Math.min(cursor + 1, characters.length) };
    case 'home':
    case 'ctrl-a':
      return { characters, cursor: 0 };
    case 'end':
    case 'ctrl-e':
      return { characters, cursor: characters.length };
    case 'delete':
    case 'ctrl-d':
      return { characters: characters.toSpliced(cursor, 1), cursor };
    case 'backspace':
      if (cursor === 0) return undefined;
      return { characters: characters.toSpliced(cursor - 1, 1), cursor: cursor - 1 };
    case 'ctrl-u':
      return { characters: characters.slice(cursor), cursor: 0 };
    case 'ctrl-k':
      return { characters: characters.slice(0, cursor), cursor };
    case 'ctrl-w': {
      const kept = [
        ...characters
          .slice(0, cursor)
          .join('')
          .replace(/\S*\s*$/, ''),
      ];
      return { characters: [...kept, ...characters.slice(cursor)], cursor: kept.length };
    }
    default:
      return undefined;
  }
}

/** Returns the cursor position one line up or down, in the same column or at the end of a shorter line. */
function cursorInNextLine({ text, cursor }: Prompt, to: 'up' | 'down'): number {
  const characters = [...text];
  const starts = [0, ...characters.flatMap((one, at) => (one === '\n' ? at + 1 : []))];
  const line = starts.findLastIndex((start) => start <= cursor);
  const next = line + (to === 'up' ? -1 : 1);
  const start = starts[next];
  if (start === undefined) return cursor;
  const end = (starts[next + 1] ?? characters.length + 1) - 1;
  return Math.min(start + cursor - (starts[line] ?? 0), end);
}

function editAction(characters: readonly string[], cursor: number): KeyAction {
  return { type: 'promptEdited', text: characters.join(''), cursor };
}
