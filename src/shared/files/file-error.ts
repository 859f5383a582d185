import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { MokvError, messageOf } from '../errors.ts';
import { sh } from '../text/hint.ts';

/**
 * Converts a file system error to a user-facing error. `action` is a verb such as "read". A MokvError is returned
 * unchanged.
 */
export function toFileError(cause: unknown, action: string, path: string): MokvError {
  if (cause instanceof MokvError) return cause;
  const failed = `cannot ${action} ${path}`;
  switch (errnoCodeOf(cause)) {
    case 'EACCES':
    case 'EPERM':
      return new MokvError('FILE_PERMISSION', `${failed}: permission denied`, {
        hint: `check the permissions with: ${sh`ls -ld ${path}`}`,
        cause,
      });
    case 'EROFS':
      return new MokvError('FILE_PERMISSION', `${failed}: the file system is read-only`, {
        hint: 'use a path on a writable file system',
        cause,
      });
    case 'ENOENT':
    case 'ENOTDIR':
      return new MokvError('CONFIG', `${failed}: no such file or directory`, { cause });
    case 'EISDIR':
      return new MokvError('CONFIG', `${failed}: it is a directory`, { cause });
    case 'ELOOP':
      return new MokvError('CONFIG', `${failed}: too many levels of symbolic links`, { cause });
    case 'EEXIST':
      return new MokvError('ALREADY_EXISTS', `${failed}: file already exists`, { cause });
    default:
      return new MokvError('DISK', `${failed}: ${messageOf(cause)}`, { cause });
  }
}

/**
 * People pass a secret in place of the path of its file. So a path that names no file is shown only if it ends in an
 * extension, as no key or token does. Otherwise, only the directories that exist are.
 */
export function shownSecretPath(path: string): string {
  if (/^[^\n]*\.[a-z]{2,5}$/.test(path) || existsSync(path)) return path;
  let directory = dirname(path);
  while (!existsSync(directory) && directory !== dirname(directory)) directory = dirname(directory);
  return `${directory.replace(/\/$/, '')}/… (name omitted in case it is a secret)`;
}

/** Like `toFileError`, for reading a file. A name with a space, a brace or `=` may be the content itself. */
export function toReadError(cause: unknown, given: string, isSecret = false): MokvError {
  return isSecret || /[\s{=]/.test(given)
    ? toSecretFileError(cause, given)
    : toFileError(cause, 'read', given);
}

/** Replaces Node's error too, which has the path in three fields. */
function toSecretFileError(cause: unknown, given: string): MokvError {
  const path = errnoCodeOf(cause) === 'ELOOP' ? given : shownSecretPath(given);
  const error = toFileError(cause, 'read', path);
  if (path === given) return error;
  if (error.code === 'FILE_PERMISSION')
    return new MokvError('FILE_PERMISSION', `cannot read ${path}: permission denied`);
  const errno = errnoCodeOf(cause) ?? 'unknown error';
  const code = noSuchPathCodes.includes(errno) ? 'ENOENT' : errno;
  return toFileError(Object.assign(new Error(code), { code, path }), 'read', path);
}

/** The last two are for text that is too long for a path, or has a NUL. */
const noSuchPathCodes = ['ENOTDIR', 'ENAMETOOLONG', 'ERR_INVALID_ARG_VALUE'];

export function errnoCodeOf(error: unknown): string | undefined {
  return Error.isError(error) && 'code' in error && typeof error.code === 'string'
    ? error.code
    : undefined;
}

/** Whether an error from `toFileError` was caused by ENOENT. */
export function isMissingFile(error: unknown): error is MokvError {
  return error instanceof MokvError && errnoCodeOf(error.cause) === 'ENOENT';
}

/** For `catch`: throws the result of `toFileError`. */
export function rethrowFileError(action: string, path: string): (error: unknown) => never {
  return (error) => {
    throw toFileError(error, action, path);
  };
}

/** For `catch`: turns a missing file into undefined, and rethrows other errors. */
export function ignoreMissingFile(error: unknown): undefined {
  if (!isMissingFile(error)) throw error;
}

/** Returns the path of an ENOENT error in the cause chain. */
export function missingPathOf(error: unknown): string | undefined {
  if (!Error.isError(error)) return undefined;
  if (errnoCodeOf(error) === 'ENOENT' && 'path' in error) return String(error.path);
  return missingPathOf(error.cause);
}
