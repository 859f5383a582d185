// Starts this build on the disks of clusters that were stopped on an earlier release. See released/README.md.
import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { exitCodeOf } from '../../src/cli/framework/exit-codes.ts';
import { clusterVersions } from '../../src/shared/cluster/cluster-identity.ts';
import { GuideMachine } from '../support/manual/machine.ts';
import { NetworkLab } from '../support/processes/network-lab.ts';
import { releasedSamples } from '../support/processes/released-build.ts';
import { canShiftClock, shiftClock } from '../support/processes/shifted-clock.ts';

const what = 'the tests of stopped clusters';

describe.runIf(canShiftClock(what) && (await NetworkLab.isAvailable(what)))(
  'after a full stop',
  { timeout: 240_000 },
  () => {
    it('three killed nodes of 0.1.0 keep their data, and reach the current version', async () => {
      const cluster = await unpack('killed-0.1.0');
      await cluster.start();
      await cluster.untilVersion(clusterVersions.current);
      await expectStoredData(cluster);
      await expectWritesSurvive(cluster);
    });

    it('a cluster that 0.6.0 held at version 12 stays there until the hold ends', async () => {
      const cluster = await unpack('held-0.6.0');
      await cluster.start({ MOKV_HOLD_VERSION: 'true' });
      await expectStoredData(cluster);
      await expect.poll(cluster.status).toMatchObject({
        cluster: { id: cluster.id, version: 12 },
        hold: { members: ['n1', 'n2', 'n3'] },
      });
      await cluster.start();
      await cluster.untilVersion(clusterVersions.current);
      await expectStoredData(cluster);
      await expectStoredAccess(cluster);
      await expectWritesSurvive(cluster);
    });

    it('a managed cluster of 0.4.0 keeps its contexts, access files and invitation', async () => {
      const cluster = await unpack('managed-0.4.0');
      await cluster.start();
      await cluster.untilVersion(clusterVersions.current);
      await expectStoredData(cluster);
      await expectStoredAccess(cluster);
      await cluster.newcomer.serve('mokv serve --join "$(cat ../laptop/invitation)"');
      expect(await cluster.newcomer.run('mokv get config')).toBe('third');
      await cluster.n1.run('mokv wait --nodes 4 && mokv set joined yes');
    });
  },
);

/** Gives each home directory of a sample its machine, an hour after the cluster was stopped. */
async function unpack(name: string) {
  const root = await mkdtemp(join(tmpdir(), 'mokv-stopped-'));
  const archive = join(releasedSamples, 'clusters', `${name}.tar.gz`);
  execFileSync('tar', ['-xzf', archive, '-C', root]);
  const read = (file: string) => readFile(join(root, file), 'utf8');
  const stoppedAtMs = Date.parse((await read('stopped-at')).trim());
  const clock = await shiftClock(Math.round((stoppedAtMs - Date.now()) / 1000) + 3600);
  const env = {
    ...clock.env,
    PATH: [resolve('bin'), dirname(process.execPath), process.env.PATH].join(':'),
    // The files hold absolute paths, and this one is the same wherever the sample is unpacked.
    HOME: '/proc/self/cwd',
    MOKV_TIMEOUT: '60s',
  };
  const lab = await NetworkLab.create();
  const machines: GuideMachine[] = [];
  onTestFinished(async () => {
    await Promise.all(machines.map((machine) => machine.stop('SIGKILL')));
    clock[Symbol.dispose]();
    await lab.close();
    await rm(root, { recursive: true });
  });
  const addMachine = async (host: string) => {
    await mkdir(join(root, host), { recursive: true });
    const network = await lab.machine(`10.9.0.${machines.length + 1}`);
    const machine = new GuideMachine(host, join(root, host), network, env);
    machines.push(machine);
    return machine;
  };
  const n1 = await addMachine('n1');
  const nodes = [n1, await addMachine('n2'), await addMachine('n3')];
  const status = async () => JSON.parse(await n1.run('mokv status -j -e 10.9.0.1:8400'));
  return {
    n1,
    nodes,
    laptop: await addMachine('laptop'),
    newcomer: await addMachine('n4'),
    id: JSON.parse(await read('status.json')).cluster?.id,
    exported: await read('export.ndjson'),
    status,
    /** Kills every node, and starts each with the command that started it on the release. */
    async start(variables: Record<string, string> = {}) {
      await Promise.all(nodes.map((node) => node.stop('SIGKILL')));
      const prefix = ['env', ...Object.entries(variables).map((pair) => pair.join('='))].join(' ');
      await Promise.all(
        nodes.map(async (node) => node.serve(`${prefix} ${await read(`${node.name}/command`)}`)),
      );
    },
    untilVersion: (version: number) =>
      expect.poll(status, { timeout: 60_000 }).toMatchObject({ cluster: { version } }),
  };
}

type Cluster = Awaited<ReturnType<typeof unpack>>;

/** Runs a command against one node, which may not listen on the loopback address. */
function runOn(node: GuideMachine, line: string): Promise<string> {
  return node.run(`mokv ${line} -e ${node.network.address}:8400`);
}

async function expectStoredData({ n1, nodes, exported }: Cluster): Promise<void> {
  const withoutRemainingTtl = (lines: string) => lines.trim().replaceAll(/,"ttl_ms":\d+/g, '');
  await runOn(n1, 'wait --nodes 3');
  for (const node of nodes) {
    expect(withoutRemainingTtl(await runOn(node, 'export'))).toBe(withoutRemainingTtl(exported));
  }
  const [, revision] = /"key":"once".*?"rev":(\d+)/.exec(exported) ?? [];
  expect(await runOn(n1, 'set once done --request-id job-42')).toBe(`OK rev ${revision}`);
  expect(JSON.parse(await runOn(n1, 'hash --all --contents -j'))).toMatchObject({
    equal: true,
    nodes: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }],
  });
}

async function expectStoredAccess({ laptop, status, id }: Cluster): Promise<void> {
  expect((await status()).cluster.id).toBe(id);
  const withFile = (user: string) => `MOKV_ACCESS=$(cat ${user}.mokv) mokv`;
  for (const client of ['mokv', 'mokv -c ci', 'mokv -c root', withFile('web')]) {
    expect(await laptop.run(`${client} get app/color`)).toBe('blue');
  }
  expect(await laptop.bash('mokv -c ci get config')).toMatchObject({
    code: exitCodeOf('PERMISSION_DENIED', 'client'),
  });
  expect(await laptop.bash(`${withFile('lost')} get app/color`)).toMatchObject({
    code: exitCodeOf('UNAUTHENTICATED', 'client'),
    stderr: expect.stringContaining('revoked'),
  });
  expect(await laptop.run('mokv history config')).toMatch(/first.*second.*third/s);
}

async function expectWritesSurvive({ n1, nodes, start }: Cluster): Promise<void> {
  await runOn(n1, 'set upgraded yes');
  await start();
  for (const node of nodes) expect(await runOn(node, 'get upgraded')).toBe('yes');
}
