import { randomUUID } from 'node:crypto';
import { constants, type FileHandle, open, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { refusal } from '../safety-checks.ts';
import { errnoCodeOf } from './file-error.ts';

let allowances = 0;

/** Applies --allow-readable-files to the whole process, until the result is disposed. */
export function allowReadableFiles(): Disposable {
  allowances += 1;
  return { [Symbol.dispose]: () => void allowances-- };
}

/** Windows has no modes, and reports every file as readable. */
export function areReadableFilesAllowed(): boolean {
  return allowances > 0 || process.platform === 'win32';
}

/**
 * Refuses a file that others can read although `wanted` excludes them. Call it before writing the content. The group
 * doesn't count, since a mount option or Kubernetes has chosen it. A private parent directory doesn't help, because
 * such a file system is usually shared or removable.
 */
export async function checkPrivate(file: FileHandle, path: string, wanted = 0o600): Promise<void> {
  if (wanted & constants.S_IROTH || areReadableFilesAllowed()) return;
  if (!((await file.stat()).mode & constants.S_IROTH)) return;
  // The mode may come from a leftover file or an inherited ACL.
  await file.chmod(wanted).catch(() => undefined);
  const { mode } = await file.stat();
  if (!(mode & constants.S_IROTH)) return;
  const message = `cannot keep ${path} private: its file system sets mode ${(mode & 0o777).toString(8)} on private files`;
  const hint = 'use a path on another file system, or pass --allow-readable-files';
  throw refusal({ check: 'readable-files', message, hint }, 'CONFIG');
}

/** Runs `checkPrivate` on an empty file in the directory or its nearest ancestor. Other errors are left to the write that follows. */
export async function checkPrivateDirectory(
  path: string,
  wanted?: number,
  at = path,
): Promise<void> {
  const probe = join(at, `.mokv-${randomUUID()}.tmp`);
  const file = await open(probe, 'wx', 0o600).catch(errnoCodeOf);
  if (file === 'ENOENT' && dirname(at) !== at)
    return checkPrivateDirectory(path, wanted, dirname(at));
  if (typeof file !== 'object') return;
  await checkPrivate(file, path, wanted).finally(() =>
    file.close().then(() => rm(probe, { force: true })),
  );
}
