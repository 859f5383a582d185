import { expect, it } from 'vitest';
import { Lag } from './lag.ts';

it('is the age of the newest moment whose commit index was reached', () => {
  const lag = new Lag();
  lag.recordCommit(5, 100);
  expect(lag.msAt(150)).toBeUndefined();
  lag.recordCommit(5, 200);
  lag.recordCommit(9, 300);
  lag.recordProgress(7);
  expect(lag.msAt(1000)).toBe(800);
  lag.recordProgress(9);
  expect(lag.msAt(1000)).toBe(700);
  lag.recordCommit(9, 990);
  expect(lag.msAt(1000)).toBe(10);
});

it('is never underestimated when more is committed than it remembers', () => {
  const lag = new Lag();
  for (let index = 1; index <= 1000; index += 1) lag.recordCommit(index, index);
  for (const index of [10, 500, 999]) {
    lag.recordProgress(index);
    expect(lag.msAt(1000)).toBeGreaterThanOrEqual(1000 - index);
  }
  lag.recordProgress(1000);
  expect(lag.msAt(1000)).toBe(0);
});

it('does not wait for an index that a deposed leader never committed', () => {
  const lag = new Lag();
  lag.recordCommit(8, 100);
  lag.recordCommit(3, 200);
  lag.recordProgress(3);
  expect(lag.msAt(250)).toBe(50);
});
