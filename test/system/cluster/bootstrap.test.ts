import { once } from 'node:events';
import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../support/poll.ts';
import { startExpectingFailure } from '../../support/processes/broken-node.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import { createThreeNodes } from '../../support/processes/node-clusters.ts';

describe('a cluster of three nodes', () => {
  let home: string;
  let nodes: NodeProcess[];

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-founding-'));
    nodes = [...(await createThreeNodes(home))];
  });

  afterEach(async () => {
    for (const node of nodes) await node.end('SIGKILL');
    await rm(home, { recursive: true });
  });

  it('bootstraps once from a shared config, regardless of start order and restarts', async () => {
    const seeds = nodes.map(({ ports }) => `127.0.0.1:${ports.gossip}`).join(',');
    const flags = ['--founders', 'n1,n2,n3', '--start-join-addrs', seeds, '--bootstrap=false'];
    nodes = nodes.map((node) => node.with(...flags));
    const [first, second, last] = nodes as [NodeProcess, NodeProcess, NodeProcess];
    last.spawn();
    await last.logged('waits for all founders');
    await last.end('SIGKILL');
    last.spawn();
    second.spawn();
    await second.logged('"missing":["n1"]');
    await second.end('SIGKILL');
    second.spawn();
    await first.start();
    await mustRun(first, ['set', 'a', '1']);
    await mustRun(first, ['wait', '--nodes', '3', '--timeout', '30s']);
    expect(await clusterIds()).toHaveLength(1);
    expect((await first.run(['get', 'a'])).stdout).toBe('1');
  });

  it('refills a first node that lost its disk while the others were down', async () => {
    await startJoining();
    const founder = nodeAt(0);
    await mustRun(founder, ['set', 'a', 'first']);
    for (const node of nodes) await node.end('SIGTERM');
    await rm(join(home, 'n1'), { recursive: true });
    founder.spawn();
    await founder.logged('waits for the existing cluster');
    nodeAt(1).spawn();
    nodeAt(2).spawn();
    await until('n1 to be ready', async () => (await founder.isReady()) || undefined, 60_000);
    expect((await founder.run(['get', 'a'])).stdout).toBe('first');
  });

  it('recovers a founding member that lost its disk and bootstrapped another cluster', async () => {
    await startJoining();
    await mustRun(nodeAt(0), ['set', 'a', 'first']);
    for (const node of nodes) await node.end('SIGKILL');
    const founder = nodeAt(0).with('--bootstrap');
    nodes[0] = founder;
    await rm(join(home, 'n1'), { recursive: true });
    const process = founder.spawn();
    await until('n1 to be ready', async () => (await founder.isReady()) || undefined);
    await mustRun(founder, ['set', 'a', 'second']);
    const ended = once(process, 'close');
    nodeAt(1).spawn();
    nodeAt(2).spawn();
    await ended;
    expect(founder.log).toContain('but is also a member of');
    const [, flags = ''] = /restart with (--set-aside \w+)/.exec(founder.log) ?? [];
    nodes[0] = founder.with(...flags.split(' '));
    await nodeAt(0).start();
    await mustRun(nodeAt(0), ['wait', '--nodes', '3', '--timeout', '60s']);
    for (const node of nodes) expect((await node.run(['get', 'a'])).stdout).toBe('first');
    expect(await clusterIds()).toHaveLength(1);
  });

  it('rejects a clone of one of its nodes', async () => {
    await startJoining();
    const node = nodeAt(2);
    await node.end('SIGTERM');
    await cp(join(home, 'n3'), join(home, 'copy'), { recursive: true });
    await node.start();
    const { ports } = await NodeProcess.create(home);
    const copy = node.with(
      ...['--data-dir', join(home, 'copy'), '--rpc-port', `${ports.rpc}`],
      ...['--bind-addr', `127.0.0.1:${ports.gossip}`, '--metrics-port', `${ports.metrics}`],
    );
    const { code, hint } = await startExpectingFailure(copy);
    expect(code).toBe(78);
    expect(copy.log).toContain('has a copy of its data');
    expect(hint).toContain('to replace the other node, stop it first');
    expect(await node.isReady()).toBe(true);
  });

  async function startJoining(): Promise<void> {
    const seed = `127.0.0.1:${nodeAt(0).ports.gossip}`;
    for (const position of [1, 2]) {
      nodes[position] = nodeAt(position).with('--start-join-addrs', seed);
    }
    await nodeAt(0).start();
    nodeAt(1).spawn();
    nodeAt(2).spawn();
    await mustRun(nodeAt(0), ['wait', '--nodes', '3', '--timeout', '60s']);
  }

  function nodeAt(position: number): NodeProcess {
    const node = nodes[position];
    if (node === undefined) throw new Error(`unknown node ${position + 1}`);
    return node;
  }

  async function clusterIds(): Promise<readonly unknown[]> {
    const ids = new Set<unknown>();
    for (const node of nodes) {
      const { cluster } = JSON.parse((await node.run(['status', '-j'])).stdout) as {
        cluster?: { id: string };
      };
      expect(cluster?.id).toMatch(/^[0-9a-f]{16}$/);
      ids.add(cluster?.id);
    }
    return [...ids];
  }
});

async function mustRun(node: NodeProcess, words: readonly string[]): Promise<void> {
  expect(await node.run(words)).toMatchObject({ code: 0 });
}
