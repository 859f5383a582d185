import { expect, it, vi } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { KvClient } from '../../../client/kv-client.ts';
import { parseEndpoint } from '../../../shared/net/host-port.ts';

const node = nodeForEachTest();
const keys = Array.from({ length: 300 }, (_, at) => `t/${100 + at}`);
const fill = () => Promise.all(keys.map((key) => node.kv.set(key, 'v')));
const left = async () => (await node.kv.count({ prefix: 't/' })).count;

it.each([[[]], [['--must-exist']]])('deletes many keys with few requests %j', async (flags) => {
  await fill();
  using singles = vi.spyOn(KvClient.prototype, 'delete');
  using lookups = vi.spyOn(KvClient.prototype, 'range');
  const { stdout } = await node.run(['delete', '-j', ...flags, ...keys]);
  expect(JSON.parse(stdout)).toMatchObject({ keys, deleted: 300 });
  expect([singles.mock.calls.length, lookups.mock.calls.length, await left()]).toEqual([0, 0, 0]);
});

it('names the missing keys among many, and can be reverted as a whole', async () => {
  await fill();
  const names = keys.toSpliced(200, 0, 'typo');
  expect((await node.run(['delete', '--dry-run', ...names])).stdout).toBe(
    'would delete 300 keys\n',
  );
  const { stdout, stderr } = await node.run(['delete', ...names]);
  expect(stderr).toBe('mokv: 300 keys deleted; key "typo" not found\n');
  expect(await node.run(`revert --whole --undo ${/\d+/.exec(stdout)?.[0]} -y`)).toMatchObject({
    exit: 0,
  });
  expect(await left()).toBe(300);
});

it('refuses a folder among many keys before it deletes any', async () => {
  await fill();
  for (const flags of [[], ['--dry-run']])
    expect((await node.run(['delete', ...flags, ...keys, 't'])).stderr).toContain(
      '"t" is a folder',
    );
  expect(await left()).toBe(300);
});

it.each(['typo', 't/299'])('stops at %s with --must-exist', async (name) => {
  await fill();
  const words = ['delete', '--must-exist', ...keys.toSpliced(200, 0, name)];
  expect((await node.run([...words, '--dry-run'])).exit).toBe(3);
  const { exit, stderr } = await node.run(words);
  expect([exit, await left()]).toEqual([3, 100]);
  expect(stderr).toContain('(200 of 301 keys were deleted before the error)');
});

it('stops at a key that the server refuses to delete', async () => {
  await fill();
  const policy = 'p, root, cluster, admin\np, root, t/*, produce\np, root, t/*, consume\n';
  await node.kv.access.setPolicy({ policy }, { at: parseEndpoint(node.environment.endpoints) });
  const { exit, stderr } = await node.run(['delete', ...keys.toSpliced(200, 0, 'secret')]);
  expect([exit, await left()]).toEqual([5, 100]);
  expect(stderr).toContain('(200 of 301 keys were deleted before the error)');
});
