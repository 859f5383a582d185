// The cost of the corruption checks: node test/bench/verification.ts --help

import { monitorEventLoopDelay } from 'node:perf_hooks';
import { encodeSnapshot } from '../../src/node/kv/snapshot/snapshot-writer.ts';
import { Store } from '../../src/node/kv/store.ts';
import { hashContents } from '../../src/node/maintenance/verification/contents-report.ts';
import { FileScrub } from '../../src/node/maintenance/verification/file-scrub.ts';
import { Alarms } from '../../src/node/observability/alarms.ts';
import { Journal } from '../../src/node/observability/journal.ts';
import { Pacer } from '../../src/node/runtime/pacer/pacer.ts';
import { saveSnapshot } from '../../src/node/start/replica-disk.ts';
import { byteStringOfText } from '../../src/shared/keys/byte-string.ts';
import { CapturedLog } from '../support/captured-log.ts';
import {
  newDataDirectory,
  openNode,
  removeDataDirectories,
  snapshotMeta,
} from '../support/data-directory.ts';
import { applyBatches } from '../support/kv/store-model.ts';
import { orUsageError } from '../support/usage-error.ts';
import { parseCount } from './settings.ts';

const usage = `Times one data comparison and one file check of a store with 100-byte values.
  KEYS  size of the store (1000000)
`;

async function measure(what: string, work: () => Promise<unknown>): Promise<void> {
  const delays = monitorEventLoopDelay({ resolution: 5 });
  delays.enable();
  const [before, startedMs] = [process.cpuUsage(), performance.now()];
  await work();
  const { user, system } = process.cpuUsage(before);
  delays.disable();
  const figures = {
    ms: Math.round(performance.now() - startedMs),
    processorMs: Math.round((user + system) / 1000),
    loopDelayP99Ms: Math.round(delays.percentile(99) / 1e6 - 5),
  };
  process.stdout.write(`${what}: ${JSON.stringify(figures)}\n`);
}

if (process.argv.includes('--help')) {
  process.stdout.write(usage);
  process.exit();
}
const keys = orUsageError(() => parseCount('KEYS', process.argv[2] ?? '1000000'));
const store = new Store();
const value = Buffer.alloc(100, 'v');
while (store.keys < keys) {
  const sets = Array.from({ length: 1000 }, (_, place) => {
    return { type: 'set', key: byteStringOfText(`key/${store.keys + place}`), value } as const;
  });
  applyBatches(store, [sets]);
}
const { storage } = await openNode(await newDataDirectory());
const meta = snapshotMeta(store.appliedIndex, 1);
await saveSnapshot(storage, meta, encodeSnapshot(store.state()));
const log = new CapturedLog();
const scrub = new FileScrub({
  everyMs: 3_600_000,
  storage,
  log,
  alarms: new Alarms(log, new Journal(Date.now)),
  takeSnapshot: async () => meta.index,
  remedy: () => '',
});
// The scrub's timers don't keep the process alive.
const alive = setInterval(() => {}, 1000);
await measure(`contents, ${keys} keys`, () =>
  hashContents(store.state(), new Pacer(), new AbortController().signal),
);
await measure(`files, ${await storage.snapshotSize(meta)} bytes`, () => scrub.runPass());
clearInterval(alive);
await storage.close();
await removeDataDirectories();
