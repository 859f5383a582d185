import { describe, expect, it } from 'vitest';
import { defaultStateLimits } from '../kv/state-limits.ts';
import { storeAlarms } from '../observability/store-alarms.ts';
import { budgetOf, storeBudgetOf } from './budget.ts';
import { checkFit } from './check-fit.ts';
import { StoreQuota } from './store-quota.ts';

const MiB = 1024 * 1024;
const own = { member: 'n1', bytes: 100 * MiB, heapBytes: 50 * MiB };
const memory = { bytes: 512 * MiB, heapBytes: 256 * MiB, source: 'container' } as const;

/** All in MiB. */
function held(size: number, footprint = size, heap = 0) {
  return { bytes: size * MiB, footprint: { bytes: footprint * MiB, heapBytes: heap * MiB } };
}

function quotaOf(store: ReturnType<typeof held>, setting?: number): StoreQuota {
  return new StoreQuota(() => store, own, setting && setting * MiB);
}

describe('without a setting', () => {
  it.each([
    ['an empty store', held(0), 100, false],
    ['large values', held(99), 100, false],
    ['small keys', held(20, 80), 25, false],
    ['small keys that fill the memory', held(25, 100), 25, true],
    ['leases that fill the heap', held(10, 50, 50), 10, true],
    ['a store above the budget', held(300), 100, true],
  ])('the limit follows from what it costs to hold %s', (_, store, most, isFull) => {
    const quota = quotaOf(store);
    expect([Math.round(quota.bytesMax / MiB), quota.isFull]).toEqual([most, isFull]);
    expect(quota.refusalToGrow(0) !== undefined).toBe(isFull);
  });

  it('the smallest member decides, and is named', () => {
    const quota = quotaOf(held(60));
    quota.others = [
      { ...own, member: 'n2', bytes: 50 * MiB },
      { ...own, member: 'n3', bytes: 55 * MiB },
    ];
    expect(quota.refusalToGrow(0)).toMatchObject({
      metadata: { reason: 'store-full' },
      hint: expect.stringContaining('give n2 more memory'),
    });
  });

  it('a burst cannot take the store far beyond it', () => {
    expect(quotaOf(held(60)).refusalToGrow(60 * MiB)).toBeUndefined();
    expect(quotaOf(held(60)).refusalToGrow(70 * MiB)?.hint).toContain('try again');
  });
});

it('a setting counts instead of the memory, and 0 is no limit', () => {
  const isRefused = (size: number, setting: number) =>
    quotaOf(held(size), setting).refusalToGrow(1000 * MiB) !== undefined;
  expect([isRefused(150, 200), isRefused(200, 200), isRefused(900, 0)]).toEqual([
    false,
    true,
    false,
  ]);
});

it.each([
  [120, undefined, false],
  [130, undefined, true],
  [120, 10, false],
  [130, 200, false],
  [900, 0, false],
])('a restore of %i MiB with a setting of %s is refused: %s', (size, setting, isRefused) => {
  expect(quotaOf(held(0), setting).refusalToRestore(held(size)) !== undefined).toBe(isRefused);
});

it.each([
  [79, undefined, undefined],
  [81, undefined, 'store-nearly-full'],
  [101, undefined, 'store-full'],
  [9, 10, 'store-nearly-full'],
  [10, 10, 'store-full'],
  [1, 0, undefined],
  [150, 0, 'store-nearly-full'],
])('a store of %i MiB with a setting of %s has the alarm %s', (size, setting, kind) => {
  const node = { storeBytes: size * MiB, quota: quotaOf(held(size), setting) };
  expect(storeAlarms(node, memory)[0]?.kind).toBe(kind);
});

it.each([512, 1024, 4096, 32_768])(
  'a node of %i MiB starts on all that it can have stored',
  (size) => {
    const found = { ...memory, bytes: size * MiB };
    const budget = budgetOf(found);
    const store = storeBudgetOf(budget, defaultStateLimits);
    const { historyBytes, sessionsBytes } = defaultStateLimits;
    const bytes = 1.25 * store.bytes + historyBytes + sessionsBytes + budget.floors.log;
    expect(() => checkFit(found, { ...store, bytes })).not.toThrow();
    expect(() => checkFit(found, { ...store, bytes: found.bytes })).toThrow(
      'of memory, and this node has',
    );
    expect(() => checkFit(found, { bytes, heapBytes: 300 * MiB })).toThrow('300.0 MiB of heap');
  },
);
