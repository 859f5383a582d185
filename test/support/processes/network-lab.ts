import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import { until } from '../poll.ts';
import { missing } from '../prerequisites.ts';

const execute = promisify(execFile);

/**
 * Simulates machines with network namespaces joined by an isolated bridge. Connections to an unassigned address hang
 * instead of being refused. Each namespace is kept alive by a process that exits with the test.
 */
export class NetworkLab {
  readonly #holder: ChildProcess;
  readonly #machines: LabMachine[] = [];

  private constructor(holder: ChildProcess) {
    this.#holder = holder;
  }

  static async isAvailable(what: string): Promise<boolean> {
    try {
      const lab = await NetworkLab.create();
      await lab.close();
      return true;
    } catch (error) {
      return missing('namespaces', what, `cannot create network namespaces: ${error}`);
    }
  }

  static async create(): Promise<NetworkLab> {
    const lab = new NetworkLab(await holderOf(['unshare', '--map-root-user', '--net', 'cat']));
    await lab.#ip('link add bridge type bridge');
    await lab.#ip('link set bridge up');
    return lab;
  }

  async machine(address: string): Promise<LabMachine> {
    const holder = await holderOf([...enter(this.#holder), 'unshare', '--net', 'cat']);
    const end = `port${this.#machines.length}`;
    await this.#ip(`link add ${end} type veth peer name eth0 netns ${holder.pid}`);
    await this.#ip(`link set ${end} master bridge up`);
    const machine = new LabMachine(holder);
    this.#machines.push(machine);
    await machine.ip('link set lo up');
    await machine.ip('link set eth0 up');
    await machine.setAddress(address);
    return machine;
  }

  /** Makes the machine's bridge port silently drop packets larger than `bytes`, simulating a misconfigured MTU. */
  async limitPackets(machine: LabMachine, bytes: number): Promise<void> {
    await this.#ip(`link set port${this.#machines.indexOf(machine)} mtu ${bytes}`);
  }

  async close(): Promise<void> {
    const holders = [...this.#machines.map(({ holder }) => holder), this.#holder];
    for (const holder of holders) {
      const closed = once(holder, 'close');
      holder.kill('SIGKILL');
      await closed;
    }
  }

  async #ip(words: string): Promise<void> {
    await run([...enter(this.#holder), 'ip', ...words.split(' ')]);
  }
}

export class LabMachine {
  readonly holder: ChildProcess;
  #address = '';

  constructor(holder: ChildProcess) {
    this.holder = holder;
  }

  get address(): string {
    return this.#address;
  }

  /** A command prefix that runs a command on this machine. */
  get prefix(): readonly string[] {
    return enter(this.holder);
  }

  /** Replaces the machine's IP address. */
  async setAddress(address: string): Promise<void> {
    await this.ip('addr flush dev eth0');
    await this.ip(`addr add ${address}/24 dev eth0`);
    await this.ip('route add default dev eth0');
    this.#address = address;
  }

  async ip(words: string): Promise<void> {
    await run([...this.prefix, 'ip', ...words.split(' ')]);
  }
}

/** Spawns a process that keeps a namespace alive. Its PID survives `exec`, and so identifies the namespace. */
async function holderOf([command = '', ...args]: readonly string[]): Promise<ChildProcess> {
  const holder = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] });
  let complaint = '';
  holder.stderr?.on('data', (chunk: Buffer) => {
    complaint += chunk;
  });
  holder.on('error', (error) => {
    complaint += error.message;
  });
  let isThere = false;
  holder.stdout?.once('data', () => {
    isThere = true;
  });
  holder.stdin?.on('error', () => {});
  holder.stdin?.write('.');
  await until('a network namespace', () => {
    if (complaint !== '') throw new Error(complaint.trim());
    return isThere || undefined;
  });
  return holder;
}

function enter({ pid }: ChildProcess): readonly string[] {
  return ['nsenter', '--target', `${pid}`, '--user', '--net', '--preserve-credentials'];
}

async function run([command = '', ...args]: readonly string[]): Promise<void> {
  await execute(command, args);
}
