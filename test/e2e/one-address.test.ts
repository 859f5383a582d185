import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import '../../src/grpc-js/index.ts';
import { connect } from '../../src/client/connect.ts';
import type { AttemptTrace } from '../../src/client/routing/routing-options.ts';
import { listenOn } from '../../src/shared/net/listen.ts';
import { freePorts } from '../support/free-port.ts';
import { until } from '../support/poll.ts';
import { mokv, type NodeProcess } from '../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  stableLeader,
  untilReady,
  untilVoters,
} from '../support/processes/node-clusters.ts';
import { PortForward } from '../support/processes/port-forward.ts';
import { RawClient } from '../support/raw-client.ts';

// The nodes advertise unreachable client addresses. Each test starts with n1 as leader and the port forward at n2.
let home: string;
let nodes: NodeProcess[];
let forward: PortForward;
let told: number[];

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-one-address-'));
  const created = await createGossipCluster(home);
  told = await freePorts(3);
  nodes = created.map((node, at) =>
    node.with('--advertise-client-addr', `127.0.0.1:${told[at]}`, ...(at > 0 ? stableLeader : [])),
  );
  for (const node of nodes) node.spawn();
  await untilReady(nodes);
  await untilVoters(created[0], ['n1', 'n2', 'n3']);
  forward = await PortForward.to(addressOf(1));
});

beforeEach(async () => {
  forward.target = addressOf(1);
  await lead('n1');
});

afterAll(async () => {
  forward.close();
  await Promise.all(nodes.map((node) => node.end('SIGKILL')));
  await rm(home, { recursive: true });
});

it('writes through a follower, in per-key order, when the leader is unreachable', async () => {
  const silent = createServer((socket) => socket.resume().on('error', () => undefined));
  await listenOn(silent, { host: '127.0.0.1', port: told[0] ?? 0 });
  onTestFinished(() => void silent.close());
  const client = await connected();
  const values = Array.from({ length: 2000 }, (_, index) => `${index}`);
  const results = await Promise.all(values.map((value) => client.set('counted', value)));
  const first = results[0]?.revision ?? 0;
  expect(results.map(({ revision }) => `${revision - first}`)).toEqual(values);
  expect(await client.import(values.map((key) => ({ key, value: key })))).toMatchObject({
    written: values.length,
  });
  expect(await client.cluster.leaderStatus({})).toMatchObject({ nodeId: 'n1' });
});

it('connects directly to the leader as soon as it is reachable', async () => {
  const attempts: AttemptTrace[] = [];
  const client = await connected((attempt) => attempts.push(attempt));
  await client.set('a', '1');
  expect(attempts.map(({ failure }) => failure?.code)).toEqual([
    'NOT_LEADER',
    'UNAVAILABLE',
    undefined,
  ]);
  const short = await PortForward.to(addressOf(0), '127.0.0.1', told[0]);
  onTestFinished(() => short.close());
  await until('a write at the leader', async () => {
    await client.set('a', '2');
    return attempts.at(-1)?.server === short.endpoint || undefined;
  });
});

it('applies each write once while leadership moves behind a balancer', async () => {
  forward.target = [0, 1, 2].map(addressOf);
  const client = await connected();
  let isMoving = true;
  const move = async () => {
    for (const id of ['n2', 'n3']) await lead(id);
    isMoving = false;
  };
  const write = async (key: string) => {
    for (let version = 1; isMoving; version += 1) {
      await client.set(key, 'v', { timeoutMs: 30_000 });
      expect(await client.get(key)).toMatchObject({ version });
    }
  };
  await Promise.all([move(), ...['moved/a', 'moved/b'].map(write)]);
});

it('restores a snapshot through a follower', async () => {
  const file = join(home, 'saved.mokv');
  expect(await run('snapshot', 'save', file)).toMatchObject({ code: 0 });
  const client = await connected();
  const before = await client.count({ prefix: '' });
  await client.set('later', '1');
  expect(await run('snapshot', 'restore', file, '--yes')).toMatchObject({ code: 0 });
  expect(await client.count({ prefix: '' })).toMatchObject({ count: before.count });
});

it('reports unavailable operations without marking any node unhealthy', async () => {
  expect(await run('doctor')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('could not check the data on n2, n3'),
  });
  expect((await run('node', 'reload', 'n3')).stderr).toContain(
    'this call needs a direct connection to the node',
  );
});

it('writes through a grpc-js channel', async () => {
  const client = new RawClient(`mokv:///${forward.endpoint}`, home);
  onTestFinished(() => client.close());
  await client.set('channel', '1');
  expect((await client.list()).get('channel')).toBe('1');
});

function addressOf(index: number) {
  return { host: '127.0.0.1', port: nodes[index]?.ports.rpc ?? 0 };
}

function run(...words: readonly string[]) {
  return mokv(['-e', forward.endpoint, ...words], { env: { HOME: home } });
}

async function lead(id: string): Promise<void> {
  const { cluster } = await connected();
  if ((await cluster.leaderStatus({})).nodeId !== id) await cluster.transferLeadership(id, {});
}

async function connected(trace?: (attempt: AttemptTrace) => void) {
  const file = (name: string): string => join(home, '.mokv', name);
  const client = await connect(forward.endpoint, {
    ...{ ca: file('ca.pem'), cert: file('root-client.pem'), key: file('root-client-key.pem') },
    trace,
  });
  onTestFinished(() => client.close());
  return client;
}
