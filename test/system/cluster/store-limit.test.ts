import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/poll.ts';
import {
  createGossipCluster,
  makeLeader,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';

it('a leader without store-bytes-max enforces the lowest value of the running members', async () => {
  const home = await mkdtemp(join(tmpdir(), 'mokv-store-limit-'));
  const [n1, n2, n3] = await createGossipCluster(home);
  const nodes = [n1.with('--store-bytes-max=20000'), n2.with('--store-bytes-max=5000'), n3];
  onTestFinished(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });
  for (const node of nodes) await node.start();
  await untilVoters(n3, ['n1', 'n2', 'n3']);
  await untilReady(nodes);
  await makeLeader(n3, 'n3');
  const untilLimit = (bytes: number) =>
    until(`a limit of ${bytes} bytes`, async () => {
      const { stdout } = await n3.run(['status', '-o', 'json']);
      return JSON.parse(stdout).store.bytes_max === bytes || undefined;
    });

  await untilLimit(5000);
  expect(await n3.run(['set', 'teams/pay/a', 'v'.repeat(6000)])).toMatchObject({ code: 0 });
  const { stderr } = await n3.run(['set', 'b', 'v']);
  expect(stderr).toMatch(/the store is full.*raise store-bytes-max on n2;/ms);
  await until('the finding', async () => {
    const { stdout } = await n3.run(['doctor']);
    return stdout.includes('largest folders: "teams/pay/" 5.9 KiB') || undefined;
  });

  await nodes[1]?.end('SIGKILL');
  await untilLimit(20_000);
  expect(await n3.run(['set', 'b', 'v'])).toMatchObject({ code: 0 });
});
