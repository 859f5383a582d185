import { randomBytes } from 'node:crypto';
import { type FileHandle, link, open, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { errnoCodeOf, failedTo, fileErrorOf } from './file-error.ts';

export const privateMode = 0o600;

export interface Replacement {
  readonly path: string;
  /** The bytes, or a function that fills the temporary file. */
  readonly content: string | Uint8Array | ((file: FileHandle, temporary: string) => Promise<void>);
  /** The file has this mode before its first byte. By default only its owner may read it. */
  readonly mode?: number;
  /**
   * Names the temporary file after the path, so that the next write takes over what a crash has left. Without a suffix
   * the name is random, and several processes may write the same file.
   */
  readonly suffix?: string;
  /** `refuse` rejects with ALREADY_EXISTS, even if another process has just created the file. */
  readonly ifPresent?: 'refuse' | 'replace';
  /** The file is only needed while the process runs. It is spared the syncs, which take longer than all other steps. */
  readonly isTemporary?: boolean | undefined;
}

/**
 * Writes each file under a temporary name, syncs it, renames it and syncs its directory. So no reader sees a part of a
 * file, and a crash leaves its old content or all of the new. None is renamed before all are written. A symbolic link
 * is replaced, not followed. It makes one call at a time, as spare threads require, and rejects as `fileErrorOf` says.
 */
export async function replaceFiles(...files: readonly Replacement[]): Promise<void> {
  const unfinished = new Map<string, Replacement>();
  try {
    for (const file of files) {
      const temporary = temporaryOf(file);
      unfinished.set(temporary, file);
      await write(temporary, file).catch(failedTo('write', file.path));
    }
    for (const [temporary, { path, ifPresent }] of unfinished) {
      // A hard link never replaces an existing file, and leaves the temporary name.
      await (ifPresent === 'refuse' ? link : rename)(temporary, path).catch(
        failedTo('write', path),
      );
      if (ifPresent !== 'refuse') unfinished.delete(temporary);
    }
  } finally {
    for (const temporary of unfinished.keys()) await rm(temporary).catch(() => undefined);
  }
  const durable = files.filter(({ isTemporary }) => !isTemporary);
  for (const directory of new Set(durable.map(({ path }) => dirname(path)))) {
    await syncPath(directory).catch((error: unknown) => {
      // Some file systems cannot sync a directory. A data directory on one is refused when it is opened.
      if (errnoCodeOf(error) !== 'EINVAL') throw fileErrorOf(error, 'write', directory);
    });
  }
}

function temporaryOf({ path, suffix }: Replacement): string {
  if (suffix !== undefined) return `${path}${suffix}`;
  return join(dirname(path), `.${basename(path)}.${randomBytes(8).toString('hex')}.tmp`);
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

/** Makes the bytes of a file, or the names in a directory, survive a power failure. */
export async function syncPath(path: string): Promise<void> {
  const handle = await open(path, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
