import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { until } from '../../support/poll.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  createJoiner,
  makeLeader,
  rolesOf,
  stableLeader,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';
import { isFullRun } from '../../support/run-length.ts';

const minuteMs = 60_000;
const preferred = ['--leader-priority', '100'];

let home: string;
let nodes: NodeProcess[];

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-leadership-'));
});

afterEach(async () => {
  for (const node of nodes) await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

it('a drain picks the voter with the highest priority, and the last drained voter keeps leading', async () => {
  const [n1, n2, n3] = await createGossipCluster(home, stableLeader);
  await form([n1, n2, n3.with(...preferred)]);
  await makeLeader(n1, 'n1');
  await until(
    'every voter to be healthy',
    async () => (await n1.run(['check'])).code === 0 || undefined,
  );

  for (const [drained, leader] of [
    ['n1', 'n3'],
    ['n3', 'n2'],
    ['n2', 'n2'],
  ] as const) {
    expect(await n1.run(['node', 'drain', drained])).toMatchObject({ code: 0 });
    expect(await leaderOf(n1)).toBe(leader);
    // A new leader ranks a voter once it has answered a heartbeat.
    await until(
      'the new leader to hear from all',
      async () => (await n1.run(['node', 'ok-to-stop', leader])).code === 0 || undefined,
    );
  }

  expect(await n1.run(['node', 'undrain', 'n1'])).toMatchObject({ code: 0 });
  await n2.logged('"to":"n1","cause":"this node is drained"');
  await until('n1 to lead', async () => (await leaderOf(n1)) === 'n1' || undefined);
});

it('a preferred site that flaps for ten minutes gets the leadership back at most three times', {
  timeout: 15 * minuteMs,
}, async ({ skip }) => {
  if (!isFullRun) {
    process.stderr.write('skipping the flapping site: only .ci/run --full waits ten minutes\n');
    skip();
  }
  const [n1, n2, n3] = await createGossipCluster(home);
  const site = [
    await createJoiner(home, 'n4', [n1], preferred),
    await createJoiner(home, 'n5', [n1], preferred),
  ];
  await form([n1, n2, n3, ...site]);

  // The worst case: the site stays up for as long as it takes, and fails as soon as it leads.
  let returns = 0;
  for (
    const endMs = performance.now() + 10 * minuteMs;
    performance.now() < endMs;
    await delay(1000)
  ) {
    if (!['n4', 'n5'].includes((await leaderOf(n1)) ?? '')) continue;
    returns += 1;
    for (const node of site) await node.end('SIGKILL');
    await until(
      'another leader',
      async () => ['n1', 'n2', 'n3'].includes((await leaderOf(n1)) ?? '') || undefined,
    );
    for (const node of site) await node.start();
  }
  process.stderr.write(`the preferred site got the leadership ${returns} times\n`);
  expect([2, 3]).toContain(returns);
});

async function form(all: NodeProcess[]): Promise<void> {
  nodes = all;
  for (const node of nodes) node.spawn();
  await untilReady(nodes);
  const names = nodes.map((_, position) => `n${position + 1}`);
  await untilVoters(nodes[0] as NodeProcess, names);
}

async function leaderOf(node: NodeProcess): Promise<string | undefined> {
  return Object.entries(await rolesOf(node)).find(([, role]) => role === 'leader')?.[0];
}
