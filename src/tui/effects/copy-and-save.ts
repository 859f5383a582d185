import { isUtf8 } from 'node:buffer';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { toFileError } from '../../shared/files/file-error.ts';
import { screenText } from '../screen/dashboard.tsx';
import { shownCluster } from '../state/selectors.ts';
import type { ScreenOptions } from './screen-options.ts';

const limits = {
  /** Terminals and multiplexers ignore escape sequences longer than this. */
  escapeBytes: 74_000,
} as const;

/** Saves the screen as text and the cluster state as JSON. Returns the text file's path. */
export async function saveFrame({ store, saveDirectory }: ScreenOptions): Promise<string> {
  const state = store.getState();
  const moment = new Date();
  const path = await saveFile(saveDirectory, 'txt', `${screenText(state)}\n`, moment);
  const facts = { view: state.ui.view, cluster: shownCluster(state) };
  await saveFile(saveDirectory, 'json', `${JSON.stringify(facts, undefined, 2)}\n`, moment);
  return path;
}

/**
 * Copies text using OSC 52, which also works over SSH. Text that is too long is saved to a file instead. Returns a
 * message for the user.
 */
export async function copyToClipboard(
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
export async function copyValue(options: ScreenOptions, key: string): Promise<string> {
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
    await mkdir(directory, { recursive: true });
    await writeFile(path, content, { mode: 0o600, flag: 'wx' });
    return path;
  } catch (error) {
    throw toFileError(error, 'write', path);
  }
}
