import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { drain, type GracePeriod } from './drain.ts';

beforeEach(
  () => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] }),
);
afterEach(() => void vi.useRealTimers());

/** Returns the second at which the drain destroys a connection that sends `bytesAt(second)` bytes each second. */
async function lifetime(bytesAt: (second: number) => number, grace: Partial<GracePeriod> = {}) {
  const socket = Object.assign(new EventEmitter(), {
    bytesRead: 0,
    bytesWritten: 0,
    destroy: vi.fn((): boolean => socket.emit('close')),
  });
  const begunMs = performance.now();
  const drained = drain({ close: () => undefined }, new Set([socket as unknown as Socket]), {
    idleMs: 3000,
    isExpired: () => performance.now() - begunMs >= 20_500,
    ...grace,
  });
  for (let second = 0; second < 60; second += 1) {
    socket.bytesWritten += bytesAt(second);
    vi.advanceTimersByTime(1000);
    if (socket.destroy.mock.calls.length > 0) return drained.then(() => second);
  }
  return undefined;
}

it('closes a connection that only answers pings after the idle timeout', async () => {
  expect(await lifetime(() => 34)).toBe(3);
});

it('keeps a connection while it transfers data, until the time is up', async () => {
  expect(await lifetime((second) => (second <= 10 ? 2000 : 0))).toBe(13);
  expect(await lifetime(() => 2000)).toBe(20);
});

it('keeps a silent connection while writes wait for the cluster', async () => {
  const begunMs = performance.now();
  expect(await lifetime(() => 0, { isBusy: () => performance.now() - begunMs < 5500 })).toBe(8);
});

it('grants the idle timeout even when the time is up', async () => {
  expect(await lifetime(() => 2000, { idleMs: 2500, isExpired: () => true })).toBe(2);
});
