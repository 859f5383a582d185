import { expect, it, vi } from 'vitest';
import { nodeForEachTest } from '../../../../test/support/cli/command-node.ts';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { KvClient } from '../../../client/kv-client.ts';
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

it('names the holder of a long queue, whose key sorts last, and lists every waiter', async () => {
  const id = await queueAsEtcd('job');
  await Promise.all(Array.from({ length: 1100 }, (_, at) => node.kv.set(`job/0${at}`, '')));
  const { locks } = JSON.parse((await node.run('lock --list -j')).stdout);
  expect(locks).toHaveLength(1101);
  expect(locks[0]).toMatchObject({ position: 0, lease_id: `${id}` });
});

it('dates many locks with one scan of the history, which the user may only partly read', async () => {
  const { id } = await node.kv.grantLease(3_600_000);
  const names = ['a/1', 'a/2', 'a/3', 'z/1', 'z/2', 'z/2-b'];
  await node.kv.set('z/2/first', '');
  for (const name of names) await node.kv.set(`${name}/${id}`, '', { leaseId: id });
  await node.kv.delete('z/2/first');
  const { revision } = await node.kv.delete('a/1/absent');
  const changes = await Array.fromAsync(node.kv.history({}, { fromRevision: revision }));
  const [handover] = changes.flatMap((one) => (one.type === 'changes' ? one.events : []));
  const expected = [];
  for (const name of names) {
    const { author } = await node.kv.get(`${name}/${id}`);
    const start = name === 'z/2' && handover?.type === 'delete' ? handover.author : author;
    expected.push({ name, since_ms: start?.timeMs, since_exact: true });
  }
  using history = vi.spyOn(KvClient.prototype, 'history');
  const { locks } = JSON.parse((await node.runReading(['a/', 'z/'], 'lock --list -j')).stdout);
  expect(locks).toMatchObject(expected);
  expect(history).toHaveBeenCalledOnce();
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
