import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { until } from '../../support/poll.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import { createGossipCluster, createJoiner } from '../../support/processes/node-clusters.ts';
import { clientFilesIn } from '../systems/client-files.ts';

/** Long enough that only a hang reaches it. */
const deadlineMs = 600_000;

interface NodeSettings {
  readonly bytes: number;
  readonly program: string;
  readonly flags: readonly string[];
}

interface Member {
  readonly node: NodeProcess;
  readonly group: string | undefined;
  isRunning: boolean;
  peakBytes: number;
}

/** Nodes with little memory each. The kernel enforces the limit if this process may create cgroups inside its own. */
export class SmallCluster {
  readonly home: string;
  readonly settings: NodeSettings;
  readonly #members: Member[] = [];
  readonly #broken = new AbortController();
  readonly #sampler = setInterval(() => this.#sample(), 20);

  constructor(home: string, settings: NodeSettings) {
    this.home = home;
    this.settings = settings;
    process.prependListener('exit', this.#removeAll);
  }

  get nodes(): NodeProcess[] {
    return this.#members.map(({ node }) => node);
  }

  get endpoints(): string {
    return this.nodes.map(({ endpoint }) => endpoint).join();
  }

  get isEnforced(): boolean {
    return this.#members.every(({ group }) => group !== undefined);
  }

  /** Whether no node has died or exceeded its memory. */
  get isIntact(): boolean {
    return !this.#broken.signal.aborted;
  }

  /** Each node's peak unreclaimable memory in MiB. */
  get peaks(): string {
    return this.#members.map(({ peakBytes }) => Math.round(peakBytes / 2 ** 20)).join(', ');
  }

  /** Also cleans up any fourth member added by the previous load. */
  resetPeaks(): void {
    for (const member of this.#members.splice(3)) remove(member);
    for (const member of this.#members) member.peakBytes = 0;
  }

  /** Rejects as soon as a node dies or exceeds its memory. */
  whileIntact<Result>(work: Promise<Result>): Promise<Result> {
    const { signal } = this.#broken;
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(signal.reason);
      work.then(resolve, reject).finally(() => signal.removeEventListener('abort', fail));
      if (signal.aborted) fail();
      else signal.addEventListener('abort', fail);
    });
  }

  async start(): Promise<void> {
    for (const node of await createGossipCluster(this.home, this.settings.flags)) this.#add(node);
    await this.whileIntact(this.#untilVoters());
  }

  /** Resolves when the new node has caught up and votes. */
  async addMember(): Promise<NodeProcess> {
    const name = `n${this.nodes.length + 1}`;
    const node = this.#add(await createJoiner(this.home, name, this.nodes, this.settings.flags));
    await this.#untilVoters();
    return node;
  }

  async kill(node: NodeProcess): Promise<void> {
    for (const member of this.#members) if (member.node === node) member.isRunning = false;
    await node.end('SIGKILL');
  }

  async restart(node: NodeProcess): Promise<void> {
    await this.kill(node);
    for (const member of this.#members) if (member.node === node) this.#spawn(member);
    await untilReady(node);
  }

  /** Waits until the node has applied everything that is committed now. */
  async untilCaughtUp(node: NodeProcess, kv: KvClient): Promise<void> {
    const { commitIndex } = await kv.cluster.leaderStatus({});
    const hasApplied = async () => {
      // A node that loads a snapshot may be unable to check the caller's permissions.
      const status = await kv.cluster.statusAt(node.endpoint, {}).catch(() => undefined);
      return (status?.ready && status.appliedIndex >= commitIndex) || undefined;
    };
    await until(`${node.endpoint} to catch up`, hasApplied, deadlineMs);
  }

  connect(): Promise<KvClient> {
    const files = clientFilesIn(join(this.home, '.mokv'));
    return connect(this.endpoints, { ...files, timeoutMs: 120_000 });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#sampler);
    await Promise.all(this.nodes.map((node) => this.kill(node)));
    process.off('exit', this.#removeAll);
    this.#removeAll();
  }

  readonly #removeAll = (): void => {
    for (const member of this.#members.splice(0)) remove(member);
  };

  #add(created: NodeProcess): NodeProcess {
    const { bytes, program } = this.settings;
    const group = createGroup(`${basename(this.home)}-${created.ports.rpc}`, bytes);
    const node = group === undefined ? created.with(`--memory-max=${bytes}`) : created;
    node.program = program;
    if (group) node.prefix = ['sh', '-c', 'echo $$ >"$0/cgroup.procs" && exec "$@"', group];
    const member = { node, group, isRunning: false, peakBytes: 0 };
    this.#members.push(member);
    this.#spawn(member);
    return node;
  }

  #spawn(member: Member): void {
    member.isRunning = true;
    member.node.spawn().once('exit', (code, signal) => {
      if (!member.isRunning) return;
      member.isRunning = false;
      const oom = member.group && readFileSync(join(member.group, 'memory.oom_control'), 'utf8');
      const isOom = /^oom_kill [1-9]/m.test(oom ?? '');
      this.#fail(member, isOom ? 'was OOM-killed' : `exited with ${code ?? signal}`);
    });
  }

  async #untilVoters(): Promise<void> {
    for (const node of this.nodes) await untilReady(node);
    await using kv = await this.connect();
    const allVote = async () => {
      const { servers } = await kv.cluster.leaderStatus({});
      return servers.filter(({ voter }) => voter).length === this.nodes.length || undefined;
    };
    await until('all members to vote', allVote, deadlineMs);
  }

  #sample(): void {
    for (const member of this.#members.filter(({ isRunning }) => isRunning)) {
      const status = readFileSync(`/proc/${member.node.pid}/status`, 'utf8');
      const bytes = 1024 * Number(/RssAnon:\s+(\d+)/.exec(status)?.[1] ?? 0);
      member.peakBytes = Math.max(member.peakBytes, bytes);
      if (bytes > this.settings.bytes) this.#fail(member, 'exceeded its memory');
    }
  }

  #fail(member: Member, what: string): void {
    this.#broken.abort(new Error(`n${this.#members.indexOf(member) + 1} ${what}`));
  }
}

async function untilReady(node: NodeProcess): Promise<void> {
  const isReady = async () => (await node.isReady()) || undefined;
  await until(`${node.endpoint} to be ready`, isReady, deadlineMs);
}

/** Requires cgroup v1. In v2, a cgroup that contains processes cannot limit its children. */
function createGroup(name: string, bytes: number): string | undefined {
  const own = /:memory:(.*)/.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
  if (own === undefined) return undefined;
  const group = join('/sys/fs/cgroup/memory', own, name);
  try {
    mkdirSync(group);
  } catch {
    return undefined;
  }
  // The second file exists if the kernel accounts for swap, which would hide an overrun.
  for (const file of ['memory.limit_in_bytes', 'memory.memsw.limit_in_bytes']) {
    if (existsSync(join(group, file))) writeFileSync(join(group, file), `${bytes}`);
  }
  return group;
}

/** Synchronous so that it also works when the benchmark is interrupted. */
function remove({ node, group }: Member): void {
  void node.end('SIGKILL');
  if (group === undefined) return;
  const pause = new Int32Array(new SharedArrayBuffer(4));
  for (let left = 500; left > 0 && readFileSync(join(group, 'tasks'), 'utf8') !== ''; left -= 1) {
    Atomics.wait(pause, 0, 0, 10);
  }
  rmdirSync(group);
}
