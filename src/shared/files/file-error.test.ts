import { describe, expect, it } from 'vitest';
import { toFileError } from './file-error.ts';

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
