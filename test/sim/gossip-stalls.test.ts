import { describe, expect, it } from 'vitest';
import { isLongRun } from '../support/run-length.ts';
import { testSeed } from '../support/seeded-random.ts';
import { runWithStalls } from './stalling-pool.ts';

describe('a gossip pool whose processes stall for up to 300 ms', () => {
  // One virtual hour takes about 2 s. Use gossip-hours.ts for longer runs.
  const hours = isLongRun ? 1 : 0.2;

  it.each(isLongRun ? [1, 2] : [1])(`marks no member as failed in ${hours} h, seed %i`, (seed) => {
    const { failures, isConverged } = runWithStalls(testSeed + seed, hours);
    expect(failures).toEqual([]);
    expect(isConverged).toBe(true);
  });
});
