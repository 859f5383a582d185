import { execFile, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { MarkedSamples } from '../manual/samples.ts';
import { until } from '../poll.ts';
import { hasProgram, hasRoot } from '../prerequisites.ts';
import { packagedRelease, runsPackages } from '../processes/packaged-release.ts';
import { pageShell } from './page-shell.ts';

const execute = promisify(execFile);
const root = fileURLToPath(new URL('../../..', import.meta.url));
const program = 'podman';

const limits = {
  /** Maximum container lifetime, so that a killed test leaves nothing running. */
  lifetimeSeconds: 1200,
} as const;

/** Flags for every test container. podman's default ulimits are higher than some machines allow. */
export const runFlags = [
  ...['--pull=never', `--timeout=${limits.lifetimeSeconds}`, '--read-only-tmpfs=false'],
  ...['--ulimit=nofile=4096:4096', '--ulimit=nproc=1024:1024'],
];

/** Files that the Containerfile copies from the Debian image. Tests copy them from the host to avoid a pull. */
const libraries = [
  ...['srv', 'lib64/ld-linux-x86-64.so.2'],
  ...['atomic.so.1', 'stdc++.so.6'].map((name) => `usr/lib/x86_64-linux-gnu/lib${name}`),
  ...['c.so.6', 'dl.so.2', 'gcc_s.so.1', 'm.so.6', 'pthread.so.0'].map(
    (name) => `lib/x86_64-linux-gnu/lib${name}`,
  ),
  ...['doc/libc6/copyright', 'common-licenses/GPL-3', 'common-licenses/LGPL-2.1'].map(
    (name) => `usr/share/${name}`,
  ),
];

/** Whether containers can be built and run here. Only root can reach their addresses. */
export function runsContainers(what: string): boolean {
  const programs = [program, 'runc', 'iptables', 'dpkg'];
  return (
    runsPackages(what) &&
    hasRoot(what) &&
    programs.every((name) => hasProgram(name, what, '--version'))
  );
}

/** Runs podman with a temporary store, an image built from the Containerfile, and an isolated network. */
export class Podman {
  static readonly image = 'localhost/mokv';
  /** Holds files that containers mount. Removed on close. */
  readonly directory: string;
  /** The host's address on the container network. */
  readonly gateway: string;
  readonly #prefix = `10.213.${randomInt(256)}`;
  readonly network = `mokv-test-${this.#prefix}`;
  #lastHost = 1;

  private constructor(directory: string) {
    this.directory = directory;
    this.gateway = `${this.#prefix}.1`;
  }

  /** Builds the image with the command documented in docs/running/containers.md, read from `samples`. */
  static async start(samples = new MarkedSamples('podman')): Promise<Podman> {
    await packagedRelease();
    const podman = new Podman(await mkdtemp(join(tmpdir(), 'mokv-podman-')));
    try {
      await podman.#build(samples);
      const addresses = [`--subnet=${podman.#prefix}.0/24`, `--gateway=${podman.gateway}`];
      await podman.call(
        'network',
        'create',
        '--internal',
        '--disable-dns',
        ...addresses,
        podman.network,
      );
      return podman;
    } catch (error) {
      await podman.close();
      throw error;
    }
  }

  /** The shell command prefix that invokes podman with this store. */
  get command(): string {
    return ['command', program, ...this.#flags()].join(' ');
  }

  /** Resolves with the output, and rejects unless the exit code is 0. */
  async call(...words: readonly string[]): Promise<string> {
    return (await execute(program, [...this.#flags(), ...words], { cwd: root })).stdout;
  }

  /** Returns a container's stdout and stderr. */
  async logOf(container: string): Promise<string> {
    const { stdout, stderr } = await execute(program, [...this.#flags(), 'logs', container]);
    return stdout + stderr;
  }

  /** Allocates an unused container address. */
  nextAddress(): string {
    this.#lastHost += 1;
    return `${this.#prefix}.${this.#lastHost}`;
  }

  /** Starts a container. `words` are the `podman run` arguments, including the image. */
  run(words: readonly string[], address = this.nextAddress()): Container {
    const name = `mokv-${address}`;
    const child = spawn(program, [
      ...[...this.#flags(), 'run', '--rm', ...runFlags],
      ...[`--name=${name}`, `--network=${this.network}`, `--ip=${address}`],
      ...words,
    ]);
    const container: Container = {
      ...{ name, address, log: '', exitCode: undefined },
      ended: new Promise((resolve) => {
        child.once('close', (code) => {
          container.exitCode = code ?? -1;
          resolve(container.exitCode);
        });
      }),
      signal: async (signal) => void (await this.call('kill', `--signal=${signal}`, name)),
    };
    for (const output of [child.stdout, child.stderr]) {
      output.on('data', (chunk: Buffer) => {
        container.log += chunk.toString();
      });
    }
    return container;
  }

  async close(): Promise<void> {
    await this.call('rm', '--all', '--force', '--time=0');
    await this.call('network', 'rm', '--force', this.network);
    // Unmount and retry: the store stays mounted after the last container exits, and podman may still be cleaning up.
    const store = join(this.directory, 'store/overlay');
    await until('the store of podman to be removed', async () => {
      await execute('umount', ['--lazy', store]).catch(() => undefined);
      return rm(this.directory, { recursive: true, force: true }).then(
        () => true,
        () => undefined,
      );
    });
  }

  async #build(samples: MarkedSamples): Promise<void> {
    const archive = join(this.directory, 'libraries.tar');
    const gcc = (await readdir('/usr/share/doc')).filter((name) => /^gcc-\d+-base$/.test(name));
    const files = [...libraries, `usr/share/doc/${gcc.at(-1)}/copyright`];
    await execute('tar', ['-C', '/', '--no-recursion', '-chf', archive, ...files]);
    await this.call('import', archive, 'localhost/libraries');
    const offline = '--pull=never --build-arg=LIBRARIES=localhost/libraries --layers=false';
    const functions = `podman() { ${this.command} "$1" ${offline} "\${@:2}"; }`;
    const [build] = samples.take('docs/running/containers.md', 'Build the image');
    await pageShell(functions, root, process.env)(build);
  }

  #flags(): string[] {
    const [store, state] = [join(this.directory, 'store'), join(this.directory, 'state')];
    return ['--runtime=runc', `--root=${store}`, `--runroot=${state}`];
  }
}

export interface Container {
  readonly name: string;
  readonly address: string;
  /** Combined stdout and stderr so far. */
  log: string;
  /** Undefined while the container is running. */
  exitCode: number | undefined;
  readonly ended: Promise<number>;
  signal(signal: NodeJS.Signals): Promise<void>;
}

/** Whether a GET request to `url` succeeds. */
export async function respondsOk(url: string, timeoutMs = 2000): Promise<boolean> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(timeoutMs) });
    await response.text();
    return response.ok;
  } catch {
    return false;
  }
}
