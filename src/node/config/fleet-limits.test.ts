import { expect, it } from 'vitest';
import { budgetOf } from '../memory/budget.ts';
import { fleetLimitsOf } from './fleet-limits.ts';

const memoryOf = (gibibytes: number) =>
  budgetOf({ bytes: gibibytes * 2 ** 30, heapBytes: 2 ** 30 });

it('has room for 10,000 clients of one user and address in 6 GiB', () => {
  const { listsPerUser: _, ...others } = fleetLimitsOf(memoryOf(6), 15_000, undefined);
  expect(Math.min(...Object.values(others))).toBeGreaterThan(10_000);
});

it('has no more connections than memory and files allow', () => {
  expect(fleetLimitsOf(memoryOf(2), 15_000, undefined).connections).toBe(4096);
  expect(fleetLimitsOf(memoryOf(64), 3072, undefined).connections).toBe(3072);
});

it('refuses nobody on a small node whom 0.2.0 lets in', () => {
  expect(fleetLimitsOf(memoryOf(0.25), 15_000, undefined)).toMatchObject({
    connections: 2048,
    watches: 20_000,
  });
});

it.each([
  [500, 500],
  [32_000, 30_000],
])('gives one address most of a connections-max of %i', (set, ofAddress) => {
  expect(fleetLimitsOf(memoryOf(1), 15_000, set).connectionsPerAddress).toBe(ofAddress);
});
