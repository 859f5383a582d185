import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify, stripVTControlCharacters } from 'node:util';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { compileCache } from '../../support/processes/mokv-process.ts';
import { spawnInTerminal } from '../../support/processes/pseudo-terminal.ts';
import { cpuSecondsOf, untilQuiet } from '../load/process-cpu.ts';
import { clientFilesIn } from '../systems/client-files.ts';
import { startMokv } from '../systems/mokv-system.ts';
import { pidsOf, type System, stopSystem } from '../systems/system.ts';
import { namesOf } from './items.ts';

const limits = { jobSeconds: 120, quietMs: 10_000 } as const;

export type Mode = 'pipe' | 'terminal';

export interface Job {
  /** A shell command. `$N` is the size. */
  readonly line: string;
  /** Whether the job did all of its work. One that stops early or cuts its output would look fast. */
  readonly isWhole: (lab: Lab, output: string) => boolean | Promise<boolean>;
  /** Unmeasured preparation for each run. The prefix and the folder `out/` start empty. */
  readonly before?: (lab: Lab) => Promise<unknown>;
  readonly exitCode?: number;
  readonly only?: Mode;
  /** Keys to type, each once the output since the previous ones matches. */
  readonly dialog?: (lab: Lab) => (readonly [awaited: RegExp, keys: string])[];
}

export interface Cost {
  readonly clientSeconds: number;
  readonly nodeSeconds: number;
  /** The peak resident memory. */
  readonly clientMebibytes: number;
}

/** A new node and a home directory, in which jobs of one size run. */
export class Lab implements AsyncDisposable {
  readonly size: number;
  /** One name for each of the many things. */
  readonly names: readonly string[];
  readonly kv: KvClient;
  readonly #system: System;
  readonly #home: string;
  readonly #env: NodeJS.ProcessEnv;

  private constructor(size: number, kv: KvClient, system: System, home: string) {
    this.size = size;
    this.names = namesOf(size);
    this.kv = kv;
    this.#system = system;
    this.#home = home;
    const { ca, cert, key } = clientFilesIn(home);
    const bin = join(import.meta.dirname, '../../../bin');
    this.#env = {
      ...{ PATH: `${bin}:${dirname(process.execPath)}:${process.env.PATH}`, HOME: home },
      ...{ N: `${size}`, PAGER: 'cat', NODE_COMPILE_CACHE: compileCache },
      ...{ MOKV_CACERT: ca, MOKV_CERT: cert, MOKV_KEY: key },
      MOKV_ENDPOINTS: `127.0.0.1:${system.ports[0]}`,
      LIBRARY_CALLS: join(import.meta.dirname, 'library-calls.ts'),
    };
  }

  static async start(parent: string, size: number): Promise<Lab> {
    const directory = await mkdtemp(join(parent, 'lab-'));
    const configuration = 'client-auth: [certificate, token]\n';
    const system = await startMokv({ nodes: 1, security: 'TLS', directory, configuration });
    const options = { ...clientFilesIn(directory), timeoutMs: 1000 * limits.jobSeconds };
    return new Lab(size, await connect(`127.0.0.1:${system.ports[0]}`, options), system, directory);
  }

  async write(file: string, text: string): Promise<void> {
    await mkdir(dirname(join(this.#home, file)), { recursive: true });
    await writeFile(join(this.#home, file), text, { mode: 0o600 });
  }

  /** Repeats a line for each name, which replaces `NAME`. */
  lines(line: string): string {
    return this.names.map((name) => `${line.replaceAll('NAME', name)}\n`).join('');
  }

  async count(prefix: string): Promise<number> {
    return (await this.kv.count({ prefix })).count;
  }

  /** Makes a call for each name, a hundred at a time. */
  async callForEach(call: (name: string) => Promise<unknown>): Promise<void> {
    for (let at = 0; at < this.size; at += 100)
      await Promise.all(this.names.slice(at, at + 100).map(call));
  }

  /** Runs a shell command without measuring it, and returns its output. */
  async shell(line: string): Promise<string> {
    const options = { cwd: this.#home, env: this.#env, maxBuffer: Number.POSITIVE_INFINITY };
    return (await promisify(execFile)('sh', ['-c', line], options)).stdout;
  }

  /** @throws if the job fails, or does only part of its work. */
  async measure(job: Job, mode: Mode): Promise<Cost> {
    await this.kv.deleteRange({ prefix: 'out/' });
    await this.shell('rm -rf out; mkdir out');
    await job.before?.(this);
    const pids = pidsOf(this.#system);
    await untilQuiet(pids, limits.quietMs, 50);
    const secondsBefore = cpuSecondsOf(pids);
    const { code, output } = await this.#run(job, mode);
    const nodeSeconds = cpuSecondsOf(pids) - secondsBefore;
    const fail = (cause: string) =>
      new Error(`${cause}; its output ends with:\n${output.slice(-500)}`);
    if (code === 124) throw fail(`it did not end within ${limits.jobSeconds} seconds`);
    if (code !== (job.exitCode ?? 0)) throw fail(`it exited with ${code}`);
    if (!(await job.isWhole(this, output))) throw fail('it did not do the whole job');
    const usage = await readFile(join(this.#home, 'usage'), 'utf8');
    const [user = 0, system = 0, kibibytes = 0] = usage.split(' ').map(Number);
    return { clientSeconds: user + system, nodeSeconds, clientMebibytes: kibibytes / 1024 };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kv.close();
    await stopSystem(this.#system);
    await rm(this.#home, { recursive: true });
  }

  async #run(job: Job, mode: Mode): Promise<{ code: number; output: string }> {
    const command = `exec timeout ${limits.jobSeconds} time -q -f '%U %S %M' -o usage sh -c "$JOB"`;
    const options = { cwd: this.#home, env: { ...this.#env, JOB: job.line } };
    const child =
      mode === 'pipe'
        ? spawn('sh', ['-c', command], options)
        : spawnInTerminal(command, { ...options, columns: 120, rows: 40 });
    const dialog = job.dialog?.(this) ?? [];
    let [output, answered] = ['', 0];
    const read = (text: string): void => {
      output += text;
      const [step] = dialog;
      if (!step?.[0].test(stripVTControlCharacters(output.slice(answered)))) return;
      dialog.shift();
      answered = output.length;
      child.stdin.write(step[1]);
    };
    child.stdin.on('error', () => {}); // the command may exit before reading all its input
    for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', read);
    const [code] = await once(child, 'close');
    return { code, output: stripVTControlCharacters(output) };
  }
}
