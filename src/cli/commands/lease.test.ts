import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest();

async function json(line: string) {
  return JSON.parse((await cluster.run(`${line} -j`)).stdout);
}

it('a lease is granted, shown, renewed and revoked with its keys', async () => {
  expect(await cluster.run('lease grant 600')).toEqual({ exit: 0, stdout: '1\n', stderr: '' });
  await cluster.run('set a 1 --lease 1');
  const term = { lease_id: '1', granted_ttl_ms: 600_000 };
  expect(await json('lease list')).toMatchObject({ leases: [{ ...term, keys_count: 1 }] });
  expect(await json('lease show 1')).toMatchObject({ ...term, keys: ['a'] });
  expect((await cluster.run('lease show 1')).stdout).toMatch(/\nkeys: +1\n {2}a\n$/);
  expect(await json('lease keep-alive 1 --once')).toEqual(term);
  expect(await json('lease revoke 1')).toMatchObject({ deleted: 1 });
  for (const line of [
    'lease show 1',
    'lease keep-alive 1',
    'lease revoke 1',
    'set a 1 --lease 1',
    'get a',
  ]) {
    expect(await cluster.run(line), line).toMatchObject({ exit: 3, stdout: '' });
  }
});

it('keep-alive runs until a signal and does not revoke the lease', async () => {
  await cluster.run('lease grant 1m');
  const interruption = new AbortController();
  const running = cluster.run('lease keep-alive 1', { signal: interruption.signal });
  await expect.poll(() => cluster.calls.filter((call) => call === 'keepLease')).toHaveLength(2);
  interruption.abort('SIGTERM');
  expect(await running).toEqual({ exit: 143, stdout: 'OK lease 1 is kept alive\n', stderr: '' });
  expect((await cluster.run('lease list -o name')).stdout).toBe('1\n');
});

it('lock reports an unleased key that blocks it', async () => {
  cluster.setKeys({ 'cfg/a': '' });
  expect(await cluster.run('lock cfg --wait 0 -- true')).toMatchObject({
    exit: 4,
    stderr: expect.stringContaining('"cfg/a" is blocking the lock and has no lease'),
  });
});

it("ttl prints the smaller of the key's TTL and its lease's", async () => {
  await cluster.run('lease grant 10m');
  await cluster.run('set a 1 --lease 1');
  await cluster.run('set b 1 --lease 1 --ttl 1h');
  await cluster.run('set c 1 --lease 1 --ttl 100s');
  expect((await cluster.run('ttl a')).stdout).toMatch(/^(600|5\d\d)\n$/);
  expect((await cluster.run('ttl --match ?')).stdout).toMatch(
    /^a\t\d{3}\nb\t\d{3}\nc\t(100|\d\d)\n$/,
  );
});
