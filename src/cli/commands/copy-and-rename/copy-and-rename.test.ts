import { describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest();

describe('copy and rename', () => {
  it('take one revision each', async () => {
    cluster.setKeys({ a: '1' });
    expect(await cluster.run('copy a b')).toEqual({ exit: 0, stdout: 'OK rev 2\n', stderr: '' });
    expect((await cluster.run('mv a c -j')).stdout).toBe(
      '{"from":"a","key":"c","rev":3,"created":true}\n',
    );
    expect(cluster.store.applied).toEqual(['set a 1', 'set b 1', 'set c 1', 'delete a']);
  });

  it.each([
    ['rename a b', 4, 'mokv: key "b" already exists\nhint: use --overwrite to replace it\n'],
    ['copy a b', 4, 'mokv: key "b" already exists\nhint: use --overwrite to replace it\n'],
    ['rename none c', 3, 'mokv: key "none" not found\n'],
    ['rename a a --overwrite', 2, 'mokv: source and destination are both "a"\n'],
    [
      'rename a c --if-rev 2',
      4,
      'mokv: "a" was last changed at revision 1; no changes were applied\n',
    ],
  ])('%s changes nothing', async (line, exit, stderr) => {
    cluster.setKeys({ a: '1', b: '2' });
    expect(await cluster.run(line)).toEqual({ exit, stdout: '', stderr });
    expect(cluster.store.applied).toHaveLength(2);
  });

  it('report that a key was replaced', async () => {
    cluster.setKeys({ a: '1', b: '2' });
    expect((await cluster.run('rename a b --overwrite')).stderr).toBe('mokv: "b" was replaced\n');
    expect((await cluster.run('list --values')).stdout).toBe('b\t1\n');
  });

  it('preserve the TTL, unless a copy has --no-ttl', async () => {
    await cluster.run('set a 1 --ttl 1h');
    await cluster.run('copy a kept --keep-ttl');
    expect(await cluster.run('copy a copied')).toMatchObject({ exit: 0, stderr: '' });
    expect(await cluster.run('copy a stays --no-ttl')).toMatchObject({ exit: 0, stderr: '' });
    expect(await cluster.run('copy a both --no-ttl --keep-ttl')).toMatchObject({ exit: 2 });
    await cluster.run('rename a renamed');
    const expiring = [...cluster.store.items].filter(([, item]) => item.expiresAtMs !== 0);
    expect(expiring.map(([key]) => key).sort()).toEqual(['copied', 'kept', 'renamed']);
  });

  it('keep the lease on a rename', async () => {
    await cluster.run('lease grant 1m');
    await cluster.run('set a 1 --lease 1');
    await cluster.run('rename a b');
    expect(cluster.store.items.get('b')?.leaseId).toBe(1);
  });
});

it.each([
  ['rename a dir/', 2],
  ['copy a dir/', 2],
  ['rename -- a dir/', 0],
  ['copy a new/', 0],
  ['copy a marked/ --overwrite', 0],
  ['copy marked/ dir/', 0],
])('refuses a destination only if it is a folder and not a key: %s', async (line, exit) => {
  cluster.setKeys({ a: '1', 'dir/b': '2', 'marked/': '', 'marked/b': '3' });
  const result = await cluster.run(line);
  expect([result.exit, result.stderr.includes('[folder-as-key]')]).toEqual([exit, exit === 2]);
  expect(cluster.store.applied.length > 4).toBe(exit === 0);
});
