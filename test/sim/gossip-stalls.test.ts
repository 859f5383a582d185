import { describe, expect, it } from 'vitest';
import { runWithStalls } from './stalling-pool.ts';

describe('a pool whose processes stand still for up to 300 ms', () => {
  // One hour of the pool takes about 2 s. gossip-hours.ts runs more of them.
  it.each([1, 2])('fails nobody in an hour, seed %i', (seed) => {
    const { failures, isConverged } = runWithStalls(seed, 1);
    expect(failures).toEqual([]);
    expect(isConverged).toBe(true);
  });
});
