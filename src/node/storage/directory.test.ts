import { mkdir, open } from 'node:fs/promises';
import { afterEach, expect, it, vi } from 'vitest';
import { newDataDirectory, removeDataDirectories } from '../../../test/support/data-directory.ts';
import { syncParents, writeDataFile } from './directory.ts';

afterEach(removeDataDirectories);

it('says why a data file cannot be replaced', async () => {
  const path = await newDataDirectory();
  await mkdir(path, { recursive: true });
  await expect(writeDataFile(path, '')).rejects.toMatchObject({
    code: 'DISK',
    message: expect.stringContaining('it is a directory'),
  });
});

it.each([
  ['EIO', 'rejected'],
  ['ENOSPC', 'rejected'],
  ['EINVAL', 'fulfilled'],
  ['EROFS', 'fulfilled'],
])('tells a failed fsync of a parent from an impossible one: %s', async (code, status) => {
  await using handle = await open(import.meta.dirname);
  using sync = vi.spyOn(Object.getPrototypeOf(handle), 'sync');
  sync.mockRejectedValue(Object.assign(new Error(code), { code }));
  expect(await Promise.allSettled([syncParents(import.meta.dirname)])).toMatchObject([{ status }]);
  expect(sync).toHaveBeenCalled();
});
