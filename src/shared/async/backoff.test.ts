import { expect, it } from 'vitest';
import { backoffMs, withJitter } from './backoff.ts';

it('doubles up to the maximum, and stays there after any number of retries', () => {
  const delays = [0, 1, 2, 3, 32, 2000].map((retries) =>
    backoffMs({ initialMs: 10, maxMs: 50 }, retries),
  );
  expect(delays).toEqual([10, 20, 40, 50, 50, 50]);
});

it('jitters between half and all of the delay', () => {
  expect([0, 0.5, 1].map((random) => withJitter(100, () => random))).toEqual([50, 75, 100]);
});
