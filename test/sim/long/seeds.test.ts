import { describe, expect, it } from 'vitest';
import { runFirstSeeds } from '../first-seeds.ts';
import { profileOf } from '../profile.ts';
import { run } from '../run.ts';

describe('the simulator', () => {
  it('finds nothing wrong in 40 seeds, and rare events in them', async () => {
    const { problems, seedsWithoutWrites, marks } = await runFirstSeeds(40);
    expect(problems).toEqual([]);
    expect(seedsWithoutWrites).toEqual([]);
    expect(marks.counts.size).toBeGreaterThanOrEqual(40);
  });

  it('raises no version for the copy of a disk that knows no configuration yet', () => {
    expect(run(profileOf(920_139, 0.5)).violation).toBeUndefined();
  });
});
