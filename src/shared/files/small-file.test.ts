import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readPemFile, readSmallFile, readSmallFileSync } from './small-file.ts';

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-pem-'));
});

afterEach(() => rm(directory, { recursive: true, force: true }));

describe('readSmallFile', () => {
  it('rejects a device that never ends', async () => {
    const error = { code: 'CONFIG', message: '/dev/zero is larger than 16777216 bytes' };
    await expect(readSmallFile('/dev/zero')).rejects.toMatchObject(error);
    expect(() => readSmallFileSync('/dev/zero')).toThrow(expect.objectContaining(error));
  });

  it.each([0, 1, 100_000])('reads a pipe of %i bytes that just fits', async (bytesMax) => {
    const pipe = join(directory, 'pipe');
    execFileSync('mkfifo', [pipe]);
    const sent = randomBytes(bytesMax);
    const [{ bytes }] = await Promise.all([
      readSmallFile(pipe, { bytesMax }),
      writeFile(pipe, sent),
    ]);
    expect(bytes.equals(sent)).toBe(true);
  });

  it('is used for all file reads in src/ except storage, package and system files', () => {
    const others = globSync('src/**/*.ts').filter(
      (file) =>
        !file.endsWith('.test.ts') &&
        /import \{[^}]*\breadFile(Sync)?\b/.test(readFileSync(file, 'utf8')),
    );
    expect(
      others.filter((file) => !/^src\/(cli\/bundle|node\/storage)\//.test(file)).sort(),
    ).toEqual([
      'src/node/config/advertised-addresses.ts',
      'src/node/runtime/memory/headroom.ts',
      'src/node/runtime/memory/linux-limits.ts',
      'src/node/runtime/open-files.ts',
      'src/node/server/grpc/file-descriptors.ts',
      'src/shared/files/outputs/staged-file.ts',
      'src/shared/process/process-table.ts',
      'src/shared/text/local-offset.ts',
      'src/supervisor/delivery/directory-claim.ts',
    ]);
  });
});

describe('readPemFile', () => {
  it('rejects a directory, a file that is not there, a loop of links and a huge file', async () => {
    const path = (name: string): string => join(directory, name);
    await symlink(path('loop'), path('loop'));
    await writeFile(path('huge'), Buffer.alloc(1024 * 1024 + 1));
    const files = [directory, path('absent.pem'), path('loop'), path('huge'), path('a/b')];
    const errors = await Promise.all(
      files.map((file) => readPemFile(file).catch((e: unknown) => e)),
    );
    expect(errors).toMatchObject([
      { code: 'CONFIG', message: `${directory} is not a file` },
      { code: 'CONFIG', message: `cannot read ${path('absent.pem')}: no such file or directory` },
      {
        code: 'CONFIG',
        message: `cannot read ${path('loop')}: too many levels of symbolic links`,
      },
      { code: 'CONFIG', message: `${path('huge')} is larger than 1048576 bytes` },
      {
        code: 'CONFIG',
        message: expect.stringContaining(`cannot read ${directory}/… (name omitted`),
      },
    ]);
  });
});
