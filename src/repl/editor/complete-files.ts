import { readdir, stat } from 'node:fs/promises';
import { escapeLine } from '../../terminal/escape-control.ts';

const limits = { filesMax: 200 } as const;

/** Lists the paths that start with `typed`. Directories end in `/`. Hidden files match only if the dot is typed. */
export async function filesStartingWith(typed: string): Promise<string[]> {
  const directory = typed.slice(0, typed.lastIndexOf('/') + 1);
  const start = typed.slice(directory.length);
  // Ignore errors, since printing them would disrupt the line being typed.
  const names = await readdir(directory || '.').catch((): string[] => []);
  const paths = names
    .filter((name) => name.startsWith(start) && (start !== '' || !name.startsWith('.')))
    .filter((name) => name === escapeLine(name))
    .sort()
    .slice(0, limits.filesMax)
    .map((name) => directory + name);
  return Promise.all(paths.map(withSlashIfDirectory));
}

async function withSlashIfDirectory(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined);
  return found?.isDirectory() ? `${path}/` : path;
}
