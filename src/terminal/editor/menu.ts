import type { LineCompletion } from '../command-shell.ts';
import type { KeyPress } from '../input/key-press.ts';
import { trySplitTyped } from '../shell-words.ts';
import type { Editor, Menu } from './editor-state.ts';
import { type Caret, type Draft, draftOf, replaceTo } from './text-edits.ts';

/** The most candidates that the menu shows at once. */
export const menuRows = 8;

/** Returns the text up to the end of the word that the cursor is in, since a completion replaces the whole word. */
export function textToComplete({ text, cursor }: Caret): string {
  const words = trySplitTyped(text).commands.flat();
  return text.slice(
    0,
    words.find(({ start, end }) => start < cursor && cursor < end)?.end ?? cursor,
  );
}

/** Inserts what all candidates share, and opens the menu if there is a choice. */
export function withCompletion(editor: Editor, completion: LineCompletion): Editor {
  const { candidates, isCutOff, typed, common } = completion;
  if (candidates.length === 0 && !isCutOff) return editor;
  const draft = { ...draftOf(editor), cursor: textToComplete(editor).length };
  const start = draft.cursor - typed.length;
  const before = common === typed ? draft : replaceTo(draft, start, common);
  if (candidates.length < 2 && !isCutOff) return { ...before, mode: undefined };
  return select({ type: 'menu', candidates, isCutOff, before, start, selected: -1 }, -1);
}

/** Returns undefined for a key that closes the menu and then has its usual meaning. */
export function menuKey(editor: Editor, menu: Menu, key: KeyPress): Editor | undefined {
  const { candidates, selected } = menu;
  const last = candidates.length - 1;
  if (key === 'tab' || key === 'down') return select(menu, selected < last ? selected + 1 : 0);
  if (key === 'shift-tab' || key === 'up') return select(menu, selected > 0 ? selected - 1 : last);
  if (key === 'pageDown') return select(menu, Math.min(selected + menuRows, last));
  if (key === 'pageUp') return select(menu, Math.max(selected - menuRows, 0));
  if (key === 'escape') return { ...menu.before, mode: undefined };
  return key === 'enter' && selected >= 0 ? { ...editor, mode: undefined } : undefined;
}

/** Keeps the candidates that still match, if there is a choice. A cut-off list closes, since it may lack the match. */
export function narrow(typed: Draft, menu: Menu): Editor {
  const word = typed.text.slice(menu.start, typed.cursor);
  const candidates = menu.candidates.filter(({ text }) => text.startsWith(word) && text !== word);
  const staysOpen = menu.selected < 0 && !menu.isCutOff && candidates.length > 1;
  return { ...typed, mode: staysOpen ? { ...menu, candidates, before: typed } : undefined };
}

function select(menu: Menu, index: number): Editor {
  const { before, start, candidates } = menu;
  const chosen = candidates[index];
  if (chosen === undefined) return { ...before, mode: menu };
  return { ...replaceTo(before, start, chosen.text), mode: { ...menu, selected: index } };
}
