import { constants } from 'node:fs';
import { copyFile, link, mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { syncPath } from '../../shared/files/replace-files.ts';
import { exists, syncFilesIn } from './directory.ts';
import { diskError } from './disk-error.ts';

/** The files and directories that hold a node's cluster state. Anything else in the data directory is left alone. */
export const dataParts = ['node.json', 'log', 'high-water', 'snapshots'] as const;

/**
 * Moves the cluster data into a subdirectory of the data directory, so that it stays on the same volume. The node is
 * left with no state.
 * @returns the path of the new directory
 */
export async function setAside(dir: string, clusterId: string): Promise<string> {
  const unfinished = pathOf(dir, clusterId, '.tmp');
  await mkdir(unfinished, { recursive: true, mode: 0o700 });
  return moveInto(dir, clusterId, unfinished);
}

/** Completes a move that was interrupted by a crash, since partially moved data cannot be opened. */
export async function finishSettingAside(dir: string, clusterId: string): Promise<void> {
  const unfinished = pathOf(dir, clusterId, '.tmp');
  if (await exists(unfinished)) await moveInto(dir, clusterId, unfinished);
}

async function moveInto(dir: string, clusterId: string, unfinished: string): Promise<string> {
  const present = new Set(await readdir(dir));
  for (const part of dataParts) {
    if (present.has(part)) await rename(join(dir, part), join(unfinished, part));
  }
  await syncPath(unfinished);
  const final = pathOf(dir, clusterId, '');
  await rename(unfinished, final);
  await syncPath(dir);
  return final;
}

function pathOf(dir: string, clusterId: string, suffix: string): string {
  return join(dir, `aside-${clusterId}${suffix}`);
}

/**
 * Copies a stopped node's data into a subdirectory of its data directory. The copy is itself a usable data directory.
 * If a complete copy with this name already exists, it is left unchanged.
 * @returns the path of the copy
 */
export async function copyAside(dir: string, name: string): Promise<string> {
  const final = join(dir, `aside-${name}`);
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

/** Falls back to copying on file systems that do not support hard links. */
function linkOrCopy(from: string, to: string): Promise<void> {
  return link(from, to).catch(() => cloneOrCopy(from, to));
}

/** Uses a copy-on-write clone (reflink) if the file system supports it. */
function cloneOrCopy(from: string, to: string): Promise<void> {
  return copyFile(from, to, constants.COPYFILE_FICLONE);
}
