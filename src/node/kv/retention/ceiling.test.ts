import { expect, it } from 'vitest';
import { applyBatches, raiseVersion, restartOf } from '../../../../test/support/kv/store-model.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import type { Command } from '../commands/command.ts';
import { encodeBatch } from '../commands/command-codec.ts';
import { defaultStateLimits, type StoreCeiling } from '../state-limits.ts';
import { Store } from '../store.ts';

const keys = Array.from({ length: 500 }, (_, at) => byteStringOfText(`k${1000 + at}`));
const all = byteStringOfText('');
const note = byteStringOfText('n'.repeat(200));
const deletes = keys.map((key) => ({ type: 'delete', key }) as const);

/** Writes the keys, then adds the retention rule and sets the ceiling to a multiple of their footprint. */
function storeWithCeiling(multiple: number, more: Partial<StoreCeiling> = {}) {
  const store = raiseVersion(new Store());
  const value = Buffer.from('v');
  applyBatches(store, [keys.map((key) => ({ type: 'set', key, value, ttlMs: 60_000 }))]);
  const bytes = Math.floor(multiple * store.footprint.bytes);
  const ceiling = { bytes, heapBytes: bytes, storeBytes: 0, ...more };
  applyBatches(store, [
    [{ type: 'setLimits', limits: { ...defaultStateLimits, ceiling } }],
    [{ type: 'setRetention', prefix: all, versions: 5, deletedMs: 0 }],
  ]);
  return { store, ceiling };
}

it.each<[string, Command[]]>([
  ['single deletes', deletes],
  ['deletes with a note', deletes.map((one) => ({ ...one, note }))],
  ['a range', [{ type: 'deleteRange', start: all, end: undefined }]],
  [
    'a transaction',
    [
      { type: 'txn', compares: [], success: deletes.slice(0, 128), failure: [] },
      ...deletes.slice(128),
    ],
  ],
  ['expiry', [{ type: 'expire', keysMax: 1000 }]],
])('deleting all keys fills the store only up to its ceiling: %s', (name, commands) => {
  const { store, ceiling } = storeWithCeiling(1.25);
  const restarted = restartOf(store);
  const timeMs = store.timeMs + (name === 'expiry' ? 100_000 : 0);
  for (const command of commands) {
    const entry = { index: store.appliedIndex + 1, data: encodeBatch(timeMs, [command]) };
    store.apply(entry);
    restarted.apply(entry);
    expect(store.footprint.bytes).toBeLessThanOrEqual(ceiling.bytes);
  }
  expect(store.keys).toBe(0);
  expect(store.footprint.bytes).toBeGreaterThan(0.98 * ceiling.bytes);
  expect([...restarted.retention.records()]).toEqual([...store.retention.records()]);
  const isRetained = (at: number) => store.retention.kept.lastOf(keys.at(at) ?? all) !== undefined;
  expect([isRetained(0), isRetained(-1)]).toEqual([false, true]);
});

it('retains all versions below the ceiling, and within store-bytes-max', () => {
  for (const { store } of [storeWithCeiling(3), storeWithCeiling(1, { storeBytes: 1e6 })]) {
    applyBatches(store, [deletes]);
    expect(store.retention.kept.size).toBe(keys.length);
  }
});

it('drops only what a command adds when the ceiling is lowered', () => {
  const { store, ceiling } = storeWithCeiling(3);
  applyBatches(store, [deletes.slice(1)]);
  const limits = { ...defaultStateLimits, ceiling: { ...ceiling, bytes: 1 } };
  applyBatches(store, [[{ type: 'setLimits', limits }], deletes.slice(0, 1)]);
  expect(store.retention.kept.size).toBe(keys.length - 1);
});
