import {
  type ChildProcessWithoutNullStreams,
  execFile,
  execFileSync,
  spawn,
} from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { shellWord } from '../../../src/shared/text/shell-word.ts';
import { runSamples } from '../../support/manual/reader.ts';
import { MarkedSamples } from '../../support/manual/samples.ts';
import { until } from '../../support/poll.ts';
import { hasProgram } from '../../support/prerequisites.ts';
import { type LabMachine, NetworkLab } from '../../support/processes/network-lab.ts';
import {
  type PackagedRelease,
  packagedRelease,
  runsPackages,
} from '../../support/processes/packaged-release.ts';
import { canBootDebian, DebianMachine, installDebian, run } from './debian-machines.ts';

const what = 'the tests of the Debian package';
const isPossible = runsPackages(what) && canBootDebian(what);

it.runIf(runsPackages(what) && hasProgram('lintian', 'the checks of the package', '--version'))(
  'lintian finds no error in the package',
  { timeout: 400_000 },
  async () => {
    const { deb } = await packagedRelease();
    // Spell-checking the strings in the Node.js binary takes almost half the run time and never reports an error.
    const args = ['--allow-root', '--dont-check-part', 'binaries/spelling', deb];
    // The promise rejects if lintian reports an error.
    const { stdout } = await promisify(execFile)('lintian', args);
    expect(stdout).not.toMatch(/^E:/m);
  },
);

const names = ['n1', 'n2', 'n3'] as const;

/** The tests run in order and depend on each other. The commands come from the manual. */
describe.skipIf(!isPossible)('three Debian machines without Node', { timeout: 240_000 }, () => {
  let directory: string;
  let release: PackagedRelease;
  let lab: NetworkLab;
  let workstation: LabMachine;
  const machines: DebianMachine[] = [];
  let writer: ChildProcessWithoutNullStreams | undefined;
  const acknowledged: string[] = [];
  const failures: string[] = [];
  /** A fourth machine that joins the cluster temporarily. */
  let spare: DebianMachine;
  const samples = new MarkedSamples('debian');

  const at = (path: string): string => join(directory, path);
  const first = (): DebianMachine => machines[0] as DebianMachine;

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'mokv-debian-'));
    [release] = await Promise.all([packagedRelease(), installDebian(at('debian'))]);
    mkdirSync(at('home'));
    writePreviousPackage(release.deb, at('home/mokv_previous.deb'));
    lab = await NetworkLab.create();
    workstation = await lab.machine('10.78.0.2');
    for (const [index, name] of names.entries()) {
      machines.push(new DebianMachine(name, await lab.machine(`10.78.0.1${index}`), directory));
    }
    spare = new DebianMachine('n4', await lab.machine('10.78.0.3'), directory);
    publishNames();
    await Promise.all([...machines, spare].map((machine) => machine.boot()));
  }, 400_000);

  afterAll(async () => {
    writer?.kill('SIGKILL');
    for (const machine of [...machines, spare]) machine?.kill();
    await lab?.close();
    rmSync(directory, { recursive: true });
  });

  /** All machines share this file, which stands in for DNS. */
  function publishNames(): void {
    const lines = [...machines, spare].map(({ name, network }) => `${network.address} ${name}\n`);
    writeFileSync(at('hosts'), `127.0.0.1 localhost\n${lines.join('')}`);
  }

  /**
   * Builds the command line to run a script on the operator's machine, with `ssh` and `scp` stubbed to enter the
   * containers.
   */
  function onWorkstation(script: string): string[] {
    const entries = [...machines, spare].map(
      ({ name, prefix }) => `${name}) ${prefix.join(' ')} sh -c "\${*:2}";;`,
    );
    const setting = `
      mount --bind ${at('hosts')} /etc/hosts
      export HOME=${at('home')} PATH=${release.directory}/bin:/usr/sbin:/usr/bin; cd
      # Treat an early break from a loop in the manual as a failure, although it would exit 0.
      break() { exit 1; }
      ssh() { case $1 in ${entries.join(' ')} esac; }
      scp() { local to=\${*: -1}; cp "\${@:1:$#-1}" ${directory}/\${to%:}/root; }`;
    const network = ['nsenter', '--net', '--target', `${workstation.holder.pid}`];
    return [
      ...network,
      'unshare',
      '--mount',
      'env',
      '-i',
      'bash',
      '--norc',
      '-ec',
      `${setting}\n${script}`,
    ];
  }

  async function operate(script: string): Promise<string> {
    const { code, stdout, stderr } = await run(onWorkstation(script));
    return code === 0 ? stdout : fail([`exit code ${code}`, stdout, stderr]);
  }

  /** Runs the samples of a docs page or section on `machine` (default: the operator's machine). */
  async function read(section: string, machine?: DebianMachine): Promise<void> {
    const [page, heading] = section.split('#');
    const flaws = await runSamples(samples.under(`docs/${page}`, heading), (script) =>
      run(machine ? [...machine.prefix, 'bash', '-c', script] : onWorkstation(script)),
    );
    if (flaws.length > 0) await fail(flaws);
  }

  async function fail(lines: readonly string[]): Promise<never> {
    const logs = await Promise.all(machines.map((one) => one.run('journalctl -u mokv -n 15')));
    throw new Error([...lines, ...logs.map((log) => log.stdout)].join('\n'));
  }

  async function lostKeys(): Promise<string[]> {
    const kept = new Set((await operate('mokv list load/ --keys-only')).split('\n'));
    return acknowledged.filter((key) => !kept.has(key));
  }

  /** Stops the nodes and deletes their data. */
  async function loseDisks(lost: readonly DebianMachine[]): Promise<void> {
    const script = 'systemctl stop mokv; find /var/lib/mokv -mindepth 1 -delete';
    await Promise.all(lost.map((machine) => machine.run(script)));
  }

  async function moreWrites(): Promise<void> {
    const target = acknowledged.length + 100;
    await until('more writes', () => acknowledged.length >= target || undefined, 90_000);
  }

  function onAll(script: string): Promise<string[]> {
    return Promise.all(machines.map(async (machine) => (await machine.run(script)).stdout.trim()));
  }

  const mainPids = (): Promise<string[]> => onAll('systemctl show -P MainPID mokv');

  /** Each machine has its own PID namespace, so PIDs are only compared per machine. */
  async function notRestarted(pidsBefore: readonly string[]): Promise<string[]> {
    const pids = await mainPids();
    return names.filter((_, index) => ['0', pidsBefore[index]].includes(pids[index]));
  }

  it('form a cluster from invitations, and rotate its CA inside the sandbox', async () => {
    const [create = '', invite = '', redeem = '', use = ''] = samples.take(
      'docs/running/systemd.md',
      'Set up a cluster',
    );
    const on = (name: string, script: string) =>
      operate(`ssh ${name} ${shellWord(`set -e; ${script}`)}`);
    onTestFinished(async () => {
      await onAll('dpkg --purge mokv; rm -rf /etc/mokv /var/lib/mokv /var/backups/mokv');
    }, 60_000);
    await Promise.all(
      names.map((name) => operate(`scp mokv_*.deb ${name}:; ssh ${name} dpkg -i mokv_*.deb`)),
    );
    for (const [mistake, message] of [
      ['sudo mokv invite', "run 'sudo mokv init'"],
      ['systemctl start mokv; journalctl --sync; journalctl -u mokv', "run 'sudo mokv init'"],
      ['sudo -u nobody mokv init', 'requires root'],
      ['sudo mokv init --bind-addr 0.0.0.0:9401', 'would override --bind-addr'],
    ]) {
      expect((await first().run(`set +e; exec 2>&1; ${mistake}`)).stdout).toContain(message);
    }
    await on('n1', create);
    for (const name of ['n2', 'n3']) {
      const line = await on('n1', invite);
      expect(line.replace(/mokv-join-\S+/, 'TOKEN').trim()).toBe(redeem.trim());
      await on(name, line);
    }
    await on('n3', use);
    await read('running/ca-rotation.md#In a managed cluster', first());
    await onAll('systemctl restart mokv');
    await on('n1', 'MOKV_ACCESS=$(cat alice-new.mokv) mokv wait --nodes 3');
    expect(await onAll('find /etc/mokv/certs /var/lib/mokv ! -user mokv')).toEqual(['', '', '']);
  });

  it('form a cluster from one configuration', async () => {
    await read('running/own-ca.md');
    expect(await onAll('command -v node nodejs || systemctl is-active mokv')).toEqual(
      names.map(() => 'active'),
    );
    const [command = '', ...args] = onWorkstation(
      `exec ${process.execPath} --no-warnings ${import.meta.dirname}/debian-writer.ts`,
    );
    writer = spawn(command, args);
    writer.stderr.pipe(process.stderr);
    createInterface(writer.stdout).on('line', (line) =>
      (line.startsWith('!') ? failures : acknowledged).push(line),
    );
    await moreWrites();
  });

  it('run the node in a sandbox and install its man pages', async () => {
    await read('running/systemd.md#Check a node', first());
    await read('running/systemd.md#Change the configuration', first());
    const { stdout } = await first().run(`
      systemd-analyze verify mokv.service 2>&1
      systemd-analyze security mokv.service --offline=true | tail -1
      pid=$(systemctl show -P MainPID mokv)
      grep -E '^(Name|CapEff|NoNewPrivs|Seccomp):' /proc/$pid/status
      stat -c %U /proc/$pid
      findmnt --task $pid --noheadings --output VFS-OPTIONS / | cut -d, -f1
      systemctl show -P StatusText mokv
      man mokv-get | grep -c 'mokv get'`);
    expect(stdout.trim().split('\n')).toEqual([
      expect.stringMatching(/Overall exposure level for mokv.service: 1\.\d OK/),
      'Name:\tmokv',
      'CapEff:\t0000000000000000',
      'NoNewPrivs:\t1',
      'Seccomp:\t2',
      'mokv',
      'ro',
      expect.stringMatching(/^ready/i),
      expect.stringMatching(/^[1-9]/),
    ]);
  });

  it('are neither reloaded nor restarted by an upgrade with a bad configuration', async () => {
    const before = await mainPids();
    const bad = await first().run(
      'echo "log-level: loud" >> /etc/mokv/mokv.yaml; systemctl reload mokv',
    );
    const upgrade = await first().run('/var/lib/dpkg/info/mokv.postinst configure 0');
    const good = await first().run(
      'sed -i s/loud/info/ /etc/mokv/mokv.yaml; systemctl reload mokv',
    );
    expect([bad.code, upgrade.code, good.code]).toEqual([1, 1, 0]);
    const log = await until('the reload', async () => {
      const { stdout } = await first().run('journalctl -u mokv');
      // Wait for the second reload; the samples in systemd.md triggered the first.
      return stdout.split('"msg":"reloaded"').length > 2 ? stdout : undefined;
    });
    expect(log).toContain('/etc/mokv/mokv.yaml:7: log-level');
    expect(await mainPids()).toEqual(before);
  });

  it('recover with new addresses after all machines crash', async () => {
    expect(failures).toEqual([]);
    for (const machine of machines) machine.kill();
    for (const [index, { network }] of machines.entries())
      await network.setAddress(`10.78.0.2${index}`);
    publishNames();
    await Promise.all(machines.map((machine) => machine.boot()));
    await operate('mokv wait --nodes 3');
    await moreWrites();
    expect((await operate('mokv servers')).match(/10\.78\.0\.\d+/g)?.sort()).toEqual(
      machines.map(({ network }) => network.address),
    );
    failures.length = 0;
  });

  it('add and remove a fourth node without a failed write', async () => {
    cpSync(at('home/mokv_previous.deb'), join(spare.root, 'root/mokv_previous.deb'));
    await read('install.md#Debian package', spare);
    await read('running/members.md');
    expect(await operate('mokv member list -o name | sort')).toBe('n1\nn2\nn3\n');
    expect(failures).toEqual([]);
  });

  it('replace a lost disk without a failed write', async () => {
    await read('running/recovery.md#One node lost its disk');
    expect(await operate('mokv -e n2:8400 get greeting --consistency stale')).toBe('hello');
    await moreWrites();
    expect(failures).toEqual([]);
  });

  it('get new certificates and a new CA without a restart or a failed write', async () => {
    const before = await mainPids();
    const peers = await onAll('cat /etc/mokv/certs/peer.pem');
    await read('running/own-ca.md#Renew the certificates');
    const renewed = await onAll('cat /etc/mokv/certs/peer.pem');
    expect(renewed.filter((peer) => peers.includes(peer))).toEqual([]);
    const [oldCa] = await onAll('cat /etc/mokv/certs/ca.pem');
    await read('running/ca-rotation.md#With your own CA');
    const newCa = readFileSync(at('home/.mokv/ca.pem'), 'utf8').trim();
    expect(newCa).not.toContain(oldCa);
    expect(await onAll('cat /etc/mokv/certs/ca.pem')).toEqual(names.map(() => newCa));
    await moreWrites();
    expect({ failures, pids: await mainPids() }).toEqual({ failures: [], pids: before });
  });

  it('are upgraded without a failed write', async () => {
    const before = await mainPids();
    rmSync(at('home/mokv_previous.deb'));
    cpSync(release.deb, at(`home/${basename(release.deb)}`));
    await read('running/upgrades.md#Hold the version');
    await read('running/upgrades.md#Upgrade');
    await moreWrites();
    expect(await onAll('ls /var/lib/mokv/hold-version')).toEqual(
      names.map(() => '/var/lib/mokv/hold-version'),
    );
    expect(await onAll('dpkg-query --show mokv')).not.toContainEqual(expect.stringContaining('~'));
    expect((await onAll('ls /etc/mokv/certs')).join()).not.toMatch(/managed|ca-key/);
    expect(await notRestarted(before)).toEqual([]);
    expect(failures).toEqual([]);
  });

  it('are restarted and drained without a failed write', async () => {
    const before = await mainPids();
    await read('running/upgrades.md#Finish the upgrade');
    await read('running/upgrades.md#Restart every node');
    expect((await onAll('ls /var/lib/mokv')).join()).not.toContain('hold-version');
    expect(await notRestarted(before)).toEqual([]);
    await read('running/upgrades.md#Take a node out of service');
    await moreWrites();
    expect(failures).toEqual([]);
  });

  it('restart a hung node', async () => {
    await first().run(`
      mkdir -p /etc/systemd/system/mokv.service.d
      printf '[Service]\\nWatchdogSec=6s\\n' > /etc/systemd/system/mokv.service.d/short.conf
      systemctl daemon-reload; systemctl restart mokv`);
    const property = async (name: string): Promise<string> =>
      (await first().run(`systemctl show -P ${name} mokv`)).stdout.trim();
    const started = await property('WatchdogTimestampMonotonic');
    await until(
      'a sign of life',
      async () => (await property('WatchdogTimestampMonotonic')) !== started || undefined,
    );
    await first().run('systemctl kill --kill-whom=main --signal=STOP mokv');
    await until('the restart', async () => (await property('NRestarts')) === '1' || undefined);
    await operate('mokv wait --nodes 3');
    expect((await first().run('journalctl -u mokv')).stdout).toContain('Watchdog timeout');
  });

  it('have every acknowledged write, and a backup', async () => {
    const ended = once(writer as ChildProcessWithoutNullStreams, 'close');
    writer?.stdin.end();
    await ended;
    expect(await lostKeys()).toEqual([]);
    await operate('mokv hash --all');
    expect((await onAll('ls /var/backups/mokv')).join('')).not.toBe('');
  });

  it('recover from a single disk, and then from a backup', async () => {
    await operate('mokv snapshot save backup.snap');
    await loseDisks(machines.slice(1));
    await read('running/recovery.md#A majority is lost');
    expect(await lostKeys()).toEqual([]);
    await loseDisks(machines);
    await read('running/recovery.md#All nodes are lost');
    expect(await lostKeys()).toEqual([]);
  });

  it('keep their data when the package is purged, and serve it from the archive', async () => {
    const purged = await first().run(
      'apt-get purge -y mokv; ! systemctl is-active mokv; ! command -v mokv',
    );
    expect(purged).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('not removing /var/lib/mokv'),
    });
    cpSync(release.archive, join(first().root, 'root', basename(release.archive)));
    await read('install.md#Archive', first());
    const installed = await first().run('cp mokv.yaml /etc/mokv; systemctl enable --now mokv');
    expect(installed.code).toBe(0);
    expect(
      await operate('mokv wait --nodes 3 -q; mokv -e n1:8400 get greeting --consistency stale'),
    ).toBe('hello');
  });

  it('run every sample marked for Debian', () => {
    expect(samples.left).toEqual([]);
  });
});

/**
 * Repackages the current build with a lower version, because no release has a Debian package yet.
 * test/compat/upgrade.test.ts covers upgrades from real releases.
 */
function writePreviousPackage(deb: string, path: string): void {
  const script = `
    dpkg-deb --raw-extract "$0" "$1.d"
    sed -i 's/^Version: .*/&~previous/' "$1.d/DEBIAN/control"
    dpkg-deb -Znone --build "$1.d" "$1"
    rm -r "$1.d"`;
  execFileSync('sh', ['-ec', script, deb, path]);
}
