import { dirname } from 'node:path';
import { makePrivateDirectory, writeNewFile } from '../../pki/private-file.ts';
import { MokvError } from '../../shared/errors.ts';
import { wrapError } from '../../shared/failures.ts';
import { ignoreMissingFile } from '../../shared/files/file-error.ts';
import { followLinks } from '../../shared/files/follow-links.ts';
import { readTextFile } from '../../shared/files/small-file.ts';
import { splitText, wordsOf } from '../../terminal/shell-words.ts';
import { asDotCommand } from './interpreter/dot-commands.ts';
import {
  applySetting,
  defaultSettings,
  type Settings,
  serializeSettings,
} from './session/settings.ts';

/** Reads the saved settings, one command per line, such as `.mode json`. Throws CONFIG for an invalid line. */
export async function readSettings(path: string | undefined): Promise<Settings> {
  const settings = defaultSettings();
  const text = path && (await readTextFile(path).catch(ignoreMissingFile));
  for (const words of wordsOf(splitText(text ?? '').commands)) {
    try {
      applySetting(settings, asDotCommand(words) ?? words);
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      throw wrapError(error, { code: 'CONFIG', message: `${path}: ${error.message}` });
    }
  }
  return settings;
}

/** Saves the settings for the next session. */
export async function writeSettings(path: string | undefined, settings: Settings): Promise<void> {
  if (path === undefined) return;
  await makePrivateDirectory(dirname(path));
  const text = serializeSettings(settings);
  await writeNewFile({
    path: await followLinks(path),
    text,
    access: 'private',
    ifPresent: 'replace',
  });
}
