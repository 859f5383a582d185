import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { get } from 'node:http';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { nodeFlags } from '../../../src/cli/commands/shared/nodes/node-flags.ts';
import { freePorts } from '../free-port.ts';
import { until } from '../poll.ts';

/** The mokv.js that this checkout builds. */
export const currentProgram = fileURLToPath(new URL('../../../dist/mokv.js', import.meta.url));

/** A shared compile cache. Each test has a fresh home directory, so the default cache would always be cold. */
export const compileCache = fileURLToPath(
  new URL('../../../node_modules/.cache/mokv', import.meta.url),
);

export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: string | Uint8Array;
  readonly cwd?: string;
  /** Path to the mokv.js to run. */
  readonly program?: string;
  /** A wrapper command, for example to run in a network namespace. */
  readonly prefix?: readonly string[];
}

/** Runs the built binary as a user would, with a clean environment. */
export async function mokv(
  args: readonly string[],
  options: CommandOptions = {},
): Promise<CommandResult> {
  const { env = {}, stdin = '', cwd, program = currentProgram, prefix = [] } = options;
  const [command = '', ...words] = [...prefix, process.execPath, program, ...args];
  const child = spawn(command, words, { env: baseEnv(env), cwd });
  child.stdin.on('error', () => {}); // the command may exit before reading all its input
  child.stdin.end(stdin);
  const [stdout, stderr, [code]] = await Promise.all([
    collect(child.stdout),
    collect(child.stderr),
    once(child, 'close') as Promise<[number | null]>,
  ]);
  return { code, stdout, stderr };
}

/** A long-running `mokv` command. */
export class CommandProcess {
  readonly child: ChildProcessWithoutNullStreams;
  /** Created at spawn time, since the process may exit before `end` is called. */
  readonly #closed: Promise<number | null>;
  #stdout = '';
  #stderr = '';

  constructor(
    args: readonly string[],
    env: Readonly<Record<string, string>>,
    { program = currentProgram, prefix = [] }: Pick<CommandOptions, 'program' | 'prefix'> = {},
  ) {
    const [command = '', ...words] = [...prefix, process.execPath, program, ...args];
    this.child = spawn(command, words, { env: baseEnv(env) });
    this.#closed = once(this.child, 'close').then(([code]) => code);
    this.child.stdin.on('error', () => {}); // the command may exit before reading all its input
    this.child.stdout.on('data', (chunk: Buffer) => {
      this.#stdout += chunk.toString('latin1');
    });
    this.child.stderr.on('data', (chunk: Buffer) => {
      this.#stderr += chunk.toString('latin1');
    });
  }

  get stdout(): string {
    return this.#stdout;
  }

  get stderr(): string {
    return this.#stderr;
  }

  /** Waits until the command has printed this text to stdout or stderr. */
  async printed(text: string): Promise<void> {
    await until(`"${text}" from a command`, () => {
      if (this.#stdout.includes(text) || this.#stderr.includes(text)) return true;
      const { exitCode } = this.child;
      if (exitCode !== null) throw new Error(`it ended with ${exitCode}: ${this.#stderr}`);
      return undefined;
    });
  }

  /** Sends the signal, if given, and waits for the command to exit. */
  async end(signal?: NodeJS.Signals): Promise<CommandResult> {
    if (signal !== undefined) this.child.kill(signal);
    const code = await this.#closed;
    return { code, stdout: this.#stdout, stderr: this.#stderr };
  }
}

export interface NodePorts {
  readonly rpc: number;
  readonly gossip: number;
  readonly metrics: number;
}

/** A `mokv serve` process with its own home directory, which holds its certificates and its data. */
export class NodeProcess {
  readonly home: string;
  readonly ports: NodePorts;
  /** Path to the mokv.js to run on the next start. */
  program = currentProgram;
  /** A wrapper command; see `CommandOptions.prefix`. */
  prefix: readonly string[] = [];
  /** Variables for the next start. */
  env: Readonly<Record<string, string>> = {};
  readonly #flags: readonly string[];
  #child: ChildProcess | undefined;
  #log = '';

  private constructor(home: string, ports: NodePorts, flags: readonly string[]) {
    this.home = home;
    this.ports = ports;
    this.#flags = flags;
  }

  /** Creates a node without starting it. With no flags, it is a single-node cluster with the built-in defaults. */
  static async create(
    home: string,
    flags: readonly string[] = [],
    ports: Partial<NodePorts> = {},
  ): Promise<NodeProcess> {
    const [rpc, gossip, metrics] = (await freePorts(3)) as [number, number, number];
    const all = { rpc, gossip, metrics, ...ports };
    return new NodeProcess(home, all, [...portFlags(all), ...flags]);
  }

  /** The same node with additional flags for its next start. */
  with(...flags: readonly string[]): NodeProcess {
    return this.withOnly(...this.#flags, ...flags);
  }

  /** The same node without the flags that start with `prefix`, and without their values. */
  without(prefix: string): NodeProcess {
    const flags = this.#flags;
    return this.withOnly(
      ...flags.filter((flag, at) => ![flag, flags[at - 1]].some((one) => one?.startsWith(prefix))),
    );
  }

  /** The same node with no other flags, not even for its ports. A managed node remembers those. */
  withOnly(...flags: readonly string[]): NodeProcess {
    const node = new NodeProcess(this.home, this.ports, flags);
    node.program = this.program;
    return node;
  }

  get endpoint(): string {
    return `127.0.0.1:${this.ports.rpc}`;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** The node's stdout and stderr so far. */
  get log(): string {
    return this.#log;
  }

  /** Waits until the log contains `text`. Log output lags slightly behind the node's actions. */
  async logged(text: string | RegExp): Promise<void> {
    await until(`the log of ${this.endpoint} to say ${text}`, () => {
      const isLogged = text instanceof RegExp ? text.test(this.#log) : this.#log.includes(text);
      return isLogged || undefined;
    });
  }

  spawn(): ChildProcess {
    const [command = '', ...words] = [...this.prefix, process.execPath, ...nodeFlags, this.program];
    const child = spawn(command, [...words, 'serve', ...lastOfEach(this.#flags)], {
      env: baseEnv({ HOME: this.home, ...this.env }),
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    child.stdout?.on('data', (chunk: Buffer) => this.#keep(chunk));
    child.stderr?.on('data', (chunk: Buffer) => this.#keep(chunk));
    this.#child = child;
    return child;
  }

  /** Starts the node and waits until it is ready to serve clients. */
  async start(): Promise<void> {
    const child = this.spawn();
    await until(`${this.endpoint} to be ready`, async () => {
      if (child.exitCode !== null) throw new Error(`the node ended: ${this.#log.slice(-4000)}`);
      return (await this.isReady()) || undefined;
    });
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /** Avoids `fetch`, which is slow to load and costs much more for each poll. */
  isReady(): Promise<boolean> {
    return new Promise((resolve) => {
      get(`http://127.0.0.1:${this.ports.metrics}/readyz`, { agent: false }, (response) =>
        resolve(response.resume().statusCode === 200),
      ).on('error', () => resolve(false)); // not listening yet
    });
  }

  /** Sends the signal and returns the exit code, or null if a signal killed the process. */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return null;
    const closed = once(child, 'close');
    child.kill(signal);
    const [code] = (await closed) as [number | null];
    return code;
  }

  /** Runs a client command against this node with the certificates in its home. */
  run(args: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    const env = { HOME: this.home, MOKV_ENDPOINTS: this.endpoint, ...options.env };
    return mokv(args, { ...options, env });
  }

  credentials(name: string): Record<string, string> {
    const dir = join(this.home, '.mokv');
    return {
      MOKV_CERT: join(dir, `${name}-client.pem`),
      MOKV_KEY: join(dir, `${name}-client-key.pem`),
    };
  }

  #keep(chunk: Buffer): void {
    this.#log = (this.#log + chunk.toString()).slice(-1_000_000);
  }
}

export function portFlags({ rpc, gossip, metrics }: NodePorts): string[] {
  return [
    '--rpc-port',
    `${rpc}`,
    '--bind-addr',
    `127.0.0.1:${gossip}`,
    '--metrics-port',
    `${metrics}`,
  ];
}

/** Keeps only the last occurrence of each flag, since mokv rejects duplicates. */
function lastOfEach(flags: readonly string[]): string[] {
  const given = new Map<string, string[]>();
  let name = '';
  for (const word of flags) {
    if (word.startsWith('--')) {
      name = word.replace(/=.*/, '');
      given.set(name, [word]);
    } else given.get(name)?.push(word);
  }
  return [...given.values()].flat();
}

function baseEnv(env: Readonly<Record<string, string>>): NodeJS.ProcessEnv {
  return { PATH: process.env.PATH, NODE_COMPILE_CACHE: compileCache, ...env };
}

async function collect(stream: NodeJS.ReadableStream): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(Buffer.from(chunk));
  return Buffer.concat(chunks).toString('latin1');
}
