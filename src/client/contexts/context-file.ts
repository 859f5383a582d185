import { join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { isMissingFile } from '../../shared/files/file-error.ts';
import { areReadableFilesAllowed } from '../../shared/files/private-mode.ts';
import { readSmallFileSync } from '../../shared/files/small-file.ts';
import { decodeText } from '../../shared/formats/text.ts';
import { sh } from '../../shared/text/hint.ts';
import type { ConnectionEnvironment } from './connection-environment.ts';
import type { SavedContexts } from './parse-contexts.ts';

/** Returns the path of the contexts file, or undefined if there is no home directory. */
export function contextFilePath({ configHome, home }: ConnectionEnvironment): string | undefined {
  const directory = configHome ?? (home === undefined ? undefined : join(home, '.config'));
  return directory === undefined ? undefined : join(directory, 'mokv', 'config.yaml');
}

/** Reads the contexts file, treating a missing file as empty. Throws CONFIG or FILE_PERMISSION if it is unusable. */
export async function readContexts(environment: ConnectionEnvironment): Promise<SavedContexts> {
  const path = contextFilePath(environment);
  const text = path === undefined ? undefined : readContextText(path);
  if (path === undefined || text === undefined) return { contexts: {} };
  const { parseContexts } = await import('./parse-contexts.ts');
  return parseContexts(text, { path, home: environment.home });
}

/** Returns undefined if the file does not exist. Throws FILE_PERMISSION if other users can read or write it. */
export function readContextText(path: string): string | undefined {
  try {
    const { bytes, stats } = readSmallFileSync(path);
    if ((stats.mode & 0o077) !== 0 && !areReadableFilesAllowed())
      throw unsafeModeError(path, stats.mode);
    return decodeText(bytes, path);
  } catch (error) {
    if (isMissingFile(error)) return undefined;
    throw error;
  }
}

/** The file must be private: anyone who can edit it can redirect commands, including deletes, to another cluster. */
function unsafeModeError(path: string, mode: number): MokvError {
  const bits = (mode & 0o777).toString(8).padStart(4, '0');
  return new MokvError('FILE_PERMISSION', `${path} is accessible by other users (mode ${bits})`, {
    hint: `${sh`chmod 600 ${path}`}; if its file system has no permissions, pass --allow-readable-files`,
  });
}

/** The directory next to the contexts file that holds the credentials from imported access files. */
export const importFolder = 'imported';
