import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { clientCosts, computeBudget, computeStateLimits } from './budget.ts';
import { clientOvershoot, MemoryPool } from './pool.ts';

const MiB = 2 ** 20;

function poolOf(mebibytes: number, historyBytes = 64 * MiB) {
  const memory = { bytes: mebibytes * MiB, heapBytes: 4096 * MiB };
  const limits = { ...computeStateLimits(memory), historyBytes };
  return new MemoryPool(computeBudget(memory), limits);
}

/** The fixed shares of 0.3.0. */
function releasedShares(bytes: number, keptBytes: number) {
  const scaling = Math.max(bytes - 256 * MiB, bytes / 2);
  const share = (part: number, ceiling: number) => Math.floor(Math.min(part, ceiling * MiB));
  const clients = share(Math.max((bytes * 3) / 16, 128 * MiB), 1536);
  const log = share(scaling / 10, 2048);
  const others = share(scaling / 8, 1536) + share(scaling / 10, 1536) + share(scaling / 20, 1024);
  const state = Math.max(bytes - 144 * MiB - clients - log - others, 64 * MiB);
  const store = Math.max(Math.floor((state - Math.max(keptBytes, 48 * MiB)) / 2), 32 * MiB);
  return { clients, log, store };
}

const sizes = fc.oneof(fc.integer({ min: 256, max: 4096 }), fc.integer({ min: 256, max: 262_144 }));
const histories = fc.oneof(fc.constantFrom(8, 16, 32, 64), fc.integer({ min: 8, max: 4096 }));

it('admits the maximum store, clients and log of 0.3.0 together', async () => {
  await fc.assert(
    fc.property(sizes, histories, (mebibytes, history) => {
      const pool = poolOf(mebibytes, history * MiB);
      const keptBytes = pool.limitOf('history') + pool.limitOf('sessions');
      const { clients, log, store } = releasedShares(mebibytes * MiB, keptBytes);
      Object.assign(pool.used, { store, clients: clientOvershoot * clients });
      expect(pool.limitOf('store')).toBeGreaterThanOrEqual(store);
      expect(pool.limitOf('clients')).toBeGreaterThanOrEqual(clients);
      expect(pool.limitOf('log')).toBeGreaterThanOrEqual(log);
    }),
    { numRuns: 2000 },
  );
});

it('has room for the connections and watches of 0.2.0 next to a small store in 1 GiB', () => {
  const { connectionBytes, streamBytes, watchBytes } = clientCosts;
  const pool = poolOf(1024);
  pool.used.store = 64 * MiB;
  expect(pool.limitOf('clients')).toBeGreaterThan(
    2048 * connectionBytes + 20_000 * (streamBytes + watchBytes),
  );
});

it('stays within its size when every consumer grows to its limit, in any order', async () => {
  const order = fc.shuffledSubarray(
    ['store', 'history', 'sessions', 'clients', 'log', 'calls', 'pinned'] as const,
    { minLength: 7 },
  );
  await fc.assert(
    fc.property(fc.integer({ min: 512, max: 65_536 }), order, (mebibytes, consumers) => {
      const pool = poolOf(mebibytes);
      // In the second pass, borrowers release whatever exceeds their limit.
      for (const consumer of consumers) pool.used[consumer] = pool.limitOf(consumer);
      for (const consumer of ['log', 'calls', 'pinned'] as const)
        pool.used[consumer] = Math.min(pool.used[consumer], pool.limitOf(consumer));
      const total = Object.values(pool.used).reduce((sum, bytes) => sum + bytes);
      expect(total).toBeLessThanOrEqual(pool.bytes + pool.used.clients * (clientOvershoot - 1));
    }),
  );
});

it('lowers the budget of the store while clients use its memory, but never to its size', () => {
  const pool = poolOf(1024);
  pool.used.store = 150 * MiB;
  expect(pool.limitOf('store')).toBe(384 * MiB);
  pool.used.clients = clientOvershoot * pool.limitOf('clients');
  expect(pool.limitOf('store') / MiB).toBeCloseTo(200);
});

it('lends unused memory to the log, and preserves the floors when there is none', () => {
  const pool = poolOf(1024);
  pool.used.store = 144 * MiB;
  expect(pool.limitOf('log')).toBeGreaterThan(3 * pool.floors.log);
  pool.used.clients = pool.bytes;
  const limits = (['log', 'calls', 'pinned'] as const).map((name) => [name, pool.limitOf(name)]);
  expect(Object.fromEntries(limits)).toEqual(pool.floors);
});
