import { expect, it, onTestFinished, vi } from 'vitest';
import { PacedTicker } from './paced-ticker.ts';
import { Pacer } from './pacer.ts';

it('uses one timer, and only while it has callbacks', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const ticker = new PacedTicker(new Pacer(), 1000);
  const calls: string[] = [];
  const first = ticker.add(() => calls.push('first'));
  const second = ticker.add(() => calls.push('second'));
  expect(vi.getTimerCount()).toBe(1);
  vi.advanceTimersByTime(1000);
  first[Symbol.dispose]();
  vi.advanceTimersByTime(1000);
  second[Symbol.dispose]();
  expect(calls).toEqual(['first', 'second', 'second']);
  expect(vi.getTimerCount()).toBe(0);
});
