import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { ConnectionScheduler } from './connection-scheduler.ts';

/** 25 steps arrive at once, and each takes a millisecond. */
function rush() {
  const clock = { ms: 0 };
  const scheduler = new ConnectionScheduler(() => clock.ms);
  const taken: number[] = [];
  for (let at = 0; at < 25; at += 1) {
    const step = (): void => {
      taken.push(at);
      clock.ms += 1;
    };
    if (scheduler.mayStep()) step();
    else scheduler.later(step);
  }
  return { clock, crowd: scheduler, taken };
}

it('runs one slice of steps per tick, in FIFO order', async () => {
  const { crowd: scheduler, taken } = rush();
  await nextTurn();
  expect([taken.length, scheduler.mayStep()]).toEqual([10, false]);
  await nextTurn();
  expect(taken.length).toBe(20);
  await nextTurn();
  expect([taken, scheduler.mayStep()]).toEqual([[...Array(25).keys()], true]);
});

it('leaves as much time to accepts as to steps', async () => {
  const { clock, crowd: scheduler, taken } = rush();
  const counts = [];
  while (taken.length < 25) {
    scheduler.noteAccepted();
    clock.ms += 2;
    await nextTurn();
    counts.push(taken.length);
  }
  expect(counts).toEqual([10, 20, 20, 20, 20, 20, 20, 25]);
});

it('serves connections before earlier handshakes, and splits the time between them', async () => {
  const clock = { ms: 0 };
  const scheduler = new ConnectionScheduler(() => clock.ms);
  let order = '';
  const step = (letter: string) => () => {
    order += letter;
    clock.ms += 1;
  };
  for (let count = 0; count < 18; count += 1) scheduler.handshakeLater(step('h'));
  expect(scheduler.mayStep()).toBe(true);
  for (let count = 0; count < 12; count += 1) scheduler.later(step('c'));
  while (order.length < 30) await nextTurn();
  expect(order.match(/.{10}/g)).toEqual(['ccccchhhhh', 'ccccchhhhh', 'cchhhhhhhh']);
});

it.each([
  ['take no time', 0],
  ['overrun the slice', 30],
])('starts a handshake in each tick beside endless steps that %s', async (_, stepMs) => {
  const clock = { ms: 0 };
  const scheduler = new ConnectionScheduler(() => clock.ms);
  let handshakes = 0;
  const step = (): void => {
    clock.ms += stepMs;
    if (handshakes < 3) scheduler.later(step);
  };
  for (let count = 0; count < 4; count += 1) scheduler.later(step);
  for (let count = 0; count < 3; count += 1) scheduler.handshakeLater(() => handshakes++);
  for (let turn = 0; turn < 4; turn += 1) await nextTurn();
  const started = handshakes;
  handshakes = 3;
  expect(started).toBe(3);
});
