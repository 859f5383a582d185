import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { fleetLimitsOf } from '../../../src/node/config/fleet-limits.ts';
import { budgetOf } from '../../../src/node/memory/budget.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createGossipCluster,
  createJoiner,
  untilVoters,
} from '../../support/processes/node-clusters.ts';
import { clientFilesIn } from '../systems/client-files.ts';

/** Nodes with little memory each. The kernel enforces that where this process may make control groups inside its own. */
export class SmallCluster {
  readonly home: string;
  readonly nodes: NodeProcess[] = [];
  readonly #bytes: number;
  readonly #flags: readonly string[];
  readonly #groups: string[] = [];

  constructor(home: string, bytes: number, flags: readonly string[]) {
    this.home = home;
    this.#bytes = bytes;
    this.#flags = flags;
  }

  get isEnforced(): boolean {
    return this.#groups.length > 0;
  }

  get connectionsMax(): number {
    const budget = budgetOf({ bytes: this.#bytes, heapBytes: this.#bytes });
    return fleetLimitsOf(budget, Number.POSITIVE_INFINITY, undefined).connections;
  }

  async start(): Promise<void> {
    for (const node of await createGossipCluster(this.home, this.#flags)) await this.#run(node);
  }

  /** Resolves when the new node has caught up and votes. */
  async addMember(): Promise<void> {
    await this.#run(
      await createJoiner(this.home, `n${this.nodes.length + 1}`, this.nodes, this.#flags),
    );
  }

  connect(): Promise<KvClient> {
    const endpoints = this.nodes.map(({ endpoint }) => endpoint).join();
    return connect(endpoints, { ...clientFilesIn(join(this.home, '.mokv')), timeoutMs: 120_000 });
  }

  /** The memory of each node that the kernel cannot reclaim; NaN for one that has ended. */
  anonymousBytes(): number[] {
    return this.nodes.map(({ pid }) => {
      const file = `/proc/${pid}/status`;
      const status = existsSync(file) ? readFileSync(file, 'utf8') : '';
      return 1024 * Number(/RssAnon:\s+(\d+)/.exec(status)?.[1]);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.end('SIGKILL')));
    for (const group of this.#groups) rmdirSync(group);
  }

  async #run(created: NodeProcess): Promise<void> {
    const group = limitedGroup(`mokv-${process.pid}-${this.nodes.length}`, this.#bytes);
    const node = group === undefined ? created.with(`--memory-max=${this.#bytes}`) : created;
    if (group !== undefined) {
      this.#groups.push(group);
      node.prefix = ['sh', '-c', 'echo $$ >"$0/cgroup.procs" && exec "$@"', group];
    }
    this.nodes.push(node);
    await node.start();
    await untilVoters(
      node,
      this.nodes.map((_, place) => `n${place + 1}`),
    );
  }
}

/** It needs cgroup v1: in v2 a group with processes cannot limit the groups inside it. */
function limitedGroup(name: string, bytes: number): string | undefined {
  const own = /:memory:(.*)/.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  if (own === undefined) return undefined;
  const group = join('/sys/fs/cgroup/memory', own, name);
  try {
    mkdirSync(group);
  } catch {
    return undefined;
  }
  writeFileSync(join(group, 'memory.limit_in_bytes'), `${bytes}`);
  return group;
}
