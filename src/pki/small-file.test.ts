import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readPemFile } from './small-file.ts';

describe('readPemFile', () => {
  let directory: string;

  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'mokv-pem-'));
  });

  afterEach(() => rm(directory, { recursive: true, force: true }));

  it('refuses a directory, a file that is not there, a loop of links and a huge file', async () => {
    const path = (name: string): string => join(directory, name);
    await symlink(path('loop'), path('loop'));
    await writeFile(path('huge'), Buffer.alloc(1024 * 1024 + 1));
    const files = [directory, path('absent'), path('loop'), path('huge')];
    const errors = await Promise.all(
      files.map((file) => readPemFile(file).catch((e: unknown) => e)),
    );
    expect(errors).toMatchObject([
      { code: 'CONFIG', message: `${directory} is not a file` },
      { code: 'CONFIG', message: `cannot read ${path('absent')}: no such file or directory` },
      {
        code: 'CONFIG',
        message: `cannot read ${path('loop')}: its symbolic links form a loop`,
      },
      { code: 'CONFIG', message: `${path('huge')} is larger than 1048576 bytes` },
    ]);
  });
});
