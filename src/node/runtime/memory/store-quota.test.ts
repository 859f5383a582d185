import { describe, expect, it } from 'vitest';
import { fixedBudget } from '../../../../test/support/server/quota.ts';
import { defaultStateLimits } from '../../kv/state-limits.ts';
import { storeAlarms } from '../../observability/store-alarms.ts';
import { computeBudget, computeStateLimits, computeStoreBudget } from './budget.ts';
import { checkStoreFits } from './check-fit.ts';
import { computeMemberBudget } from './member-budget.ts';
import { MemoryPool } from './pool.ts';
import { StoreQuota } from './store-quota.ts';

const MiB = 1024 * 1024;
const sized = (member: string, size: number) =>
  fixedBudget(member, { bytes: size * MiB, heapBytes: 50 * MiB });
const own = sized('n1', 100);
const memory = { bytes: 512 * MiB, heapBytes: 256 * MiB, source: 'container' } as const;

/** All in MiB. */
function held(size: number, footprint = size, heap = 0) {
  return {
    bytes: size * MiB,
    footprint: { bytes: footprint * MiB, heapBytes: heap * MiB },
  };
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
  ])('the limit is derived from the memory cost of %s', (_, store, most, isFull) => {
    const quota = quotaOf(store);
    expect([Math.round(quota.bytesMax / MiB), quota.isFull]).toEqual([most, isFull]);
    expect(quota.checkGrowth(0) !== undefined).toBe(isFull);
  });

  it('the limit follows each applied entry and each change of budget', () => {
    const store = { appliedIndex: 1, ...held(20, 80) };
    const quota = quotaOf(store);
    const limit = () => Math.round(quota.bytesMax / MiB);
    expect(limit()).toBe(25);
    Object.assign(store, held(40), { appliedIndex: 2 });
    expect(limit()).toBe(100);
    quota.own = sized('n1', 70);
    expect(limit()).toBe(70);
    quota.others = [sized('n2', 50)];
    expect(limit()).toBe(50);
  });

  it('the smallest member sets the limit and is named in the error', () => {
    const quota = quotaOf(held(60));
    quota.others = [sized('n2', 50), sized('n3', 55)];
    expect(quota.checkGrowth(0)).toMatchObject({
      metadata: { reason: 'store-full' },
      hint: expect.stringContaining('give n2 more memory'),
    });
  });

  it('a burst cannot push the store far beyond the limit', () => {
    expect(quotaOf(held(60)).checkGrowth(60 * MiB)).toBeUndefined();
    expect(quotaOf(held(60)).checkGrowth(70 * MiB)?.hint).toContain('try again');
  });
});

describe('with the budget of a pool', () => {
  /** All in MiB. */
  function pooled(size: number, store: number, { clients = 0, staged = 0 } = {}): StoreQuota {
    const budget = computeBudget({ bytes: size * MiB, heapBytes: 4096 * MiB });
    const pool = new MemoryPool(budget, computeStateLimits(budget));
    pool.used.clients = clients * MiB;
    const contents = { ...held(store), stagedFootprint: held(staged).footprint };
    return new StoreQuota(() => contents, computeMemberBudget('n1', pool, budget), undefined);
  }

  it('client memory lowers the limit, which the error and the alarm report', () => {
    expect(pooled(1024, 300, { clients: 100 }).checkGrowth(0)).toBeUndefined();
    const quota = pooled(1024, 300, { clients: 250 });
    const refusal = quota.checkGrowth(0);
    expect(refusal?.message).toContain('because of the open connections and watches on n1');
    expect(refusal?.hint).toContain('close connections or watches on n1');
    expect(storeAlarms({ summary: { bytes: 300 * MiB }, quota }, memory)).toMatchObject([
      { kind: 'store-full', remedy: expect.stringContaining('close connections') },
    ]);
    expect(quota.checkRestore(held(400), true)?.hint).toContain('close connections');
    expect(quota.ceiling).toEqual(pooled(1024, 300).ceiling);
  });

  it('clients are not blamed for a store that is full without them', () => {
    expect(pooled(1024, 400, { clients: 250 }).checkGrowth(0)?.hint).not.toContain('connections');
  });

  it('writes cannot use the memory of a staged restore', () => {
    expect(pooled(1024, 100, { staged: 380 }).checkGrowth(0)).toBeUndefined();
    expect(pooled(1024, 100, { staged: 380 }).checkGrowth(30 * MiB)?.message).toContain('restore');
    expect(pooled(1024, 130, { staged: 380 }).checkGrowth(0)?.message).toContain('restore');
  });

  it('two full stores do not fit, unless one is discarded', () => {
    const quota = pooled(1024, 380);
    expect(quota.checkRestore(held(380))?.hint).toContain('--discard-existing');
    expect(quota.checkRestore(held(380), true)).toBeUndefined();
  });

  const sizes = [256, 384, 512, 768, 1024, 2048, 4096, 8192, 16_384, 24_576, 32_768, 65_536];

  it.each(sizes)('the largest store of %i MiB is restored into an empty one', (size) => {
    const quota = pooled(size, 0, { clients: 1 });
    expect(quota.checkRestore(held((1.25 * quota.own.max.storeBytes) / MiB + 1))).toBeUndefined();
  });

  it.each(sizes)('%i MiB admit as much data as 0.3.0 did, alongside all of its clients', (size) => {
    const { store, clients } = releasedBudgetOf(size);
    const quota = pooled(size, store - 0.1, { clients, staged: 1.25 * store });
    expect(quota.checkRestore(held(1.25 * store))).toBeUndefined();
    expect(quota.checkGrowth(0)).toBeUndefined();
  });
});

/** The formulas of 0.3.0 with default settings, in MiB. */
function releasedBudgetOf(size: number): { store: number; clients: number } {
  const scaling = Math.max(size - 256, size / 2);
  const share = (divisor: number, most: number) => Math.min(scaling / divisor, most);
  const clients = Math.min(Math.max((size * 3) / 16, 128), 1536);
  const others = share(8, 1536) + share(10, 1536) + share(20, 1024) + share(10, 2048);
  const left = size - 144 - clients - others - 64 - share(16, 128);
  return { store: Math.max(left / 2, 32), clients };
}

it('store-bytes-max overrides the memory-based limit, and 0 disables it', () => {
  const isRefused = (size: number, setting: number) =>
    quotaOf(held(size), setting).checkGrowth(1000 * MiB) !== undefined;
  expect([isRefused(150, 200), isRefused(200, 200), isRefused(900, 0)]).toEqual([
    false,
    true,
    false,
  ]);
});

describe("with another member's store-bytes-max", () => {
  function inheriting(size: number, inherited: number, setting?: number): StoreQuota {
    const quota = quotaOf(held(size), setting);
    quota.others = [sized('n2', 1000)];
    quota.otherSettings = new Map([['n2', inherited * MiB]]);
    return quota;
  }

  it('a node without the setting keeps its memory-based limits', () => {
    const quota = inheriting(110, 500);
    expect(quota.checkGrowth(0)?.hint).toContain('give n1 more memory');
    expect(quota.ceiling?.storeBytes).toBe(0);
    expect(quota.checkRestore(held(200))).toBeDefined();
    expect(inheriting(1, 10).checkGrowth(200 * MiB)?.metadata.reason).toBe('overload');
  });

  it('a full store can still be rearranged, and only that member raises the alarm', () => {
    const quota = inheriting(20, 10);
    expect([quota.isFull, quota.isOverrun]).toEqual([true, false]);
    const kindsWith = (setting?: number) =>
      storeAlarms({ summary: held(20), quota: inheriting(20, 10, setting) }, memory).map(
        ({ kind }) => kind,
      );
    expect([undefined, 0, 15, 10].map(kindsWith)).toEqual([[], [], [], ['store-full']]);
  });

  it('a temporary replica ignores its own setting', () => {
    const quota = inheriting(0, 200, 1);
    quota.isExempt = true;
    expect(quota.bytesMax).toBe(200 * MiB);
  });

  it.each([0, 900])('a higher setting of %i does not apply to restores or the ceiling', (own) => {
    const quota = inheriting(0, 200, own);
    expect(quota.ceiling?.storeBytes).toBe(250 * MiB);
    expect(quota.checkRestore(held(240))).toBeUndefined();
    expect(quota.checkRestore(held(260))).toBeDefined();
  });
});

it.each([
  [120, undefined, false],
  [131, undefined, true],
  [120, 10, false],
  [140, 200, false],
  [900, 0, false],
])('a restore of %i MiB with a setting of %s is rejected: %s', (size, setting, isRefused) => {
  expect(quotaOf(held(0), setting).checkRestore(held(size)) !== undefined).toBe(isRefused);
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
  const node = { summary: { bytes: size * MiB }, quota: quotaOf(held(size), setting) };
  expect(storeAlarms(node, memory)[0]?.kind).toBe(kind);
});

it.each([512, 1024, 4096, 32_768])(
  'a node with %i MiB can restart with the largest store it allows',
  (size) => {
    const found = { ...memory, bytes: size * MiB };
    const budget = computeBudget(found);
    const store = computeStoreBudget(budget, defaultStateLimits);
    const { historyBytes, sessionsBytes } = defaultStateLimits;
    const bytes = 1.25 * store.bytes + historyBytes + sessionsBytes + budget.floors.log;
    expect(() => checkStoreFits(found, { ...store, bytes })).not.toThrow();
    expect(() => checkStoreFits(found, { ...store, bytes: found.bytes })).toThrow(
      'of memory, but this node has',
    );
    expect(() => checkStoreFits(found, { bytes, heapBytes: 300 * MiB })).toThrow(
      '300.0 MiB of heap',
    );
  },
);
