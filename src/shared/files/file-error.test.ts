import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { isMissingFile, toFileError, toReadError } from './file-error.ts';

describe('toFileError', () => {
  it.each([
    ['EACCES', 'FILE_PERMISSION', 'permission denied'],
    ['EROFS', 'FILE_PERMISSION', 'the file system is read-only'],
    ['ENOENT', 'CONFIG', 'no such file or directory'],
    ['EISDIR', 'CONFIG', 'it is a directory'],
    ['ELOOP', 'CONFIG', 'too many levels of symbolic links'],
    ['EEXIST', 'ALREADY_EXISTS', 'file already exists'],
    ['ENOSPC', 'DISK', 'disk full'],
  ])('calls %s %s', (errno, code, reason) => {
    const cause = Object.assign(new Error('disk full'), { code: errno });
    expect(toFileError(cause, 'read', '/a')).toMatchObject({
      code,
      message: `cannot read /a: ${reason}`,
      cause,
    });
  });
});

describe('toReadError', () => {
  it.each([
    ['ENOENT', true],
    ['ENAMETOOLONG', true],
    ['EACCES', false],
    ['EIO', false],
  ])('omits a name that may be content, and %s counts as missing: %s', (code, isMissing) => {
    const name = 'password = hunter2';
    const error = toReadError(Object.assign(new Error(`open '${name}'`), { code }), name);
    expect(inspect(error)).not.toContain('hunter2');
    expect(isMissingFile(error)).toBe(isMissing);
  });
});
