import { isUtf8 } from 'node:buffer';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { race } from '../../shared/async/abort.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { toFileError } from '../../shared/files/file-error.ts';
import { checkPrivateDirectory } from '../../shared/files/private-mode.ts';
import { jsonText } from '../../shared/text/quoted.ts';
import { stopProcess } from '../../terminal/input/stop-process.ts';
import type { Effect, KeyAction } from '../input/key-action.ts';
import type { TypeAhead } from '../input/type-ahead.ts';
import { screenText } from '../screen/dashboard.tsx';
import { showNotice } from '../state/actions.ts';
import { maskingOf, shownCluster, showsValues } from '../state/selectors.ts';
import { CommandLine } from './command-line.ts';
import { checkNewName } from './drafts.ts';
import type { ScreenOptions, TerminalControl } from './screen-options.ts';

const limits = {
  lineBytesMax: 4096,
  /** Terminals and multiplexers ignore escape sequences longer than this. */
  escapeBytes: 74_000,
} as const;

interface EffectContext {
  readonly options: ScreenOptions;
  readonly control: TerminalControl;
  readonly commandLine: CommandLine;

  readonly typeAhead: TypeAhead;
}

/** Creates the function that runs a key press's actions. Failures are shown as notices. */
export function createEffects(
  options: ScreenOptions,
  control: TerminalControl,
  typeAhead: TypeAhead,
): (actions: readonly KeyAction[]) => void {
  const { store } = options;
  const warn = (error: unknown): void => store.dispatch(showNotice('warning', messageOf(error)));
  const dispatchAll = (actions: readonly KeyAction[]): void => {
    for (const action of actions) {
      if (action.type === 'effect') runEffect(parts, action.effect).catch(warn);
      else store.dispatch(action);
      if (action.type === 'promptOpened' || action.type === 'promptEdited')
        commandLine.advise().catch(warn);
    }
  };
  const commandLine = new CommandLine(options, control, dispatchAll);
  // Cancel the command on shutdown, so that an unanswered prompt does not keep the process alive.
  void race(options.signal).then(() => commandLine.stop());
  const parts = { options, control, commandLine, typeAhead };
  return dispatchAll;
}

async function runEffect(
  { options, control, commandLine, typeAhead }: EffectContext,
  effect: Effect,
): Promise<void> {
  const notify = (text: string): void => options.store.dispatch(showNotice('info', text));
  switch (effect.type) {
    case 'quit':
      return control.exit();
    case 'suspend':
      return control.lend(stopProcess);
    case 'redraw':
      return control.repaint();
    case 'reconnect':
      options.source.refresh();
      return notify('reconnecting');
    case 'saveFrame':
      return notify(`saved as ${await saveFrame(options)}`);
    case 'copy':
      return notify(await copyToClipboard(options, effect.text, effect.what));
    case 'copyValue':
      return notify(await copyValue(options, effect.key));
    case 'editInLine':
      return typeAhead.holdDuring(editInLine(options, effect.key));
    case 'checkNewName':
      return checkNewName(options, effect.key);
    case 'propose':
      return commandLine.propose(effect.change);
    case 'make':
      return typeAhead.holdDuring(commandLine.apply(effect.change, effect.draft));
    case 'runLine':
      return commandLine.run(effect.line);
    case 'keepLine':
      notify('press : and Up to get your line back');
      // The leading space keeps it out of the history file.
      return options.shell.history.add(` ${effect.line}`);
    case 'controlNode':
      if (options.host?.type !== 'dev') return;
      notify(await options.host.control(effect.verb, effect.name));
      return options.source.refresh();
    case 'stopCommand':
      return commandLine.stop();
    case 'complete':
      return commandLine.complete();
    case 'recall':
      return commandLine.recall(effect.key);
  }
}

async function editInLine({ store, source }: ScreenOptions, key: string): Promise<void> {
  if (!showsValues(store.getState()))
    throw new MokvError('USAGE', 'values are hidden: press v to show them');
  const { value, revision } = await source.readValue(key);
  if (!isUtf8(value) || value.length > limits.lineBytesMax)
    throw new MokvError('USAGE', 'cannot edit this value inline: press e to open the editor');
  if (maskingOf(store.getState()).secrets.mask(key, value) !== value)
    throw new MokvError('USAGE', 'the value is masked: press v to reveal it, or e for the editor');
  // Don't replace a prompt that the user opened while the value was loading.
  if (store.getState().ui.prompt !== undefined) return;
  const text = Buffer.from(value).toString();
  const purpose = { type: 'value', key, revision, stored: value } as const;
  store.dispatch({ type: 'promptOpened', purpose, text });
}

/** Saves the screen as text and the cluster state as JSON. Returns the text file's path. */
async function saveFrame({ store, saveDirectory }: ScreenOptions): Promise<string> {
  const state = store.getState();
  const moment = new Date();
  const path = await saveFile(saveDirectory, 'txt', `${screenText(state)}\n`, moment);
  const facts = { view: state.ui.view, cluster: shownCluster(state) };
  await saveFile(saveDirectory, 'json', `${jsonText(facts, 2)}\n`, moment);
  return path;
}

/**
 * Copies text using OSC 52, which also works over SSH. Text that is too long is saved to a file instead. Returns a
 * message for the user.
 */
async function copyToClipboard(
  { stdout, saveDirectory }: ScreenOptions,
  text: string,
  what: string,
): Promise<string> {
  const encoded = Buffer.from(text).toString('base64');
  if (encoded.length > limits.escapeBytes) {
    return `too long to copy: saved ${what} to ${await saveFile(saveDirectory, 'copy.txt', text)}`;
  }
  stdout.write(`\x1b]52;c;${encoded}\x07`);
  return `copied ${what}`;
}

/** Copies a key's current value. A binary value is saved to a file, because the clipboard would corrupt it. */
async function copyValue(options: ScreenOptions, key: string): Promise<string> {
  const { value } = await options.source.readValue(key);
  if (isUtf8(value)) return copyToClipboard(options, Buffer.from(value).toString(), 'the value');
  return `binary value saved to ${await saveFile(options.saveDirectory, 'copy.bin', value)}`;
}

/** Writes a timestamped file that only its owner can read, and returns its path. */
async function saveFile(
  directory: string,
  extension: string,
  content: string | Uint8Array,
  moment = new Date(),
): Promise<string> {
  const name = moment.toISOString().replace(/[:.]/g, '-');
  const path = join(directory, `mokv-top-${name}.${extension}`);
  try {
    await checkPrivateDirectory(directory);
    await mkdir(directory, { recursive: true });
    await writeFile(path, content, { mode: 0o600, flag: 'wx' });
    return path;
  } catch (error) {
    throw toFileError(error, 'write', path);
  }
}
