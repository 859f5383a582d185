import { randomBytes } from 'node:crypto';
import { open, rename, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { fileErrorOf } from '../../shared/file-error.ts';

/** Only the owner may read keys and addresses. */
export const privateMode = 0o600;

/**
 * Replaces the content of a file. After a crash at any moment the file has either its old content or all of `text`.
 * Several nodes on one machine may share the file, so that each of them writes to a temporary file of its own. Rejects
 * with FILE_PERMISSION, CONFIG or DISK.
 */
export async function replaceFile(path: string, text: string): Promise<void> {
  const temporary = `${path}.${randomBytes(8).toString('hex')}.tmp`;
  try {
    const file = await open(temporary, 'wx', privateMode);
    try {
      await file.writeFile(text);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
    await syncDirectory(dirname(path));
  } catch (cause) {
    await rm(temporary).catch(() => undefined);
    throw fileErrorOf(cause, 'write', path);
  }
}

async function syncDirectory(path: string): Promise<void> {
  const directory = await open(path, 'r');
  try {
    await directory.sync();
  } finally {
    await directory.close();
  }
}
