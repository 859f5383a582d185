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

/** Fsyncs a directory and the files in it. */
export async function syncFilesIn(path: string): Promise<void> {
  for (const file of await readdir(path)) await syncPath(join(path, file));
  await syncPath(path);
}

/** Replaces a file in the data directory. Rejects with DISK or FILE_PERMISSION, like other storage operations. */
export function writeDataFile(path: string, content: string | Uint8Array): Promise<void> {
  const file = { path, content, suffix: '.tmp', mayBeReadable: true };
  return replaceFiles(file).catch(({ cause, message }: MokvError) => {
    throw diskError(path, cause ?? new Error(message));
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
          hint: 'set data-dir to a directory',
          cause: error,
        });
      }
      throw error;
    },
  );
  if (firstMade === undefined) await rejectForeignLink(path);
}

export async function rejectForeignLink(path: string): Promise<void> {
  const link = await lstat(path);
  if (link.isSymbolicLink() && (await stat(path)).uid !== process.getuid?.()) {
    throw new MokvError(
      'CONFIG',
      `${path} is a symbolic link to a directory owned by another user`,
      {
        hint: 'set data-dir to the target of the link',
      },
    );
  }
}

/** Errors that mean that a sync failed. Others mean that it is impossible, as in an unreadable or read-only parent. */
const syncFailures: readonly unknown[] = ['EIO', 'ENOSPC', 'EDQUOT', 'EMFILE', 'ENFILE'];

/** Fsyncs the ancestors of a directory, which makes its path durable. */
export async function syncParents(path: string): Promise<void> {
  for (let child = path; dirname(child) !== child; child = dirname(child)) {
    await syncPath(dirname(child)).catch((error: unknown) => {
      if (syncFailures.includes(errnoCodeOf(error))) throw error;
    });
  }
}

/**
 * Creates a directory with mode 0700, or restricts an existing one. A directory owned by another user is left
 * unchanged, because a pod restarted under a different UID accesses its files through group permissions.
 */
export async function makePrivateDirectory(path: string): Promise<void> {
  const made = await mkdir(path, { recursive: true, mode: directoryMode });
  if (made !== undefined) await syncPath(dirname(path));
  else if ((await stat(path)).uid === process.getuid?.()) await chmod(path, directoryMode);
}

/** Writes all bytes, retrying after short writes. */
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

/** The subset of FileHandle needed for reading. */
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

/** Reads `length` bytes, or fewer at the end of the file. */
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
 * Runs `work` on a data directory. When running as root, chowns new files to the log's owner (or the directory's owner
 * if there is no log), so that the node can open them afterward.
 */
export async function preserveOwner<Result>(
  dir: string,
  work: () => Promise<Result>,
): Promise<Result> {
  const isRoot = process.getuid?.() === 0;
  const owner = isRoot ? ((await statOf(join(dir, 'log'))) ?? (await statOf(dir))) : undefined;
  try {
    return await work();
  } finally {
    if (owner !== undefined && owner.uid !== 0) await chownNewFiles(dir, owner);
  }
}

/** Creates the data directory if missing. When running as root, new directories inherit their parent's owner. */
export async function prepareDirectoryLikeParent(path: string): Promise<void> {
  if (await exists(path)) return;
  await prepareDirectoryLikeParent(dirname(path));
  await prepareDirectory(path);
  const { uid, gid } = await stat(dirname(path));
  if (process.getuid?.() === 0) await lchown(path, uid, gid);
}

async function chownNewFiles(
  dir: string,
  { uid, gid }: { readonly uid: number; readonly gid: number },
): Promise<void> {
  for (const name of await readdir(dir, { recursive: true })) {
    const path = join(dir, name);
    const file = await statOf(path);
    // Skip hard-linked files: another link may be outside the directory, where this user must not gain ownership.
    const isOurs = file?.uid === 0 && (file.isDirectory() || file.nlink === 1);
    if (isOurs) await lchown(path, uid, gid);
  }
}

/** Returns undefined if the file has disappeared, which can happen if the node is still running. */
function statOf(path: string): Promise<Stats | undefined> {
  return lstat(path).catch(() => undefined);
}
