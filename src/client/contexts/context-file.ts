import { join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { isMissingFile } from '../../shared/files/file-error.ts';
import { readSmallFileSync } from '../../shared/files/small-file.ts';
import { decodeText } from '../../shared/formats/text.ts';
import type { ConnectionEnvironment } from './connection-environment.ts';
import type { SavedContexts } from './parse-contexts.ts';

/** Undefined when there is no home directory. */
export function contextFilePath({ configHome, home }: ConnectionEnvironment): string | undefined {
  const directory = configHome ?? (home === undefined ? undefined : join(home, '.config'));
  return directory === undefined ? undefined : join(directory, 'mokv', 'config.yaml');
}

/** Reads the file of contexts; no contexts when it does not exist. CONFIG or FILE_PERMISSION when it is wrong. */
export async function readContexts(environment: ConnectionEnvironment): Promise<SavedContexts> {
  const path = contextFilePath(environment);
  const text = path === undefined ? undefined : readContextText(path);
  if (path === undefined || text === undefined) return { contexts: {} };
  const { parseContexts } = await import('./parse-contexts.ts');
  return parseContexts(text, { path, home: environment.home });
}

/** Undefined when there is no such file. FILE_PERMISSION when others may read or write it. */
export function readContextText(path: string): string | undefined {
  try {
    const { bytes, stats } = readSmallFileSync(path);
    if ((stats.mode & 0o077) !== 0) throw openToOthers(path, stats.mode);
    return decodeText(bytes, path);
  } catch (error) {
    if (isMissingFile(error)) return undefined;
    throw error;
  }
}

/** The error for a file that others may read or write: with it they decide which cluster a delete reaches. */
function openToOthers(path: string, mode: number): MokvError {
  const bits = (mode & 0o777).toString(8).padStart(4, '0');
  return new MokvError('FILE_PERMISSION', `${path} is open to others (mode ${bits})`, {
    hint: `chmod 600 ${path}`,
  });
}
