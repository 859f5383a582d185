import { hostname } from 'node:os';
import { describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';
import { MokvError } from '../../../shared/errors.ts';

const cluster = commandsForEachTest();

it('stops the program and fails when the lock key is deleted', async () => {
  const running = cluster.run('lock a -- sleep 100');
  await expect.poll(() => cluster.calls).toContain('watch');
  for (const key of [...cluster.store.items.keys()]) cluster.store.delete(key);
  expect(await running).toMatchObject({ exit: 1, stderr: expect.stringContaining('was deleted') });
});

it.each([
  [['v', '--'], 'v'],
  [['--'], hostname()],
])('runs a program as the leader: elect e %j', async (words, value) => {
  const program = ['sh', '-c', 'test "$MOKV_ELECTION" = e && exit 9'];
  const values = new Set<string>();
  cluster.beforeEachCall(() => {
    for (const item of cluster.store.items.values()) values.add(Buffer.from(item.value).toString());
  });
  const result = await cluster.run(['elect', 'e', ...words, ...program]);
  expect([result, [...values]]).toMatchObject([{ exit: 9, stdout: '' }, [value]]);
  expect(cluster.store.items.size).toBe(0);
});

it('treats a single word after -- as the value only if it cannot be a program', async () => {
  expect(await cluster.run('elect e -- false')).toMatchObject({
    exit: 2,
    stderr: expect.stringContaining('[program-argument]'),
  });
  const ending = new AbortController();
  const running = cluster.run('elect e -- -1a', { signal: ending.signal });
  await expect.poll(() => cluster.calls).toContain('watch');
  ending.abort('SIGTERM');
  expect(await running).toMatchObject({ exit: 143, stdout: expect.stringContaining('\t-1a\n') });
});

it("takes neither a program's -h nor its name for its own", async () => {
  for (const line of ['lock j df -h', 'run df --help /', 'lock -- sh job', 'elect -- sh job'])
    expect(await cluster.run(line)).toMatchObject({ exit: 2, stdout: '' });
  for (const line of ['lock j -h', 'lock j -h -- df', 'elect e v --help'])
    expect((await cluster.run(line)).exit).toBe(0);
});

it('does not report a holder if --wait expires because the cluster is unreachable', async () => {
  const noLeader = new MokvError('NO_LEADER', 'no leader is known');
  cluster.server.behavior = () => (cluster.calls.includes('grantLease') ? noLeader : 'respond');
  expect(await cluster.run('lock a --wait 100ms --timeout 1s -- true')).toMatchObject({
    exit: 6,
    stderr: expect.stringContaining('mokv: no leader is known'),
  });
});

it('ends at --wait, without another attempt, if it knows of an outage', async () => {
  const noLeader = new MokvError('NO_LEADER', 'no leader is known');
  await cluster.run('set a/0 x');
  cluster.server.behavior = () => (cluster.calls.includes('watch') ? noLeader : 'respond');
  expect(await cluster.run('lock a --wait 3s --timeout 300ms -- true')).toMatchObject({
    exit: 6,
    stderr: expect.stringContaining('mokv: timed out waiting to acquire "a": no leader is known'),
  });
});

it('says that --timeout does not limit the wait', async () => {
  const holding = new AbortController();
  const holder = cluster.run('lock a -- sleep 100', { signal: holding.signal });
  await expect.poll(() => cluster.store.items.size).toBe(1);
  const waiter = cluster.run('lock a --timeout 1m -- true');
  await expect.poll(() => cluster.store.items.size).toBe(2);
  holding.abort('SIGTERM');
  await holder;
  expect(await waiter).toMatchObject({ exit: 0, stderr: expect.stringContaining('use --wait') });
});

describe('if another process holds the lock', () => {
  const held = expect.stringContaining('already held');

  async function hold(): Promise<void> {
    const lease = (await cluster.run('lease grant 1m')).stdout.trim();
    await cluster.run(`set a/other v --lease ${lease}`);
  }

  it.each([
    ['--no-wait', 4, held],
    ['--no-wait -q', 4, ''],
    ['--no-wait -E 75', 75, held],
    ['--wait 50ms -q -E 0', 0, ''],
  ])('lock %s exits with %i', async (flags, exit, stderr) => {
    await hold();
    expect(await cluster.run(`lock a ${flags} -- false`)).toMatchObject({ exit, stderr });
  });

  it('runs only one of two programs that start together', async () => {
    const ending = new AbortController();
    const start = () =>
      cluster.run('lock a --no-wait -E 75 -- sleep 100', { signal: ending.signal });
    const both = [start(), start()];
    expect((await Promise.race(both)).exit).toBe(75);
    ending.abort('SIGTERM');
    expect((await Promise.all(both)).map(({ exit }) => exit).sort()).toEqual([143, 75]);
  });
});

describe('--conflict-exit-code does not hide', () => {
  it("the program's exit code", async () => {
    expect((await cluster.run(['lock', 'a', '-E', '0', '--', 'sh', '-c', 'exit 9'])).exit).toBe(9);
  });

  it('a key that blocks the lock forever', async () => {
    cluster.setKeys({ 'a/stray': 'v' });
    expect(await cluster.run('lock a --no-wait -q -E 0 -- true')).toMatchObject({
      exit: 4,
      stderr: expect.stringContaining('has no lease'),
    });
  });

  it.each(['--no-wait', '--wait 100ms'])(
    'a cluster that reads but cannot write: %s',
    async (wait) => {
      const noLeader = new MokvError('NO_LEADER', 'no leader is known');
      cluster.server.behavior = () =>
        cluster.calls.at(-1) === 'grantLease' ? noLeader : 'respond';
      expect((await cluster.run(`lock a ${wait} --timeout 1s -q -E 0 -- true`)).exit).toBe(6);
    },
  );
});
