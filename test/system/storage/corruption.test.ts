import { mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { api } from '../../../src/api/gen/messages.js';
import { clusterService, kvService } from '../../../src/api/services.ts';
import { flipBit } from '../../support/data-directory.ts';
import { until } from '../../support/poll.ts';
import { corruptValue, newestFileIn } from '../../support/processes/broken-node.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';
import { RawClient } from '../../support/raw-client.ts';

let home: string;
let nodes: readonly [NodeProcess, NodeProcess, NodeProcess];

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-damage-'));
  nodes = await createGossipCluster(home, ['--verify-every', '1s']);
  for (const node of nodes) node.spawn();
  await untilReady(nodes);
  await untilVoters(nodes[0], ['n1', 'n2', 'n3']);
  await nodes[0].run(['set', 'key', 'the right value']);
});

afterAll(async () => {
  for (const node of nodes) await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

async function ask<Answer>(
  node: NodeProcess,
  use: (client: RawClient) => Promise<Answer>,
): Promise<Answer> {
  const client = new RawClient(node.endpoint, home);
  return use(client).finally(() => client.close());
}

const statusOf = (node: NodeProcess) => ask(node, (raw) => raw.unary(clusterService.status, {}));

function untilDiffering(node: NodeProcess, subjects: string): Promise<true> {
  return until(`${node.endpoint} to know that "${subjects}" differs`, async () => {
    const alarms = (await statusOf(node).catch(() => undefined))?.alarms;
    const differing = alarms?.filter(({ kind }) => kind === 'contents-differ');
    return differing?.map(({ subject }) => subject).join() === subjects || undefined;
  });
}

it('a node repairs a segment and a snapshot with a flipped bit, and can restart', async () => {
  const [, n2] = nodes;
  for (const [directory, ending] of [
    ['log', '.entries'],
    ['snapshots', '.snap'],
  ] as const) {
    const path = await newestFileIn(join(home, 'n2', directory), ending);
    await flipBit(path, 40);
    await n2.logged(`"alarm":"mended-file","subject":"${path}"`);
    await n2.end('SIGKILL');
    await n2.start();
  }
  expect((await n2.run(['get', 'key', '--consistency', 'stale'])).stdout).toBe('the right value');
});

it('a node with a wrong value is marked diverged under load, and stops serving and leading', async () => {
  const [n1, n2, n3] = nodes;
  await ask(n2, (raw) => raw.unary(clusterService.compact, {}));
  await n2.end('SIGKILL');
  await corruptValue(await newestFileIn(join(home, 'n2', 'snapshots'), '.snap'));
  n2.spawn();
  await n2.logged('"msg":"serving"');
  await ask(n1, (raw) =>
    until('n2 to be outvoted', async () => {
      await raw.unary(kvService.set, { key: 'other', value: Buffer.from('value') });
      return n2.log.includes('the data on n2 has diverged') || undefined;
    }),
  );
  for (const node of nodes) await untilDiffering(node, 'n2');
  expect(await Promise.all(nodes.map((node) => node.isReady()))).toEqual([true, false, true]);
  expect((await n1.run(['doctor'])).stdout).toMatch(
    /^critical: n1, n2, n3: the data on n2 has diverged .*\n.*\n {2}do: .*stop n2, move its data-dir/,
  );
  expect((await n2.run(['get', 'key'])).stdout).toBe('the right value');
  await expect(
    ask(n2, (raw) =>
      raw.unary(kvService.get, { key: 'key', consistency: api.Consistency.CONSISTENCY_STALE }),
    ),
  ).rejects.toThrow('the data on n2 has diverged');

  const { term } = await statusOf(n1);
  await n1.run(['leader', 'transfer', 'n2']);
  await until('n2 to hand over', async () => {
    const status = await statusOf(n1);
    return (status.term >= term + 2 && ['n1', 'n3'].includes(status.leaderId)) || undefined;
  });

  // The long interval prevents another comparison, so the alarm must come from persisted state.
  await n2.end('SIGTERM');
  const restarted = n2.with('--verify-every', '1d');
  restarted.spawn();
  await untilDiffering(restarted, 'n2').finally(() => restarted.end('SIGKILL'));

  await rename(join(home, 'n2'), join(home, 'n2.old'));
  await n2.start();
  for (const node of [n1, n2, n3]) await untilDiffering(node, '');
});
