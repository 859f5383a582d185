import type { Stats } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { chmod, lchown, lstat, mkdir, readdir, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { replaceFiles, syncPath } from '../../shared/files/replace-files.ts';
import { diskError, isMissing } from './disk-error.ts';

const directoryMode = 0o700;

export async function exists(path: string): Promise<boolean> {
  try {
    await lstat(path);
    return true;
  } catch (error) {
    if (isMissing(error)) return false;
    throw error;
  }
}

/** Makes a directory and the files in it durable. */
export async function syncFilesIn(path: string): Promise<void> {
  for (const file of await readdir(path)) await syncPath(join(path, file));
  await syncPath(path);
}

/** Replaces a file of the data directory. Rejects with DISK or FILE_PERMISSION, as the rest of the storage does. */
export function writeDataFile(path: string, content: string | Uint8Array): Promise<void> {
  return replaceFiles({ path, content, suffix: '.tmp' }).catch(({ cause }: MokvError) => {
    throw diskError(path, cause);
  });
}

/**
 * Creates the data directory at an absolute path. An existing one keeps its mode, because the files
 * in it are private anyway.
 */
export async function prepareDirectory(path: string): Promise<void> {
  const firstMade = await mkdir(path, { recursive: true, mode: directoryMode }).catch(
    (error: unknown) => {
      if (errnoCodeOf(error) === 'EEXIST') {
        throw new MokvError('CONFIG', `${path} is not a directory`, {
          hint: 'name a directory as data-dir',
          cause: error,
        });
      }
      throw error;
    },
  );
  if (firstMade !== undefined) return syncParents(path, firstMade);
  await refuseForeignLink(path);
}

export async function refuseForeignLink(path: string): Promise<void> {
  const link = await lstat(path);
  if (link.isSymbolicLink() && (await stat(path)).uid !== process.getuid?.()) {
    throw new MokvError('CONFIG', `${path} is a symbolic link to a directory of another user`, {
      hint: 'name the directory itself as data-dir',
    });
  }
}

async function syncParents(last: string, first: string): Promise<void> {
  for (let made = last; made.length >= first.length; made = dirname(made)) {
    await syncPath(dirname(made));
  }
}

/**
 * Creates a private directory, or makes an existing one private. One of another user stays as it
 * is: a pod that comes back as another user reaches its files through their group.
 */
export async function makePrivateDirectory(path: string): Promise<void> {
  const made = await mkdir(path, { recursive: true, mode: directoryMode });
  if (made !== undefined) await syncPath(dirname(path));
  else if ((await stat(path)).uid === process.getuid?.()) await chmod(path, directoryMode);
}

/** Writes all bytes. A single write may take only a part of them. */
export async function writeFully(
  handle: FileHandle,
  bytes: Uint8Array,
  position: number,
): Promise<void> {
  let written = 0;
  while (written < bytes.length) {
    const result = await handle.write(bytes, written, bytes.length - written, position + written);
    written += result.bytesWritten;
  }
}

/** What it takes to read a file. */
export interface ReadHandle {
  read(
    bytes: Buffer,
    offset: number,
    length: number,
    position: number,
  ): Promise<{ readonly bytesRead: number }>;
  stat(): Promise<Stats>;
  close(): Promise<void>;
}

export type OpenToRead = (path: string) => Promise<ReadHandle>;

export type ReadFile = (path: string) => Promise<Buffer>;

/** Reads up to `length` bytes; fewer if the file ends before. */
export async function readFully(
  handle: ReadHandle,
  position: number,
  length: number,
): Promise<Buffer> {
  const bytes = Buffer.allocUnsafe(length);
  let filled = 0;
  while (filled < length) {
    const { bytesRead } = await handle.read(bytes, filled, length - filled, position + filled);
    if (bytesRead === 0) break;
    filled += bytesRead;
  }
  return bytes.subarray(0, filled);
}

/**
 * Does some work on a data directory. If root runs it, files that it creates are given to the owner
 * of the log, or of the directory while there is no log, so that the node can open them afterwards.
 */
export async function keepOwner<Result>(dir: string, work: () => Promise<Result>): Promise<Result> {
  const isRoot = process.getuid?.() === 0;
  const owner = isRoot ? ((await statOf(join(dir, 'log'))) ?? (await statOf(dir))) : undefined;
  try {
    return await work();
  } finally {
    if (owner !== undefined && owner.uid !== 0) await giveTo(dir, owner);
  }
}

/** Creates a missing data directory. If root runs it, new directories get the owner of their parent. */
export async function prepareDirectoryLikeParent(path: string): Promise<void> {
  if (await exists(path)) return;
  await prepareDirectoryLikeParent(dirname(path));
  await prepareDirectory(path);
  const { uid, gid } = await stat(dirname(path));
  if (process.getuid?.() === 0) await lchown(path, uid, gid);
}

async function giveTo(
  dir: string,
  { uid, gid }: { readonly uid: number; readonly gid: number },
): Promise<void> {
  for (const name of await readdir(dir, { recursive: true })) {
    const path = join(dir, name);
    const file = await statOf(path);
    // Another link to the file may be outside of the directory, where the file never belonged to
    // this user.
    const isOurs = file?.uid === 0 && (file.isDirectory() || file.nlink === 1);
    if (isOurs) await lchown(path, uid, gid);
  }
}

/** Returns undefined when the file is gone. The node may be running after all. */
function statOf(path: string): Promise<Stats | undefined> {
  return lstat(path).catch(() => undefined);
}
