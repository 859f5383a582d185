import { expect, it, onTestFinished, vi } from 'vitest';
import { FakeNode } from '../../../test/support/server/fake-node.ts';
import { StopBudget } from './stop-budget.ts';

it.each([
  { writeMs: 1, usableMs: 20_000 },
  { writeMs: 2000, usableMs: 16_000 },
  { writeMs: 5000, usableMs: 4000 },
])('leaves $usableMs ms for calls when a write takes $writeMs ms', ({ writeMs, usableMs }) => {
  const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => clock.mockRestore());
  const disk = { writingMs: 0, lastWriteMs: writeMs, isSlow: false };
  const budget = new StopBudget({ status: () => ({ ...new FakeNode().status().raft, disk }) });
  budget.begin();
  clock.mockReturnValue(usableMs - 1);
  expect(budget.isExpired).toBe(false);
  clock.mockReturnValue(usableMs);
  expect(budget.isExpired).toBe(true);
});
