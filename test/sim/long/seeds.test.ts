import { describe, expect, it } from 'vitest';
import { runApart } from '../run-apart.ts';
import { seedsFrom } from '../run-seeds.ts';

describe('the simulator', () => {
  it('finds nothing wrong in 40 seeds, and rare events in them', async () => {
    const { problems, seedsWithoutWrites, marks } = await runApart(seedsFrom(1, 40));
    expect(problems).toEqual([]);
    expect(seedsWithoutWrites).toEqual([]);
    expect(marks.counts.size).toBeGreaterThanOrEqual(40);
  });

  it('raises no version for the copy of a disk that knows no configuration yet', async () => {
    expect((await runApart([920_139], 0.5)).problems).toEqual([]);
  });
});
