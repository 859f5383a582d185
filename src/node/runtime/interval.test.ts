import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Interval, withoutOverlap } from './interval.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it.each([
  { startMs: 7, ms: 100, runs: [100, 200, 300] },
  { startMs: 33, ms: 250, runs: [250, 500, 750] },
  { startMs: 1700, ms: 5000, runs: [6000, 11_000] },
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

it('shares one timer, which survives a callback that throws', () => {
  const work = vi.fn();
  const failing = new Interval(() => {
    throw new Error('failed');
  }, 100);
  const other = new Interval(work, 100);
  expect(vi.getTimerCount()).toBe(1);
  expect(() => vi.advanceTimersByTime(150)).toThrow('failed');
  failing.close();
  vi.advanceTimersByTime(100);
  expect(work).toHaveBeenCalledTimes(2);
  other.close();
  expect(vi.getTimerCount()).toBe(0);
});

it('applies a shorter period immediately, and a longer one after the next run', () => {
  const times: number[] = [];
  const interval = new Interval(() => times.push(performance.now()), 1000);
  interval.setPeriod(10);
  interval.setPeriod(100);
  vi.advanceTimersByTime(200);
  expect(times).toEqual([10, 100, 200]);
});

it('skips runs while asynchronous work is in progress', async () => {
  const work = vi.fn(() => new Promise<void>((resolve) => setTimeout(resolve, 250)));
  new Interval(withoutOverlap(work), 100);
  await vi.advanceTimersByTimeAsync(600);
  expect(work).toHaveBeenCalledTimes(2);
});

it.each([true, false])('keeps the process alive after a run: %s', async (hasRef) => {
  vi.useRealTimers();
  const { promise, resolve } = Promise.withResolvers<number>();
  const interval = new Interval(resolve, 1);
  if (!hasRef) interval.unref();
  await promise;
  const before = process.getActiveResourcesInfo().length;
  interval.close();
  expect(before - process.getActiveResourcesInfo().length).toBe(hasRef ? 1 : 0);
});

it('stays with real timers when they are faked later', async () => {
  vi.useRealTimers();
  const { promise, resolve } = Promise.withResolvers<number>();
  const interval = new Interval(resolve, 1);
  vi.useFakeTimers();
  await promise;
  expect(vi.getTimerCount()).toBe(0);
  interval.close();
});
