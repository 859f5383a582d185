// Measures failover in a three-node cluster: downtime after a leader SIGKILL or a leadership transfer, elections caused
// by paused followers, and write latency when the leader is killed versus shut down gracefully. Verifies every
// acknowledged write at the end.
//   node test/chaos/failover.ts --kills 50 --transfers 20 --pauses 20 --ends 20
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { clusterService, kvService } from '../../src/api/services.ts';
import { connect } from '../../src/client/connect.ts';
import { until } from '../support/poll.ts';
import type { NodeProcess } from '../support/processes/mokv-process.ts';
import { startThreeNodes } from '../support/processes/node-clusters.ts';
import { SteadyWriter, writeWithRawClients } from '../support/processes/steady-writer.ts';
import { RawClient } from '../support/raw-client.ts';

export interface FailoverCounts {
  readonly kills: number;
  readonly transfers: number;
  readonly pauses: number;
  readonly ends: number;
}

export interface FailoverReport {
  /** Milliseconds from the signal to the first acknowledged write, sorted. */
  readonly killMs: readonly number[];
  /** Milliseconds between the last write acknowledged by the old leader and the first by the new one. */
  readonly transferMs: readonly number[];
  /** How far the term advanced while followers were paused for 500 ms and resumed. */
  readonly termsDuringPauses: number;
  /** Peak write latency for each SIGKILL of the leader, sorted. `waitAtStopMs` is the same for SIGTERM. */
  readonly waitAtKillMs: readonly number[];
  readonly waitAtStopMs: readonly number[];
  /** Ratio of the median wait on SIGTERM to the median on SIGKILL. Undefined if nothing was measured. */
  readonly stopToKill: number | undefined;
  readonly acknowledged: number;
  readonly lost: readonly string[];
}

export async function failover(counts: FailoverCounts): Promise<FailoverReport> {
  const home = await mkdtemp(join(tmpdir(), 'mokv-failover-'));
  const cluster = new Cluster(await startThreeNodes(home), home);
  try {
    const killMs: number[] = [];
    for (let count = 0; count < counts.kills; count += 1) killMs.push(await cluster.killLeader());
    const transferMs: number[] = [];
    for (let count = 0; count < counts.transfers; count += 1) {
      transferMs.push(await cluster.transfer());
    }
    const term = await cluster.term();
    for (let count = 0; count < counts.pauses; count += 1) await cluster.pauseFollower(count);
    const termsDuringPauses = (await cluster.term()) - term;
    const waitAtKillMs: number[] = [];
    const waitAtStopMs: number[] = [];
    // Alternate the two cases so that variations in machine speed affect both equally.
    for (let count = 0; count < counts.ends; count += 1) {
      waitAtKillMs.push(await cluster.endLeader('SIGKILL'));
      waitAtStopMs.push(await cluster.endLeader('SIGTERM'));
    }
    const lost = await cluster.lost();
    return {
      waitAtKillMs: sorted(waitAtKillMs),
      waitAtStopMs: sorted(waitAtStopMs),
      stopToKill: ratioOfMedians(waitAtStopMs, waitAtKillMs),
      killMs: sorted(killMs),
      transferMs: sorted(transferMs),
      termsDuringPauses,
      acknowledged: cluster.acknowledged.size,
      lost,
    };
  } finally {
    await cluster.end();
    await rm(home, { recursive: true });
  }
}

function sorted(list: readonly number[]): number[] {
  return list.map(Math.round).sort((a, b) => a - b);
}

function ratioOfMedians(part: readonly number[], whole: readonly number[]): number | undefined {
  const [one, other] = [part, whole].map((list) => sorted(list)[Math.floor(list.length / 2)]);
  return one === undefined || other === undefined ? undefined : one / other;
}

interface Member {
  readonly id: string;
  readonly node: NodeProcess;
  client: RawClient;
}

class Cluster {
  readonly acknowledged = new Set<string>();
  readonly #members: readonly Member[];
  readonly #home: string;
  #writes = 0;

  constructor(nodes: readonly NodeProcess[], home: string) {
    this.#home = home;
    this.#members = nodes.map((node, position) => ({
      id: `n${position + 1}`,
      node,
      client: new RawClient(node.endpoint, home),
    }));
  }

  /** Kills the leader, measures the time until the next acknowledged write, and restarts the node. */
  async killLeader(): Promise<number> {
    const leader = await this.#leader();
    const others = this.#members.filter((member) => member !== leader);
    await this.#writeTo(this.#members);
    const start = performance.now();
    await leader.node.end('SIGKILL');
    await this.#writeTo(others);
    const gap = performance.now() - start;
    await this.#restart(leader);
    return gap;
  }

  /** Terminates the leader while library and raw gRPC clients are writing. Returns the highest write latency. */
  async endLeader(signal: 'SIGKILL' | 'SIGTERM'): Promise<number> {
    const leader = await this.#leader();
    const clients = this.#members.map(({ client }) => client);
    const certificate = (name: string): string => join(this.#home, '.mokv', name);
    const library = await connect(this.#members.map(({ node }) => node.endpoint).join(), {
      ca: certificate('ca.pem'),
      cert: certificate('root-client.pem'),
      key: certificate('root-client-key.pem'),
    });
    this.#writes += 1;
    const writers = [
      new SteadyWriter(`plain/${this.#writes}`, (key) => writeWithRawClients(clients, key)),
      new SteadyWriter(`library/${this.#writes}`, (key) => library.set(key, Buffer.from(key))),
    ];
    const waitForWrites = () => Promise.all(writers.map((writer) => writer.waitForWrites(20)));
    await waitForWrites();
    for (const writer of writers) writer.longestMs = 0;
    await leader.node.end(signal);
    await waitForWrites();
    await Promise.all(writers.map((writer) => writer.end()));
    library.close();
    for (const { acknowledged, failures } of writers) {
      if (failures.length > 0) throw failures[0];
      for (const key of acknowledged) this.acknowledged.add(key);
    }
    await this.#restart(leader);
    return Math.max(...writers.map(({ longestMs }) => longestMs));
  }

  /** Transfers leadership while a client writes continuously. Returns the highest write latency. */
  async transfer(): Promise<number> {
    const leader = await this.#leader();
    let longest = 0;
    let handedOver = false;
    const handover = leader.client.unary(clusterService.transferLeadership, {}, 5000).then(() => {
      handedOver = true;
    });
    for (let writes = 0; !handedOver || writes < 5; writes += handedOver ? 1 : 0) {
      const start = performance.now();
      await this.#writeTo(this.#members);
      longest = Math.max(longest, performance.now() - start);
    }
    await handover;
    return longest;
  }

  async pauseFollower(count: number): Promise<void> {
    const leader = await this.#leader();
    const followers = this.#members.filter((member) => member !== leader);
    const follower = followers[count % followers.length];
    if (follower?.node.pid === undefined) throw new Error('a follower is not running');
    process.kill(follower.node.pid, 'SIGSTOP');
    await delay(500); // duration of the injected pause
    process.kill(follower.node.pid, 'SIGCONT');
    await this.#writeTo(this.#members);
    await this.#caughtUp(follower);
  }

  async term(): Promise<number> {
    const { client } = await this.#leader();
    return (await client.unary(clusterService.status, {})).term;
  }

  async lost(): Promise<string[]> {
    const { client } = await this.#leader();
    const items = await client.list();
    return [...this.acknowledged].filter((key) => !items.has(key));
  }

  async end(): Promise<void> {
    for (const { client, node } of this.#members) {
      client.close();
      await node.end('SIGKILL');
    }
  }

  async #restart(member: Member): Promise<void> {
    member.client.close();
    member.client = new RawClient(member.node.endpoint, this.#home);
    await member.node.start();
    await this.#caughtUp(member);
  }

  /** Writes a new key, trying each member until one acknowledges it. A rejected attempt has no effect. */
  async #writeTo(members: readonly Member[]): Promise<void> {
    this.#writes += 1;
    const key = `key/${this.#writes}`;
    await until('an acknowledged write', async () => {
      for (const { client } of members) {
        const answer = await client
          .unary(kvService.set, { key, value: Buffer.from(key) }, 300)
          .catch(() => undefined);
        if (answer !== undefined) {
          this.acknowledged.add(key);
          return true;
        }
      }
      return undefined;
    });
  }

  #leader(): Promise<Member> {
    return until('a leader', async () => {
      for (const member of this.#members) {
        const status = await member.client
          .unary(clusterService.status, {}, 500)
          .catch(() => undefined);
        if (status?.role === 'leader') return member;
      }
      return undefined;
    });
  }

  async #caughtUp({ client }: Member): Promise<void> {
    const leader = await this.#leader();
    const { commitIndex } = await leader.client.unary(clusterService.status, {});
    await until('a node to catch up', async () => {
      const status = await client.unary(clusterService.status, {}, 500).catch(() => undefined);
      return (status !== undefined && status.appliedIndex >= commitIndex) || undefined;
    });
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const number = { type: 'string' } as const;
  const { values } = parseArgs({
    options: {
      kills: { ...number, default: '50' },
      transfers: { ...number, default: '20' },
      pauses: { ...number, default: '20' },
      ends: { ...number, default: '20' },
    },
  });
  const report = await failover({
    kills: Number(values.kills),
    transfers: Number(values.transfers),
    pauses: Number(values.pauses),
    ends: Number(values.ends),
  });
  process.stdout.write(`${JSON.stringify(report)}\n`);
  process.exitCode = report.lost.length === 0 ? 0 : 1;
}
