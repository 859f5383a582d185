import { randomBytes } from 'node:crypto';
import { type FileHandle, link, open, readdir, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { errnoCodeOf, rethrowFileError, toFileError } from './file-error.ts';

export const privateMode = 0o600;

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
}

/**
 * Atomically replaces each file: writes and syncs a temporary file, renames it, and syncs the directory. All files are
 * written before any is renamed. Symbolic links are replaced, not followed. Issues one file operation at a time, as
 * `onSpareThread` requires. Errors are converted by `toFileError`.
 */
export async function replaceFiles(...files: readonly Replacement[]): Promise<void> {
  const unfinished = new Map<string, Replacement>();
  try {
    for (const file of files) {
      const temporary = temporaryPath(file);
      unfinished.set(temporary, file);
      await write(temporary, file).catch(rethrowFileError('write', file.path));
    }
    for (const [temporary, { path, ifPresent }] of unfinished) {
      // Unlike rename, link fails if the target exists. It leaves the temporary file, which is removed below.
      await (ifPresent === 'refuse' ? link : rename)(temporary, path).catch(
        rethrowFileError('write', path),
      );
      if (ifPresent !== 'refuse') unfinished.delete(temporary);
    }
  } finally {
    for (const temporary of unfinished.keys()) await rm(temporary).catch(() => undefined);
  }
  const durable = files.filter(({ isTemporary }) => !isTemporary);
  for (const path of new Set(durable.map((file) => dirname(file.path)))) await syncDirectory(path);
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
  return join(dirname(path), `.${basename(path)}.${randomBytes(8).toString('hex')}.tmp`);
}

/** Lists the randomly named temporary files for `path`, of writes that are in progress or have crashed. */
export async function listTemporaryFiles(path: string): Promise<string[]> {
  const prefix = `.${basename(path)}.`;
  return (await readdir(dirname(path)))
    .filter((name) => name.startsWith(prefix) && /^\w+\.tmp$/.test(name.slice(prefix.length)))
    .map((name) => join(dirname(path), name));
}

async function write(temporary: string, file: Replacement): Promise<void> {
  const { content, mode = privateMode, suffix, isTemporary } = file;
  const handle = await open(temporary, suffix === undefined ? 'wx' : 'w', mode);
  try {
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
