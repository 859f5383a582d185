import { execFileSync } from 'node:child_process';
import { mkdtemp, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { MokvError } from '../../../shared/errors.ts';
import { History } from './history.ts';

let directory: string;
let path: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-history-'));
  path = join(directory, 'mokv', 'history');
});

afterEach(() => rm(directory, { recursive: true }));

it('persists across sessions, newest entry first', async () => {
  const history = await History.open(path);
  for (const line of ['get a', 'get b', 'get b', '', 'get a']) await history.add(line);
  expect(history.entries).toEqual(['get a', 'get b', 'get a']);
  expect((await History.open(path)).entries).toEqual(['get a', 'get b', 'get a']);
});

it('suggests the newest match that is neither secret nor multiline', async () => {
  const history = await History.open(undefined);
  const hidden = [
    `get mokv_0123abcd_${'x'.repeat(32)}`,
    'get a --token t',
    'get a\nget b',
    'get \x1b',
    ' get c',
  ];
  for (const line of ['get old', 'get new', ...hidden]) await history.add(line);
  const suggestions = ['get ', 'get o', 'get new', 'get a', ' ', ''].map((text) =>
    history.suggest(text),
  );
  expect(suggestions).toEqual(['new', 'ld', '', '', '', '']);
});

it('restricts the file to its owner, even if it was readable by others', async () => {
  await (await History.open(path)).add('get a');
  expect((await stat(path)).mode & 0o777).toBe(0o600);
  const open = join(directory, 'open');
  await writeFile(open, 'get b\n', { mode: 0o644 });
  await History.open(open);
  expect((await stat(open)).mode & 0o777).toBe(0o600);
});

it('stores a multiline entry as an equivalent single line', async () => {
  const history = await History.open(path);
  await history.add('set k "two\nlines"\nget k # comment\n');
  expect(await readFile(path, 'utf8')).toBe('set k "two\\nlines"; get k\n');
});

it.each([
  ' set k v',
  '  set k "a\nb"',
  'acl policy set x',
  'get a; set k v --secret',
  'login --secret=x',
  'AUTH hunter2',
  'GOSSIP KEYS USE 9vTT+6eu5Vfm8Vj3dYzQsw==',
  'gossip keys install 9vTT+6eu5Vfm8Vj3dYzQsw==',
  'get a; gossip keys -q use 9vTT+6eu5Vfm8Vj3dYzQsw==',
  'gosip keys remove 9vTT+6eu5Vfm8Vj3dYzQsw==',
  `set k ${'v'.repeat(10_001)}`,
])('keeps %j in memory only', async (line) => {
  const history = await History.open(path);
  await history.add(line);
  await history.add('get a');
  expect(history.entries).toHaveLength(2);
  expect(await readFile(path, 'utf8')).toBe('get a\n');
});

it('removes secrets from an existing file', async () => {
  const open = join(directory, 'old');
  await writeFile(open, 'get a\ngossip keys install 9vTT+6eu5Vfm8Vj3dYzQsw==\nget b\n');
  expect((await History.open(open)).entries).toEqual(['get b', 'get a']);
  expect(await readFile(open, 'utf8')).toBe('get a\nget b\n');
});

it('keeps nothing without a path', async () => {
  const history = await History.open(undefined);
  await history.add('get a');
  expect(history.entries).toEqual(['get a']);
});

it('trims a file that has grown too long', async () => {
  const long = join(directory, 'long');
  await writeFile(long, Array.from({ length: 2001 }, (_, index) => `get ${index}\n`).join(''));
  const history = await History.open(long);
  expect(history.entries.length).toBe(1000);
  expect([history.entries[0], history.entries.at(-1)]).toEqual(['get 2000', 'get 1001']);
  expect((await readFile(long, 'utf8')).split('\n')).toHaveLength(1001);
  for (let index = 0; index < 3; index += 1) await history.add(`get new ${index}`);
  expect(history.entries.length).toBe(1000);
});

it('reports which file it cannot use', async () => {
  await expect(History.open(directory)).rejects.toThrow(MokvError);
  await expect(History.open(directory)).rejects.toThrow(`cannot read ${directory}`);
});

it('neither reads nor restricts a special file', async () => {
  const pipe = join(directory, 'pipe');
  execFileSync('mkfifo', ['-m', '666', pipe]);
  await (await History.open(pipe)).add('get a');
  expect((await stat(pipe)).mode & 0o777).toBe(0o666);
});

it('rewrites the target of a symbolic link', async () => {
  const [target, link] = [join(directory, 'target'), join(directory, 'link')];
  await writeFile(target, 'get a\nauth secret\n');
  await symlink(target, link);
  await History.open(link);
  expect(await readFile(target, 'utf8')).toBe('get a\n');
});
