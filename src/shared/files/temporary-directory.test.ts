import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createTemporaryDirectory, keepTemporaryDirectory } from './temporary-directory.ts';

let root: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'mokv-temporary-'));
  vi.stubEnv('TMPDIR', root);
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(root, { recursive: true });
});

/** Creates a directory with data, as a process that has since exited would have. */
async function abandon(extraScope = ''): Promise<string> {
  const path = await createTemporaryDirectory('mokv-dev-');
  await writeFile(join(path, 'data'), '');
  const owner = await readFile(join(path, '.owner'), 'utf8');
  const { pid } = spawnSync('true');
  await writeFile(join(path, '.owner'), owner.replace(/\d+/, `${pid}`) + extraScope);
  return path;
}

it('removes the directory of an exited process, but not of a running one', async () => {
  const paths = [await createTemporaryDirectory('mokv-dev-'), await abandon()];
  const created = await Promise.all([1, 2, 3].map(() => createTemporaryDirectory('mokv-repl-')));
  expect(paths.map(existsSync)).toEqual([true, false]);
  expect(created.map(existsSync)).toEqual([true, true, true]);
});

it('leaves a directory of another host or PID namespace', async () => {
  const path = await abandon('elsewhere');
  await createTemporaryDirectory('mokv-');
  expect(existsSync(path)).toBe(true);
});

it('leaves a directory that was kept, renamed or not created by it', async () => {
  const [kept, renamed, link, foreign] = [
    await abandon(),
    join(root, 'saved'),
    join(root, 'mokv-link'),
    join(root, 'mokv-mine'),
  ];
  await keepTemporaryDirectory(kept);
  await rename(await abandon(), renamed);
  await symlink(renamed, link);
  await mkdir(foreign);
  await createTemporaryDirectory('mokv-');
  expect([kept, renamed, link, foreign].map(existsSync)).toEqual([true, true, true, true]);
});
