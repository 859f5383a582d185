import { execFile } from 'node:child_process';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Command, SetWrite } from '../../../src/node/kv/commands/command.ts';
import { encodeBatch } from '../../../src/node/kv/commands/command-codec.ts';
import type { AuthorFields } from '../../../src/node/kv/stamp.ts';
import { Store } from '../../../src/node/kv/store.ts';
import { computeBudget } from '../../../src/node/runtime/memory/budget.ts';
import { limitHeapGrowth } from '../../../src/node/runtime/memory/heap-growth.ts';
import { byteStringOfText } from '../../../src/shared/keys/byte-string.ts';
import { until } from '../poll.ts';
import { seededRandom } from '../seeded-random.ts';
import { raiseVersion } from './store-model.ts';

/** A data set, defined by the commands to run for each key or lease. */
interface Shape {
  fill(at: number): Command[];
  /** An optional second pass that runs once the store is full. */
  change?(at: number): Command[];
}

const mebibyte = 2 ** 20;
const values = Buffer.alloc(1.5 * mebibyte, 'v');
const user = byteStringOfText('root');
const random = seededRandom(1);
const between = (least: number, most: number) => Math.floor(least + random() * (most - least));

/** Hashes the index so that keys are inserted in pseudorandom order. */
function keyAt(at: number, bytes = 20) {
  const mixed = Math.imul(at, 0x85ebca6b);
  return byteStringOfText(
    (Math.imul(mixed ^ (mixed >>> 15), 0xc2b2ae35) >>> 0).toString(36).padStart(bytes, '/'),
  );
}

function set(at: number, bytes: number, more?: Partial<SetWrite & AuthorFields>): Command[] {
  return [{ type: 'set', key: keyAt(at), value: values.subarray(0, bytes), user, ...more }];
}

const keepAll: Command = {
  type: 'setRetention',
  prefix: byteStringOfText(''),
  versions: 5,
  deletedMs: 0,
};

function grant(at: number): Command {
  const owner = byteStringOfText('kube-apiserver');
  return { type: 'grantLease', ttlMs: 60_000, owner, leaseAlias: `${2n ** 62n + BigInt(at)}` };
}

function leased(keyBytes: number): Shape['fill'] {
  return (at) => [
    ...(at === 0 ? [grant(at)] : []),
    ...set(at, 100, { key: keyAt(at, keyBytes), leaseId: 1 }),
  ];
}

function deleting(share: number): Shape['fill'] {
  return (at) => (random() < share ? [{ type: 'delete', key: keyAt(at) }] : []);
}

function overwritten(least: number, most: number): Shape {
  const fill = (at: number) => set(at, between(least, most));
  return { fill, change: (at) => [...fill(at), ...fill(between(0, at))] };
}

export const shapes: Readonly<Record<string, Shape>> = {
  'tiny keys': { fill: (at) => set(at, 0, { key: keyAt(at, 0) }) },
  'keys of 1 KiB': { fill: (at) => set(at, 0, { key: keyAt(at, 1024) }) },
  'keys of 4 KiB': { fill: (at) => set(at, 0, { key: keyAt(at, 4096) }) },
  '100 B': { fill: (at) => set(at, 100) },
  '100 B, in order': {
    fill: (at) => set(at, 100, { key: byteStringOfText(`${at}`.padStart(20)) }),
  },
  '100 B, with a time to live': { fill: (at) => set(at, 100, { ttlMs: 60_000 }) },
  '100 B, overwritten': overwritten(0, 200),
  '100 B, a third deleted': { fill: (at) => set(at, 100), change: deleting(0.35) },
  '100 B, most deleted': { fill: (at) => set(at, 100), change: deleting(0.8) },
  '1 KiB, halved': { fill: (at) => set(at, 1024), change: (at) => set(at, 512) },
  '1 KiB, half deleted': { fill: (at) => set(at, 1024), change: deleting(0.5) },
  '1 KiB, overwritten': overwritten(900, 1100),
  '1 to 3 KiB': overwritten(1024, 3072),
  '3 KiB': { fill: (at) => set(at, 3072) },
  '100 KiB': overwritten(50_000, 150_000),
  'up to 1.5 MiB': overwritten(100_000, values.length),
  '100 B, with a note': { fill: (at) => set(at, 100, { note: keyAt(at, 256) }) },
  '100 B, kept versions': { fill: (at) => [...(at === 0 ? [keepAll] : []), ...set(at >> 3, 100)] },
  leases: { fill: (at) => [grant(at)] },
  'a lease for each key': {
    fill: (at) => [grant(at), ...set(at, 100, { leaseId: at + 1 })],
    change: (at) => [{ type: 'keepLease', leaseId: at + 1 }],
  },
  'leased keys, most deleted': { fill: leased(20), change: deleting(0.8) },
  'leased keys of 4 KiB': { fill: leased(4096) },
};

/** Runs `measure` in a separate process with a clean heap. */
export async function measureInSubprocess(
  name: string,
  mebibytes: number,
): ReturnType<typeof measure> {
  const program = `
    import { measure, shapes } from '${import.meta.url}';
    console.log(JSON.stringify(await measure(shapes['${name}'], ${mebibytes * mebibyte})));
  `;
  const words = ['--expose-gc', '--v8-pool-size=0', '--input-type=module', '--eval', program];
  return JSON.parse((await promisify(execFile)(process.execPath, words)).stdout);
}

/**
 * Fills a store and measures the memory freed by dropping it. The resident size includes the garbage that a node with
 * 512 MiB would accumulate.
 */
export async function measure({ fill, change }: Shape, footprintBytes: number) {
  limitHeapGrowth(computeBudget({ bytes: 512 * mebibyte, heapBytes: 4096 * mebibyte }));
  const { rss } = memoryAfterGc();
  let store = raiseVersion(new Store());
  let batch: Command[] = [];
  const apply = async () => {
    const data = encodeBatch(Date.now(), [...batch, { type: 'compact', revision: store.revision }]);
    store.apply({ index: store.appliedIndex + 1, data });
    batch = [];
    await nextTurn();
  };
  const isFull = () =>
    batch.length >= Math.min(256, (mebibyte * (store.keys || 1)) / (store.bytes || mebibyte));
  let filled = 0;
  for (; store.footprint.bytes < footprintBytes; filled += 1) {
    batch.push(...fill(filled));
    if (isFull()) await apply();
  }
  for (let at = 0; change && at < filled; at += 1) {
    batch.push(...change(at));
    if (isFull()) await apply();
  }
  // Apply twice, so that the second batch compacts the first batch's history.
  await apply();
  await apply();
  const { footprint, keys } = store;
  const full = memoryAfterGc();
  const previous = new WeakRef(store);
  store = new Store();
  // V8's background compiler may still reference the store. `deref` keeps it alive until the next event loop tick.
  await until('the full store to be collected', async () => {
    await apply();
    memoryAfterGc();
    return previous.deref() === undefined || undefined;
  });
  const empty = memoryAfterGc();
  return {
    count: keys || filled,
    footprint,
    heapBytes: full.heapUsed - empty.heapUsed,
    bufferBytes: full.arrayBuffers - empty.arrayBuffers,
    residentBytes: full.rss - rss,
  };
}

/**
 * Returns memory usage after several GC cycles: compiled code can retain objects for one cycle, and buffers are freed
 * only after a cycle.
 */
function memoryAfterGc(): NodeJS.MemoryUsage {
  for (let count = 0; count < 4; count += 1) globalThis.gc?.();
  return process.memoryUsage();
}
