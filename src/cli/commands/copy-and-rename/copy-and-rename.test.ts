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

  it('preserve the TTL, for a copy only with --keep-ttl', async () => {
    await cluster.run('set a 1 --ttl 1h');
    await cluster.run('copy a kept --keep-ttl');
    expect((await cluster.run('copy a stays')).stderr).toContain('the copy does not');
    await cluster.run('rename a renamed');
    const expiring = [...cluster.store.items].filter(([, item]) => item.expiresAtMs !== 0);
    expect(expiring.map(([key]) => key)).toEqual(['kept', 'renamed']);
  });

  it('keep the lease on a rename', async () => {
    await cluster.run('lease grant 1m');
    await cluster.run('set a 1 --lease 1');
    await cluster.run('rename a b');
    expect(cluster.store.items.get('b')?.leaseId).toBe(1);
  });
});

it('checks a destination that ends with / before it writes', async () => {
  cluster.setKeys({ a: '1' });
  const stderr = expect.stringContaining('[folder-as-key]');
  expect(await cluster.run('rename a dir/ --strict')).toMatchObject({ exit: 2, stderr });
  expect(await cluster.run('copy a dir/')).toMatchObject({ exit: 0, stderr });
  expect(await cluster.run('rename --strict -- a new/')).toMatchObject({
    exit: 0,
    stderr: '',
  });
});
