import { expect, it } from 'vitest';
import { serialQueue } from './serial-queue.ts';

it('runs tasks in order even if some fail', async () => {
  const done: string[] = [];
  const ends: (() => void)[] = [];
  let calls = 0;
  const turn = serialQueue();
  const work = () =>
    turn(async () => {
      calls += 1;
      const name = `${calls}`;
      await new Promise<void>((resolve) => ends.push(resolve));
      done.push(name);
      if (name === '1') throw new Error('broken');
    });
  const first = work();
  const second = work();
  await new Promise(setImmediate);
  expect(calls).toBe(1);
  ends[0]?.();
  await expect(first).rejects.toThrow('broken');
  await new Promise(setImmediate);
  ends[1]?.();
  await second;
  expect(done).toEqual(['1', '2']);
});
