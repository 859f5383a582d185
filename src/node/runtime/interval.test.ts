import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Interval } from './interval.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it.each([
  { startMs: 7, ms: 100, runs: [100, 200, 300] },
  { startMs: 33, ms: 250, runs: [300, 550, 800] },
  { startMs: 7, ms: 10, runs: [17, 27, 37] },
])('runs every $ms ms at $runs, until its work closes it', ({ startMs, ms, runs }) => {
  vi.advanceTimersByTime(startMs);
  const times: number[] = [];
  const interval = new Interval(() => {
    if (times.push(performance.now()) === runs.length) interval.close();
  }, ms);
  vi.runAllTimers();
  expect(times).toEqual(runs);
});

it.each([true, false])('keeps the process alive after a run: %s', async (hasRef) => {
  vi.useRealTimers();
  const { promise, resolve } = Promise.withResolvers<void>();
  const interval = new Interval(resolve, 1);
  if (!hasRef) interval.unref();
  await promise;
  const before = process.getActiveResourcesInfo().length;
  interval.close();
  expect(before - process.getActiveResourcesInfo().length).toBe(hasRef ? 1 : 0);
});

it('stays with real timers when they are faked later', async () => {
  vi.useRealTimers();
  const { promise, resolve } = Promise.withResolvers<void>();
  const interval = new Interval(resolve, 1);
  vi.useFakeTimers();
  await promise;
  expect(vi.getTimerCount()).toBe(0);
  interval.close();
});
