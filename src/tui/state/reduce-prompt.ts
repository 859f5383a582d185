import { type Editor, newEditor } from '../../terminal/editor/editor-state.ts';
import type { Reducers } from './actions.ts';
import {
  type DashboardState,
  type Prompt,
  type Purpose,
  type ValuePurpose,
  withList,
  withNotice,
  withUi,
} from './state.ts';

/** Reducers for the input prompt. */
export const promptReducers = {
  promptOpened: (state, { purpose, text }) => {
    const { unsaved } = state.ui;
    if (unsaved?.purpose.type !== 'value' || !isSameValue(unsaved.purpose, purpose))
      return openPrompt(state, purpose, text);
    // Creating a key must neither become an overwrite, nor show a value that may be hidden now.
    if (isNewKey(purpose) && !isNewKey(unsaved.purpose)) return openPrompt(state, purpose, text);
    const notes = ['This is your unsaved text. Esc discards it.'];
    return openPrompt(state, { ...unsaved.purpose, notes }, unsaved.text);
  },
  promptEdited: (state, action) => {
    const { prompt } = state.ui;
    return prompt === undefined ? state : editPrompt(state, prompt, action.editor);
  },
  promptAdvised: (state, action) => {
    const { prompt } = state.ui;
    if (prompt?.text !== action.text) return state;
    const { hint, isRejected = false, marks = prompt.marks } = action;
    return withUi(state, { prompt: { ...prompt, hint, isRejected, marks } });
  },
  promptAccepted: (state) => {
    const { prompt, unsaved } = state.ui;
    const isSent = isSameValue(unsaved?.purpose, prompt?.purpose);
    return withUi(state, { prompt: undefined, unsaved: isSent ? undefined : unsaved });
  },
  escapeUndone: (state, { before }) =>
    withUi(state, { ...before, size: state.ui.size, console: state.ui.console }),
  promptClaimed: (state, action) => {
    const { size, console } = state.ui;
    return openPrompt(
      withUi(state, { ...action.before, size, console }),
      { type: 'command' },
      action.text,
    );
  },
} satisfies Partial<Reducers>;

/** Closes a prompt and restores the previous filter. Called when the user presses Esc. */
export function withoutPrompt(state: DashboardState, prompt: Prompt): DashboardState {
  const { purpose } = prompt;
  const closed = withUi(state, { prompt: undefined });
  if (purpose.type === 'value') return withUnsaved(closed, { ...prompt, purpose });
  if (purpose.type === 'find') return withSearch(closed, purpose.before);
  return purpose.type === 'filter' ? withFilter(closed, purpose.before) : closed;
}

/** Keeps the text of a value prompt that was closed, unless it is unchanged since it was loaded or restored. */
function withUnsaved(
  state: DashboardState,
  prompt: Prompt & { readonly purpose: ValuePurpose },
): DashboardState {
  const { unsaved } = state.ui;
  const { purpose, text } = prompt;
  const isRestored = isSameValue(unsaved?.purpose, purpose);
  const isStored = text === Buffer.from(purpose.stored ?? '').toString();
  if (isStored || (isRestored && text === unsaved?.text))
    return isRestored ? withUi(state, { unsaved: undefined }) : state;
  return withNotice(
    withUi(state, { unsaved: prompt }),
    'info',
    `not saved: edit ${purpose.key} again to get your text back`,
  );
}

function isSameValue(one: Purpose | undefined, other: Purpose | undefined): boolean {
  return one?.type === 'value' && other?.type === 'value' && one.key === other.key;
}

function isNewKey(purpose: Purpose): boolean {
  return purpose.type === 'value' && purpose.revision === undefined;
}

/** Sets the current list's filter. A new key search starts at its first match. */
export function withFilter(state: DashboardState, filter: string): DashboardState {
  const { view, lists, keys } = state.ui;
  if (view === 'load' || lists[view].filter === filter) return state;
  if (view !== 'keys') return withList(state, view, { filter });
  const atFirst = withUi(state, { keys: { ...keys, anchor: { type: 'first' } } });
  return withList(atFirst, view, { filter, selectedId: undefined });
}

/** Starts a search from the top of the open detail pane. */
export function withSearch(state: DashboardState, text: string): DashboardState {
  const { detail } = state.ui;
  if (detail === undefined || (detail.search?.text ?? '') === text) return state;
  const search = text === '' ? undefined : { text, index: 0, isFollowed: true };
  return withUi(state, { detail: { ...detail, search } });
}

function openPrompt(state: DashboardState, purpose: Purpose, text: string): DashboardState {
  const prompt = { ...newEditor(text), purpose, hint: '', marks: [] };
  return withUi(state, { prompt, notice: undefined });
}

/** The old highlighting stays until the new one arrives, so that it does not flicker. */
function editPrompt(
  state: DashboardState,
  { purpose, marks }: Prompt,
  editor: Editor,
): DashboardState {
  const { text } = editor;
  const typed = withUi(state, {
    prompt: { ...editor, purpose, marks, hint: '', isRejected: false },
  });
  if (purpose.type === 'find') return withSearch(typed, text);
  return purpose.type === 'filter' ? withFilter(typed, text) : typed;
}
