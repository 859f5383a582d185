import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Crowd } from './crowd.ts';

/** 25 steps arrive at once, and each takes a millisecond. */
function rush() {
  const clock = { ms: 0 };
  const crowd = new Crowd(() => clock.ms);
  const taken: number[] = [];
  for (let at = 0; at < 25; at += 1) {
    const step = (): void => {
      taken.push(at);
      clock.ms += 1;
    };
    if (crowd.mayStep()) step();
    else crowd.later(step);
  }
  return { clock, crowd, taken };
}

it('runs one slice of steps per tick, in FIFO order', async () => {
  const { crowd, taken } = rush();
  await nextTurn();
  expect([taken.length, crowd.mayStep()]).toEqual([10, false]);
  await nextTurn();
  expect(taken.length).toBe(20);
  await nextTurn();
  expect([taken, crowd.mayStep()]).toEqual([[...Array(25).keys()], true]);
});

it('leaves as much time to accepts as to steps', async () => {
  const { clock, crowd, taken } = rush();
  const counts = [];
  while (taken.length < 25) {
    crowd.noteAccepted();
    clock.ms += 2;
    await nextTurn();
    counts.push(taken.length);
  }
  expect(counts).toEqual([10, 20, 20, 20, 20, 20, 20, 25]);
});
