import { rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errnoCodeOf, ignoreMissingFile } from '../file-error.ts';
import { followLinks } from '../follow-links.ts';
import { checkPrivateDirectory } from '../private-mode.ts';
import { syncDirectory } from '../replace-files.ts';
import { readSmallFile } from '../small-file.ts';
import { writeInPlace } from './in-place.ts';
import { type OutputFile, type StagedFile, stageFile, toWriteError } from './staged-file.ts';

export const limits = { bytesMax: 256 * 1024 * 1024 } as const;

export interface RenderedFile extends OutputFile {
  readonly isChanged: boolean;
}

/** Resolves the symlinks in `target` and returns the real path, along with the file's content if it exists. */
export async function readOutput(target: string): Promise<Pick<OutputFile, 'path' | 'old'>> {
  // Read via the unresolved path, so the kernel rejects symlink loops and enforces fs.protected_symlinks.
  const old = await readSmallFile(target, { ...limits, isRegular: true }).catch(ignoreMissingFile);
  return { path: await followLinks(target), old };
}

/**
 * Replaces the changed files, unless `validate` rejects. `validate` is called once, before any file is modified, with a
 * path to the new content of each file.
 */
export async function replaceOutputs(
  files: readonly RenderedFile[],
  validate?: (paths: readonly string[]) => Promise<void>,
): Promise<void> {
  const staged = new Map<OutputFile, StagedFile>();
  const changed = files.filter(({ isChanged }) => isChanged);
  try {
    for (const file of changed) {
      await checkPrivateDirectory(dirname(file.path), file.mode);
      const copy = await stageFile(file, { isValidated: validate !== undefined });
      if (copy) staged.set(file, copy);
    }
    await validate?.(files.map((file) => staged.get(file)?.path ?? file.path));
    // Do the in-place writes before the renames, because they can still fail, for example on a full disk.
    await writeInPlace(changed.filter((file) => !staged.get(file)?.canRename));
    for (const [file, { path, canRename }] of staged) if (canRename) await moveInto(file, path);
  } finally {
    for (const { path } of staged.values()) await rm(path).catch(() => undefined);
  }
}

async function moveInto(file: OutputFile, stagedPath: string): Promise<void> {
  try {
    await rename(stagedPath, file.path);
  } catch (error) {
    // EBUSY: the file is a mount point (undetectable in advance without /proc), so write it in place.
    if (errnoCodeOf(error) === 'EBUSY' && file.old) return writeInPlace([file]);
    throw toWriteError(error, file.path);
  }
  await syncDirectory(dirname(file.path));
}
