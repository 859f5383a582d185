import { isUtf8 } from 'node:buffer';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import { noticed } from '../state/actions.ts';
import type { Change } from '../state/model.ts';
import { isTyped } from '../state/reduce-dialog.ts';
import { refusalOfChanges, showsValues } from '../state/selectors.ts';
import type { CommandLine } from './command-line.ts';
import type { Draft } from './drafts.ts';
import { changeText } from './node-actions.ts';
import type { ScreenOptions, TerminalControl } from './screen-options.ts';

const limits = { lineBytesMax: 4096 } as const;

/** Takes a change from the key that asks for it, through editor and dialog, to the cluster. */
export class UserChanges {
  readonly #options: ScreenOptions;
  readonly #control: TerminalControl;
  readonly #output: Pick<CommandLine, 'print'>;
  #isEditing = false;

  constructor(
    options: ScreenOptions,
    control: TerminalControl,
    output: Pick<CommandLine, 'print'>,
  ) {
    this.#options = options;
    this.#control = control;
    this.#output = output;
  }

  async request(change: Change): Promise<void> {
    const { drafts } = this.#options;
    await this.#make(
      change,
      change.type === 'set' ? await drafts.open(change.key, change.value, 'user') : undefined,
    );
  }

  /** Sets the edited value only if nobody else has changed the key meanwhile. An absent key is made. */
  async editInEditor(key: string, mustBeNew: boolean): Promise<void> {
    // The key may be pressed again while the value is being read.
    if (this.#isEditing) return;
    this.#isEditing = true;
    try {
      await this.#edit(key, mustBeNew);
    } finally {
      this.#isEditing = false;
    }
  }

  async editInLine(key: string): Promise<void> {
    const { store, source } = this.#options;
    if (!showsValues(store.getState()))
      throw new MokvError('USAGE', 'values are hidden: v shows them');
    const stored = await source.readValue(key);
    if (stored === undefined)
      throw new MokvError('NOT_FOUND', `${quoted(key)} does not exist any more`);
    const { value, revision } = stored;
    if (!isUtf8(value) || value.length > limits.lineBytesMax) {
      throw new MokvError('USAGE', 'the value is no short text: e opens it in the editor');
    }
    const text = Buffer.from(value).toString();
    store.dispatch({ type: 'promptOpened', purpose: { type: 'value', key, revision }, text });
  }

  async #edit(key: string, mustBeNew: boolean): Promise<void> {
    const { store, source, shell, drafts, signal } = this.#options;
    const { value: before = new Uint8Array(0), revision } = (await source.readValue(key)) ?? {};
    if (mustBeNew && revision !== undefined)
      throw new MokvError('ALREADY_EXISTS', `${quoted(key)} exists; e edits it`);
    const draft = await drafts.open(key, before, 'store');
    const { value, failure } = await this.#control.lend(() => shell.edit(draft.path, before));
    if (signal.aborted) return;
    const isSame = Buffer.compare(before, value) === 0;
    if (failure === undefined && !isSame)
      return this.#make({ type: 'set', key, value, revision }, draft);
    if (isSame) await drafts.drop(draft);
    if (failure === undefined) return store.dispatch(noticed('info', 'nothing was changed'));
    const said = `nothing is changed: ${failure}`;
    this.#output.print(`Edit ${key}`, [said, ...(isSame ? [] : [keptIn(draft)])], 1);
  }

  async #make(change: Change, draft: Draft | undefined): Promise<void> {
    const { store, source, drafts } = this.#options;
    const fail = (...lines: string[]): void =>
      this.#output.print(changeText(change), [...lines, ...(draft ? [keptIn(draft)] : [])], 1);
    if (!(await this.#isAllowed(change))) return draft && fail('nothing was changed');
    try {
      store.dispatch(noticed('info', await source.perform(change)));
      const key = madeKey(change);
      if (key !== undefined) store.dispatch({ type: 'keyShown', key });
    } catch (error) {
      return fail(
        messageOf(error),
        ...(error instanceof MokvError && error.hint ? [error.hint] : []),
      );
    } finally {
      store.dispatch({ type: 'changeEnded' });
      source.refresh();
    }
    if (draft !== undefined) await drafts.drop(draft);
  }

  /** Asks in a dialog where the change needs one, and resolves when the user has answered. */
  async #isAllowed(change: Change): Promise<boolean> {
    const { store, source } = this.#options;
    const state = store.getState();
    if (isTyped(change) && !state.setup.isProduction && refusalOfChanges(state) === undefined)
      return true;
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const unsubscribe = store.subscribe(() => {
      const { dialog } = store.getState().ui;
      if (dialog?.type !== 'confirm' || dialog.confirmation.change !== change) resolve(false);
      else if (dialog.confirmation.progress === 'running') resolve(true);
    });
    store.dispatch({ type: 'changeProposed', change });
    if (store.getState().ui.dialog?.type === 'confirm') {
      source.previewChange(change).then(
        (preview) => store.dispatch({ type: 'previewReceived', change, preview }),
        (error: unknown) =>
          store.dispatch({ type: 'previewFailed', change, message: messageOf(error) }),
      );
    }
    return promise.finally(unsubscribe);
  }
}

function keptIn({ path }: Draft): string {
  return `what you wrote is in ${path}`;
}

function madeKey(change: Change): string | undefined {
  if (change.type === 'copy' || change.type === 'rename') return change.to;
  return change.type === 'set' && change.revision === undefined ? change.key : undefined;
}
