import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, it, type TestContext } from 'vitest';
import { until } from '../../support/poll.ts';
import {
  CommandProcess,
  type CommandResult,
  mokv,
  NodeProcess,
} from '../../support/processes/mokv-process.ts';
import { type LabMachine, NetworkLab } from '../../support/processes/network-lab.ts';
import { canSlowDisks, slowDisk } from '../../support/processes/slow-disk.ts';

const names = ['n1', 'n2', 'n3'] as const;
const hangMs = 600_000;
const longTimeout = ['--timeout', '60s'];

describe.runIf(canSlowDisks()).concurrent('slow disks', () => {
  it('do not make a single node step down', async (context) => {
    const node = await createNode(context, await homeOf(context), []);
    await node.start();
    const run = (...words: string[]) => node.run([...words, '--insecure']);
    const before = jsonOf(await run('status', '-j'));
    context.onTestFinished(await slowDisk(node.pid, 1200));
    for (const value of ['1', '2']) {
      context.expect(await run('set', 'a', value, ...longTimeout)).toMatchObject({ code: 0 });
    }
    context.expect(jsonOf(await run('status', '-j'))).toMatchObject({
      term: before.term,
      node: { ready: true },
    });
  });

  it('on all nodes still allow writes and elections', async (context) => {
    const { nodes, run, leader } = await startCluster(context);
    const first = await leader();
    for (const node of nodes.values()) context.onTestFinished(await slowDisk(node.pid, 1500));
    context.expect(await run(['set', 'a', '1', ...longTimeout])).toMatchObject({ code: 0 });
    context.expect(await leader()).toBe(first);
    for (const node of nodes.values()) context.expect(await node.isReady()).toBe(true);
    await nodes.get(first)?.end('SIGKILL');
    context.expect(await run(['set', 'a', '2', ...longTimeout])).toMatchObject({ code: 0 });
  });

  it('prevent a demotion that would need a hung one for the quorum', async (context) => {
    const { expect } = context;
    const { nodes, run, leader } = await startCluster(context);
    const first = await leader();
    const [hung = '', healthy = ''] = names.filter((name) => name !== first);
    context.onTestFinished(await slowDisk((nodes.get(hung) as NodeProcess).pid, hangMs));
    expect(await run(['member', 'demote', healthy])).toMatchObject({
      code: 4,
      stderr: expect.stringContaining(`without ${healthy}: ${hung} did not store a test entry`),
    });
    expect(await run(['set', 'a', '1'])).toMatchObject({ code: 0 });
    expect(await run(['member', 'demote', hung])).toMatchObject({ code: 0 });
  });

  it('depose a leader with a hung disk, which falls behind and reports why', async (context) => {
    const { expect } = context;
    const { nodes, run, leader } = await startCluster(context);
    const faulty = await leader();
    const node = nodes.get(faulty) as NodeProcess;
    const repair = await slowDisk(node.pid, hangMs);
    context.onTestFinished(repair);
    expect(await run(['set', 'a', 'new', ...longTimeout])).toMatchObject({ code: 0 });
    const next = await leader();
    expect(next).not.toBe(faulty);

    await node.logged(/"alarm":"disk-slow","reason":"a disk write has been pending for/);
    await until('it not to be ready', async () => !(await node.isReady()) || undefined);
    expect(await node.run(['get', 'a', '--insecure'])).toMatchObject({ stdout: 'new' });
    await until(
      'the leader to see it',
      async () => (await run(['node', 'ok-to-stop', next])).code || undefined,
    );
    expect(await run(['node', 'ok-to-stop', faulty])).toMatchObject({ code: 0 });
    expect((await run(['doctor'])).stdout).toContain(`${faulty}: a disk write has been pending`);
    expect(await run(['check'])).toMatchObject({
      code: 8,
      stdout: expect.stringContaining('2 of 3 voters current'),
    });

    // An etcd watch can still start on the slow node, beginning after the write that it forwarded.
    const callEtcd = etcdCaller(node);
    const put = async () =>
      (await (await callEtcd('kv/put', { key: btoa('w') }))()).header.revision;
    const before = await put();
    const nextOfWatch = await callEtcd('watch', { create_request: { key: btoa('w') } });
    expect((await nextOfWatch()).result).toMatchObject({
      created: true,
      header: { revision: before },
    });
    const after = await put();

    await repair();
    expect((await nextOfWatch()).result.events).toMatchObject([{ kv: { mod_revision: after } }]);
    await until('it to be ready', async () => (await node.isReady()) || undefined);
    expect(node.log.match(/"alarm":"disk-slow".*"alarm raised"/g)).toHaveLength(1);
  });
});

const hasLab = await NetworkLab.isAvailable('the tests of bad links');

it.runIf(hasLab).concurrent(
  'a leader whose link drops large packets steps down, and its successor reports the link',
  async (context) => {
    const { lab, machines } = await createLab(context);
    // Disable segmentation offload, which would let packets of any size bypass the MTU.
    for (const machine of machines) await machine.ip('link set eth0 gso_max_segs 1');
    const { run, leader } = await startCluster(context, machines);
    const faulty = await leader();
    const machine = machines[Number(faulty[1]) - 1] as LabMachine;
    await lab.limitPackets(machine, 1400);

    // Only a client on the leader's own machine can still send it a large value.
    const large = ['set', 'large', 'x'.repeat(5000)];
    context.expect((await run([...large, '--timeout', '2s'], machine)).code).not.toBe(0);
    await until(
      'another leader',
      async () => ![faulty, undefined].includes(await leader()) || undefined,
    );
    const next = machines[Number((await leader())[1]) - 1];
    context.expect(await run([...large, ...longTimeout], next)).toMatchObject({ code: 0 });
    const cause = `${faulty} receives heartbeats but no log entries`;
    await until(
      cause,
      async () => (await run(['doctor'], next)).stdout.includes(cause) || undefined,
    );
  },
);

it.runIf(hasLab).concurrent(
  'a watch fails over from a partitioned or frozen node, and reports when none is available',
  async (context) => {
    const { machines } = await createLab(context);
    const { nodes, run, env } = await startCluster(context, machines);
    const client = machines.at(-1) as LabMachine;
    const block = async (action: 'add' | 'del', machine: LabMachine, but: number) => {
      for (const number of [1, 2, 3].filter((other) => other !== but)) {
        await machine.ip(`route ${action} unreachable 10.9.0.${number}`);
      }
    };
    const cutOff = (action: 'add' | 'del', number: number) =>
      block(action, machines[number - 1] as LabMachine, number);

    await block('add', client, 1);
    const watch = new CommandProcess(['watch', 'w', '-v'], env, { prefix: client.prefix });
    context.onTestFinished(() => void watch.child.kill('SIGKILL'));
    const write = async (value: string) => {
      context.expect(await run(['set', 'w', value, ...longTimeout])).toMatchObject({ code: 0 });
      await watch.printed(`w\t${value}\n`);
    };
    await watch.printed('watching');
    await block('del', client, 1);
    const serving = () =>
      Number([...watch.stderr.matchAll(/^10\.9\.0\.(\d):\d+: OK/gm)].at(-1)?.[1]);

    await cutOff('add', 1);
    await write('1');
    await cutOff('del', 1);

    const frozen = nodes.get(`n${serving()}`)?.pid ?? context.expect.fail();
    process.kill(frozen, 'SIGSTOP');
    await write('2');

    // With one node frozen, partitioning the serving node leaves the third without a quorum.
    const last = serving();
    const { length } = watch.stderr;
    const told = (text: string) =>
      until(text, () => watch.stderr.includes(text, length) || undefined);
    await cutOff('add', last);
    await told('mokv: disconnected from the cluster');
    await cutOff('del', last);
    await told('mokv: reconnected to the cluster');
    await write('3');
    context
      .expect((await watch.end('SIGINT')).stdout)
      .toBe('2\tset\tw\t1\n3\tset\tw\t2\n4\tset\tw\t3\n');
  },
);

/** A machine for each node, and one for the client. */
async function createLab(context: TestContext) {
  const lab = await NetworkLab.create();
  context.onTestFinished(() => lab.close());
  const machines: LabMachine[] = [];
  for (const number of [1, 2, 3, 100]) machines.push(await lab.machine(`10.9.0.${number}`));
  return { lab, machines };
}

/** With `machines`, each node runs on one of them, and the client on the last. */
async function startCluster(context: TestContext, machines: readonly LabMachine[] = []) {
  const home = await homeOf(context);
  const nodes = new Map<string, NodeProcess>();
  const endpoints: string[] = [];
  let seed: string | undefined;
  for (const [place, name] of names.entries()) {
    const host = machines[place]?.address ?? '127.0.0.1';
    const own = ['--node-name', name, '--data-dir', join(home, name)];
    const flags = seed === undefined ? own : [...own, '--start-join-addrs', seed];
    const node = await createNode(context, home, flags, machines[place]);
    seed ??= `${host}:${node.ports.gossip}`;
    node.spawn();
    nodes.set(name, node);
    endpoints.push(`${host}:${node.ports.rpc}`);
  }
  const env = { HOME: home, MOKV_INSECURE: 'true', MOKV_ENDPOINTS: endpoints.join() };
  const run = (words: readonly string[], machine = machines.at(-1)) =>
    mokv(words, { env, prefix: machine?.prefix ?? [] });
  await until(
    'three voters',
    async () => (await run(['wait', '--nodes', '3'])).code === 0 || undefined,
  );
  context.expect(await run(['set', 'a', '0', ...longTimeout])).toMatchObject({ code: 0 });
  const leader = async (): Promise<string> => jsonOf(await run(['status', '-j'])).leader?.id;
  return { nodes, run, leader, env };
}

async function createNode(
  context: TestContext,
  home: string,
  flags: readonly string[],
  machine?: LabMachine,
): Promise<NodeProcess> {
  let node = await NodeProcess.create(home, ['--insecure', ...flags]);
  if (machine !== undefined) {
    node = node.with('--bind-addr', `${machine.address}:${node.ports.gossip}`);
    node.prefix = machine.prefix;
  }
  context.onTestFinished(async () => void (await node.end('SIGKILL')));
  return node;
}

async function homeOf(context: TestContext): Promise<string> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-half-broken-'));
  context.onTestFinished(() => rm(home, { recursive: true }));
  return home;
}

/** Returns a client for etcd's JSON API. Each call resolves with a function that reads the next response. */
function etcdCaller({ ports }: NodeProcess) {
  return async (path: string, body: object) => {
    const call = request(`http://127.0.0.1:${ports.rpc}/v3/${path}`, { method: 'POST' });
    const [input] = await once(call.end(JSON.stringify(body)), 'response');
    const lines = createInterface({ input })[Symbol.asyncIterator]();
    return async () => JSON.parse((await lines.next()).value ?? '{}');
  };
}

function jsonOf({ stdout }: CommandResult) {
  return JSON.parse(stdout || '{}');
}
