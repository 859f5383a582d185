import { millisecondsOf } from '../../shared/quantity.ts';
import type { Change } from '../state/model.ts';
import { parseMoment } from '../state/moments.ts';
import type { DashboardState, Prompt } from '../state/state.ts';
import { effect, type KeyAction } from './key-action.ts';
import { type KeyPress, keyName, movementOf } from './key-press.ts';
import { listPageOf } from './layout.ts';
import { momentHint } from './screen-commands.ts';

const limits = { charactersMax: 16_384 } as const;

const accepted: KeyAction = { type: 'promptAccepted' };

const commandKeys: ReadonlyMap<string, KeyAction> = new Map([
  ['tab', effect({ type: 'complete' })],
  ['up', effect({ type: 'recall', which: 'older' })],
  ['ctrl-p', effect({ type: 'recall', which: 'older' })],
  ['down', effect({ type: 'recall', which: 'newer' })],
  ['ctrl-n', effect({ type: 'recall', which: 'newer' })],
  ['ctrl-r', effect({ type: 'recall', which: 'containing' })],
]);

/** The actions of a key while the user types into a prompt. */
export function promptActions(
  state: DashboardState,
  prompt: Prompt,
  press: KeyPress,
): readonly KeyAction[] {
  if (press.type === 'character') return insertActions(prompt, press.character);
  const key = keyName(press);
  const { type } = prompt.purpose;
  if (key === 'enter') return acceptActions(state, prompt);
  if (key === 'escape' || key === 'ctrl-c') {
    return [
      { type: 'dismissed' },
      ...(type === 'answer' ? [effect({ type: 'answer', text: '' })] : []),
    ];
  }
  const next = edited([...prompt.text], prompt.cursor, key);
  if (next !== undefined) return [editAction(next.characters, next.cursor)];
  const to = movementOf(press);
  if (type === 'filter' && to !== undefined)
    return [{ type: 'selectionMoved', to, page: listPageOf(state) }];
  const action = type === 'command' ? commandKeys.get(key) : undefined;
  return action === undefined ? [] : [action];
}

/** Pasted text is never taken for keys. A value keeps its line ends, and so does a command, where they may be in quotes. */
export function pasteActions(
  { ui: { prompt } }: DashboardState,
  text: string,
): readonly KeyAction[] {
  if (prompt === undefined) return [];
  // Terminals paste a line end as CR.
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
    return refused(prompt, 'too long for a line');
  return [
    editAction(characters.toSpliced(prompt.cursor, 0, ...added), prompt.cursor + added.length),
  ];
}

function acceptActions(state: DashboardState, prompt: Prompt): readonly KeyAction[] {
  const { purpose, text } = prompt;
  const change = (wanted: Change): readonly KeyAction[] => [
    accepted,
    effect({ type: 'change', change: wanted }),
  ];
  switch (purpose.type) {
    case 'filter':
      return [accepted];
    case 'command':
      return text.trim() === '' ? [accepted] : [accepted, effect({ type: 'runLine', line: text })];
    case 'answer':
      return [accepted, effect({ type: 'answer', text })];
    case 'since': {
      const since = parseMoment(text.trim(), state.nowMs);
      if (since === undefined) return refused(prompt, momentHint);
      return [accepted, { type: 'changesShown', prefix: state.ui.watch?.prefix ?? '', since }];
    }
    case 'newKey':
      if (text === '') return refused(prompt, 'a key needs a name');
      return [
        {
          type: 'promptOpened',
          purpose: { type: 'value', key: text, revision: undefined },
          text: '',
        },
      ];
    case 'value': {
      const { key, revision } = purpose;
      // An empty value must be meant: it is set in the editor, or with `:set KEY ''`.
      if (text === '')
        return [accepted, effect({ type: 'editInEditor', key, mustBeNew: revision === undefined })];
      return change({ type: 'set', key, value: Buffer.from(text), revision });
    }
    case 'copy':
    case 'rename':
      if (text === '' || text === purpose.key) return refused(prompt, 'it needs another name');
      return change({ type: purpose.type, key: purpose.key, to: text });
    case 'ttl': {
      const ttlMs = ttlOf(text.trim());
      if (ttlMs === undefined) return refused(prompt, ttlHint);
      return change({ type: 'ttl', key: purpose.key, ttlMs });
    }
  }
}

export const ttlHint = '30s, 10m, 1h, 30d, or never';

function ttlOf(text: string): number | undefined {
  if (text === 'never') return 0;
  const ms = millisecondsOf(text);
  return ms >= 1 ? Math.round(ms) : undefined;
}

function refused({ text }: Prompt, why: string): readonly KeyAction[] {
  return [{ type: 'promptAdvised', text, hint: `  ! ${why}` }];
}

interface Edited {
  readonly characters: readonly string[];
  readonly cursor: number;
}

function edited(characters: readonly string[], cursor: number, key: string): Edited | undefined {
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

function editAction(characters: readonly string[], cursor: number): KeyAction {
  return { type: 'promptEdited', text: characters.join(''), cursor };
}
