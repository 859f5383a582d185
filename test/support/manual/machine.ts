import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { until } from '../poll.ts';
import { type CommandResult, compileCache } from '../processes/mokv-process.ts';
import type { LabMachine } from '../processes/network-lab.ts';

/** A machine in a guide: a network namespace with its own host name and home directory, and at most one node. */
export class GuideMachine {
  readonly name: string;
  readonly home: string;
  readonly network: LabMachine;
  /** The output of every node that has run here. */
  log = '';
  readonly #env: Readonly<Record<string, string>>;
  #node: ChildProcess | undefined;

  /** `env` is read each time a process starts. */
  constructor(name: string, home: string, network: LabMachine, env: Record<string, string>) {
    this.name = name;
    this.home = home;
    this.network = network;
    this.#env = env;
  }

  async bash(script: string): Promise<CommandResult> {
    const child = this.#spawn(script);
    const [stdout, stderr, [code]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, 'close'),
    ]);
    return { code, stdout, stderr };
  }

  /** Resolves with stdout, or rejects if the script fails. */
  async run(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.bash(script);
    if (code === 0) return stdout.trim();
    throw new Error(`${this.name}$ ${script}\n${stdout}${stderr}\n${this.log.slice(-3000)}`);
  }

  /** Stops the running node with Ctrl-C, starts this one, and waits until it is ready. */
  async serve(command: string): Promise<void> {
    await this.stop('SIGINT');
    const node = this.#spawn(`exec env ${command.trim()} 2>&1`);
    this.#node = node;
    node.stdout.on('data', (chunk) => {
      this.log += chunk;
    });
    const isReady = async () => {
      if (node.exitCode !== null) throw new Error(`exit code ${node.exitCode}`);
      return (await this.bash('curl -f 127.0.0.1:4000/readyz')).code === 0 || undefined;
    };
    await until('readiness', isReady, 90_000).catch((error) => {
      throw new Error(`${this.name} did not start: ${error.message}\n${this.log.slice(-3000)}`);
    });
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    const node = this.#node;
    if (node === undefined || node.exitCode !== null || node.signalCode !== null) return;
    const closed = once(node, 'close');
    node.kill(signal);
    await closed;
  }

  #spawn(script: string) {
    const [command = '', ...words] = [...this.network.prefix, 'unshare', '--uts', 'bash', '-c'];
    return spawn(command, [...words, `hostname ${this.name}\n${script}`], {
      cwd: this.home,
      env: { HOME: this.home, NODE_COMPILE_CACHE: compileCache, ...this.#env },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  }
}
