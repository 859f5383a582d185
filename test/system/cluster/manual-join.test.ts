import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { probeSeeds } from '../../../src/node/gossip/probe-seed.ts';
import { freePorts } from '../../../src/shared/net/listen.ts';
import { until } from '../../support/poll.ts';
import { startExpectingFailure } from '../../support/processes/broken-node.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';

const nodes: NodeProcess[] = [];
let home: string;
let first: NodeProcess;

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-manual-join-'));
  first = await createNode('n1');
  await first.start();
  await first.run(['set', 'a', 'real', '--insecure']);
});

afterAll(async () => {
  for (const node of nodes) await node.end('SIGKILL');
  await rm(home, { recursive: true });
});

it.concurrent('a node that ran alone joins only after its data is set aside', async () => {
  const alone = await createNode('n2');
  await alone.start();
  await alone.end('SIGTERM');
  const second = await createNode('n4', '--start-join-addrs', `127.0.0.1:${first.ports.gossip}`);
  await second.start();
  expect((await first.run(['wait', '--nodes', '2', '--insecure'])).code).toBe(0);
  await until('n1 to see the cluster ID of n4', async () => {
    const { stdout } = await first.run(['gossip', 'members', '-j', '--insecure']);
    const { members } = JSON.parse(stdout) as { members: { name: string; tags: object }[] };
    return members.find(({ name, tags }) => name === 'n4' && 'cluster' in tags);
  });
  const stray = tracked(alone.with('--start-join-addrs', `127.0.0.1:${first.ports.gossip}`));
  const { code, hint } = await startExpectingFailure(stray);
  expect(code).toBe(78);
  expect(stray.log).not.toContain('"msg":"serving"');
  const joined = tracked(stray.with('--set-aside', /--set-aside (\w+)/.exec(hint)?.[1] ?? ''));
  await joined.start();
  expect((await joined.run(['get', 'a', '--insecure'])).stdout).toBe('real');
});

it.concurrent('a node that cannot join reports why, until it has joined', async () => {
  const node = await createNode('n3', '--start-join-addrs', first.endpoint);
  const reason = `${first.endpoint} is an RPC port`;
  node.spawn();
  await node.logged(reason);
  expect(await (await fetch(`http://127.0.0.1:${node.ports.metrics}/readyz`)).text()).toContain(
    reason,
  );
  expect((await node.run(['doctor', '--insecure'])).stdout).toContain(reason);
  await node.run(['gossip', 'join', `127.0.0.1:${first.ports.gossip}`, '--insecure']);
  await node.logged('alarm ended');
});

it('a probe tells the ports of a node apart', async () => {
  const { gossip, rpc, metrics } = first.ports;
  const own = { host: '127.0.0.1', port: 1 };
  const ports = [gossip, rpc, metrics, ...(await freePorts(1)), own.port];
  const reports = await probeSeeds(
    ports.map((port) => ({ ...own, port })),
    {
      bound: own,
      advertised: own,
      keyFile: undefined,
      timeoutMs: 10_000,
      signal: new AbortController().signal,
    },
  );
  expect(reports.map((one) => (one.type === 'fault' ? one.fault : one.type))).toEqual([
    'pool',
    'rpcPort',
    'http',
    'refused',
    'self',
  ]);
});

async function createNode(name: string, ...flags: string[]): Promise<NodeProcess> {
  const own = ['--insecure', '--node-name', name, '--data-dir', join(home, name)];
  return tracked(await NodeProcess.create(home, [...own, ...flags]));
}

function tracked(node: NodeProcess): NodeProcess {
  nodes.push(node);
  return node;
}
