import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '../../support/poll.ts';
import { hasProgram, hasRoot } from '../../support/prerequisites.ts';
import type { CommandResult } from '../../support/processes/mokv-process.ts';
import type { LabMachine } from '../../support/processes/network-lab.ts';

const execute = promisify(execFile);

export function canBootDebian(what: string): boolean {
  return (
    hasRoot(what) &&
    ['mmdebstrap', 'podman', 'runc'].every((name) => hasProgram(name, what, '--version'))
  );
}

/** Installs a small Debian with systemd and without Node into a directory. */
export async function installDebian(directory: string): Promise<void> {
  await execute('unshare', [
    // mmdebstrap mounts the host's /dev/shm and /sys in the directory, where a failed test's cleanup must not see them.
    ...['--mount', '--propagation=private', 'mmdebstrap'],
    ...['--quiet', '--variant=apt', '--include=systemd,systemd-sysv,sudo,man-db,libatomic1'],
    // Without this hook, mmdebstrap installs all of Perl just to merge /bin into /usr/bin.
    '--hook-dir=/usr/share/mmdebstrap/hooks/merged-usr',
    '--dpkgopt=force-unsafe-io',
    ...['bookworm', directory],
  ]);
}

/** Runs a program to completion. Does not reject on a non-zero exit code. */
export function run([command = '', ...args]: readonly string[]): Promise<CommandResult> {
  return new Promise((resolve) => {
    const child = execFile(command, args, (_error, stdout, stderr) =>
      resolve({ code: child.exitCode, stdout, stderr }),
    );
    child.stdin?.end();
  });
}

/** A Debian container running systemd, with its own disk and network interface. */
export class DebianMachine {
  readonly name: string;
  readonly network: LabMachine;
  /** Path of the machine's root file system. */
  readonly root: string;
  readonly #container: string;
  readonly #hostsFile: string;
  #initPid = '';

  /** `directory` must contain a Debian root in debian/ and a hosts file that lists all machines. */
  constructor(name: string, network: LabMachine, directory: string) {
    this.name = name;
    this.network = network;
    this.root = join(directory, name);
    this.#container = `mokv-test-${process.pid}-${name}`;
    this.#hostsFile = join(directory, 'hosts');
    execFileSync('cp', ['-a', join(directory, 'debian'), this.root]);
  }

  /** A command prefix that runs its arguments as root inside the machine. */
  get prefix(): readonly string[] {
    const env = ['env', '-i', '-C', '/root', 'PATH=/usr/local/bin:/usr/sbin:/usr/bin'];
    // Process groups span PID namespaces, so without its own session, a `kill 0` inside would reach the test runner.
    return ['setsid', '--wait', 'nsenter', '--all', '--target', this.#initPid, ...env];
  }

  async boot(): Promise<void> {
    await execute('podman', [
      ...['--runtime', 'runc', 'run', '--detach', '--name', this.#container, '--systemd=always'],
      ...['--ulimit', 'nofile=4096:4096', '--ulimit', 'nproc=1024:1024', '--memory', '2g'],
      // Without these, systemd would run the service without its sandbox.
      ...['--cap-add', 'SYS_ADMIN', '--security-opt', 'seccomp=unconfined'],
      ...['--network', `ns:/proc/${this.network.holder.pid}/ns/net`, '--hostname', this.name],
      ...['--no-hosts', '--volume', `${this.#hostsFile}:/etc/hosts:ro`],
      ...['--rootfs', this.root, '/sbin/init'],
    ]);
    const inspect = ['inspect', '--format', '{{.State.Pid}}', this.#container];
    this.#initPid = (await execute('podman', inspect)).stdout.trim();
    await until(`${this.name} to boot`, async () => {
      const { stdout } = await this.run('systemctl is-system-running --wait');
      return /^(running|degraded)/.test(stdout) || undefined;
    });
  }

  run(script: string): Promise<CommandResult> {
    return run([...this.prefix, 'sh', '-ec', script]);
  }

  /** Kills all of the machine's processes, simulating a crash. */
  kill(): void {
    spawnSync('podman', ['rm', '--force', '--time', '0', this.#container]);
    this.#initPid = '';
  }
}
