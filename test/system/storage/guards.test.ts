import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { KeyCluster, statesMatch } from '../../support/processes/key-cluster.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { connectAsRoot } from '../../support/processes/node-clusters.ts';
import { createGuards, expectGuards } from '../../support/released/guards.ts';

it('keeps guards through a snapshot install, restarts and an online restore', async () => {
  const cluster = await KeyCluster.start();
  onTestFinished(() => cluster.end());
  const client = cluster.client();
  const late = await cluster.follower();
  await late.end('SIGTERM');
  await createGuards(client);
  // A purge erases the log, so the node that is down needs a snapshot.
  for (const value of ['1', '2']) await client.set('purged', value);
  const { index } = await client.cluster.hash();
  await client.retention.purge({ prefix: 'purged' });
  for (const node of cluster.nodes.filter((one) => one !== late)) {
    const at = parseEndpoint(node.endpoint);
    const firstIndex = async (): Promise<number> =>
      (await client.cluster.raftLog(1, { at })).firstIndex;
    await expect.poll(firstIndex).toBeGreaterThan(index);
  }
  await late.start();
  await late.logged('snapshot restored');
  await cluster.makeLeader(late);
  await expectGuards(client);

  await cluster.restartAll();
  await expectGuards(client);

  const backup = join(cluster.home, 'backup.snap');
  await mustRun(late, 'snapshot', 'save', backup);
  for (const name of ['pay/', 'shop/*/port', '*secret*']) await client.guards.remove(name);
  await client.set('shop/a/port', 'banana');
  await mustRun(late, 'snapshot', 'restore', backup, '-y');
  await expectGuards(client);
  expect(await cluster.states()).toSatisfy(statesMatch);
});

it('keeps guards through a recovery and an offline restore', async () => {
  const root = await mkdtemp(join(tmpdir(), 'mokv-guards-'));
  const create = async (): Promise<NodeProcess> =>
    NodeProcess.create(await mkdtemp(join(root, 'home-')));
  const [original, replacement] = [await create(), await create()];
  onTestFinished(async () => {
    await Promise.all([original, replacement].map((node) => node.end('SIGKILL')));
    await rm(root, { recursive: true });
  });
  const backup = join(root, 'backup.snap');
  await whileRunning(original, createGuards);
  await mustRun(original, 'data', 'save', backup);
  await mustRun(original, 'data', 'recover', '-y');
  await whileRunning(original, expectGuards);
  await mustRun(replacement, 'data', 'restore', backup);
  await whileRunning(replacement, expectGuards);
});

async function whileRunning(node: NodeProcess, work: typeof expectGuards): Promise<void> {
  await node.start();
  const client = await connectAsRoot(node);
  await work(client).finally(() => client.close());
  expect(await node.end('SIGTERM')).toBe(0);
}

async function mustRun(node: NodeProcess, ...args: string[]): Promise<void> {
  const env = { MOKV_TIMEOUT: '60s', MOKV_RPC_PORT: `${node.ports.rpc}` };
  const { code, stderr } = await node.run(args, { env });
  expect(code, stderr).toBe(0);
}
