import { expect, it, onTestFinished, vi } from 'vitest';
import { IdleGate } from './idle-gate.ts';

it.each([
  { workMs: 0, runs: [0, 10] },
  { workMs: 3, runs: [0, 4, 8] },
  { workMs: 10, runs: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10] },
])('runs polls $runs with $workMs ms of work between polls', ({ workMs, runs }) => {
  const spy = vi.spyOn(performance, 'eventLoopUtilization');
  onTestFinished(() => spy.mockRestore());
  const gate = new IdleGate();
  const polls = [...Array(11).keys()].filter((poll) => {
    spy.mockReturnValue({ active: poll * workMs, idle: 0, utilization: 0 });
    return !gate.maySkip();
  });
  expect(polls).toEqual(runs);
});
