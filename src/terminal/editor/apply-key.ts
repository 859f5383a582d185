import { isCharacter, type KeyPress } from '../input/key-press.ts';
import { pastedLines, pastedText } from '../input/paste.ts';
import { trySplitTyped, withoutRepeat } from '../shell-words.ts';
import type { Editor } from './editor-state.ts';
import { recallKey, searchFor } from './history-recall.ts';
import { menuKey, narrow } from './menu.ts';
import { draftOf, editDraft, replaceTo, typeCharacter } from './text-edits.ts';

const aliases: ReadonlyMap<KeyPress, KeyPress> = new Map([
  ['ctrl-a', 'home'],
  ['ctrl-e', 'end'],
  ['ctrl-b', 'left'],
  ['ctrl-f', 'right'],
  ['ctrl-p', 'up'],
  ['ctrl-n', 'down'],
  ['ctrl-d', 'delete'],
  ['ctrl-g', 'escape'],
  // rxvt sends these as Esc and the plain key.
  ['alt-left', 'alt-b'],
  ['alt-right', 'alt-f'],
  ['alt-delete', 'alt-d'],
]);

/** Applies a key. Returns undefined if it is for the owner, as Enter, Tab and Esc are outside a menu or a search. */
export function applyKey(editor: Editor, pressed: KeyPress): Editor | undefined {
  const key = aliases.get(pressed) ?? pressed;
  const { mode } = editor;
  const handled = mode?.type === 'menu' ? menuKey(editor, mode, key) : mode && recallKey(mode, key);
  if (handled !== undefined) return handled;
  const draft = draftOf(editor);
  const next = isCharacter(key) ? typeCharacter(draft, key) : editDraft(draft, key);
  if (next?.lastEdit === 'type' && mode?.type === 'menu') return narrow(next, mode);
  return next && { ...next, mode: undefined };
}

/** Inserts text that is not made of key presses, such as a paste. */
export function insertText(editor: Editor, text: string): Editor {
  const { mode, cursor } = editor;
  if (mode?.type === 'search') return searchFor(mode, mode.query + text);
  return { ...replaceTo(draftOf(editor), cursor, text), mode: undefined };
}

/**
 * Inserts a paste into a command. Inside a quote it is data, so it is escaped, and keeps its final newlines. So is a
 * document in place of an argument, which gets its own quotes.
 */
export function pasteCommand(editor: Editor, text: string): Editor {
  const lines = pastedLines(text);
  if (editor.mode?.type === 'search') return insertText(editor, lines);
  const before = editor.text.slice(0, editor.cursor);
  const { open } = trySplitTyped(before);
  if (open === '"') return insertText(editor, pastedText(text).replace(/["\\]/g, '\\$&'));
  const escaped = pastedText(text).replaceAll("'", "'\\''");
  if (open === "'") return insertText(editor, escaped);
  if (!isDocument(before, lines)) return insertText(editor, lines);
  // YAML and PEM can start with a dash, which would be a flag even in quotes.
  const dashes = /^[-@]/.test(escaped) && !/\s--\s/.test(before) ? '-- ' : '';
  return insertText(editor, `${dashes}'${escaped}'`);
}

/** Whether the lines start where a command expects an argument, and would not stay within that command. */
function isDocument(before: string, lines: string): boolean {
  const { commands, pipe } = trySplitTyped(before);
  const words = withoutRepeat((commands.at(-1) ?? []).map(({ value }) => value));
  const isArgument = words.length > 0 && pipe === undefined && /\s$/.test(before);
  if (!isArgument || !lines.includes('\n')) return false;
  const after = trySplitTyped(before + lines);
  return after.commands.length !== commands.length || (after.open ?? after.pipe) !== undefined;
}

/** Accepts the suggested rest of the input, if the key would otherwise move past its end. */
export function acceptSuggestion(editor: Editor, key: KeyPress, rest: string): Editor | undefined {
  const isForward = ['right', 'end'].includes(aliases.get(key) ?? key);
  return isForward && rest !== '' ? insertText(editor, rest) : undefined;
}

/**
 * Starts another line of a command: for Alt-Enter, and for Enter while a quote is open or after a backslash. Otherwise
 * returns undefined.
 */
export function continueCommand(editor: Editor, key: KeyPress): Editor | undefined {
  const draft = { ...editor, mode: undefined };
  if (key === 'alt-enter') return insertText(draft, '\n');
  if (key !== 'enter') return undefined;
  const { commands, open } = trySplitTyped(editor.text);
  if (open === undefined) return undefined;
  const isInQuote = open !== '\\' && editor.cursor > (commands.at(-1)?.at(-1)?.start ?? 0);
  return insertText(isInQuote ? draft : { ...draft, cursor: editor.text.length }, '\n');
}
