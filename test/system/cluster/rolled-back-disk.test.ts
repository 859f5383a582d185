import { cp, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/poll.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';

it('a node with the only copy of a write keeps it, and doctor says how to save it', async () => {
  const home = await mkdtemp(join(tmpdir(), 'mokv-rolled-back-'));
  const nodes = await createGossipCluster(home);
  onTestFinished(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });
  const [n1, n2, n3] = nodes as [NodeProcess, NodeProcess, NodeProcess];
  for (const node of nodes) node.spawn();
  await untilReady(nodes);
  await untilVoters(n1, ['n1', 'n2', 'n3']);

  // n2 is down during the write, so no survivor hears of it.
  await n3.end('SIGTERM');
  await cp(join(home, 'n3'), join(home, 'earlier'), { recursive: true });
  await n3.start();
  await n2.end('SIGTERM');
  // The second write records on n1's disk that the first is committed.
  for (const key of ['precious', 'later'])
    expect(await n1.run(['set', key, 'yes'])).toMatchObject({ code: 0 });
  for (const node of [n1, n3]) await node.end('SIGKILL');
  await rm(join(home, 'n3'), { recursive: true });
  await rename(join(home, 'earlier'), join(home, 'n3'));
  for (const node of [n2, n3]) node.spawn();
  await untilReady([n2, n3]);

  n1.spawn();
  const advice = await until('doctor to name the only copy', async () => {
    const { stdout } = await n2.run(['doctor']);
    return stdout.includes('n1: it may hold the only copy') ? stdout : undefined;
  });
  expect(advice).toContain('mokv data save');
  expect(advice).not.toMatch(/member remove|empty data-dir/);
  expect(await n1.isReady()).toBe(false);

  await n1.end('SIGTERM');
  const file = join(home, 'n1.snap');
  const saved = await n1.run(['data', 'save', file, '--data-dir', join(home, 'n1')]);
  expect(saved).toMatchObject({ code: 0 });
  const reverted = await n2.run(['revert', 'precious', '--from-backup', file, '--yes']);
  expect(reverted).toMatchObject({ code: 0 });
  expect(await n2.run(['get', 'precious'])).toMatchObject({ stdout: 'yes' });
});
