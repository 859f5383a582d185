import { describe, expect, it } from 'vitest';
import { majorityOf } from './majority.ts';

describe('majorityOf', () => {
  it.each([
    [1, 1],
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
  ])('of %d voters is %d', (count, majority) => {
    expect(majorityOf(count)).toBe(majority);
  });
});
