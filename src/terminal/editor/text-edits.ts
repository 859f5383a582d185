import type { KeyPress } from '../input/key-press.ts';
import { graphemeAt } from '../terminal-text.ts';

const limits = {
  undoStepsMax: 64,
  killsMax: 16,
} as const;

export interface Caret {
  readonly text: string;
  /** An offset into `text`. */
  readonly cursor: number;
}

/** Text that is being edited, with what is needed to undo and yank. The lists are newest first. */
export interface Draft extends Caret {
  readonly undo: readonly Caret[];
  readonly redo: readonly Caret[];
  readonly kills: readonly string[];
  /** The previous key's edit, which the next one may continue. */
  readonly lastEdit: 'type' | 'kill' | 'yank' | undefined;
}

type Motion = (caret: Caret) => number;

const left: Motion = ({ text, cursor }) => graphemeAt(text, cursor - 1)?.start ?? 0;

const right: Motion = ({ text, cursor }) => graphemeAt(text, cursor)?.end ?? cursor;

export const lineStart: Motion = ({ text, cursor }) => text.slice(0, cursor).lastIndexOf('\n') + 1;

export const lineEnd: Motion = ({ text, cursor }) => {
  const end = text.indexOf('\n', cursor);
  return end < 0 ? text.length : end;
};

/** Moves across what a sticky pattern captures: forward, or backward if the capture is in a lookbehind. */
function across(pattern: RegExp, direction: 1 | -1): Motion {
  return ({ text, cursor }) => {
    pattern.lastIndex = cursor;
    return cursor + direction * (pattern.exec(text)?.[1]?.length ?? 0);
  };
}

const wordLeft = across(/(?<=([\p{L}\p{M}\p{N}]*[^\p{L}\p{M}\p{N}]*))/uy, -1);
const wordRight = across(/([^\p{L}\p{M}\p{N}]*[\p{L}\p{M}\p{N}]*)/uy, 1);

const moves: ReadonlyMap<KeyPress, Motion> = new Map<KeyPress, Motion>([
  ['left', left],
  ['right', right],
  ['home', lineStart],
  ['end', lineEnd],
  ['alt-b', wordLeft],
  ['alt-f', wordRight],
  ['alt-<', () => 0],
  ['alt->', ({ text }) => text.length],
]);

/** Deletions that Ctrl-Y can restore. At the edge of a line, Ctrl-U and Ctrl-K join it with the next one. */
const kills: ReadonlyMap<KeyPress, Motion> = new Map<KeyPress, Motion>([
  ['ctrl-u', (caret) => Math.min(lineStart(caret), left(caret))],
  ['ctrl-k', (caret) => Math.max(lineEnd(caret), right(caret))],
  ['ctrl-w', across(/(?<=(\S*\s*))/uy, -1)],
  ['alt-backspace', wordLeft],
  ['alt-d', wordRight],
]);

/** Drops the fields that an owner has added, so that a saved draft holds no earlier state. */
export function draftOf({ text, cursor, undo, redo, kills, lastEdit }: Draft): Draft {
  return { text, cursor, undo, redo, kills, lastEdit };
}

/** Applies a movement, a deletion, yank or undo. Returns undefined for any other key, and for Up or Down at the edge. */
export function editDraft(draft: Draft, key: KeyPress): Draft | undefined {
  const cursor = key === 'up' || key === 'down' ? inNextLine(draft, key) : moves.get(key)?.(draft);
  if (cursor !== undefined) return { ...draft, cursor, lastEdit: undefined };
  const killTo = kills.get(key)?.(draft);
  if (killTo !== undefined) return kill(draft, killTo);
  switch (key) {
    case 'backspace':
      return replaceTo(draft, left(draft), '');
    case 'delete':
      return replaceTo(draft, right(draft), '');
    case 'ctrl-y':
      return { ...replaceTo(draft, draft.cursor, draft.kills[0] ?? ''), lastEdit: 'yank' };
    case 'alt-y':
      return yankOlder(draft);
    case 'ctrl-_':
      return restore(draft, 'undo', 'redo');
    case 'ctrl-^':
      return restore(draft, 'redo', 'undo');
    default:
      return undefined;
  }
}

/** Inserts a character. One undo step reverts a whole word. */
export function typeCharacter(draft: Draft, character: string): Draft {
  const typed = replaceTo(draft, draft.cursor, character);
  const isSameWord = draft.lastEdit === 'type' && character !== ' ';
  return { ...typed, undo: isSameWord ? draft.undo : typed.undo, lastEdit: 'type' };
}

/** Replaces the text between the cursor and `to`, as one undo step. */
export function replaceTo(draft: Draft, to: number, inserted: string): Draft {
  const { text, cursor } = draft;
  if (to === cursor && inserted === '') return draft;
  const head = text.slice(0, Math.min(cursor, to)) + inserted;
  return withText(draft, { text: head + text.slice(Math.max(cursor, to)), cursor: head.length });
}

/** Replaces all text, as one undo step. */
export function withText(draft: Draft, caret: Caret): Draft {
  const { text, cursor } = draft;
  const undo = [{ text, cursor }, ...draft.undo].slice(0, limits.undoStepsMax);
  return { ...caret, undo, redo: [], kills: draft.kills, lastEdit: undefined };
}

/** Consecutive kills are joined, so that one yank restores them all. */
function kill(draft: Draft, to: number): Draft {
  const { text, cursor, lastEdit } = draft;
  if (to === cursor) return draft;
  const [previous = '', ...older] = lastEdit === 'kill' ? draft.kills : ['', ...draft.kills];
  const killed = text.slice(to, cursor) + previous + text.slice(cursor, to);
  const kept = [killed, ...older].slice(0, limits.killsMax);
  return { ...replaceTo(draft, to, ''), kills: kept, lastEdit: 'kill' };
}

function yankOlder(draft: Draft): Draft {
  const [yanked = '', ...older] = draft.kills;
  if (draft.lastEdit !== 'yank' || older[0] === undefined) return draft;
  const replaced = replaceTo(draft, draft.cursor - yanked.length, older[0]);
  return { ...replaced, kills: [...older, yanked], lastEdit: 'yank' };
}

function restore(draft: Draft, from: 'undo' | 'redo', to: 'undo' | 'redo'): Draft {
  const { text, cursor } = draft;
  const [caret, ...rest] = draft[from];
  if (caret === undefined) return draft;
  return {
    ...draft,
    ...caret,
    [from]: rest,
    [to]: [{ text, cursor }, ...draft[to]],
    lastEdit: undefined,
  };
}

/** Returns the position one line up or down, in the same column or at the end of a shorter line. */
function inNextLine(caret: Caret, to: 'up' | 'down'): number | undefined {
  const { text, cursor } = caret;
  const next = { text, cursor: to === 'up' ? lineStart(caret) - 1 : lineEnd(caret) + 1 };
  if (next.cursor < 0 || next.cursor > text.length) return undefined;
  const start = lineStart(next);
  const offset = cursor - lineStart(caret);
  const line = text.slice(start, lineEnd(next));
  return start + (graphemeAt(line, offset)?.start ?? line.length);
}
