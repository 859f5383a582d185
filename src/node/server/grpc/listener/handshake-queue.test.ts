import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { HandshakeQueue } from './handshake-queue.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function storm() {
  const queue = new HandshakeQueue({ handshakeLater: setImmediate });
  const started: number[] = [];
  const all = Array.from({ length: 200 }, (_, at) => ({ start: () => started.push(at) }));
  for (const handshake of all) queue.add(handshake);
  vi.advanceTimersByTime(100);
  return { queue, all, started };
}

it('starts the newest handshakes first, and another as each one finishes', () => {
  const { queue, all, started } = storm();
  expect([started.length, Math.min(...started)]).toEqual([128, 72]);
  for (const handshake of all.slice(-3)) queue.remove(handshake);
  vi.advanceTimersByTime(100);
  expect(started.slice(128)).toEqual([71, 70, 69]);
});

it('does not wait for stalled clients, and skips disconnected ones', () => {
  const { queue, all, started } = storm();
  for (const handshake of all.slice(0, 10)) queue.remove(handshake);
  vi.advanceTimersByTime(600);
  expect([started.length, Math.min(...started)]).toEqual([190, 10]);
});
