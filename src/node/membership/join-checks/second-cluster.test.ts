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
import type { Server } from '../../raft/membership/configuration.ts';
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
  await start({ port: 0 });
});

afterEach(() => rm(dataDir, { recursive: true }));

let remedy: string | undefined;

async function start({
  port = 8401,
  servers = ['n2'],
  isRecovered = false,
  serves = true,
  staging = [] as Server[],
} = {}): Promise<SecondClusterGuard> {
  const guard = new SecondClusterGuard({
    config: {
      nodeName: 'n2',
      dataDir,
      advertised: advertisedAt('192.0.2.2'),
      startJoinAddresses: port ? [{ host: 'n1', port }] : [],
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
      configuration: {
        servers: [
          ...servers.map((id): Server => ({ id, address: id, suffrage: 'voter' })),
          ...staging,
        ],
      },
    }),
    members: () => [],
    probeSeeds: async () => reports,
  });
  await guard.checkStart();
  if (serves) await guard.acceptSettings();
  return guard;
}

async function alarmsOf(guard: SecondClusterGuard): Promise<number> {
  await guard.checkRunning();
  return alarms;
}

it.each([
  ['is listed first', [pair, selfReport]],
  ['is listed after this node', [selfReport, pair]],
  ['is listed after a stray node', [poolReport(seenMember(4, { cluster: 'stray' })), pair]],
])('refuses every start with new seeds if a cluster of several members %s', async (_, found) => {
  reports = found;
  await expect(start()).rejects.toMatchObject(refusal);
  await expect(start()).rejects.toMatchObject(refusal);
});

it.each([
  ['a stray node', [single]],
  ['one stray node at two addresses', [single, single]],
  ['two stray nodes', [single, poolReport(seenMember(4, { cluster: 'stray' }))]],
  ['a cluster that has no ID yet', [poolReport(seenMember(1))]],
  ['another gossip key', [faultReport('otherKey')]],
  ['an RPC port', [faultReport('rpcPort')]],
])('only raises an alarm if new seeds lead to %s', async (_, found) => {
  reports = found;
  expect(await alarmsOf(await start())).toBe(1);
});

it('accepts seeds that are itself, down, empty or former members', async () => {
  reports.push(
    selfReport,
    poolReport(seenMember(1, { join: 't' }), seenMember(3, { cluster: 'own' })),
  );
  expect(await alarmsOf(await start())).toBe(0);
});

it('only raises an alarm once it has served with its seeds, also after a restart', async () => {
  const guard = await start();
  reports = [pair];
  expect(await alarmsOf(guard)).toBe(1);
  expect(await alarmsOf(await start())).toBe(1);
});

it('stays out of the gossip pool of another cluster, also after a restart', async () => {
  reports = [single, poolReport(seenMember(3, { join: 't' })), faultReport('refused')];
  expect((await start()).foreignSeeds).toEqual([single.seed]);
  expect((await start()).foreignSeeds).toEqual([single.seed]);
});

it('still counts as alone with a member that has never caught up', async () => {
  reports = [pair];
  const staging: Server[] = [{ id: 'n3', address: 'n3', suffrage: 'nonvoter', isStaging: true }];
  await expect(start({ staging })).rejects.toMatchObject(refusal);
});

it('checks again after a start that failed before it served', async () => {
  await start({ serves: false });
  reports = [pair];
  await expect(start()).rejects.toMatchObject(refusal);
});

it('checks again after a typo in the seeds is corrected', async () => {
  await start({ port: 8041 });
  reports = [pair];
  await expect(start()).rejects.toMatchObject(refusal);
});

it('does not stop a node whose earlier settings are unknown', async () => {
  await rm(join(dataDir, 'join-settings'));
  reports = [pair];
  expect(await alarmsOf(await start())).toBe(1);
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
