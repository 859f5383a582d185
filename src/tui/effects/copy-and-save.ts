import { isUtf8 } from 'node:buffer';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileErrorOf } from '../../shared/files/file-error.ts';
import { screenText } from '../screen/dashboard.tsx';
import { shownCluster } from '../state/selectors.ts';
import type { ScreenOptions } from './screen-options.ts';

const limits = {
  /** Terminals and multiplexers ignore a longer escape code. */
  escapeBytes: 74_000,
} as const;

/** Saves the screen as text and the state of the cluster as JSON. Returns the path of the text. */
export async function saveFrame({ store, saveDirectory }: ScreenOptions): Promise<string> {
  const state = store.getState();
  const moment = new Date();
  const path = await saveFile(saveDirectory, 'txt', `${screenText(state)}\n`, moment);
  const facts = { view: state.ui.view, cluster: shownCluster(state) };
  await saveFile(saveDirectory, 'json', `${JSON.stringify(facts, undefined, 2)}\n`, moment);
  return path;
}

/**
 * Copies by the escape code OSC 52, which also works through ssh. Text that is too long for it is saved as a file.
 * Returns a message for the user.
 */
export async function copyToClipboard(
  { stdout, saveDirectory }: ScreenOptions,
  text: string,
  what: string,
): Promise<string> {
  const encoded = Buffer.from(text).toString('base64');
  if (encoded.length > limits.escapeBytes) {
    return `too long to copy: ${what} is in ${await saveFile(saveDirectory, 'copy.txt', text)}`;
  }
  stdout.write(`\x1b]52;c;${encoded}\x07`);
  return `copied ${what}`;
}

/** Copies a value as it is now. One that is not text would not survive a clipboard, so it is saved as a file. */
export async function copyValue(options: ScreenOptions, key: string): Promise<string> {
  const { value } = await options.source.readValue(key);
  if (isUtf8(value)) return copyToClipboard(options, Buffer.from(value).toString(), 'the value');
  return `not text: the value is in ${await saveFile(options.saveDirectory, 'copy.bin', value)}`;
}

/** Writes a file that only its owner can read, with the time in its name. Returns its path. */
async function saveFile(
  directory: string,
  ending: string,
  content: string | Uint8Array,
  moment = new Date(),
): Promise<string> {
  const name = moment.toISOString().replace(/[:.]/g, '-');
  const path = join(directory, `mokv-top-${name}.${ending}`);
  try {
    await mkdir(directory, { recursive: true });
    await writeFile(path, content, { mode: 0o600, flag: 'wx' });
    return path;
  } catch (error) {
    throw fileErrorOf(error, 'write', path);
  }
}
