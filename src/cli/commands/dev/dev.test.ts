import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { runCommand } from '../../../../test/support/cli/command-run.ts';

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-dev-unit-'));
});

afterEach(() => rm(directory, { recursive: true }));

it.each([
  ['--nodes', '0', 'an integer from 1 to 7'],
  ['--nodes', '8', 'an integer from 1 to 7'],
  ['--nodes', 'three', 'an integer from 1 to 7'],
  ['--port', '0', 'a port from 1 to 65465'],
  ['--port', '65466', 'a port from 1 to 65465'],
])('%s %s is rejected before anything is created', async (flag, value, rule) => {
  const result = await runCommand(['dev', '--keep', directory, flag, value]);
  expect(result).toMatchObject({ exit: 2, stdout: '', stderr: expect.stringContaining(rule) });
  expect(await readdir(directory)).toEqual([]);
});

it.each([
  '',
  '{}',
  '{"nodes":[]}',
  '{"nodes":[{"name":"../n1","rpcPort":1,"gossipPort":2,"metricsPort":3}]}',
])('a directory with an invalid cluster.json is left unchanged: %s', async (text) => {
  await writeFile(join(directory, 'cluster.json'), text);
  const result = await runCommand(['dev', '--keep', directory]);
  expect(result).toMatchObject({ exit: 2, stdout: '' });
  expect(result.stderr).toContain('is not a valid development cluster file');
  expect(await readdir(directory)).toEqual(['cluster.json']);
});
