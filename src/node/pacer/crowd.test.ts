import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Crowd } from './crowd.ts';

it('takes 256 steps in a turn, and lets none overtake those that wait', async () => {
  const crowd = new Crowd();
  const taken: number[] = [];
  const all = Array.from({ length: 600 }, (_, at) => at);
  for (const step of all) {
    if (crowd.mayStep()) taken.push(step);
    else crowd.later(() => taken.push(step));
  }
  expect(taken.length).toBe(256);
  await setImmediate();
  expect([taken.length, crowd.mayStep()]).toEqual([512, false]);
  await setImmediate();
  expect([taken, crowd.mayStep()]).toEqual([all, true]);
});
