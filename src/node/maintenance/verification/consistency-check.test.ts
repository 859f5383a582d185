import { mkdir, writeFile } from 'node:fs/promises';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import {
  newDataDirectory,
  removeDataDirectories,
} from '../../../../test/support/data-directory.ts';
import { until } from '../../../../test/support/poll.ts';
import { clusterId, leaderStatus } from '../../../../test/support/raft/leader-status.ts';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { encodeBatch } from '../../kv/commands/command-codec.ts';
import { Store } from '../../kv/store.ts';
import { Alarms } from '../../observability/alarms.ts';
import { Journal } from '../../observability/journal.ts';
import { Pacer } from '../../runtime/pacer/pacer.ts';
import { exists } from '../../storage/directory.ts';
import { ConsistencyCheck } from './consistency-check.ts';

const everyMs = 10_000;
const stepMs = 250;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], now: 0 });
  vi.spyOn(performance, 'now').mockImplementation(() => Date.now());
});

afterEach(async () => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  await removeDataDirectories();
});

/** Nodes that share a pool and a clock, and are led by n1. */
async function clusterOf(names: readonly string[]) {
  const members = names.map((name) => ({ name, tags: new Map<string, string>() }));
  const nodes = await Promise.all(
    members.map(async ({ name, tags }) => {
      const log = new CapturedLog();
      const alarms = new Alarms(log, new Journal(Date.now));
      const dataDir = await newDataDirectory();
      await mkdir(dataDir);
      const replica = {
        store: new Store(),
        timeMs: 0,
        clusterId,
        pacer: new Pacer(),
        views: new FakeNode().views,
        hasStore: true,
        setConditions: vi.fn(),
        status: () => ({ ...leaderStatus('n1', names), ...(name !== 'n1' && { peers: [] }) }),
      };
      const options = { self: name, dataDir, everyMs, alarms, log, replica };
      const comparison = new ConsistencyCheck(options);
      comparison.start({ members: () => members, setTag: (tag, value) => tags.set(tag, value) });
      return { ...options, comparison };
    }),
  );
  const entries: Uint8Array[] = [];
  return {
    nodes,
    alarms: () => nodes.map(({ alarms }) => alarms.raised.map(({ message }) => message).join()),
    set: (key: string, value: string, on = nodes) => {
      const command = {
        type: 'set',
        key: byteStringOfText(key),
        value: Buffer.from(value),
      } as const;
      for (const { replica } of on) {
        const { store, timeMs } = replica;
        store.apply({ index: store.appliedIndex + 1, data: encodeBatch(timeMs, [command]) });
      }
    },
    /** With writes, each node lags one entry behind the previous one, so no two are ever at the same index. */
    pass: async (periods: number, { hasWrites }: { hasWrites: boolean }) => {
      for (let step = 0; step < (periods * everyMs) / stepMs; step += 1) {
        entries.push(encodeBatch(performance.now(), []));
        for (const [lag, { replica, comparison }] of nodes.entries()) {
          const { store } = replica;
          const data = entries.at(-1 - lag);
          replica.timeMs = performance.now();
          if (!hasWrites || data === undefined) continue;
          store.apply({ index: store.appliedIndex + 1, data });
          comparison.applied(store);
        }
        vi.advanceTimersByTime(stepMs);
        await setImmediate();
      }
    },
  };
}

const outvoted =
  'the data on n1 has diverged from the majority, so the node has stopped serving keys';

it.each([
  ['the cluster is idle', false],
  ['the nodes are never at the same index', true],
])('detects a diverged node while %s', async (_, hasWrites) => {
  const { nodes, alarms, set, pass } = await clusterOf(['n1', 'n2', 'n3']);
  set('key', 'wrong', nodes.slice(0, 1));
  set('key', 'right', nodes.slice(1));
  await pass(2, { hasWrites });
  expect(alarms()).toEqual([outvoted, outvoted, outvoted]);
  expect(nodes.map(({ comparison }) => comparison.isDiverged)).toEqual([true, false, false]);
  expect(nodes[0]?.replica.setConditions).toHaveBeenLastCalledWith({ isDiverged: true });
  const file = `${nodes[0]?.dataDir}/outvoted`;
  await until('the verdict on disk', async () => (await exists(file)) || undefined);
});

it('stays diverged after a restart in the same cluster, until its data matches again', async () => {
  const { nodes, alarms, set, pass } = await clusterOf(['n1', 'n2', 'n3']);
  const [n1 = expect.unreachable()] = nodes;
  const isKept = (wanted: boolean) => async () =>
    (await exists(`${n1.dataDir}/outvoted`)) === wanted || undefined;
  const isOutvotedIn = async (id: string): Promise<boolean> => {
    const restarted = new ConsistencyCheck({ ...n1, replica: { ...n1.replica, clusterId: id } });
    await restarted.loadMarker();
    return restarted.isDiverged;
  };
  set('key', 'wrong', [n1]);
  set('key', 'right', nodes.slice(1));
  await pass(2, { hasWrites: false });
  await until('the verdict to be kept', isKept(true));
  expect(await isOutvotedIn(clusterId)).toBe(true);
  set('key', 'mended');
  await pass(1, { hasWrites: false });
  expect(alarms()).toEqual(['', '', '']);
  await until('the verdict to be dropped', isKept(false));
  await writeFile(`${n1.dataDir}/outvoted`, `${clusterId}\n`);
  expect(await isOutvotedIn('that of a recovery')).toBe(false);
});

it('reports a persistent lack of majority, and keeps serving', async () => {
  const { nodes, alarms, set, pass } = await clusterOf(['n1', 'n2']);
  set('key', 'one', nodes.slice(0, 1));
  set('key', 'other', nodes.slice(1));
  await pass(2, { hasWrites: false });
  expect(alarms()).toEqual(['', '']);
  await pass(1, { hasWrites: false });
  const dispute =
    'the data on n1, n2 differs, and there is no majority to determine which is correct';
  expect(alarms()).toEqual([dispute, dispute]);
  expect(nodes.map(({ comparison }) => comparison.isDiverged)).toEqual([false, false]);
});
