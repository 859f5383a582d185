import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest();

it('get and exists accept multiple keys and report the missing ones', async () => {
  expect(await cluster.run('get a b')).toMatchObject({ exit: 3, stdout: '' });
  cluster.setKeys({ a: '1', b: '2' });
  expect(await cluster.run('get b a')).toEqual({ exit: 0, stdout: 'b\t2\na\t1\n', stderr: '' });
  const stderr = 'mokv: keys "x", "y" not found\n';
  expect(await cluster.run('get x a y')).toEqual({ exit: 3, stdout: 'a\t1\n', stderr });
  expect((await cluster.run('get a x --default 0 -j')).stdout).toBe(
    '{"key":"a","value":"1","rev":1}\n{"key":"x","value":"0"}\n',
  );
  expect(await cluster.run('exists a b')).toEqual({ exit: 0, stdout: '', stderr: '' });
  expect(await cluster.run('exists x a y')).toEqual({ exit: 3, stdout: '', stderr });
});

it.each(['get a b', 'get none a b'])(
  '%s reads one revision while all keys change',
  async (line) => {
    let round = 0;
    cluster.setKeys({ a: '0', b: '0' });
    cluster.beforeEachCall(() => {
      round += 1;
      cluster.setKeys({ a: `${round}`, b: `${round}` });
    });
    expect((await cluster.run(line)).stdout).toMatch(/^a\t(\d+)\nb\t\1\n$/);
    expect(round).toBeGreaterThan(1);
  },
);

it('reads many keys in shared requests, and still at one revision', async () => {
  const keys = Array.from({ length: 100 }, (_, at) => `k${at}`);
  cluster.setKeys(Object.fromEntries(keys.map((key) => [key, 'old'])));
  cluster.beforeEachCall(() => {
    if (cluster.calls.length === 2) cluster.setKeys({ k90: 'new', later: 'new' });
  });
  const { exit, stdout } = await cluster.run(['get', ...keys, 'later']);
  expect([exit, stdout]).toEqual([3, keys.map((key) => `${key}\told\n`).join('')]);
  expect(cluster.calls.length).toBeLessThan(20);
});
