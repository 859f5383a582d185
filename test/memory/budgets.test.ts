import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { until } from '../support/poll.ts';
import { startExpectingFailure } from '../support/processes/broken-node.ts';
import { NodeProcess } from '../support/processes/mokv-process.ts';
import { createGossipCluster, rolesOf, untilVoters } from '../support/processes/node-clusters.ts';
import { RawClient } from '../support/raw-client.ts';

const mebibyte = Buffer.alloc(1024 * 1024, 'v');
let home: string;
let n1: NodeProcess;
let n2: NodeProcess;
let n3: NodeProcess;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-memory-'));
  [n1, n2, n3] = await createGossipCluster(home);
});

afterEach(async () => {
  for (const node of [n1, n2, n3]) await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

async function fill(mebibytes: number): Promise<void> {
  const client = new RawClient(n1.endpoint, home);
  try {
    for (let n = 0; n < mebibytes; n += 1) await client.set(`k/${n}`, mebibyte);
  } finally {
    client.close();
  }
}

it("warns and then rejects writes that add data, based on the smallest member's budget", async () => {
  n3 = n3.with('--memory-max=256MiB', '--history-bytes-max=8MiB');
  await Promise.all([n1, n2, n3].map((node) => node.start()));
  await untilVoters(n1, ['n1', 'n2', 'n3']);
  await n1.logged('"historyBytes":8388608');
  await fill(27);
  await n3.logged('store-nearly-full');
  expect((await n2.run(['get', '--prefix=k/', '--rev=2'])).stderr).toContain('no history for');
  await expect(fill(33)).rejects.toThrow('the store is full');
  await n3.logged('"store-full"');

  await n3.end('SIGKILL');
  expect((await n2.run(['set', 'a', '1'])).stderr).toContain('give n3 more memory');
  expect((await n2.run(['get', 'k/0'])).stdout).toHaveLength(mebibyte.length);
  expect((await n2.run(['snapshot', 'save', join(home, 'backup')])).code).toBe(0);
  expect((await n2.run(['delete', 'k/0'])).code).toBe(0);
  await expect(fill(33)).rejects.toThrow('the store is full');

  expect((await n1.run(['member', 'remove', 'n3', '--yes'])).code).toBe(0);
  await n1.logged('"historyBytes":67108864');
  await fill(40);
});

it('stops a replica or a new node that is too small, and keeps accepting writes', async () => {
  n1 = n1.with('--memory-max=1GiB');
  await n1.start();
  await fill(36);
  const figures = /the store holds 36\.0 MiB, but this node's 256\.0 MiB of memory supports only 3/;
  const env = { MOKV_MEMORY_MAX: '256MiB', MOKV_HISTORY_BYTES_MAX: '8MiB', TMPDIR: home };
  expect(await n1.run(['repl', '--join', '-c', 'set a 1'], { env })).toMatchObject({
    code: 2,
    stdout: '',
    stderr: expect.stringMatching(figures),
  });
  await untilVoters(n1, ['n1']);

  const small = n2.with('--memory-max=256MiB', '--history-bytes-max=8MiB');
  // The second start is with the data that the first one received.
  for (let start = 0; start < 2; start += 1) {
    expect(await startExpectingFailure(small)).toMatchObject({ code: 78 });
    expect((await n1.run(['set', 'a', '1'])).code).toBe(0);
  }
  expect(small.log).toMatch(figures);
  expect(await rolesOf(n1)).toEqual({ n1: 'leader', n2: 'non-voter' });
  expect(n1.log).not.toContain('"historyBytes":8388608');

  await n2.start();
  await untilVoters(n1, ['n1', 'n2']);
});

it('serves a store above its budget, and fails with a one-line error if it cannot fit', async () => {
  n1 = n1.with('--memory-max=1GiB', '--store-bytes-max=0', '--history-bytes-max=8MiB');
  await n1.start();
  await fill(180);
  await until(
    'a snapshot',
    async () => (await n1.run(['raft', 'compact'])).code === 0 || undefined,
  );
  const tooSmall = { code: 78, hint: 'no data was lost; raise memory-max' };
  n2 = n2.with('--memory-max=256MiB');
  expect(await startExpectingFailure(n2)).toEqual(tooSmall);
  await n1.logged('gossip member left');
  await n1.end('SIGKILL');

  n1 = n1.with('--memory-max=256MiB');
  expect(await startExpectingFailure(n1)).toEqual(tooSmall);
  expect(n1.log).toMatch(/the data needs more than .* of memory, but this node has only 256.0 MiB/);

  n1 = await NodeProcess.create(
    home,
    ['--node-name=n1', `--data-dir=${join(home, 'n1')}`, '--memory-max=512MiB'],
    n1.ports,
  );
  await n1.start();
  expect((await n1.run(['get', 'k/179'])).stdout).toHaveLength(mebibyte.length);
  await expect(fill(1)).rejects.toThrow('the store is full');
  const backup = join(home, 'backup');
  expect((await n1.run(['snapshot', 'save', backup])).code).toBe(0);
  expect((await n1.run(['snapshot', 'restore', backup, '--yes'])).stderr).toContain(
    'the keys to restore exceed the store limit',
  );
});

it('restores the backup of a full store whose keys were deleted under a retention rule', async () => {
  n1 = n1.with('--memory-max=256MiB');
  await n1.start();
  // A retained version stores its key twice.
  const keys = Array.from({ length: 9000 }, (_, at) => `k/${at}`.padEnd(4000, '.'));
  const stdin = keys.map((key) => JSON.stringify({ key, value: '' })).join('\n');
  expect((await n1.run(['import', '-'], { stdin })).stderr).toContain('the store is full');
  await n1.logged('"ceiling"');
  expect((await n1.run(['retention', 'set', 'k/', '--versions=2'])).code).toBe(0);
  expect((await n1.run(['delete', '--prefix=k/', '--yes', '--timeout=60s'])).code).toBe(0);
  const backup = join(home, 'backup');
  expect((await n1.run(['snapshot', 'save', backup])).code).toBe(0);
  expect((await n1.run(['snapshot', 'restore', backup, '--yes', '--discard-existing'])).code).toBe(
    0,
  );
  expect((await n1.run(['retention', 'list'])).stdout).toMatch(/3\d\.\d MiB/);
});
