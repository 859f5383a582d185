import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { GuideMachine } from '../../support/manual/machine.ts';
import { until } from '../../support/poll.ts';
import { canRun } from '../../support/prerequisites.ts';
import { NetworkLab } from '../../support/processes/network-lab.ts';

const limits = { settleMs: 90_000 } as const;

const what = 'the tests of detected addresses';
const hasLab = canRun('curl', what, ['curl', '--version']) && (await NetworkLab.isAvailable(what));

/** The tests run in order and depend on each other. */
describe.runIf(hasLab)('nodes that listen on all interfaces', { timeout: 180_000 }, () => {
  const env = { PATH: [resolve('bin'), dirname(process.execPath), process.env.PATH].join(':') };
  const machines: GuideMachine[] = [];
  let lab: NetworkLab;
  let root: string;
  let n1: GuideMachine;
  let n2: GuideMachine;

  beforeAll(async () => {
    lab = await NetworkLab.create();
    root = await mkdtemp(join(tmpdir(), 'mokv-address-'));
    n1 = await addVirtualMachine('n1', '10.9.0.1');
    n2 = await addVirtualMachine('n2', '10.9.0.2');
  });

  afterAll(async () => {
    for (const machine of machines) await machine.stop('SIGKILL');
    await lab?.close();
    await rm(root, { recursive: true, force: true });
  });

  it('join through the invitation address, which the first node then advertises', async () => {
    await n1.serve('mokv serve --bind-addr 0.0.0.0:8401');
    await untilAt({ n1: '10.0.2.15' });
    await n2.serve(`mokv serve --join ${await n1.run('mokv invite -q --address 10.9.0.1:8400')}`);
    await untilAt({ n1: '10.9.0.1', n2: '10.9.0.2' });
    expect(await n2.run('mokv set -q a 1 && mokv get a')).toBe('1');
  });

  it('return to their address without a restart when the network comes up late', async () => {
    await n2.stop('SIGTERM');
    await n2.network.ip('addr flush dev eth0');
    n2.log = '';
    const ready = n2.serve('mokv serve');
    await until('the guessed address', () => n2.log.includes('10.0.2.15:8401') || undefined);
    await n2.network.ip('addr add 10.9.0.2/24 dev eth0');
    await ready;
    await untilAt({ n1: '10.9.0.1', n2: '10.9.0.2' });
    expect(await n2.run('mokv get a')).toBe('1');
  });

  it('keep an address that has worked, whatever the routes to the remembered members', async () => {
    await n2.stop('SIGTERM');
    await n2.run(`sed -i 's/^members: \\[/&"192.0.2.1:8401",/' .mokv/managed.yaml`);
    n2.log = '';
    await n2.serve('mokv serve');
    expect(n2.log).toContain('"gossip":"10.9.0.2:8401"');
  });

  it("follow a change of the leader's address while it runs", async () => {
    await n1.network.ip('addr flush dev eth0');
    await n1.network.ip('addr add 10.9.0.11/24 dev eth0');
    await untilAt({ n1: '10.9.0.11', n2: '10.9.0.2' });
    expect(await n2.run('export MOKV_TIMEOUT=60s; mokv set -q b 2 && mokv get b')).toBe('2');
    const isCovered = async () =>
      (await n1.run('mokv cert inspect .mokv/server.pem')).includes('10.9.0.11') || undefined;
    await until('the certificate to cover the new address', isCovered);
    const isSaved = async () =>
      (await readFile(join(n2.home, '.mokv/managed.yaml'), 'utf8')).includes(
        'members: ["10.9.0.11:8401"]',
      ) || undefined;
    await until('n2 to remember only the new address', isSaved, limits.settleMs);
  });

  it('recommend [::] on a machine that has only IPv6', async () => {
    const machine = await addMachine('v6', '10.9.0.6');
    await machine.network.ip('addr flush dev eth0');
    await machine.network.ip('addr add fd00::6/64 dev eth0 nodad');
    await machine.serve('mokv serve --bind-addr 0.0.0.0:8401');
    expect((await machine.bash('mokv invite')).stderr).toContain('--bind-addr "[::]:8401"');
    await machine.serve('mokv serve --bind-addr "[::]:8401"');
    expect(await machine.run('mokv invite -o json')).toContain('[fd00::6]:8400');
  });

  async function addMachine(name: string, address: string): Promise<GuideMachine> {
    await mkdir(join(root, name));
    const machine = new GuideMachine(name, join(root, name), await lab.machine(address), env);
    machines.push(machine);
    return machine;
  }

  /** Like a VM whose default route leads to a NAT of its own, with the same address on every machine. */
  async function addVirtualMachine(name: string, address: string): Promise<GuideMachine> {
    const machine = await addMachine(name, address);
    await machine.run(`set -e
      ip link add nat0 type veth peer name nat1; ip link set nat0 up; ip link set nat1 up
      ip addr add 10.0.2.15/24 dev nat0; ip route replace default via 10.0.2.2`);
    return machine;
  }

  /** Waits until each of these nodes lists them all at these hosts, in Raft and in gossip. */
  async function untilAt(hosts: Readonly<Record<string, string>>): Promise<void> {
    for (const machine of machines.filter(({ name }) => name in hosts)) {
      const isListed = async () => {
        const { stdout } = await machine.bash('mokv raft config; mokv gossip members');
        const lines = Object.entries(hosts).flatMap(([name, host]) => [
          `voter\t${host}:8400`,
          `${name}\talive\t${host}:8401`,
        ]);
        return lines.every((line) => stdout.includes(line)) || undefined;
      };
      await until(`${machine.name} to list ${JSON.stringify(hosts)}`, isListed, limits.settleMs);
    }
  }
});
