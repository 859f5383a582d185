import { describe, expect, it } from 'vitest';
import { problemOf } from './level.ts';

describe("a node's memory usage", () => {
  it.each([
    ['that grows at first and then fluctuates', [100, 150, 220, 260, 230, 270], undefined],
    ['that keeps growing', [100, 120, 140, 160, 180, 200], 'still growing: 27 % in the last third'],
    ['that was once too high', [100, 310, 200, 200, 200, 200], 'above 300 MB'],
  ])('%s', (_, megabytes, problem) => {
    expect(problemOf(megabytes.map((one) => one * 1e6))).toBe(problem);
  });
});
