import { MokvError } from '../../shared/errors.ts';
import { previewText } from '../../terminal/value-preview.ts';
import { sealValue } from '../lists/sealed.ts';
import { rejectInput, showNotice } from '../state/actions.ts';
import { maskingOf, showsValues } from '../state/selectors.ts';
import { outageOf } from '../state/staleness.ts';
import type { Prompt, ValuePurpose } from '../state/state.ts';
import type { ScreenOptions } from './screen-options.ts';

const limits = { previewBytes: 256 } as const;

type Options = Pick<ScreenOptions, 'store' | 'source'>;

/** Reports a failed change and reopens the prompt with the user's draft. */
export async function reportFailure(
  options: Options,
  draft: Prompt | undefined,
  reason: string,
): Promise<void> {
  const { store } = options;
  const purpose =
    draft?.purpose.type === 'value'
      ? await afterFailure(options, draft.purpose, reason)
      : draft?.purpose;
  const { prompt, dialog } = store.getState().ui;
  // Don't reopen the draft if the user opened another prompt or dialog while waiting for the response.
  if (
    draft === undefined ||
    purpose === undefined ||
    prompt !== undefined ||
    dialog !== undefined
  ) {
    const recallHint = purpose?.type === 'value' ? ' (press Up in the console to retry)' : '';
    return store.dispatch(showNotice('warning', `failed${recallHint}: ${reason}`));
  }
  store.dispatch({ type: 'promptOpened', purpose, text: draft.text });
  if (purpose.type !== 'value') store.dispatch(rejectInput(draft, reason));
}

/**
 * Adds notes to the value prompt that explain why a save failed. If the key was modified concurrently, the notes show
 * its current value, and the expected revision is updated so that saving again overwrites that value.
 */
async function afterFailure(
  { store, source }: Options,
  purpose: ValuePurpose,
  reason: string,
): Promise<ValuePurpose> {
  const unchanged = { ...purpose, notes: [`Not saved: ${reason}`, 'Press Enter to retry.'] };
  if (outageOf(store.getState()) !== undefined) return unchanged;
  try {
    const { value, revision } = await source.readValue(purpose.key);
    if (revision <= (purpose.revision ?? 0)) return unchanged;
    const what = purpose.revision === undefined ? 'already exists' : 'has changed';
    const stored = showsValues(store.getState()) ? value : undefined;
    const { show } = sealValue({ key: purpose.key, value }, limits.previewBytes);
    const shown = stored ? previewText(show(maskingOf(store.getState()))) : '(hidden)';
    const notes = [
      `Not saved: the key ${what}. Confirm again to overwrite revision ${revision}.`,
      `Current value: ${shown}`,
    ];
    return { ...purpose, revision, stored, notes };
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    if (error.code !== 'NOT_FOUND' || purpose.revision === undefined) return unchanged;
    const notes = ['Not saved: the key was deleted. Confirm again to create it.'];
    return { ...purpose, revision: undefined, stored: undefined, notes };
  }
}

/** Warns if a new key already exists, and returns to the name prompt unless the user has started typing a value. */
export async function checkNewName({ store, source }: Options, key: string): Promise<void> {
  if (!(await source.exists(key))) return;
  const { prompt, dialog } = store.getState().ui;
  if (prompt?.purpose.type !== 'value' || prompt.purpose.key !== key || dialog !== undefined)
    return;
  const isEmpty = prompt.text === '';
  if (isEmpty) store.dispatch({ type: 'promptOpened', purpose: { type: 'newKey' }, text: key });
  store.dispatch(rejectInput(isEmpty ? { ...prompt, text: key } : prompt, 'already exists'));
}
