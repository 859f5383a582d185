import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest();

async function json(line: string) {
  return JSON.parse((await cluster.run(`${line} -j`)).stdout);
}

it('a rule is set, changed, listed and removed with what it has kept', async () => {
  await cluster.run('retention set cfg/ --versions 9 --deleted-for 1h');
  await cluster.run('retention set cfg/ --versions 3');
  for (const value of '12') await cluster.run(`set cfg/a ${value}`);
  const [rule] = (await json('retention list')).rules;
  expect(rule).toMatchObject({ prefix: 'cfg/', versions: 3, deleted_for_ms: 3_600_000 });
  expect(rule.bytes).toBeGreaterThan(0);
  expect(await json('retention remove cfg/ -y')).toEqual({
    prefix: 'cfg/',
    freed_bytes: rule.bytes,
  });
  expect((await cluster.run('retention remove cfg/ -y')).exit).toBe(3);
});

it('purge forgets a secret, also without a rule, and says where copies remain', async () => {
  await cluster.run('set a secret');
  await cluster.run('set a fine');
  expect(await cluster.run('retention purge a -y')).toEqual({
    exit: 0,
    stdout: 'OK 0 B freed, history forgotten up to rev 2\n',
    stderr: expect.stringContaining('in backups'),
  });
  expect((await cluster.run('get a --rev 1')).stdout).toBe('');
  expect((await cluster.run('retention purge a -y')).stdout).toContain('no earlier value');
});

it.each([
  'set cfg/',
  'set cfg/ --versions 0',
  'set cfg/ --versions 1001',
  'set cfg/* --versions 5',
  'purge -y',
  'purge a --prefix b -y',
  'purge a',
])('refuses retention %s', async (line) => {
  expect(await cluster.run(`retention ${line}`)).toMatchObject({ exit: 2, stdout: '' });
});
