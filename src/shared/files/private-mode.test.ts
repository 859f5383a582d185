import { mkdtemp, open, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { nodeForFile, runAgainst } from '../../../test/support/cli/command-node.ts';
import { ignorePermissions } from '../../../test/support/without-permissions.ts';
import { History } from '../../cli/repl/editor/history.ts';
import { startNode } from '../../node/embed.ts';
import { checkPrivate } from './private-mode.ts';
import { replaceFiles } from './replace-files.ts';
import { createTemporaryDirectory } from './temporary-directory.ts';

const cluster = nodeForFile();
const refused = { metadata: { check: 'readable-files' } };
let stick: string;

beforeEach(async () => {
  stick = await mkdtemp(join(tmpdir(), 'mokv-stick-'));
});
afterEach(() => rm(stick, { recursive: true }));

it.each([
  'snapshot save STICK/all.snap',
  'user add ci --admin --out STICK/ci.mokv',
  'cert init --dir STICK/pki',
  'cert ca --dir STICK',
  'repl -c .output_STICK/values',
])('refuses `%s` and leaves nothing, unless the flag allows it', async (line) => {
  const words = line.split(' ').map((word) => word.replace('_', ' ').replace('STICK', stick));
  await ignorePermissions();
  const { exit, stderr } = await cluster.run(words);
  expect([exit, stderr]).toEqual([2, expect.stringMatching(/\[readable-files].*--allow-read/s)]);
  expect(await readdir(stick)).toEqual([]);
  expect(await cluster.run([...words, '--allow-readable-files'])).toMatchObject({ exit: 0 });
  expect(await readdir(stick)).not.toEqual([]);
});

it.each(['--template TEMPLATE:STICK/db.conf', '--dir STICK/keys'])(
  'refuses `run %s`, unless the mode is meant to be readable',
  async (flags) => {
    const template = `${stick}.in`;
    await writeFile(template, '{{ data.password }}');
    onTestFinished(() => rm(template));
    await cluster.run('set db/password hunter2');
    const line = `run --prefix db/ --once ${flags}`
      .replace('TEMPLATE', template)
      .replace('STICK', stick);
    await ignorePermissions();
    expect((await cluster.run(line)).stderr).toContain('[readable-files]');
    expect((await readdir(stick, { recursive: true })).join()).not.toMatch(/conf|password/);
    expect(await cluster.run(`${line} --mode 644`)).toMatchObject({ exit: 0 });
  },
);

it('refuses to edit a value in a temporary file', async () => {
  await cluster.run('set motd hello');
  await ignorePermissions();
  const { stderr } = await cluster.run('edit motd', { environment: { editor: 'true' } });
  expect(stderr).toContain('[readable-files]');
});

it('refuses a history file and a temporary directory', async () => {
  await ignorePermissions();
  await expect(History.open(join(stick, 'history'))).rejects.toMatchObject(refused);
  await expect(createTemporaryDirectory('mokv-test-')).rejects.toMatchObject(refused);
});

it('accepts a public file, and the group access that fsGroup adds', async () => {
  const path = join(stick, 'file');
  await using file = await open(path, 'w');
  await file.chmod(0o660);
  await checkPrivate(file, path);
  await ignorePermissions();
  await replaceFiles({ path, content: 'public', mode: 0o644 });
  await expect(replaceFiles({ path, content: 'secret' })).rejects.toMatchObject(refused);
});

it('refuses a new node, but runs an existing one, which doctor reports', async () => {
  const dataDir = join(stick, 'node');
  await ignorePermissions();
  await expect(startNode({ dataDir })).rejects.toMatchObject(refused);
  expect(await readdir(stick)).toEqual([]);
  await (await startNode({ dataDir, allowReadableFiles: true })).stop();
  await using node = await startNode({ dataDir, logger: () => undefined });
  expect(await runAgainst(node, 'set a b')).toMatchObject({ exit: 0 });
  expect((await runAgainst(node, 'doctor')).stdout).toContain('readable-files');
});
