import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { makePrivateDirectory, writeNewFile } from './private-file.ts';

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-files-'));
});

afterEach(() => rm(directory, { recursive: true, force: true }));

async function modeOf(path: string): Promise<string> {
  return ((await stat(path)).mode & 0o777).toString(8);
}

describe('writeNewFile', () => {
  it('creates an owner-only file and leaves no temporary file', async () => {
    const path = join(directory, 'key.pem');
    await writeNewFile({ path, text: 'secret', access: 'private', ifPresent: 'refuse' });
    expect(await modeOf(path)).toBe('600');
    expect(await readdir(directory)).toEqual(['key.pem']);
    expect(await readFile(path, 'utf8')).toBe('secret');
  });

  it('leaves an existing file unchanged', async () => {
    const path = join(directory, 'key.pem');
    await writeFile(path, 'old');
    const written = writeNewFile({ path, text: 'new', access: 'private', ifPresent: 'refuse' });
    await expect(written).rejects.toMatchObject({
      code: 'ALREADY_EXISTS',
      message: `cannot write ${path}: file already exists`,
    });
    expect(await readFile(path, 'utf8')).toBe('old');
    expect(await readdir(directory)).toEqual(['key.pem']);
  });

  it('replaces a wide-open file with a private one when asked to', async () => {
    const path = join(directory, 'key.pem');
    await writeFile(path, 'old', { mode: 0o666 });
    await writeNewFile({ path, text: 'new', access: 'private', ifPresent: 'replace' });
    expect(await modeOf(path)).toBe('600');
    expect(await readFile(path, 'utf8')).toBe('new');
  });

  it('fails one of two concurrent writers', async () => {
    const path = join(directory, 'key.pem');
    const write = (text: string) =>
      writeNewFile({ path, text, access: 'private', ifPresent: 'refuse' });
    const results = await Promise.allSettled([write('a'), write('b')]);
    expect(results.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
  });

  it('reports the missing directory', async () => {
    const path = join(directory, 'absent', 'key.pem');
    const written = writeNewFile({ path, text: '', access: 'private', ifPresent: 'refuse' });
    await expect(written).rejects.toMatchObject({ code: 'CONFIG' });
  });
});

describe('makePrivateDirectory', () => {
  it('creates an owner-only directory and accepts an existing one', async () => {
    const path = join(directory, 'a', 'b');
    await makePrivateDirectory(path);
    await makePrivateDirectory(path);
    expect(await modeOf(path)).toBe('700');
  });

  it('fails if the directory cannot be created', async () => {
    await expect(makePrivateDirectory('/proc/self/a/b')).rejects.toMatchObject({ code: 'CONFIG' });
  });

  it('rejects when a file is in the way', async () => {
    await writeFile(join(directory, 'a'), '');
    await expect(makePrivateDirectory(join(directory, 'a', 'b'))).rejects.toMatchObject({
      code: 'CONFIG',
    });
  });
});

it('lets several commands create the same directory and its parents at once', async () => {
  const path = join(directory, 'new', 'config', 'mokv');
  await Promise.all([1, 2, 3].map(() => makePrivateDirectory(path)));
  expect((await stat(path)).isDirectory()).toBe(true);
});
