import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { etcdserverpb as pb } from '../../src/api/gen/etcd.js';
import type { mokv } from '../../src/api/gen/messages.js';
import { method } from '../../src/api/services.ts';
import { connect, type HostPort, type KvClient } from '../../src/client/index.ts';
import { ignoreMokvError } from '../../src/shared/errors.ts';
import { until } from '../support/poll.ts';
import type { NodeProcess } from '../support/processes/mokv-process.ts';
import { createGossipCluster, untilVoters } from '../support/processes/node-clusters.ts';
import { PortForward } from '../support/processes/port-forward.ts';
import { RawClient } from '../support/raw-client.ts';
import type { Probe, Usage } from './growth.ts';
import { type CreateProbe, compileProbes } from './probes.ts';

/** Generous, because the machine may be busy. */
export const call = { timeoutMs: 60_000 } as const;

/** With this little memory, a few large entries displace everything else from the retained log. */
const smallCaps = ['--memory-max=256MiB', '--history-bytes-max=8MiB', '--sessions-bytes-max=8MiB'];
const ballast = { value: Buffer.alloc(512 * 1024), count: 3 } as const;
const compactHistory = method(
  '/etcdserverpb.KV/Compact',
  pb.CompactionRequest,
  pb.CompactionResponse,
);

export interface LabNode extends Probe {
  readonly process: NodeProcess;
  readonly at: HostPort;
}

/** Three probed nodes with TLS, a CRL and token logins, and an administrator's client. */
export class Lab implements AsyncDisposable {
  readonly home: string;
  readonly nodes: readonly LabNode[];
  readonly kv: KvClient;
  readonly raw: RawClient;
  /** Carries the other nodes' connections to n3. */
  readonly link: PortForward;
  readonly createProbe: CreateProbe;
  readonly #stack: AsyncDisposableStack;

  private constructor(
    parts: Pick<Lab, 'home' | 'nodes' | 'kv' | 'raw' | 'link' | 'createProbe'>,
    stack: AsyncDisposableStack,
  ) {
    this.home = parts.home;
    this.nodes = parts.nodes;
    this.kv = parts.kv;
    this.raw = parts.raw;
    this.link = parts.link;
    this.createProbe = parts.createProbe;
    this.#stack = stack;
  }

  static async start(): Promise<Lab> {
    await using stack = new AsyncDisposableStack();
    const home = await mkdtemp(join(tmpdir(), 'mokv-leaks-'));
    stack.defer(() => rm(home, { recursive: true, force: true }));
    const createProbe = compileProbes(home);
    const file = (name: string): string => join(home, '.mokv', `${name}.pem`);
    const flags = [
      ...smallCaps,
      '--client-auth=certificate,token',
      `--tls-crl-file=${file('crl')}`,
    ];
    const [n1, n2, n3] = await createGossipCluster(home, flags);
    const link = await PortForward.to({ host: '127.0.0.1', port: n3.ports.rpc });
    stack.defer(() => link.close());
    const addresses = [
      `--advertise-rpc-addr=${link.endpoint}`,
      `--advertise-client-addr=${n3.endpoint}`,
    ];
    const processes = [n1, n2, n3.with(...addresses)];
    const signed = await n1.run(['cert', 'revoke']);
    if (signed.code !== 0) throw new Error(signed.stderr);
    // The client connects on first use.
    const tls = { ca: file('ca'), cert: file('root-client'), key: file('root-client-key') };
    const kv = stack.use(await connect(n1.endpoint, { ...tls, ...call }));
    const nodes = processes.map((one, index) => probeNode(`n${index + 1}`, one, createProbe, kv));
    for (const one of processes) stack.defer(async () => void (await one.end('SIGKILL')));
    await Promise.all(processes.map((node) => node.start()));
    await untilVoters(n1, ['n1', 'n2', 'n3']);
    const raw = stack.adopt(new RawClient(n1.endpoint, home), (one) => one.close());
    await kv.set('config/color', 'green');
    return new Lab({ home, nodes, kv, raw, link, createProbe }, stack.move());
  }

  /** The environment of a client command. */
  get env(): Record<string, string> {
    const endpoints = this.nodes.map(({ process }) => process.endpoint).join();
    return { HOME: this.home, MOKV_ENDPOINTS: endpoints, MOKV_TIMEOUT: '60s' };
  }

  /** Reads a file in the certificate directory. */
  pem(name: string): Buffer {
    return readFileSync(join(this.home, '.mokv', `${name}.pem`));
  }

  /** The node that activities use if they need only one. `raw` is connected to it. */
  get first(): LabNode {
    return this.node(0);
  }

  /** Cycles through the nodes. */
  node(id: number): LabNode {
    return this.nodes[id % this.nodes.length] as LabNode;
  }

  leader(): Promise<mokv.v1.StatusResponse> {
    return until('a leader', () => this.kv.cluster.leaderStatus(call).catch(ignoreMokvError));
  }

  /** Retries, because a transfer fails if the machine is too busy. */
  async elect({ name }: LabNode): Promise<void> {
    await until(`${name} to lead`, async () => {
      if ((await this.leader()).nodeId === name) return true;
      return this.kv.cluster.transferLeadership(name, call).catch(ignoreMokvError);
    });
  }

  async electNext(): Promise<void> {
    const { nodeId } = await this.leader();
    await this.elect(this.node(this.nodes.findIndex(({ name }) => name === nodeId) + 1));
  }

  /** Brings the log and the history to the same size every time. Both have caps, but fill too slowly to wait for. */
  async compact(): Promise<void> {
    const revision = await this.truncateLogs(this.nodes);
    await this.raw.unary(compactHistory, { revision }, call.timeoutMs);
    await this.untilApplied(this.nodes);
  }

  /** Leaves only ballast in the nodes' logs, and returns the current revision. */
  async truncateLogs(nodes: readonly LabNode[]): Promise<number> {
    let revision = 0;
    for (let left = ballast.count; left > 0; left -= 1)
      ({ revision } = await this.kv.set('ballast', ballast.value));
    await this.untilApplied(nodes);
    // This is rejected while the node is writing a snapshot of its own.
    const snapshot = ({ at }: LabNode) => this.kv.cluster.compact({ at }).catch(ignoreMokvError);
    await Promise.all(nodes.map((node) => until('a snapshot', () => snapshot(node))));
    return revision;
  }

  /** Waits until the nodes have applied everything that is committed. */
  async untilApplied(nodes: readonly LabNode[]): Promise<void> {
    const { cluster } = this.kv;
    const { commitIndex } = await this.leader();
    for (const { name, at } of nodes) {
      const hasApplied = async () => (await cluster.status({ at })).appliedIndex >= commitIndex;
      await until(`${name} to catch up`, async () => (await hasApplied()) || undefined);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}

function probeNode(
  name: string,
  process: NodeProcess,
  createProbe: CreateProbe,
  client: KvClient,
): LabNode {
  const at = { host: '127.0.0.1', port: process.ports.rpc };
  const { prefix, read } = createProbe();
  process.prefix = prefix;
  const measure = async (): Promise<Usage> => {
    const metrics = await fetch(`http://127.0.0.1:${process.ports.metrics}/metrics`);
    const series = (await metrics.text()).match(/^\w/gm)?.length ?? Number.NaN;
    let journalEvents = 0;
    for await (const { cursor } of client.cluster.events({ last: 1 }, { at }))
      journalEvents = cursor;
    return { ...(await read()), series, journalEvents };
  };
  return { name, process, at, measure, recentBytesPerSecond: 8 * 1024 };
}
