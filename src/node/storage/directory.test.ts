import { mkdir } from 'node:fs/promises';
import { afterEach, expect, it } from 'vitest';
import { newDataDirectory, removeDataDirectories } from '../../../test/support/data-directory.ts';
import { writeDataFile } from './directory.ts';

afterEach(removeDataDirectories);

it('says why a data file cannot be replaced', async () => {
  const path = await newDataDirectory();
  await mkdir(path, { recursive: true });
  await expect(writeDataFile(path, '')).rejects.toMatchObject({
    code: 'DISK',
    message: expect.stringContaining('it is a directory'),
  });
});
