import { constants, type Stats } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { wrapError } from '../../failures.ts';
import { sh } from '../../text/hint.ts';
import { errnoCodeOf, toFileError } from '../file-error.ts';
import { type OutputFile, toWriteError } from './staged-file.ts';

/**
 * Overwrites existing files in place, which preserves their inodes and therefore their bind mounts and attributes. This
 * is not atomic. All files are opened before the first write, and a failure restores the old content as far as
 * possible.
 */
export async function writeInPlace(files: readonly OutputFile[]): Promise<void> {
  const handles = new Map<OutputFile, FileHandle>();
  const undoSteps: (() => Promise<void>)[] = [];
  let path = '';
  try {
    for (const file of files) {
      path = file.path;
      handles.set(file, await openForWriting(path));
    }
    for (const [file, handle] of handles) {
      path = file.path;
      const stats = await handle.stat();
      const { bytes, mode, old } = file;
      await restrict(handle, stats, file);
      if (old) undoSteps.push(() => overwrite(handle, old.bytes, stats.mode & 0o777));
      await overwrite(handle, bytes, mode);
    }
  } catch (error) {
    for (const undo of undoSteps) await undo().catch(() => undefined);
    throw toWriteError(error, path);
  } finally {
    for (const handle of handles.values()) await handle.close();
  }
}

async function openForWriting(path: string): Promise<FileHandle> {
  const flags = constants.O_NOFOLLOW | constants.O_NONBLOCK;
  try {
    return await open(path, flags | constants.O_WRONLY);
  } catch (error) {
    if (errnoCodeOf(error) !== 'EACCES') throw error;
  }
  // The file is read-only, so make it writable just long enough to open it. This matches the usual rename-based update,
  // which can also replace a read-only file.
  const reader = await open(path, flags | constants.O_RDONLY);
  try {
    const { mode } = await reader.stat();
    await reader.chmod(mode | 0o200);
    return await open(path, flags | constants.O_WRONLY).finally(() => reader.chmod(mode));
  } finally {
    await reader.close();
  }
}

/** Tightens the file's permissions before the new content is written. */
async function restrict(handle: FileHandle, stats: Stats, file: OutputFile): Promise<void> {
  const user = process.geteuid?.() ?? stats.uid;
  try {
    if (file.isPrivate && stats.uid !== user) await handle.chown(user, -1);
    if ((stats.mode & 0o777) !== file.mode) await handle.chmod(stats.mode & file.mode);
  } catch (error) {
    if (errnoCodeOf(error) !== 'EPERM') throw error;
    throw wrapError(toFileError(error, 'set the permissions of', file.path), {
      hint: `change the file's owner: ${sh`chown ${user} ${file.path}`}`,
    });
  }
}

async function overwrite(handle: FileHandle, bytes: Buffer, mode: number): Promise<void> {
  // Truncate last, so readers never see an empty file and the old blocks stay allocated for a rollback on a full disk.
  for (let offset = 0; offset < bytes.length;) {
    offset += (await handle.write(bytes, offset, bytes.length - offset, offset)).bytesWritten;
  }
  await handle.truncate(bytes.length);
  if (((await handle.stat()).mode & 0o777) !== mode) await handle.chmod(mode);
  await handle.sync();
}
