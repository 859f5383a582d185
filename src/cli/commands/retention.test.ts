import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';

const node = nodeForEachTest({ sharesClient: true });

async function json(line: string) {
  return JSON.parse((await node.run(`${line} -j`)).stdout);
}

it('sets, changes, lists and removes a rule along with its retained versions', async () => {
  await node.run('retention set cfg/ --versions 9 --deleted-for 1h');
  await node.run('retention set cfg/ --versions 3');
  for (const value of '12') await node.run(`set cfg/a ${value}`);
  const [rule] = (await json('retention list')).rules;
  expect(rule).toMatchObject({ prefix: 'cfg/', versions: 3, deleted_for_ms: 3_600_000 });
  expect(rule.bytes).toBeGreaterThan(0);
  expect(await json('retention remove cfg/ -y')).toEqual({
    prefix: 'cfg/',
    freed_bytes: rule.bytes,
  });
  expect((await node.run('retention remove cfg/ -y')).exit).toBe(3);
});

it('purge erases a secret, even without a rule, and reports where copies remain', async () => {
  await node.run('set a secret');
  await node.run('set a fine');
  expect(await node.run('retention purge a -y')).toEqual({
    exit: 0,
    stdout: 'OK 0 B freed, history forgotten up to rev 2\n',
    stderr: expect.stringContaining('in backups'),
  });
  expect((await node.run('get a --rev 1')).stdout).toBe('');
  expect((await node.run('retention purge a -y')).stdout).toContain('no earlier value');
});

const refused = [
  'set cfg/',
  'set cfg/ --versions 0',
  'set cfg/ --versions 1001',
  'set cfg/* --versions 5',
  'purge -y',
  'purge a --prefix b -y',
  'purge a',
];

it('rejects bad input', async () => {
  for (const line of refused)
    expect(await node.run(`retention ${line}`), line).toMatchObject({ exit: 2, stdout: '' });
});

it('deletes in batches if one revision cannot retain all the keys', async () => {
  await node.run('retention set c/ --versions 2');
  await node.kv.import(Array.from({ length: 10_001 }, (_, at) => ({ key: `c/${at}`, value: '' })));
  expect(await node.run('delete --prefix c/ -y')).toMatchObject({
    stdout: expect.stringContaining('10001 keys deleted'),
    stderr: expect.stringContaining('multiple revisions'),
  });
}, 60_000);
