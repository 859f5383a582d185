import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { connect } from '../../../src/client/connect.ts';
import type { AttemptTrace } from '../../../src/client/routing/routing-options.ts';
import { openStorage } from '../../../src/node/storage/open-storage.ts';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  untilReady,
  untilVoters,
} from '../../support/processes/node-clusters.ts';
import { PortForward } from '../../support/processes/port-forward.ts';
import { bootstrapWrite } from '../../support/raft/raft-disk.ts';

let home: string;
const nodes: NodeProcess[] = [];
const forwards: PortForward[] = [];

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-advertised-'));
});

afterEach(async () => {
  for (const node of nodes.splice(0)) await node.end('SIGKILL');
  for (const forward of forwards.splice(0)) forward.close();
  await rm(home, { recursive: true });
});

/** Creates a single node bound to `host`. */
async function nodeAt(host: string, flags: readonly string[] = []): Promise<NodeProcess> {
  const created = await NodeProcess.create(home, ['--node-name', 'n1', ...flags]);
  const node = created.with('--bind-addr', `${host}:${created.ports.gossip}`);
  nodes.push(node);
  return node;
}

async function addressesIn(node: NodeProcess, command: readonly string[]): Promise<unknown> {
  const { code, stdout, stderr } = await node.run([...command, '-o', 'json']);
  if (code !== 0) throw new Error(stderr);
  const { servers, members } = JSON.parse(stdout) as Record<string, { addr: string }[]>;
  return (servers ?? members)?.map(({ addr }) => addr);
}

it.each(['0.0.0.0', '[::]'])('never advertises %s', async (host) => {
  const node = await nodeAt(host);
  await node.start();
  expect(await node.run(['set', 'k', '1'])).toMatchObject({ code: 0 });
  const [told] = (await addressesIn(node, ['servers'])) as string[];
  expect(told).toMatch(
    new RegExp(`^[^[].*:${node.ports.rpc}$|^\\[.*[1-9a-f].*\\]:${node.ports.rpc}$`),
  );
  expect(told).not.toMatch(/^0\.0\.0\.0/);
  expect(await addressesIn(node, ['member', 'list'])).toEqual([told]);
  expect(await node.run(['-e', `${told}`, 'get', 'k'])).toMatchObject({ code: 0, stdout: '1' });
  await node.logged(`${told}`);
});

it('starts from data that records its address as 0.0.0.0', async () => {
  const node = await nodeAt('0.0.0.0', ['--data-dir', join(home, 'data')]);
  const { storage } = await openStorage({
    dir: join(home, 'data'),
    nodeId: 'n1',
    onFailure: (error) => {
      throw error;
    },
  });
  const address = `0.0.0.0:${node.ports.rpc}`;
  await storage.write(bootstrapWrite({ servers: [{ id: 'n1', address, suffrage: 'voter' }] }));
  await storage.close();
  await node.start();
  expect(await node.run(['set', 'k', '1'])).toMatchObject({ code: 0 });
  expect(await addressesIn(node, ['servers'])).not.toEqual([address]);
});

it('is reachable over IPv6', async () => {
  const node = await nodeAt('[::1]', ['--advertise-rpc-addr', '::1']);
  await node.start();
  const env = { MOKV_ENDPOINTS: `[::1]:${node.ports.rpc}` };
  expect(await node.run(['set', 'k', '1'], { env })).toMatchObject({ code: 0 });
  expect(await node.run(['servers'], { env })).toMatchObject({
    stdout: expect.stringContaining(`[::1]:${node.ports.rpc}`),
  });
});

it('routes clients through the port forwards while peers connect directly', async () => {
  const created = await createGossipCluster(home);
  for (const node of created) {
    const forward = await PortForward.to({ host: '127.0.0.1', port: node.ports.rpc });
    forwards.push(forward);
    nodes.push(node.with('--advertise-client-addr', forward.endpoint));
  }
  for (const node of nodes) node.spawn();
  await untilReady(nodes);
  await untilVoters(created[0], ['n1', 'n2', 'n3']);
  const outside = forwards.map(({ endpoint }) => endpoint).toSorted();
  const inside = nodes.map(({ endpoint }) => endpoint).toSorted();
  for (const node of created) {
    await until('everybody to be told', async () => {
      const told = (await addressesIn(node, ['servers'])) as string[];
      return told.toSorted().join() === outside.join() || undefined;
    });
    expect(((await addressesIn(node, ['member', 'list'])) as string[]).toSorted()).toEqual(inside);
  }

  const file = (name: string): string => join(home, '.mokv', name);
  const attempts: AttemptTrace[] = [];
  for (const endpoint of outside) {
    const client = await connect(endpoint, {
      ...{ ca: file('ca.pem'), cert: file('root-client.pem'), key: file('root-client-key.pem') },
      trace: (attempt) => attempts.push(attempt),
    });
    await client.set('k', Buffer.from(endpoint));
    const { members } = await client.cluster.members();
    expect(members.map(({ ready }) => ready)).toEqual([true, true, true]);
    client.close();
  }
  expect(attempts.filter(({ server }) => !outside.includes(server))).toEqual([]);
  const before = forwards.map(({ connections }) => connections);
  const all = await nodes[0]?.run(['-e', outside[0] ?? '', 'node', 'log-level', 'debug', '--all']);
  expect(all).toMatchObject({ code: 0 });
  expect(forwards.every(({ connections }, at) => connections > (before[at] ?? 0))).toBe(true);
});
