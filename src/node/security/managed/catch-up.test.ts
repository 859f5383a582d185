import { expect, it, vi } from 'vitest';
import { fakeClockForEachTest } from '../../../../test/support/fake-clock.ts';
import { MokvError } from '../../../shared/errors.ts';
import { drive } from './catch-up.ts';

fakeClockForEachTest();

const retry = { initialMs: 1000, maxMs: 4000 };

it('backs off while attempts fail, and starts over for a new target', async () => {
  let target = 'a';
  const attempts: string[] = [];
  const poll = drive({
    retry,
    target: () => target,
    attempt: async (retries) => {
      attempts.push(`${target}${retries} at ${second}`);
      throw new MokvError('UNAVAILABLE', 'no');
    },
  });
  let second = 0;
  for (; second < 10; second += 1) {
    if (second === 8) target = 'b';
    poll();
    await vi.advanceTimersByTimeAsync(1000);
  }
  expect(attempts).toEqual(['a0 at 0', 'a1 at 1', 'a2 at 3', 'a3 at 7', 'b0 at 8', 'b1 at 9']);
});

it('runs one attempt at a time, and continues with a target that has changed meanwhile', async () => {
  let target: string | undefined = 'a';
  const first = Promise.withResolvers<void>();
  const attempt = vi.fn(() => first.promise);
  const poll = drive({ retry, target: () => target, attempt });
  poll();
  target = 'b';
  poll();
  expect(attempt).toHaveBeenCalledTimes(1);
  first.resolve();
  await vi.advanceTimersByTimeAsync(0);
  target = undefined;
  await vi.advanceTimersByTimeAsync(5000);
  poll();
  expect(attempt).toHaveBeenCalledTimes(2);
});
