import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { until } from '../../support/poll.ts';
import { type CommandResult, currentProgram, mokv } from '../../support/processes/mokv-process.ts';
import { type LabMachine, NetworkLab } from '../../support/processes/network-lab.ts';
import { ProgramProcess } from '../../support/processes/program-process.ts';

const names = ['n1', 'n2', 'n3'] as const;
const first = ['10.77.0.11', '10.77.0.12', '10.77.0.13'] as const;
const second = ['10.77.0.21', '10.77.0.22', '10.77.0.23'] as const;

const hasLab = await NetworkLab.isAvailable('the tests of changing addresses');

/** The tests run in order and depend on each other. */
describe.runIf(hasLab)('three nodes whose IP addresses change', () => {
  let home: string;
  let lab: NetworkLab;
  let nodes: readonly Node[];

  class Node extends ProgramProcess {
    readonly name: string;
    readonly machine: LabMachine;

    constructor(name: string, machine: LabMachine) {
      super({ command: machine.prefix[0] as string, args: machine.prefix.slice(1) });
      this.name = name;
      this.machine = machine;
    }

    start(seeds: readonly string[]): void {
      const pair = (end: string) => join(home, '.mokv', `${this.name}-peer${end}.pem`);
      this.spawn([
        ...['/usr/bin/env', `HOME=${home}`, process.execPath, currentProgram, 'serve'],
        ...['--node-name', this.name, '--data-dir', join(home, this.name)],
        ...['--bind-addr', '0.0.0.0:8401', '--founders', names.join(',')],
        ...['--start-join-addrs', seeds.map((host) => `${host}:8401`).join(',')],
        ...['--peer-tls-cert-file', pair(''), '--peer-tls-key-file', pair('-key')],
      ]);
    }

    run(...args: readonly string[]): Promise<CommandResult> {
      const env = { HOME: home, MOKV_ENDPOINTS: `${this.machine.address}:8400` };
      return mokv(args, { env, prefix: this.machine.prefix });
    }
  }

  beforeAll(async () => {
    home = await mkdtemp(join(tmpdir(), 'mokv-moving-'));
    // The certificates don't list any of the IP addresses.
    const env = { HOME: home };
    await mokv(['cert', 'init'], { env });
    for (const name of names) await mokv(['cert', 'peer', name], { env });
    lab = await NetworkLab.create();
    const made: Node[] = [];
    for (const [at, name] of names.entries()) {
      made.push(new Node(name, await lab.machine(first[at] as string)));
    }
    nodes = made;
    for (const node of nodes) node.start(first);
    await untilWritten('a', '1');
    await untilAt(first);
  });

  afterAll(async () => {
    for (const node of nodes ?? []) await node.kill();
    await lab?.close();
    await rm(home, { recursive: true });
  });

  it('elect a leader after all of them restart with new addresses', async () => {
    for (const node of nodes) await node.kill();
    for (const [at, node] of nodes.entries()) await node.machine.setAddress(second[at] as string);
    // Seed the nodes with only one of the new addresses.
    for (const node of nodes) node.start([second[2]]);
    await untilWritten('b', '2');
    expect((await nodes[0]?.run('get', 'a'))?.stdout).toBe('1');
    await untilAt(second);
  });

  it('recover a node that restarts immediately with a new address', async () => {
    const [, , moved] = nodes as [Node, Node, Node];
    await moved.kill();
    await moved.machine.setAddress(first[2]);
    moved.start([second[0]]);
    await untilAt([second[0], second[1], first[2]]);
    await untilWritten('c', '3');
  });

  it('find each other after two swap addresses', async () => {
    const [one, two] = nodes as [Node, Node, Node];
    for (const node of nodes) await node.kill();
    await one.machine.setAddress('10.77.0.99');
    await two.machine.setAddress(second[0]);
    await one.machine.setAddress(second[1]);
    for (const node of nodes) node.start([]);
    await untilWritten('d', '4');
    await untilAt([second[1], second[0], first[2]]);
  });

  async function untilWritten(key: string, value: string): Promise<void> {
    await until(`${key} to be written`, async () => {
      const { code } = (await nodes[0]?.run('--timeout', '2s', 'set', key, value)) ?? {};
      return code === 0 || undefined;
    });
  }

  /** Waits until every node lists all members as voters at these addresses. */
  async function untilAt(addresses: readonly string[]): Promise<void> {
    const wanted = names.map((name, at) => `${name} ${addresses[at]}:8400 true`);
    for (const node of nodes) {
      const members = await until(`${node.name} to know ${wanted}`, async () => {
        const { stdout } = await node.run('raft', 'config', '-o', 'json');
        if (stdout === '') return undefined;
        const { servers } = JSON.parse(stdout) as {
          servers: { id: string; addr: string; voter: boolean }[];
        };
        const found = servers.map(({ id, addr, voter }) => `${id} ${addr} ${voter}`).sort();
        return found.join() === wanted.join() ? found : undefined;
      });
      expect(members).toEqual(wanted);
    }
  }
});
