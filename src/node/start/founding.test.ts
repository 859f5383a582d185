import { existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import { managedHomeForEachTest } from '../../../test/support/managed-home.ts';
import { until } from '../../../test/support/poll.ts';
import type { ConfigInput } from '../config/config-source.ts';
import { keepFoundingRecord, readFoundingRecord } from '../membership/founding-record.ts';
import { SeenCluster } from '../membership/seen-cluster.ts';
import { writeDataFile } from '../storage/directory.ts';
import { openStorage } from '../storage/open-storage.ts';
import { checkStart, prepareStart } from './prepare-start.ts';

type Flags = ConfigInput['flags'];

const home = managedHomeForEachTest();

async function createData(): Promise<void> {
  const { storage } = await openStorage({ dir: home.path('data'), nodeId: 'n1', onFailure() {} });
  await storage.close();
}

describe('a node that has lost its data directory', () => {
  const refusal = { code: 'CONFIG', hint: expect.stringMatching(/data restore.*--bootstrap/) };

  /** Runs the record keeper of a node whose cluster has these voters. */
  async function runWith(voters: readonly string[], flags: Flags = {}): Promise<void> {
    const { config } = await home.load(flags);
    const servers = voters.map((id) => ({ id, address: id, suffrage: 'voter' as const }));
    const readiness = { onChange: () => () => undefined };
    await keepFoundingRecord(config, () => ({ configuration: { servers } }), readiness)();
  }

  it.each<Flags>([{}, { founders: 'n1' }, { founders: 'n1', 'start-join-addrs': 'n1:8401' }])(
    'starts with %j only if --bootstrap is given',
    async (flags) => {
      await home.start();
      await runWith(['n1'], flags);
      await expect(home.start(flags)).rejects.toMatchObject(refusal);
      await expect(checkStart(await home.load(flags), home.log)).rejects.toMatchObject(refusal);
      expect(existsSync(home.path('data'))).toBe(false);
      await home.start({ ...flags, bootstrap: true });
      await createData();
      await home.start(flags);
    },
  );

  it('is stopped although its config file says bootstrap', async () => {
    await home.start();
    await runWith(['n1']);
    await writeDataFile(home.path('mokv.yaml'), 'bootstrap: true\n');
    const flags = { 'config-file': home.path('mokv.yaml') };
    await expect(home.start(flags)).rejects.toMatchObject(refusal);
    await prepareStart(await home.load(flags, { MOKV_BOOTSTRAP: 'true' }), home.log);
  });

  it.each(['n1 n2', 'n2'])(
    'may start if %s can refill it, but keeps its record',
    async (voters) => {
      await home.start();
      await runWith(['n1']);
      await runWith(voters.split(' '));
      await home.start();
      expect(await readFoundingRecord((await home.load()).config)).toBe('with other voters');
    },
  );

  it('is stopped although it has run on another directory since', async () => {
    await home.start();
    await runWith(['n1']);
    await runWith(['n1'], { 'data-dir': home.path('scratch') });
    await expect(home.start()).rejects.toMatchObject(refusal);
  });

  it('is not confused with a first start, another node or a joining node', async () => {
    await home.start();
    await runWith([]);
    await home.start();
    await runWith(['n1']);
    const others: Flags[] = [
      { 'data-dir': home.path('other') },
      { 'node-name': 'n2' },
      { insecure: true },
      { 'start-join-addrs': 'n2:8401' },
      { founders: 'n1,n2,n3' },
      { 'set-aside': '0123456789abcdef' },
    ];
    for (const flags of others)
      expect(await readFoundingRecord((await home.load(flags)).config)).toBeUndefined();
  });

  it('runs without a record if cert-dir cannot be written', async () => {
    await runWith(['n1']);
    expect(existsSync(home.path(''))).toBe(false);
  });
});

describe.each(['MOKV_JOIN', 'MOKV_FOUNDERS', 'MOKV_START_JOIN_ADDRS'])('an empty %s', (name) => {
  const start = async (flags?: Flags) =>
    prepareStart(await home.load(flags, { [name]: '' }), home.log);

  it('stops an empty node before it creates anything', async () => {
    await expect(start()).rejects.toMatchObject({
      code: 'CONFIG',
      message: expect.stringContaining(`${name} is empty`),
      hint: expect.stringContaining('--bootstrap'),
    });
    expect(existsSync(home.path(''))).toBe(false);
  });

  it('is ignored with --bootstrap, or once the node has data', async () => {
    await start({ bootstrap: true });
    await createData();
    await start();
    expect(home.warnings.join()).not.toContain(name);
  });
});

it('does not bootstrap in the default directory while MOKV_DATA_DIR is empty', async () => {
  const loaded = await home.load({ bootstrap: true }, { MOKV_DATA_DIR: '' });
  await expect(prepareStart(loaded, home.log)).rejects.toThrow('[empty-setting]');
});

it('remembers a cluster that it has seen until the file in its hint is deleted', async () => {
  await createData();
  const [dataDir, path] = [home.path('data'), home.path('data/seen-cluster')];
  const seen = await SeenCluster.open(dataDir);
  seen.endFounding('abc', new CapturedLog());
  await until('the file', () => readFile(path).catch(() => undefined));
  expect((await SeenCluster.open(dataDir)).id).toBe('abc');
  expect(seen.problem?.hint).toContain(`delete ${path}`);
  await rm(path);
  expect((await SeenCluster.open(dataDir)).id).toBeUndefined();
});
