import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodeForEachTest } from '../../../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });

it('rejects a line whose condition would be dropped', async () => {
  await node.kv.set('a', '1');
  for (const line of [
    'set a 2 -m --if-absent',
    'set a 2 --request-id --if-rev=9',
    'delete a --note --dry-run',
    'import /dev/null --prefix --dry-run',
    'kv put -modify-index=9 a 2',
    'user add ann --strict --read --observe',
  ])
    expect((await node.run(['repl', '-c', line])).exit, line).toBe(2);
  expect((await node.run('set a 2 --if-value 1 --note=--if-absent')).exit).toBe(0);
});

it('warns of a write that does less than it seems to', async () => {
  for (const [line, stdin, warning] of [
    ['txn', '', 'the transaction is empty'],
    ['txn', 'then: [{op: touch, key: a, ttl: 1h}]', 'no TTL was changed'],
  ] as const) {
    expect(await node.run(line, { stdin })).toMatchObject({
      exit: 0,
      stderr: expect.stringContaining(warning),
    });
  }
});

it('adds a user with a colon only after --, and never repeats what may be a password', async () => {
  const script = ['repl', '-c', 'user add ann:secret'];
  for (const line of ['user add ann:secret -q', 'user add ann:secret --', script]) {
    const { exit, stdout, stderr } = await node.run(line);
    expect([exit, stderr]).toEqual([2, expect.stringContaining('[password-in-name]')]);
    expect(stdout + stderr).not.toContain('secret');
  }
  expect(await node.run('user add --strict -- system:api')).toMatchObject({ exit: 0, stderr: '' });
  expect((await node.run('user list')).stdout).toMatch(/^system:api\t.*\n$/);
});

it.each([
  ['set k {a: 1}', '', `mokv set k '{"a": 1}'`],
  ['put k two words', '', "mokv set k 'two words'"],
  ['repl s.txt', '', 'mokv repl < s.txt'],
  ['repl get a', '', "mokv repl -c 'get a'"],
  ['history', '', 'missing argument: KEY'],
  ['import -', '{\n "db": {"host": "h"}\n}', "'mokv apply FILE'"],
])('%s suggests a working command', async (line, stdin, hint) => {
  const stderr = expect.stringContaining(hint);
  expect(await node.run(line, { stdin })).toEqual({ exit: 2, stdout: '', stderr });
});

it.each([
  ['application.yml', 'server:\n  port: 80\n'],
  ['app.toml', '[server]\nport = 80\n'],
  ['.env', 'PORT=80\n'],
  ['app.properties', '# ports\nserver.port=80\n'],
])('import %s suggests apply', async (name, text) => {
  const directory = await mkdtemp(join(tmpdir(), 'mokv-import-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const file = join(directory, name);
  await writeFile(file, text);
  const stderr = expect.stringContaining(`mokv apply ${file}\n`);
  expect(await node.run(['import', file])).toEqual({ exit: 2, stdout: '', stderr });
});
