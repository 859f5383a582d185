import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import {
  advertisedAt,
  faultReport,
  poolReport,
  seenMember,
  selfReport,
} from '../../../../test/support/seed-reports.ts';
import type { SeedReport } from '../../gossip/probe-seed.ts';
import { SecondClusterGuard } from './second-cluster.ts';

const single = poolReport(seenMember(1, { cluster: 'other' }));
const pair = poolReport(seenMember(1, { cluster: 'other' }), seenMember(3, { cluster: 'other' }));
const refusal = { code: 'CONFIG', hint: expect.stringContaining('--set-aside own') };

let dataDir: string;
let reports: SeedReport[];
let alarms: number;

beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'mokv-second-'));
  reports = [faultReport('refused')];
});

afterEach(() => rm(dataDir, { recursive: true }));

let remedy: string | undefined;

async function start({
  port = 8401,
  servers = ['n2'],
  isRecovered = false,
  isStrict = true,
} = {}): Promise<SecondClusterGuard> {
  const guard = new SecondClusterGuard({
    config: {
      nodeName: 'n2',
      dataDir,
      advertised: advertisedAt('192.0.2.2'),
      startJoinAddresses: port ? [{ host: 'n1', port }] : [],
      bootstrap: false,
      isStrict,
      founders: [],
    },
    isRecovered,
    alarms: {
      set: (_, raised) => {
        alarms = raised.length;
        remedy = raised[0]?.remedy;
      },
    },
    log: new CapturedLog(),
    raft: () => ({
      cluster: { id: 'own', version: 2 },
      configuration: { servers: servers.map((id) => ({ id, address: id, suffrage: 'voter' })) },
    }),
    members: () => [],
    probeSeeds: async () => reports,
  });
  await guard.checkStart();
  return guard;
}

async function alarmsOf(guard: SecondClusterGuard): Promise<number> {
  await guard.checkRunning();
  return alarms;
}

it.each([
  ['another cluster', [single, selfReport]],
  ['a cluster that has no ID yet', [poolReport(seenMember(1))]],
  ['a larger cluster, even if it is listed first', [selfReport, pair]],
  ['another gossip key', [faultReport('otherKey')]],
  ['an RPC port', [faultReport('rpcPort')]],
])('in strict mode, refuses every start while new seeds lead to %s', async (_, found) => {
  reports = found;
  await expect(start()).rejects.toMatchObject(refusal);
  await expect(start()).rejects.toMatchObject(refusal);
});

it('only raises an alarm unless it is strict, and does not accept the seeds', async () => {
  reports = [pair];
  expect(await alarmsOf(await start({ isStrict: false }))).toBe(1);
  await expect(start()).rejects.toMatchObject(refusal);
});

it('accepts seeds that are itself, down, empty or former members', async () => {
  reports.push(
    selfReport,
    poolReport(seenMember(1, { join: 't' }), seenMember(3, { cluster: 'own' })),
  );
  expect(await alarmsOf(await start())).toBe(0);
});

it('only raises an alarm for a stray node, also after a restart', async () => {
  const guard = await start();
  reports = [single];
  expect(await alarmsOf(guard)).toBe(1);
  reports = [pair];
  expect(await alarmsOf(await start())).toBe(1);
});

it('lets the first node of a shared list win against a single node', async () => {
  reports = [selfReport, single];
  expect(await alarmsOf(await start())).toBe(1);
});

it('stops for good when a larger cluster comes up later', async () => {
  const guard = await start();
  reports = [pair];
  await expect(guard.checkRunning()).rejects.toMatchObject(refusal);
  await expect(start()).rejects.toMatchObject(refusal);
});

it('checks again after a typo in the seeds is corrected', async () => {
  await start({ port: 8041 });
  reports = [single];
  await expect(start()).rejects.toMatchObject(refusal);
});

it('never stops a recovered node or one with peers', async () => {
  reports = [pair];
  expect(await alarmsOf(await start({ isRecovered: true }))).toBe(1);
  expect(await alarmsOf(await start({ port: 1, servers: ['n2', 'n4'] }))).toBe(0);
});

it('tells a recovered node to set aside the other cluster first', async () => {
  reports = [pair];
  await alarmsOf(await start({ isRecovered: true }));
  expect(remedy).toMatch(
    /^if this cluster replaces the other, .* --set-aside (?!own)\w+; otherwise/,
  );
});

it('stops a node that ran alone as soon as its seed answers, even after restarts', async () => {
  await start({ port: 0 });
  await start();
  const guard = await start();
  expect(await alarmsOf(guard)).toBe(1);
  reports = [faultReport('otherKey')];
  await expect(guard.checkRunning()).rejects.toMatchObject(refusal);
  await expect(start()).rejects.toMatchObject(refusal);
});

it('accepts the seeds of a node that ran alone once another has joined it', async () => {
  await start({ port: 0 });
  const servers = ['n2'];
  const guard = await start({ servers });
  servers.push('n4');
  expect(await alarmsOf(guard)).toBe(0);
  reports = [single];
  expect(await alarmsOf(await start())).toBe(1);
});
