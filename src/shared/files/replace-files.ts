import { randomBytes } from 'node:crypto';
import { constants } from 'node:fs';
import {
  copyFile,
  type FileHandle,
  link,
  lstat,
  open,
  readdir,
  rename,
  rm,
  stat,
} from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { MokvError } from '../errors.ts';
import { sha256Of } from '../sha256.ts';
import { errnoCodeOf, rethrowFileError, toFileError } from './file-error.ts';
import { checkPrivate } from './private-mode.ts';

export const privateMode = 0o600;

/** The errors with which various file systems reject all hard links. */
const withoutHardLinks: ReadonlySet<string | undefined> = new Set([
  'EPERM',
  'EACCES',
  'ENOTSUP',
  'EOPNOTSUPP',
  'ENOSYS',
  'EINVAL',
  'EMLINK',
  'EXDEV',
]);

export interface Replacement {
  readonly path: string;
  /** The bytes, or a function that fills the temporary file. */
  readonly content: string | Uint8Array | ((file: FileHandle, temporary: string) => Promise<void>);
  /** File mode, set at creation. Defaults to owner-only. */
  readonly mode?: number;
  /**
   * Gives the temporary file a fixed name, so that the next write reuses a leftover from a crash. Without a suffix the
   * name is random, which is safe for concurrent writers.
   */
  readonly suffix?: string;
  /**
   * What to do if the file exists. `refuse` rejects with ALREADY_EXISTS, even if another process has just created it.
   */
  readonly ifPresent?: 'refuse' | 'replace';
  /** Skips the fsyncs, which dominate the cost, for a file that need not outlive the process. */
  readonly isTemporary?: boolean | undefined;
  /** Skips `checkPrivate`, for a node that already has its files in this place. */
  readonly mayBeReadable?: boolean;
}

/**
 * Atomically replaces each file: writes and syncs a temporary file, renames it, and syncs the directory. All files are
 * written before any is renamed. Symbolic links are replaced, not followed, and special files are rejected. Issues one
 * file operation at a time, as `onSpareThread` requires. Errors are converted by `toFileError`.
 */
export async function replaceFiles(...files: readonly Replacement[]): Promise<void> {
  const unfinished = new Map<string, Replacement>();
  try {
    for (const file of files) {
      await rejectSpecialFile(file.path);
      const temporary = temporaryPath(file);
      unfinished.set(temporary, file);
      await write(temporary, file).catch(rethrowFileError('write', file.path));
    }
    for (const [temporary, { path, ifPresent }] of unfinished) {
      await (ifPresent === 'refuse' ? linkNew : rename)(temporary, path).catch((error: unknown) => {
        throw toRenameError(error, path);
      });
      // A link leaves the temporary file, which is removed below.
      if (ifPresent !== 'refuse') unfinished.delete(temporary);
    }
  } finally {
    for (const temporary of unfinished.keys()) await rm(temporary).catch(() => undefined);
  }
  const durable = files.filter(({ isTemporary }) => !isTemporary);
  for (const path of new Set(durable.map((file) => dirname(file.path)))) await syncDirectory(path);
}

async function rejectSpecialFile(path: string): Promise<void> {
  // Follow links, such as those in /dev/disk. One to a directory can be replaced like one to a file.
  const found = await stat(path).catch(() => undefined);
  if (found === undefined || found.isFile()) return;
  if (found.isDirectory() && (await lstat(path)).isSymbolicLink()) return;
  const kind = found.isDirectory() ? 'a directory' : 'a device, pipe or socket';
  throw new MokvError('CONFIG', `cannot write ${path}: it is ${kind}`, {
    hint: 'use the path of a regular file',
  });
}

/** Unlike rename, fails if the target exists. Without hard links, as on FAT, it claims the name with an empty file. */
async function linkNew(temporary: string, path: string): Promise<void> {
  try {
    await link(temporary, path);
  } catch (cause) {
    // On a failing disk, the empty file might stay and be taken for the real one.
    if (!withoutHardLinks.has(errnoCodeOf(cause))) throw cause;
    await (await open(path, 'wx', privateMode)).close();
    await rename(temporary, path).catch(async (error: unknown) => {
      await rm(path);
      throw error;
    });
  }
}

function toRenameError(cause: unknown, path: string): MokvError {
  const explain = (reason: string, hint: string): MokvError =>
    new MokvError('DISK', `cannot replace ${path}: ${reason}`, { hint, cause });
  if (errnoCodeOf(cause) === 'ENOENT')
    return explain('another process is writing or removing it', 'try again when it has finished');
  if (errnoCodeOf(cause) === 'EBUSY' && process.platform !== 'win32')
    return explain('it is a mount point', 'mount its directory instead of the single file');
  return toFileError(cause, 'write', path);
}

/** Falls back to copying on file systems that do not support hard links. */
export function linkOrCopy(from: string, to: string): Promise<void> {
  return link(from, to).catch(() => cloneOrCopy(from, to));
}

/** Uses a copy-on-write clone (reflink) if the file system supports it. */
export function cloneOrCopy(from: string, to: string): Promise<void> {
  return copyFile(from, to, constants.COPYFILE_FICLONE);
}

export async function syncDirectory(path: string): Promise<void> {
  await syncPath(path).catch((error: unknown) => {
    // Ignore EINVAL, which means that the file system cannot fsync directories. This does not put a node's data at
    // risk, because a node refuses to open a data directory on such a file system.
    if (errnoCodeOf(error) !== 'EINVAL') throw toFileError(error, 'write', path);
  });
}

function temporaryPath({ path, suffix }: Replacement): string {
  if (suffix !== undefined) return `${path}${suffix}`;
  return join(dirname(path), `${temporaryPrefix(path)}${randomBytes(8).toString('hex')}.tmp`);
}

/** A name has at most 255 bytes, so a long one is replaced by its hash. */
function temporaryPrefix(path: string): string {
  const name = basename(path);
  return `.${Buffer.byteLength(name) > 200 ? sha256Of(name) : name}.`;
}

/**
 * Removes the randomly named temporary files for `path`, except `own`. This cleans up after crashes, and makes the
 * writes that are in progress fail.
 */
export async function cancelWrites(path: string, own?: string): Promise<void> {
  const prefix = temporaryPrefix(path);
  for (const name of await readdir(dirname(path))) {
    const other = join(dirname(path), name);
    if (other !== own && name.startsWith(prefix) && /^\w+\.tmp$/.test(name.slice(prefix.length)))
      await rm(other, { force: true });
  }
}

async function write(temporary: string, file: Replacement): Promise<void> {
  const { content, mode = privateMode, suffix, isTemporary, mayBeReadable } = file;
  const handle = await open(temporary, suffix === undefined ? 'wx' : 'w', mode);
  try {
    if (!mayBeReadable) await checkPrivate(handle, file.path, mode);
    await (typeof content === 'function' ? content(handle, temporary) : handle.writeFile(content));
    if (!isTemporary) await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Fsyncs a file or directory. */
export async function syncPath(path: string): Promise<void> {
  const handle = await open(path, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
