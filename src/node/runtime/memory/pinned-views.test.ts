import { beforeEach, expect, it, vi } from 'vitest';
import { applyBatches, raiseVersion } from '../../../../test/support/kv/store-model.ts';
import { poolWithPinnedLimit } from '../../../../test/support/server/memory-pool.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { Store } from '../../kv/store.ts';
import { treesOf } from '../../kv/store-state.ts';
import { PinnedViews } from './pinned-views.ts';
import type { MemoryPool } from './pool.ts';

const valueBytes = 100_000;
const keys = 100;
const value = Buffer.alloc(valueBytes);

let store: Store;
let pool: MemoryPool;
let views: PinnedViews;
let nowMs: number;
let timers: (() => void)[];

beforeEach(() => {
  store = raiseVersion(new Store());
  pool = poolWithPinnedLimit(40 * valueBytes);
  nowMs = 0;
  timers = [];
  const ports = {
    now: () => nowMs,
    defer: (work: () => void) => work(),
    later: (_: number, work: () => void) => timers.push(work),
  };
  views = new PinnedViews({ pool, store: () => store, ports, wake: () => undefined });
  overwrite(0, keys);
});

function overwrite(from: number, to: number): void {
  for (let at = from; at < to; at += 1) {
    const key = byteStringOfText(`${at}`.padStart(3, '0'));
    applyBatches(store, [[{ type: 'set', key, value }]]);
    views.applied(valueBytes);
  }
  views.mayApply();
}

/** Measures, and returns how many values are pinned. */
function pinned(): number {
  nowMs += 1000;
  for (const work of timers.splice(0)) work();
  views.tick();
  return pool.used.pinned / valueBytes;
}

function read(isStalled = false) {
  const cancel = vi.fn();
  views.read(treesOf(store.view()), { cancel, isStalled: () => isStalled });
  return cancel;
}

function drainable() {
  const { items } = store.state();
  views.hold({ trees: [items] });
  return items.drain();
}

it('counts memory shared by many views only once', () => {
  const readers = Array.from({ length: 300 }, () => read());
  drainable();
  overwrite(0, 10);
  read();
  overwrite(10, 30);
  expect(pinned()).toBeCloseTo(30, -1);
  expect(readers.filter((cancel) => cancel.mock.calls.length > 0)).toEqual([]);
});

it('cancels a stalled reader before an older one, and no more than it must', () => {
  const oldest = read();
  overwrite(0, 15);
  const stalled = read(true);
  overwrite(0, 15);
  const newest = read();
  overwrite(0, 15);
  expect([oldest, stalled, newest].map(({ mock }) => mock.calls.length)).toEqual([0, 1, 0]);
  overwrite(15, 30);
  expect([oldest, newest].map(({ mock }) => mock.calls.length)).toEqual([1, 0]);
  expect(oldest.mock.calls[0]?.[0]).toMatchObject({ code: 'RESOURCE_EXHAUSTED' });
  expect(views.cancelledReaders).toBe(2);
});

it('lets one reader pin all of a store that uses less than half of its budget', () => {
  Object.assign(pool, { storeMax: { bytes: 3 * store.footprint.bytes } });
  pool.used.store = store.footprint.bytes;
  const cancel = read();
  overwrite(0, keys);
  expect(pinned()).toBeGreaterThan(90);
  expect(cancel).not.toHaveBeenCalled();
});

it('drops cached past views before it cancels a reader', () => {
  overwrite(0, 30);
  Array.from(views.guard((track) => store.stepsToViewAt(store.revision - 30, track)));
  expect([pinned() > 25, store.past.trees.length]).toEqual([true, 1]);
  const cancel = read();
  overwrite(0, 20);
  expect(store.past.trees).toEqual([]);
  expect(cancel).not.toHaveBeenCalled();
});

it('cancels the construction of a past view that outgrows the limit', () => {
  overwrite(0, keys);
  const steps = views.guard((track) => store.stepsToViewAt(store.revision - keys, track));
  expect(() => Array.from(steps, pinned)).toThrow(/was overwritten/);
  expect(pinned()).toBe(0);
});

it('throttles applying near the limit, blocks it beyond, and resumes as the holder drains', () => {
  const pieces = drainable();
  overwrite(0, 35);
  const quickReader = read();
  expect([views.isUrgent, views.isNearLimit, views.mayApply()]).toEqual([true, true, false]);
  nowMs += 101;
  expect([views.mayApply(), views.mayApply()]).toEqual([true, false]);
  overwrite(35, 36);
  expect(quickReader).not.toHaveBeenCalled();
  overwrite(36, 50);
  const fits = vi.fn();
  views.whenWithinLimit(fits);
  pinned();
  expect([views.mayApply(), views.isBlocking, fits.mock.calls.length]).toEqual([false, true, 0]);
  for (let piece = 0; piece < 4; piece += 1) pieces.next();
  pinned();
  expect([views.mayApply(), views.isBlocking, fits.mock.calls.length]).toEqual([true, false, 1]);
  expect(views.pausedMs).toBe(2101);
});

it('counts the history that a snapshot holds, but does not pause applying for it', () => {
  views.hold({ trees: [], history: store.state().history });
  expect(pinned()).toBe(0);
  applyBatches(store, [[{ type: 'compact', revision: store.revision }]]);
  expect(pinned()).toBeGreaterThan(90);
  expect([views.isNearLimit, views.mayApply()]).toEqual([true, true]);
});
