import { isCharacter, type KeyPress } from '../input/key-press.ts';
import { graphemesOf } from '../terminal-text.ts';
import type { Editor, Recall } from './editor-state.ts';
import { draftOf, withText } from './text-edits.ts';

const walks: ReadonlyMap<KeyPress, readonly [Recall['type'], 1 | -1]> = new Map([
  ['up', ['recall', 1]],
  ['ctrl-p', ['recall', 1]],
  ['ctrl-r', ['search', 1]],
  ['ctrl-s', ['search', -1]],
] as const);

export function startsRecall(key: KeyPress): boolean {
  return walks.has(key);
}

/** Starts a walk with the input as its query. For a key that `applyKey` left unhandled and that `startsRecall`. */
export function startRecall(editor: Editor, key: KeyPress, entries: readonly string[]): Editor {
  const [type, by] = walks.get(key) ?? ['recall', 1];
  const before = editor.mode?.type === 'recall' ? editor.mode.before : draftOf(editor);
  const recall = { type, before, entries, query: before.text, index: -1, isFailing: false };
  return type === 'search' && recall.query === '' ? show(recall) : step(recall, by);
}

/** Continues a walk. Returns undefined for a key that ends it and then has its usual meaning. */
export function recallKey(recall: Recall, key: KeyPress): Editor | undefined {
  if (key === 'up' || key === 'down') return step(recall, key === 'up' ? 1 : -1);
  if (recall.type === 'recall') return undefined;
  if (key === 'ctrl-r' || key === 'ctrl-s') return step(recall, key === 'ctrl-r' ? 1 : -1);
  if (key === 'escape') return { ...recall.before, mode: undefined };
  if (key === 'backspace')
    return searchFor(recall, graphemesOf(recall.query).slice(0, -1).join(''));
  if (key === 'ctrl-w') return searchFor(recall, recall.query.replace(/\S*\s*$/, ''));
  return isCharacter(key) ? searchFor(recall, recall.query + key) : undefined;
}

/** Shows the newest entry that contains `query`. If there is none, the last match stays. */
export function searchFor(recall: Recall, query: string): Editor {
  const found = query === '' ? -1 : recall.entries.findIndex((entry) => matchIn(entry, query) >= 0);
  const isFailing = found < 0 && query !== '';
  return show({ ...recall, query, index: isFailing ? recall.index : found, isFailing });
}

/** Moves to the next match that is older (1) or newer (-1). An entry is shown once, at its newest position. */
function step(recall: Recall, by: 1 | -1): Editor {
  const { type, entries, query, index: from } = recall;
  const isNext = (entry: string, at: number): boolean =>
    (at - from) * by > 0 &&
    (type === 'search' ? matchIn(entry, query) >= 0 : entry.startsWith(query) && entry !== query) &&
    entries.indexOf(entry) === at;
  const found = by === 1 ? entries.findIndex(isNext) : entries.findLastIndex(isNext);
  const index = found < 0 && (by === 1 || type === 'search') ? from : found;
  return show({ ...recall, index, isFailing: found < 0 });
}

/** Returns the offset of the first match, or -1. Like commands, the search ignores the case of ASCII letters. */
function matchIn(entry: string, query: string): number {
  const fold = (text: string): string => text.replace(/[A-Z]+/g, (upper) => upper.toLowerCase());
  return fold(entry).indexOf(fold(query));
}

function show(recall: Recall): Editor {
  const { type, before, entries, index, query } = recall;
  const text = entries[index];
  if (text === undefined) return { ...before, mode: type === 'search' ? recall : undefined };
  const at = type === 'search' ? matchIn(text, query) : -1;
  return { ...withText(before, { text, cursor: at < 0 ? text.length : at }), mode: recall };
}
