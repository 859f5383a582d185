import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { RepeatedTask } from './repeated-task.ts';

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

it('runs immediately when triggered, then waits for the pause', async () => {
  const run = vi.fn(async () => 30_000);
  const task = new RepeatedTask(run, 200);
  for (let failures = 0; failures < 5; failures += 1) task.runSoon();
  await vi.advanceTimersByTimeAsync(0);
  expect(run).toHaveBeenCalledTimes(1);
  task.runSoon();
  await vi.advanceTimersByTimeAsync(199);
  expect(run).toHaveBeenCalledTimes(1);
  await vi.advanceTimersByTimeAsync(1);
  expect(run).toHaveBeenCalledTimes(2);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(run).toHaveBeenCalledTimes(3);
});

it('never overlaps runs, and reruns if triggered during one', async () => {
  let end = (_nextMs: number): void => undefined;
  const run = vi.fn(() => new Promise<number>((resolve) => (end = resolve)));
  const task = new RepeatedTask(run, 200);
  task.runAfter(250);
  await vi.advanceTimersByTimeAsync(250);
  task.runSoon();
  await vi.advanceTimersByTimeAsync(1000);
  expect(run).toHaveBeenCalledTimes(1);
  end(30_000);
  await vi.advanceTimersByTimeAsync(0);
  expect(run).toHaveBeenCalledTimes(2);
  task.close();
  end(0);
  await vi.advanceTimersByTimeAsync(1000);
  expect(run).toHaveBeenCalledTimes(2);
});
