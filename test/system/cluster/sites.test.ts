import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { until } from '../../support/poll.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  createJoiner,
  makeLeader,
  rolesOf,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';
import { SteadyWriter, writeWithRawClients } from '../../support/processes/steady-writer.ts';
import { RawClient } from '../../support/raw-client.ts';

// The layouts and procedures of docs/running/sites.md.

let home: string;
let started: Set<NodeProcess>;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-sites-'));
  started = new Set();
});

afterEach(async () => {
  await kill([...started]);
  await rm(home, { recursive: true });
});

it('loses no acknowledged write when each of three sites fails in turn', async () => {
  const [n1, n2, n3] = await createGossipCluster(home);
  const n4 = await createJoiner(home, 'n4', [n1]);
  const n5 = await createJoiner(home, 'n5', [n1]);
  const nodes = [n1, n2, n3, n4, n5];
  await start(nodes);
  await untilVoters(n1, ['n1', 'n2', 'n3', 'n4', 'n5']);
  const clients = nodes.map(({ endpoint }) => new RawClient(endpoint, home));
  const writer = new SteadyWriter('key', (key) => writeWithRawClients(clients, key), 10);
  onTestFinished(() => clients.forEach((client) => void client.close()));

  for (const [leader, site] of [
    ['n1', [n1, n2]],
    ['n3', [n3, n4]],
    ['n5', [n5]],
  ] as const) {
    await makeLeader(n1, leader);
    await writer.waitForWrites(5);
    await kill(site);
    await writer.waitForWrites(5);
    await start(site);
  }

  await writer.end();
  const keys = (await mustRun(n1, 'list', 'key/', '--keys-only')).trimEnd().split('\n');
  expect(keys).toEqual(expect.arrayContaining(writer.acknowledged));
  await mustRun(n1, 'hash', '--all');
});

it('fails over to a non-voter at a standby site, and back', async () => {
  const founding = ['--founders', 'n1,n2,n3'];
  const [n1, n2, n3] = await createGossipCluster(home, founding);
  const main = [n1.with('--start-join-addrs', gossipAddress(n2)), n2, n3];
  const n4 = await createJoiner(home, 'n4', main, ['--non-voter']);
  await start([...main, n4]);
  await untilReady(main);
  await mustRun(n1, 'wait', '--nodes', '3');
  expect(await rolesOf(n1)).toMatchObject({ n4: 'non-voter' });
  await mustRun(n1, 'set', 'replicated', '1');
  await untilStored(n4, 'replicated');

  // The main site acknowledges writes without the standby.
  await kill([n4]);
  await mustRun(n1, 'set', 'unreplicated', '1');
  await kill(main);

  const dataDir = ['--data-dir', join(home, 'n4')];
  const oldId = JSON.parse(await mustRun(n4, 'data', 'info', '-j', ...dataDir)).cluster.id;
  await mustRun(n4, 'data', 'recover', '--yes', ...dataDir);
  await start([n4]);
  await mustRun(n4, 'set', 'recovered', '1');

  const rejoining = main.map((node) =>
    node.without('--founders').with('--start-join-addrs', gossipAddress(n4), '--set-aside', oldId),
  );
  await start(rejoining);
  await mustRun(n4, 'wait', '--nodes', '4');
  await makeLeader(n4, 'n1');
  await mustRun(n4, 'member', 'demote', 'n4');

  expect(await rolesOf(n1)).toEqual({ n1: 'leader', n2: 'voter', n3: 'voter', n4: 'non-voter' });
  for (const node of [...rejoining, n4])
    expect(await mustRun(node, 'list', '--keys-only')).toBe('recovered\nreplicated\n');
  const aside = (await readdir(join(home, 'n1'))).find((name) => name.startsWith('aside-'));
  const exported = await mustRun(n1, 'data', 'export', '--data-dir', join(home, 'n1', `${aside}`));
  expect(exported).toContain('"unreplicated"');
});

async function start(nodes: readonly NodeProcess[]): Promise<void> {
  for (const node of nodes) {
    started.add(node);
    node.spawn();
  }
  await untilReady(nodes);
}

async function kill(nodes: readonly NodeProcess[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.end('SIGKILL')));
}

function gossipAddress({ ports }: NodeProcess): string {
  return `127.0.0.1:${ports.gossip}`;
}

function untilStored(node: NodeProcess, key: string): Promise<true> {
  return until(`${node.endpoint} to store ${key}`, async () => {
    const { code } = await node.run(['get', key, '--consistency', 'stale']);
    return code === 0 || undefined;
  });
}

async function mustRun(node: NodeProcess, ...words: readonly string[]): Promise<string> {
  const result = await node.run(words);
  expect(result, result.stderr).toMatchObject({ code: 0 });
  return result.stdout;
}
