import { expect, it } from 'vitest';
import { clientCosts, computeBudget } from '../runtime/memory/budget.ts';
import { clientBytesOf, computeFleetLimits } from './fleet-limits.ts';

const memoryOf = (gibibytes: number) =>
  computeBudget({ bytes: gibibytes * 2 ** 30, heapBytes: 2 ** 30 });

it('has room for 10,000 clients of one user and address in 6 GiB', () => {
  const { listsPerUser: _, ...others } = computeFleetLimits(memoryOf(6), 15_000, undefined);
  expect(Math.min(...Object.values(others))).toBeGreaterThan(10_000);
});

it('has no more connections than memory and files allow', () => {
  expect(computeFleetLimits(memoryOf(2), 15_000, undefined).connections).toBe(4096);
  expect(computeFleetLimits(memoryOf(64), 3072, undefined).connections).toBe(3072);
});

it('keeps the limits of 0.2.0 on a small node', () => {
  expect(computeFleetLimits(memoryOf(0.25), 15_000, undefined)).toMatchObject({
    connections: 2048,
    watches: 20_000,
  });
});

it.each([
  [500, 500],
  [32_000, 30_000],
])('gives one address most of a connections-max of %i', (set, ofAddress) => {
  expect(computeFleetLimits(memoryOf(1), 15_000, set).connectionsPerAddress).toBe(ofAddress);
});

it('has room for all connections and watches of 0.2.0 together in 2 GiB', () => {
  const { connectionBytes, streamBytes, watchBytes } = clientCosts;
  const bytes = 2048 * connectionBytes + 20_000 * (streamBytes + watchBytes);
  expect(memoryOf(2).clientBytes).toBeGreaterThan(bytes);
});

it.each([
  [100, 100, 128],
  [2048, 20_000, 128],
  [2048 + 1024, 20_000, 128 + 96],
  [2048, 20_000 + 1024, 128 + 9],
])('gives %i connections and %i watches %i of 512 MiB', (connectionsMax, watchesMax, mebibytes) => {
  expect(clientBytesOf(memoryOf(0.5), { connectionsMax, watchesMax })).toBe(mebibytes * 2 ** 20);
});
