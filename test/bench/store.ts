// Benchmarks the state machine with a million keys, without disk or network:
//   node --expose-gc --max-semi-space-size=8 test/bench/store.ts
import { performance } from 'node:perf_hooks';
import { encodeBatch } from '../../src/node/kv/commands/command-codec.ts';
import { SnapshotReader } from '../../src/node/kv/snapshot/snapshot-reader.ts';
import { encodeSnapshot } from '../../src/node/kv/snapshot/snapshot-writer.ts';
import { Store } from '../../src/node/kv/store.ts';
import { type ByteString, byteStringOfText } from '../../src/shared/keys/byte-string.ts';
import { seededRandom } from '../support/seeded-random.ts';

const keyCount = 1_000_000;
const value = Buffer.alloc(128, 'v');
const random = seededRandom(1);

interface Steps {
  readonly totalMs: number;
  readonly longestMs: number;
  /** CPU time of this process, which excludes time lost to other processes. */
  readonly cpuMs: number;
}

/** Runs and times the steps sequentially, as an event loop would. */
function timed(steps: Iterable<unknown>): Steps {
  const cpu = process.cpuUsage();
  const started = performance.now();
  let longestMs = 0;
  let stepStarted = started;
  for (const _ of steps) {
    const now = performance.now();
    longestMs = Math.max(longestMs, now - stepStarted);
    stepStarted = now;
  }
  const { user, system } = process.cpuUsage(cpu);
  return { totalMs: performance.now() - started, longestMs, cpuMs: (user + system) / 1000 };
}

function report(name: string, operations: number, { totalMs, longestMs, cpuMs }: Steps): void {
  const nanos = (totalMs * 1e6) / operations;
  const columns = [
    name.padEnd(34),
    `${nanos.toFixed(0).padStart(6)} ns each`,
    `total ${totalMs.toFixed(0).padStart(5)} ms`,
    `CPU ${cpuMs.toFixed(0).padStart(5)} ms`,
    `longest step ${longestMs.toFixed(1).padStart(5)} ms`,
  ];
  process.stdout.write(`${columns.join('   ')}\n`);
}

function* batches(
  nextValue: (() => Buffer) | 'delete',
  keys: () => number,
  batchSize: number,
  count: number,
): Generator<Uint8Array> {
  for (let batch = 0; batch < count / batchSize; batch += 1) {
    const commands = Array.from({ length: batchSize }, () => {
      const key = keyAt(keys());
      return nextValue === 'delete'
        ? ({ type: 'delete', key } as const)
        : ({ type: 'set', key, value: nextValue() } as const);
    });
    yield encodeBatch(0, commands);
  }
}

function* stagedBatches(count: number): Generator<Uint8Array> {
  const keysPerBatch = 1000;
  for (let from = 0; from < count; from += keysPerBatch) {
    const keys = Array.from({ length: keysPerBatch }, (_, at) => ({
      key: keyAt(from + at),
      value,
      expiresAtMs: 0,
    }));
    const restoreId = byteStringOfText('restore');
    yield encodeBatch(0, [{ type: 'stageRestore', restoreId, keys }]);
  }
}

function keyAt(position: number): ByteString {
  return byteStringOfText(`user:${String(position).padStart(15, '0')}`);
}

/** Batches are encoded before timing starts, because a real node receives them from disk or a peer. */
function* applied(store: Store, entries: readonly Uint8Array[]): Generator<void> {
  for (const data of entries) {
    store.apply({ index: store.appliedIndex + 1, data });
    yield;
  }
}

function* restored(reader: SnapshotReader, chunks: readonly Uint8Array[]): Generator<void> {
  for (const chunk of chunks) {
    reader.push(chunk);
    yield;
  }
}

const store = new Store();
let next = 0;
const inserts = (): number => {
  next += 1;
  // A prime stride visits every key once and keeps consecutive keys far apart.
  return (next * 7_368_787) % keyCount;
};
const overwrites = (): number => Math.floor(random() * keyCount);
const sameValue = (): Buffer => value;
const shorterValue = (): Buffer => value.subarray(Math.floor(random() * 32));

report(
  'insert, batches of 100',
  keyCount,
  timed(applied(store, [...batches(sameValue, inserts, 100, keyCount)])),
);
for (const batchSize of [1, 100, 500]) {
  const entries = [...batches(sameValue, overwrites, batchSize, 200_000)];
  report(`overwrite, batches of ${batchSize}`, 200_000, timed(applied(store, entries)));
}
const resized = [...batches(shorterValue, overwrites, 100, keyCount)];
report('overwrite with another length', keyCount, timed(applied(store, resized)));
const held = store.state();
const entries = [...batches(sameValue, overwrites, 100, 200_000)];
report('overwrite while a view is held', 200_000, timed(applied(store, entries)));

const chunks: Uint8Array[] = [];
const encoded = timed(encodeSnapshot(held));
report('snapshot, a key', keyCount, encoded);
for (const chunk of encodeSnapshot(held)) chunks.push(chunk);
const reader = new SnapshotReader(held.appliedIndex);
report('restore, a key', keyCount, timed(restored(reader, chunks)));
let copy: Store | undefined;
const finished = timed(
  (function* () {
    copy = reader.finish();
    yield;
  })(),
);
report('restore, its end, a key', keyCount, finished);
if (copy?.appliedHash !== held.appliedHash) throw new Error('the restored store does not match');
const bytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
process.stdout.write(`${store.keys} keys, ${store.bytes} bytes, snapshot ${bytes} bytes\n`);

const deletes = [...batches('delete', inserts, 100, 200_000)];
report('delete, batches of 100', 200_000, timed(applied(store, deletes)));
const range = { start: byteStringOfText(''), end: byteStringOfText('user:000000000375000') };
const atOnce = [encodeBatch(0, [{ type: 'deleteRange', ...range }])];
const keysBefore = store.keys;
const ranged = timed(applied(store, atOnce));
report('deleteRange, a key', keysBefore - store.keys, ranged);
const staged = [...stagedBatches(300_000)];
report('restore staged, a key', 300_000, timed(applied(store, staged)));
const restoreId = byteStringOfText('restore');
const finish = { type: 'finishRestore', restoreId, keys: 300_000, revision: 1 } as const;
report('restore finished, a key', 300_000, timed(applied(store, [encodeBatch(0, [finish])])));
process.stdout.write(`${store.keys} keys, ${store.bytes} bytes\n`);
