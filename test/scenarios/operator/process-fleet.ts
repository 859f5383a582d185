import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { runCommand } from '../../support/cli/command-run.ts';
import { until } from '../../support/poll.ts';
import { NodeProcess } from '../../support/processes/mokv-process.ts';
import type { Advice, ChangeOutcome, Fleet, Machine } from './fleet.ts';

const limits = {
  /** Less than certificates are backdated by, because TLS keeps using the real clock. */
  jumpMs: 10 * 60_000,
  pauseMs: 300,
  renameDelayMs: 500,
  settleMs: 60_000,
} as const;

/** Loaded into each node. Files in its home directory make it crash, slow its files, set its clock and cut its links. */
const faults = `
const fs = require('node:fs');
const path = (name) => process.env.HOME + '/' + name;
const read = (name) => (fs.existsSync(path(name)) ? Number(fs.readFileSync(path(name), 'utf8')) : undefined);
for (const name of ['rename', 'link', 'rm']) {
  const change = fs.promises[name];
  fs.promises[name] = (file, ...rest) => {
    const isInCertDir = /\\.mokv\\/(?!data)/.test(file);
    const left = isInCertDir ? read('writes-left') : undefined;
    if (left === 0) process.kill(process.pid, 'SIGKILL');
    if (left > 0) fs.writeFileSync(path('writes-left'), String(left - 1));
    const delayMs = isInCertDir && name === 'rename' && read('rename-delay');
    if (!delayMs) return change(file, ...rest);
    return new Promise((resolve) => setTimeout(resolve, delayMs)).then(() => change(file, ...rest));
  };
}
require('node:module').syncBuiltinESMExports();
const now = Date.now;
let offset = 0;
setInterval(() => (offset = read('clock-offset') ?? 0), 200).unref();
Date.now = () => now() + offset;

const { Socket } = require('node:net');
const { Socket: Datagrams } = require('node:dgram');
const dialed = new Map();
let blocked = '';
const isBlocked = (target) => blocked.split(' ').includes(target);
const unreachable = () => Object.assign(new Error('connect EHOSTUNREACH'), { code: 'EHOSTUNREACH' });
const { connect } = Socket.prototype;
Socket.prototype.connect = function (...args) {
  const target = 'tcp:' + args.flat()[0]?.port;
  if (isBlocked(target)) {
    this.connecting = true;
    setImmediate(() => this.destroy(unreachable()));
    return this;
  }
  dialed.set(this.once('close', () => dialed.delete(this)), target);
  return connect.apply(this, args);
};
const { send } = Datagrams.prototype;
Datagrams.prototype.send = function (packet, port, ...rest) {
  if (!isBlocked('udp:' + port)) return send.call(this, packet, port, ...rest);
  if (typeof rest.at(-1) === 'function') setImmediate(rest.at(-1), null);
};
const block = () => {
  const wanted = fs.existsSync(path('blocked')) ? fs.readFileSync(path('blocked'), 'utf8') : '';
  if (wanted === blocked) return;
  blocked = wanted;
  for (const [socket, target] of dialed) if (isBlocked(target)) socket.destroy(unreachable());
  fs.writeFileSync(path('blocked-now'), blocked);
};
block();
if (require('node:worker_threads').isMainThread) setInterval(block, 100).unref();
`;

export class ProcessMachine implements Machine {
  readonly name: string;
  readonly certDir: string;
  readonly makesBackups: boolean;
  readonly node: NodeProcess;
  isUp = false;

  constructor(name: string, node: NodeProcess, makesBackups: boolean) {
    this.name = name;
    this.node = node;
    this.certDir = join(node.home, '.mokv');
    this.makesBackups = makesBackups;
  }

  run(line: string, timeout = '9s') {
    const environment = { home: this.node.home, endpoints: this.node.endpoint };
    return runCommand(`${line} --timeout ${timeout}`.split(' '), { environment });
  }

  async succeeds(line: string): Promise<boolean> {
    return (await this.run(line)).exit === 0;
  }

  async change(line: string): Promise<ChangeOutcome> {
    const { exit, stderr } = await this.run(line);
    if (exit !== 0) return 'failed';
    return /only (a local edit|the members)/.test(stderr) ? 'local' : 'committed';
  }

  /** Resolves once the node answers, which it also does without a quorum. */
  async start(): Promise<void> {
    await this.control('writes-left', undefined);
    this.isUp = true;
    this.node.spawn().once('exit', () => {
      this.isUp = false;
    });
    await until(`${this.name} to answer`, async () => {
      if (!this.isUp) throw new Error(`${this.name} did not start: ${this.node.log.slice(-4000)}`);
      return (await this.succeeds('gossip members')) || undefined;
    });
  }

  async stop(): Promise<void> {
    await this.node.end('SIGKILL');
    this.isUp = false;
  }

  control(name: string, value: number | undefined): Promise<void> {
    const path = join(this.node.home, name);
    return value === undefined ? rm(path, { force: true }) : writeFile(path, `${value}`);
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    if (!this.isUp) throw new Error(`${this.name} has ended: ${this.node.log.slice(-4000)}`);
    this.node.signal(signal);
  }

  /** Keeps the node from reaching these peers, and only these. Connections that they open still work. */
  async block(peers: readonly ProcessMachine[], what: 'tcp' | 'all' = 'all'): Promise<void> {
    const targets = peers
      .map(({ node }) => node.ports)
      .map(({ rpc, gossip }) => `tcp:${rpc} tcp:${gossip}${what === 'all' ? ` udp:${gossip}` : ''}`)
      .join(' ');
    const path = join(this.node.home, 'blocked');
    // The node must never read an empty file in between, which would open every link.
    await writeFile(`${path}-next`, targets);
    await rename(`${path}-next`, path);
    await until(`${this.name} to block "${targets}"`, async () => {
      const current = await readFile(`${path}-now`, 'utf8').catch(() => '');
      return !this.isUp || current === targets || undefined;
    });
  }
}

/** Real nodes on loopback, controlled only through the command line and their files. */
export class ProcessFleet implements Fleet<ProcessMachine> {
  members: ProcessMachine[] = [];
  readonly #directory: string;
  readonly #machines: ProcessMachine[] = [];

  private constructor(directory: string) {
    this.#directory = directory;
  }

  static async create(): Promise<ProcessFleet> {
    const fleet = new ProcessFleet(await mkdtemp(join(tmpdir(), 'mokv-history-')));
    await writeFile(join(fleet.#directory, 'faults.cjs'), faults);
    return fleet;
  }

  async formCluster(): Promise<void> {
    await this.#add('n1', ['--backup-dir', join(this.#directory, 'backups')]);
    for (const name of ['n2', 'n3'])
      await until(`${name} to be invited`, async () => (await this.invite(name)) || undefined);
  }

  async invite(name: string): Promise<boolean> {
    const [leader] = await this.connected();
    const isMember = this.members.some((one) => one.name === name);
    const flags = `--address ${leader?.node.endpoint}${isMember ? ` --replace ${name}` : ''}`;
    const invitation = await until(`the leader to notice that ${name} has stopped`, async () => {
      const result = await leader?.run(`invite -q ${flags}`);
      return result?.stderr.includes('is running') ? undefined : { ...result };
    });
    if (leader === undefined || invitation.exit !== 0) return false;
    // The history counts every member as a voter, so the cluster must last until the new one is.
    for (const member of this.members) await this.crashAfter(member, undefined);
    await this.#add(name, ['--join', `${invitation.stdout}`.trim()]);
    await until(
      `${name} to vote`,
      async () => {
        const { servers = [] } = JSON.parse((await leader.run('status -j')).stdout || '{}');
        const found = servers.find(({ id }: { id: string }) => id === name);
        const isReady = await this.members.at(-1)?.node.isReady();
        return (isReady && found && (found.voter || this.members.length < 3)) || undefined;
      },
      limits.settleMs,
    );
    return true;
  }

  async remove(member: ProcessMachine): Promise<boolean> {
    const via = (await this.connected()).find((one) => one !== member);
    await member.stop();
    if (!(await via?.succeeds(`member remove ${member.name} --yes`))) return false;
    this.members = this.members.filter((one) => one !== member);
    return true;
  }

  stop = (member: ProcessMachine) => member.stop();
  start = (member: ProcessMachine) => member.start();
  crashAfter = (member: ProcessMachine, writes: number | undefined) =>
    member.control('writes-left', writes);
  jumpClock = (member: ProcessMachine, share: number) =>
    member.control('clock-offset', Math.round(share * limits.jumpMs));
  rotate = (via: ProcessMachine, step: string) => via.succeeds(`cert rotate-ca ${step} --force`);
  changeKey = (via: ProcessMachine, operation: string, key: Buffer) =>
    via.change(`gossip keys ${operation} ${key.toString('base64')}`);
  /** Not a wait for anything: it only varies how far the members get between two steps. */
  pause = () => delay(limits.pauseMs);

  async transferLeadership(member: ProcessMachine): Promise<void> {
    await member.run(`leader transfer ${member.name}`, '3s');
  }

  othersThan(member: ProcessMachine): ProcessMachine[] {
    return this.members.filter((one) => one !== member);
  }

  /** Cuts the member off from its peers. Clients still reach it. */
  async isolate(member: ProcessMachine): Promise<void> {
    const others = this.othersThan(member);
    await Promise.all([member.block(others), ...others.map((one) => one.block([member]))]);
  }

  /** Lets the peers connect to the member, but not the member to them. */
  async linkOneWay(member: ProcessMachine): Promise<void> {
    const others = this.othersThan(member);
    await member.block(others, 'tcp');
    await Promise.all(others.map((one) => one.block([])));
  }

  /** Delays each replacement of a file in the member's cert-dir. Its log stays as fast as before. */
  slowDownFiles(member: ProcessMachine, isSlow: boolean): Promise<void> {
    return member.control('rename-delay', isSlow ? limits.renameDelayMs : undefined);
  }

  async restoreLinks(): Promise<void> {
    await Promise.all(this.members.map((one) => one.block([])));
  }

  async setPolicy(via: ProcessMachine, policy: string): Promise<ChangeOutcome> {
    const path = join(this.#directory, 'wanted.csv');
    await writeFile(path, policy);
    return via.change(`acl policy set ${path} --skip-silent`);
  }

  async reload(member: ProcessMachine): Promise<void> {
    await member.run('node reload');
  }

  async saveBackup(via: ProcessMachine): Promise<void> {
    await via.run(`snapshot save ${join(this.#directory, 'saved.snap')} --force`, '3s');
  }

  async restoreBackup(via: ProcessMachine): Promise<void> {
    await via.run(`snapshot restore ${join(this.#directory, 'saved.snap')} --yes`, '3s');
  }

  async settle(check: () => Promise<void>): Promise<void> {
    let failure: unknown;
    const passes = () =>
      check().then(
        () => true,
        (error: unknown) => {
          failure = error;
        },
      );
    await until('the cluster to settle', passes, limits.settleMs).catch(() => {
      throw failure;
    });
  }

  async connected(): Promise<ProcessMachine[]> {
    const ready: ProcessMachine[] = [];
    for (const member of this.members) if (await member.node.isReady()) ready.push(member);
    const { stdout = '' } = (await ready[0]?.run('status -j', '2s')) ?? {};
    const leader = ready.find(({ name }) => name === JSON.parse(stdout || '{}').leader?.id);
    return leader ? [leader, ...ready.filter((one) => one !== leader)] : [];
  }

  async doctor(on: ProcessMachine): Promise<Advice[]> {
    const { findings } = JSON.parse((await on.run('doctor -j')).stdout);
    return findings.map((one: Advice & { remedy: string }) => ({ ...one, fix: one.remedy }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#machines.map((one) => one.stop()));
    await rm(this.#directory, { recursive: true });
  }

  async #add(name: string, flags: readonly string[]): Promise<void> {
    const home = join(this.#directory, `${this.#machines.length}`);
    await mkdir(home);
    const node = await NodeProcess.create(home, ['--node-name', name, ...flags]);
    node.prefix = ['env', `NODE_OPTIONS=--require ${join(this.#directory, 'faults.cjs')}`];
    const machine = new ProcessMachine(name, node, flags.includes('--backup-dir'));
    this.#machines.push(machine);
    this.members = [...this.members.filter((one) => one.name !== name), machine];
    await machine.start();
  }
}
