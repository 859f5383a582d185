import { expect, it } from 'vitest';
import { SighupHandler } from './sighup.ts';

it('handles an early signal, and coalesces signals during a reload', async () => {
  const sighup = new SighupHandler();
  const ends: (() => void)[] = [];
  process.emit('SIGHUP');
  sighup.follow(() => new Promise((resolve) => ends.push(resolve)));
  expect(ends).toHaveLength(1);
  process.emit('SIGHUP');
  process.emit('SIGHUP');
  expect(ends).toHaveLength(1);
  ends[0]?.();
  await expect.poll(() => ends.length).toBe(2);
  sighup.close();
});
