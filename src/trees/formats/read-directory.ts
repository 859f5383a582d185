import { opendir, realpath, stat } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { rethrowFileError, toFileError } from '../../shared/files/file-error.ts';
import { readSmallFile } from '../../shared/files/small-file.ts';
import { checkText, checkValueSize } from '../../shared/keys/check-key.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { FileContent } from './file-content.ts';

/** Reads each file as a key. Counts and sizes are checked before the first file is read. */
export async function readDirectory(
  directory: string,
  content: FileContent,
  onSkipped?: (notice: string) => Promise<void>,
): Promise<void> {
  let path = directory;
  try {
    const names: string[] = [];
    for await (const { name, isFile } of walk(directory, '')) {
      path = join(directory, name);
      checkText(`the name of ${quoted(path)}`, name);
      if (isFile || (await resolvesToFileIn(directory, path))) content.checkCount(names.push(name));
      else {
        content.skip(name);
        await onSkipped?.(`skipping ${path}: not a regular file inside ${directory}`);
      }
    }
    for (const name of names.sort()) {
      path = join(directory, name);
      checkValueSize(name, (await stat(path)).size);
    }
    for (const name of names) content.set(name, (await readSmallFile(join(directory, name))).bytes);
  } catch (error) {
    throw toFileError(error, 'read', path);
  }
}

/** Walks the directory tree, skipping hidden files and directories such as editor and version control metadata. */
async function* walk(
  root: string,
  folder: string,
): AsyncGenerator<{ readonly name: string; readonly isFile: boolean }, void, void> {
  const path = join(root, folder);
  const entries = await opendir(path, { bufferSize: 1024 }).catch(rethrowFileError('read', path));
  for await (const entry of entries) {
    if (entry.name.startsWith('.')) continue;
    if (entry.isDirectory()) yield* walk(root, `${folder}${entry.name}/`);
    else yield { name: folder + entry.name, isFile: entry.isFile() };
  }
}

/**
 * Allows only symlinks that resolve inside the directory, as in a mounted ConfigMap. Other links could publish any file
 * on the machine.
 */
async function resolvesToFileIn(directory: string, link: string): Promise<boolean> {
  const target = await realpath(link).catch(() => undefined);
  if (!target?.startsWith(`${await realpath(directory)}${sep}`)) return false;
  return (await stat(target)).isFile();
}
