import { entryTypes, noBytes } from '../../src/node/raft/entry.ts';
import { saveSnapshot } from '../../src/node/start/replica-disk.ts';
import { type OpenedStorage, openStorage } from '../../src/node/storage/open-storage.ts';
import { clusterVersions } from '../../src/shared/cluster/cluster-identity.ts';
import { Clock } from './machine/clock.ts';
import { dataDir } from './machine/data-directory.ts';
import { createRng } from './rng.ts';
import { Scheduler } from './scheduler.ts';
import { Directory } from './system/files.ts';
import { interceptBuiltins } from './system/intercept-builtins.ts';
import { currentSystem, type System } from './system/system.ts';

// Tests double crashes exhaustively, since random seeds rarely reach them. Kills a node at each sync of its first run,
// then cuts power at each sync of the restart. The third start must succeed. Prints the number of pairs tested.

const limits = { powerFailuresPerPair: 5 } as const;

async function firstRun({ storage }: OpenedStorage): Promise<void> {
  const cluster = { id: '0123456789abcdef', version: clusterVersions.current };
  const hardState = { term: 1, votedFor: '', votedForAddress: '', cluster };
  const empty = { data: noBytes, extensions: noBytes, appendedAt: noBytes };
  const entry = { ...empty, type: entryTypes.noop, term: 1 };
  await storage.write({ sequence: 1, hardState, entries: [{ ...entry, index: 1 }] });
  await storage.write({ sequence: 2, entries: [{ ...entry, index: 2 }] });
  const snapshot = { index: 9, term: 1, configuration: { servers: [] }, configurationIndex: 1 };
  await saveSnapshot(storage, snapshot, [Buffer.from('of a leader')]);
  await storage.write({ sequence: 3, resetTo: snapshot, entries: [] });
}

/** Runs a process that crashes after `syncs` syncs. Returns whether it finished first. */
async function runProcess(root: Directory, syncs: number, work = async (_: OpenedStorage) => {}) {
  const scheduler = new Scheduler();
  let left = syncs;
  let hasEnded = false;
  const system: System = {
    root,
    clock: new Clock(scheduler, 0),
    isAlive: true,
    isFull: () => false,
    turnMs: () => 0,
    setTimer: () => () => {},
    sync: async ({ isDirty, end }) => {
      if (isDirty) left -= 1;
      if (left < 0) await new Promise(() => {});
      end('written');
    },
  };
  scheduler.follow(
    currentSystem.run(system, async () => {
      await work(await openStorage({ dir: dataDir, nodeId: 'n1', onFailure: () => {} }));
      hasEnded = true;
    }),
  );
  await scheduler.runUntil(0);
  return hasEnded;
}

await interceptBuiltins();
const rng = createRng(1, 'power');
let pairs = 0;
for (let first = 0; !(await runProcess(new Directory(), first, firstRun)); first += 1) {
  for (let second = 0, hasStarted = false; !hasStarted; second += 1, pairs += 1) {
    for (let failure = 0; failure < limits.powerFailuresPerPair; failure += 1) {
      const root = new Directory();
      await runProcess(root, first, firstRun);
      hasStarted = await runProcess(root, second);
      root.losePower(rng, () => {});
      await runProcess(root, Number.POSITIVE_INFINITY);
    }
  }
}
process.stdout.write(`${pairs}\n`);
