import { isUtf8 } from 'node:buffer';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { withoutAddedLineEnd } from '../../cli/keys/edit.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import { noticed } from '../state/actions.ts';
import type { Change } from '../state/model.ts';
import { isTyped } from '../state/reduce-dialog.ts';
import { refusalOfChanges } from '../state/selectors.ts';
import type { CommandLine } from './command-line.ts';
import { saveFile } from './copy-and-save.ts';
import { changeText } from './node-actions.ts';
import type { ScreenOptions, TerminalControl } from './screen-options.ts';

const limits = { lineBytesMax: 4096 } as const;

/** Takes a change from the key that asks for it, through editor and dialog, to the cluster. */
export class UserChanges {
  readonly #options: ScreenOptions;
  readonly #control: TerminalControl;
  readonly #output: Pick<CommandLine, 'print'>;
  /** Values from the editor. They are saved as a file when they cannot be set. */
  readonly #written = new WeakSet<Change>();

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
    const { store, source } = this.#options;
    const state = store.getState();
    if (isTyped(change) && !state.setup.isProduction && refusalOfChanges(state) === undefined) {
      return this.#perform(change);
    }
    store.dispatch({ type: 'changeProposed', change });
    if (store.getState().ui.dialog?.type !== 'confirm') return;
    try {
      store.dispatch({
        type: 'previewReceived',
        change,
        preview: await source.previewChange(change),
      });
    } catch (error) {
      store.dispatch({ type: 'previewFailed', change, message: messageOf(error) });
    }
  }

  async confirm(): Promise<void> {
    const { store } = this.#options;
    store.dispatch({ type: 'changeStarted' });
    const { dialog } = store.getState().ui;
    if (dialog?.type !== 'confirm' || dialog.confirmation.progress !== 'running') return;
    try {
      await this.#perform(dialog.confirmation.change);
    } finally {
      store.dispatch({ type: 'changeEnded' });
    }
  }

  /** Sets the edited value only if nobody else has changed the key meanwhile. The key may be new. */
  async editInEditor(key: string): Promise<void> {
    const { store, source, editor } = this.#options;
    const { value: before = new Uint8Array(0), revision } = (await source.readValue(key)) ?? {};
    let value = before;
    await this.#control.lend(async () => {
      value = await editText(before, editor);
    });
    if (Buffer.compare(before, value) === 0)
      return store.dispatch(noticed('info', 'nothing was changed'));
    const change: Change = { type: 'set', key, value, revision };
    this.#written.add(change);
    await this.request(change);
  }

  async editInLine(key: string): Promise<void> {
    const { store, source } = this.#options;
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

  async #perform(change: Change): Promise<void> {
    const { store, source } = this.#options;
    try {
      store.dispatch(noticed('info', await source.perform(change)));
      const key = madeKey(change);
      if (key !== undefined) store.dispatch({ type: 'keyShown', key });
    } catch (error) {
      const kept =
        change.type === 'set' && this.#written.has(change)
          ? [`what you wrote is in ${await saveFile(tmpdir(), 'value', change.value)}`]
          : [];
      const hint = error instanceof MokvError && error.hint !== undefined ? [error.hint] : [];
      this.#output.print(changeText(change), [messageOf(error), ...hint, ...kept], 1);
    } finally {
      source.refresh();
    }
  }
}

function madeKey(change: Change): string | undefined {
  if (change.type === 'copy' || change.type === 'rename') return change.to;
  return change.type === 'set' && change.revision === undefined ? change.key : undefined;
}

/** Opens a text in an editor, which has the terminal meanwhile. */
async function editText(before: Uint8Array, editor: string): Promise<Uint8Array> {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-edit-'));
  const path = join(directory, 'value');
  try {
    await writeFile(path, before, { mode: 0o600 });
    const child = spawn('/bin/sh', ['-c', `${editor} "$1"`, 'sh', path], { stdio: 'inherit' });
    const [code] = await once(child, 'exit');
    if (code !== 0) {
      throw new MokvError(
        'CANCELLED',
        `nothing is changed: ${quoted(editor)} ended with ${code}; EDITOR names the editor`,
      );
    }
    return withoutAddedLineEnd(before, await readFile(path));
  } finally {
    await rm(directory, { recursive: true });
  }
}
