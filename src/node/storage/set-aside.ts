import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { cloneOrCopy, linkOrCopy, syncPath } from '../../shared/files/replace-files.ts';
import { exists, syncFilesIn } from './directory.ts';
import { diskError } from './disk-error.ts';

/** The files and directories that hold a node's cluster state. Anything else in the data directory is left alone. */
export const dataParts = ['node.json', 'log', 'high-water', 'snapshots'] as const;

/**
 * Moves the cluster data, or the given files, into a subdirectory, so that they stay on the same volume. Resumes an
 * interrupted move.
 * @returns the path of the new directory
 */
export async function setAside(
  dir: string,
  label: string,
  names: readonly string[] = dataParts,
): Promise<string> {
  let final = asidePath(dir, label);
  const unfinished = `${final}.tmp`;
  await mkdir(unfinished, { recursive: true, mode: 0o700 });
  const present = new Set(await readdir(dir));
  for (const name of names) {
    if (present.has(name)) await rename(join(dir, name), join(unfinished, name));
  }
  await syncPath(unfinished);
  for (let copy = 2; await exists(final); copy += 1) final = asidePath(dir, `${label}-${copy}`);
  await rename(unfinished, final);
  await syncPath(dir);
  return final;
}

/** Completes a move that was interrupted by a crash, since partially moved data cannot be opened. */
export async function finishSettingAside(dir: string, clusterId: string): Promise<void> {
  if (await exists(`${asidePath(dir, clusterId)}.tmp`)) await setAside(dir, clusterId);
}

export function asidePath(dir: string, label: string): string {
  return join(dir, `aside-${label}`);
}

/**
 * Copies a stopped node's data into a subdirectory of its data directory. The copy is itself a usable data directory.
 * If a complete copy with this name already exists, it is left unchanged.
 * @returns the path of the copy
 */
export async function copyAside(dir: string, name: string): Promise<string> {
  const final = asidePath(dir, name);
  if (await exists(final)) return final;
  const unfinished = `${final}.tmp`;
  const discard = (): Promise<void> => rm(unfinished, { recursive: true, force: true });
  try {
    await discard();
    await copyTo(unfinished, dir);
    await rename(unfinished, final);
    await syncPath(dir);
  } catch (error) {
    await discard().catch(() => undefined);
    throw diskError(dir, error);
  }
  return final;
}

async function copyTo(unfinished: string, dir: string): Promise<void> {
  for (const part of ['log', 'snapshots']) {
    await mkdir(join(unfinished, part), { recursive: true, mode: 0o700 });
    for (const file of await readdir(join(dir, part))) {
      // Hard-link snapshots instead of copying them, since they are immutable and may be large.
      const copy = part === 'snapshots' ? linkOrCopy : cloneOrCopy;
      await copy(join(dir, part, file), join(unfinished, part, file));
    }
    await syncFilesIn(join(unfinished, part));
  }
  for (const file of ['node.json', 'high-water']) {
    await cloneOrCopy(join(dir, file), join(unfinished, file));
  }
  await syncFilesIn(unfinished);
}
