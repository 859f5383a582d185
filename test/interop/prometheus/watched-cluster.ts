import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, type KvClient } from 'mokv';
import { loadAuthority } from '../../../src/pki/authority.ts';
import { signRevocationList } from '../../../src/pki/sign-revocation-list.ts';
import { readPemFile } from '../../../src/shared/files/small-file.ts';
import { freePorts } from '../../support/free-port.ts';
import { until } from '../../support/poll.ts';
import { mokv, NodeProcess } from '../../support/processes/mokv-process.ts';
import { untilReady } from '../../support/processes/node-clusters.ts';
import { RawClient } from '../../support/raw-client.ts';
import { type Samples, samplesOf } from './recording.ts';

const limits = {
  /** Scrape timeout for a node paused with SIGSTOP. Running nodes get a generous timeout for busy machines. */
  pausedScrapeMs: 20,
  scrapeMs: 20_000,
} as const;

export const dayMs = 24 * 60 * 60 * 1000;

export interface ClusterPlan {
  readonly size: number;
  /** Returns each node's flags, which may refer to files in the cluster's home directory. */
  readonly flags?: (home: string, name: string) => readonly string[];
  /** A wrapper command for each node. */
  readonly prefix?: (home: string) => readonly string[];
}

/** Nodes n1, n2 and so on, each with its own directory of two-day certificates. n1 is the initial leader. */
export class WatchedCluster implements AsyncDisposable {
  readonly home: string;
  readonly nodes = new Map<string, NodeProcess>();
  /** Keyed by PID, because an existing channel to a restarted node would be in reconnect backoff. */
  readonly #rawClients = new Map<number | undefined, RawClient>();
  readonly #paused = new Set<string>();
  readonly #cleanUp = new AsyncDisposableStack();
  #client: KvClient | undefined;

  private constructor(home: string) {
    this.home = home;
    this.#cleanUp.defer(async () => {
      await Promise.all([...this.nodes.values()].map((node) => node.end('SIGKILL')));
      await rm(home, { recursive: true });
    });
  }

  static async start(plan: ClusterPlan): Promise<WatchedCluster> {
    const cluster = new WatchedCluster(await mkdtemp(join(tmpdir(), 'mokv-watched-')));
    try {
      await cluster.#start(plan);
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #start({ size, flags, prefix }: ClusterPlan): Promise<void> {
    const { home } = this;
    const names = Array.from({ length: size }, (_, index) => `n${index + 1}`);
    const made = await mokv(['cert', 'node', ...names, '--days', '2'], { env: { HOME: home } });
    if (made.code !== 0) throw new Error(made.stderr);
    await this.writeRevocationList(Date.now() + dayMs);
    const ports = await freePorts(size);
    for (const [index, name] of names.entries()) {
      const own = [
        ...['--node-name', name, '--data-dir', join(home, name), '--founders', names.join()],
        ...['--start-join-addrs', ports.map((port) => `127.0.0.1:${port}`).join()],
        ...['--cert-dir', this.file(`nodes/${name}`), '--tls-crl-file', this.file('crl.pem')],
        ...(flags?.(home, name) ?? []),
      ];
      const node = await NodeProcess.create(home, own, { gossip: ports[index] ?? 0 });
      node.prefix = prefix?.(home) ?? [];
      this.nodes.set(name, node);
      node.spawn();
    }
    await untilReady([...this.nodes.values()]);
    const client = await connect(names.map((name) => this.node(name).endpoint).join(), {
      ca: this.file('ca.pem'),
      cert: this.file('root-client.pem'),
      key: this.file('root-client-key.pem'),
    });
    this.#client = this.#cleanUp.use(client);
    if (size > 1) await this.lead('n1');
  }

  get client(): KvClient {
    if (this.#client === undefined) throw new Error('the cluster has not started');
    return this.#client;
  }

  node(name: string): NodeProcess {
    const node = this.nodes.get(name);
    if (node === undefined) throw new Error(`unknown node ${name}`);
    return node;
  }

  /** Returns a path in the CA directory. */
  file(name: string): string {
    return join(this.home, '.mokv', name);
  }

  /** Returns a leader-unaware client for the node. */
  rawClient(name: string): RawClient {
    const { pid, endpoint } = this.node(name);
    const client =
      this.#rawClients.get(pid) ??
      this.#cleanUp.adopt(new RawClient(endpoint, this.home), (one) => one.close());
    this.#rawClients.set(pid, client);
    return client;
  }

  /** Registers a cleanup to run before the nodes are stopped. */
  defer(cleanUp: () => void): void {
    this.#cleanUp.defer(cleanUp);
  }

  async lead(name: string): Promise<void> {
    await until(`${name} to lead`, async () => {
      if ((await this.scrape(name))?.get('mokv_raft_role{role="leader"}') === 1) return true;
      await this.client.cluster.transferLeadership(name, {}).catch(() => {}); // retried by the next poll
      return undefined;
    });
  }

  signal(name: string, signal: 'SIGSTOP' | 'SIGCONT' | 'SIGHUP'): void {
    const { pid } = this.node(name);
    if (pid !== undefined) process.kill(pid, signal);
    if (signal === 'SIGSTOP') this.#paused.add(name);
    if (signal === 'SIGCONT') this.#paused.delete(name);
  }

  async authority(): ReturnType<typeof loadAuthority> {
    return loadAuthority(
      await readPemFile(this.file('ca.pem')),
      await readPemFile(this.file('ca-key.pem')),
    );
  }

  /** Writes an empty CRL with its next update due at `nextMs`. */
  async writeRevocationList(nextMs: number): Promise<void> {
    const times = { thisUpdate: new Date(Date.now() - dayMs), nextUpdate: new Date(nextMs) };
    const content = { number: BigInt(Date.now()), revoked: [], ...times };
    await writeFile(this.file('crl.pem'), signRevocationList(await this.authority(), content));
  }

  /** Returns the node's /metrics output, or undefined if it does not respond. */
  async page(name: string): Promise<string | undefined> {
    const limitMs = this.#paused.has(name) ? limits.pausedScrapeMs : limits.scrapeMs;
    const url = `http://127.0.0.1:${this.node(name).ports.metrics}/metrics`;
    return fetch(url, { signal: AbortSignal.timeout(limitMs) })
      .then((answer) => answer.text())
      .catch(() => undefined);
  }

  async scrape(name: string): Promise<Samples | undefined> {
    const page = await this.page(name);
    return page === undefined ? undefined : samplesOf(page);
  }

  async scrapeAll(): Promise<Map<string, Samples | undefined>> {
    const names = [...this.nodes.keys()];
    return new Map(
      await Promise.all(names.map(async (name) => [name, await this.scrape(name)] as const)),
    );
  }

  /** Waits until a node's metric reflects a fault or its repair. Simulated minutes pass too quickly to rely on. */
  async until(
    name: string,
    series: string,
    wanted: number | ((value: number) => boolean),
  ): Promise<void> {
    await until(`${series} of ${name} to be ${wanted}`, async () => {
      const value = (await this.scrape(name))?.get(series);
      if (value === undefined) return undefined;
      return (typeof wanted === 'number' ? value === wanted : wanted(value)) || undefined;
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanUp.disposeAsync();
  }
}
