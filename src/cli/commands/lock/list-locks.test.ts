import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { lock } from '../../../client/locks/lock.ts';
import { parseCommand } from '../../framework/parse-command.ts';

const node = nodeForEachTest();

/** Queues a key as etcd clients do, with the lease ID in hex. */
async function queueAsEtcd(name: string): Promise<number> {
  let id = 0;
  while (id < 10) ({ id } = await node.kv.grantLease(3_600_000));
  await node.kv.set(`${name}/${id.toString(16)}`, '', { leaseId: id });
  return id;
}

it('lists each holder before its waiters, and nothing that is not a lock', async () => {
  await using held = await lock(node.kv, 'jobs/report');
  const waiter = await queueAsEtcd('jobs/report');
  await queueAsEtcd('db');
  await node.kv.set('jobs/list/0', 'no lease');
  await node.kv.set('jobs/service/web', 'leased', { leaseId: waiter });
  const { locks } = JSON.parse((await node.run('lock --list -j')).stdout);
  expect(locks).toMatchObject([
    { name: 'db', position: 0 },
    { name: 'jobs/report', position: 0, token: held.fencingToken, user: 'root', since_exact: true },
    { name: 'jobs/report', position: 1, lease_id: `${waiter}` },
  ]);
  for (const line of ['lock --list jobs/', 'lock jobs/ --list']) {
    expect((await node.run(line, { isTerminal: true })).stdout).toMatch(
      /^LOCK +STATE +FOR +USER.*\njobs\/report +held +\w+ +root.*\njobs\/report +waiting .*\n$/,
    );
  }
});

it('shows a key without a lease that blocks a lock', async () => {
  await node.kv.set('job/stray', '');
  await queueAsEtcd('job');
  const { locks } = JSON.parse((await node.run('lock --list -j')).stdout);
  expect(locks[0]).toMatchObject({ key: 'job/stray', position: 0, lease_id: null });
});

it('explains an empty list only at a terminal', async () => {
  expect(await node.run('lock --list')).toEqual({ exit: 0, stdout: '', stderr: '' });
  expect((await node.run('lock --list a', { isTerminal: true })).stderr).toBe(
    'mokv: no locks are held with the prefix "a"\n',
  );
});

it.each(['locks', 'lock', 'lock list', 'lock ls', 'lock -l', 'lock --list a b', 'lock -j a make'])(
  '%s leads to --list',
  async (line) => {
    const { exit, stderr } = await node.run(line);
    expect([exit, stderr]).toEqual([2, expect.stringContaining('mokv lock --list')]);
  },
);

it('still runs a program under a lock named list', async () => {
  expect((await node.run(['lock', 'list', '--', 'sh', '-c', 'exit 7', '--list'])).exit).toBe(7);
});

it('counts as a read only with --list', async () => {
  const traitsOf = async (...argv: string[]) => (await parseCommand(commandContext(argv))).traits;
  expect((await traitsOf('lock', '--list')).changesData).toBe(false);
  expect((await traitsOf('lock', 'a', '--', 'ls', '--list')).changesData).toBe(true);
});
