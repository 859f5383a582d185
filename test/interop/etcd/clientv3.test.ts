// The scenarios and their assertions are in etcd/go/clientv3.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseEndpoint } from '../../../src/shared/net/host-port.ts';
import { until } from '../../support/poll.ts';
import { isFullRun } from '../../support/run-length.ts';
import { testSeed } from '../../support/seeded-random.ts';
import {
  type Cluster,
  type ClusterNode,
  clientFlags,
  type MokvCluster,
  startEtcdCluster,
  startMokvCluster,
} from './clusters.ts';
import { buildMs, etcdProgram, hasEtcdPrograms } from './programs.ts';

const passed = { code: 0, complaints: '' };
/** With only one reference, the comparisons would copy its bugs. The gate has no time to build a second one. */
const references = isFullRun ? (['etcd 3.6', 'etcd'] as const) : (['etcd'] as const);

describe.runIf(hasEtcdPrograms('tests with clientv3'))("etcd's client on three nodes", () => {
  let program: string;
  let mokv: MokvCluster;
  let etcd: Cluster;
  let downNodes: readonly ClusterNode[] = [];
  /** A failure leaves the stores in an unknown state, so the next scenario starts new clusters. */
  let isDirty = false;
  let reference: (typeof references)[number] = references[0];

  beforeAll(async () => {
    program = await etcdProgram('clientv3');
    await startClusters();
  }, buildMs);

  afterAll(stopClusters);

  // The comparisons run first because both stores must have the same history.
  describe.for([...references])('matches the responses of %s', (server) => {
    beforeAll(() => {
      isDirty ||= server !== reference;
      reference = server;
    });

    it.for([
      ['random requests and watches', 'random'],
      ['malformed requests and boundary cases', 'edges'],
      ['values of 1.5 MiB and ranges of 6 MiB', 'large'],
      ['pages, sorts, transactions and watches of thousands of keys', 'many-keys'],
      ['the Lock and Election services', 'lock-services'],
    ] as const)('for %s', async ([, scenario]) => {
      expect(await runScenario(scenario)).toEqual(passed);
    });
  });

  it.for([
    ['loses no increment under a mutex', 'mutex'],
    ["acquires a lock only after the holder's lease expires", 'expiry'],
    ['elects candidates in order', 'election'],
    ['loses no transfer in transactional memory', 'stm'],
    ['takes each job from a queue once', 'queue'],
    ['stays within a namespace', 'namespace'],
    ['mirrors keys while they change', 'mirror'],
    ['reads its own writes at every node', 'ordering'],
    ['keeps its watches without a gap, and its session, while nodes are killed', 'failover'],
    ['keeps a watch without a gap at a node that catches up by a snapshot', 'lagging'],
    ['gets a no-leader error if it requires a leader', 'require-leader'],
  ] as const)('%s', async ([, scenario]) => {
    expect(await runScenario(scenario)).toEqual(passed);
  });

  async function startClusters(): Promise<void> {
    const flags = ['--unsafe-no-fsync', '--max-txn-ops=4096'];
    etcd = await startEtcdCluster({ nodes: 1, security: 'plain' }, flags, reference);
    mokv = await startMokvCluster({ nodes: 3, security: 'TLS' });
  }

  async function stopClusters(): Promise<void> {
    await etcd.end();
    await mokv.end();
  }

  /** Runs a scenario. Each line that the program prints requests a fault, which is acknowledged once injected. */
  async function runScenario(scenario: string) {
    if (isDirty) await stopClusters().then(startClusters);
    isDirty = true;
    const flags = [`--reference=${etcd.nodes[0]?.url}`, `--seed=${testSeed + 1}`];
    const child = spawn(program, [...clientFlags(mokv), ...flags, scenario]);
    const ended = Promise.all([text(child.stderr), once(child, 'close')]);
    child.stdin.on('error', () => {}); // the program may exit during a fault
    try {
      for await (const fault of createInterface(child.stdout)) {
        await injectFault(fault);
        child.stdin.write('\n');
      }
    } finally {
      child.stdin.end();
    }
    const [complaints, [code]] = await ended;
    isDirty = code !== 0;
    return { code, complaints };
  }

  async function injectFault(fault: string): Promise<unknown> {
    switch (fault) {
      case 'kill the leader':
        return kill([await mokv.leader()]);
      case 'kill all but the first':
        return kill(mokv.nodes.slice(1));
      case 'start the killed':
        return startKilled();
      case 'restart all':
        return kill(mokv.nodes).then(startKilled);
      case 'pause the last':
        return pauseLast();
      case 'resume the last':
        return resumeLast();
      case 'write snapshots':
        return Promise.all(mokv.nodes.filter((node) => !downNodes.includes(node)).map(snapshot));
    }
    throw new Error(`there is no fault "${fault}"`);
  }

  async function kill(nodes: readonly ClusterNode[]): Promise<void> {
    downNodes = nodes;
    await Promise.all(nodes.map((node) => node.kill()));
  }

  async function startKilled(): Promise<void> {
    await Promise.all(downNodes.map((node) => node.start()));
    downNodes = [];
  }

  async function pauseLast(): Promise<void> {
    if ((await mokv.leader()).name !== 'n1') {
      await mokv.client.cluster.transferLeadership('n1', { deadline: Date.now() + 10_000 });
    }
    downNodes = mokv.nodes.slice(-1);
    signalLast('SIGSTOP');
  }

  async function resumeLast(): Promise<void> {
    const restores = () => mokv.nodes.at(-1)?.log().split('snapshot restored').length;
    const before = restores();
    signalLast('SIGCONT');
    downNodes = [];
    await until('a snapshot to be restored', () => restores() !== before || undefined);
  }

  function signalLast(signal: NodeJS.Signals): void {
    const pid = mokv.processes.at(-1)?.pid;
    if (pid !== undefined) process.kill(pid, signal);
  }

  function snapshot({ name, url }: ClusterNode): Promise<number> {
    const at = parseEndpoint(new URL(url).host);
    return until(`a snapshot of ${name}`, () =>
      mokv.client.cluster.compact({ at }).catch(() => undefined),
    );
  }
});
