import { readdir, stat } from 'node:fs/promises';
import {
  type Completion,
  canBeTyped,
  offerOnly,
  toCompletion,
} from '../../framework/completion/completion-values.ts';

const limits = { filesMax: 200 } as const;

/** Lists the paths that start with `typed`. Directories end in `/`. Hidden files match only if the dot is typed. */
export async function filesStartingWith(typed: string): Promise<Completion> {
  const directory = typed.slice(0, typed.lastIndexOf('/') + 1);
  const start = typed.slice(directory.length);
  // Ignore errors, since printing them would disrupt the line being typed.
  const names = await readdir(directory || '.').catch((): string[] => []);
  const paths = names
    .filter((name) => name.startsWith(start) && (start !== '' || !name.startsWith('.')))
    .sort()
    .map((name) => directory + name);
  const found = offerOnly(
    toCompletion(paths),
    (path, at) => at < limits.filesMax && canBeTyped(path),
  );
  const words = await Promise.all(found.candidates.map(({ word }) => withSlashIfDirectory(word)));
  return { ...found, ...toCompletion(words) };
}

async function withSlashIfDirectory(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  return found?.isDirectory() ? `${path}/` : path;
}
