import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { MemoryQueue, type Reservation, type Share } from './memory-queue.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

class Queue extends MemoryQueue {
  bytes = 100;

  get capacity() {
    return this.bytes;
  }
}

const isGranted = ({ granted }: Reservation) => granted === undefined;
const reservations = (share: Share, count: number) =>
  Array.from({ length: count }, () => share.reserve(10));

it('eventually grants every reservation, and exceeds its limit by at most one', async () => {
  const wish = fc.tuple(fc.nat(5), fc.integer({ min: 1, max: 150 }), fc.nat());
  await fc.assert(
    fc.property(fc.array(wish, { maxLength: 40, size: 'max' }), (wishes) => {
      const queue = new Queue();
      const shares = [{}, {}].flatMap((user) => [1, 2, 3].map(() => queue.share(user)));
      const open = new Set(wishes.flatMap(([at, bytes]) => shares[at]?.reserve(bytes) ?? []));
      for (const [, , choice] of wishes) {
        vi.runAllTimers();
        const granted = [...open].filter(isGranted);
        const ended = granted[choice % granted.length];
        if (ended === undefined) throw new Error('all reservations wait');
        expect(queue.heldBytes).toBeLessThan(100 + Math.max(...granted.map(({ bytes }) => bytes)));
        ended[Symbol.dispose]();
        open.delete(ended);
      }
      expect(queue.heldBytes).toBe(0);
    }),
  );
});

it('leaves room for other connections, and for other users', () => {
  const queue = new Queue();
  const user = {};
  const granted = [user, user, user, {}].map((owner) => {
    const all = reservations(queue.share(owner), 20);
    vi.runAllTimers();
    return all.filter(isGranted).length;
  });
  expect(granted).toEqual([5, 3, 0, 1]);
});

it('cancels a stalled transfer only if another is waiting, and never a slow one', () => {
  const queue = new Queue();
  const user = {};
  const stalled = transferOf(queue.share(user).reserve(40));
  const slow = transferOf(queue.share(user).reserve(40));
  setInterval(() => (slow.movedBytes += 5000), 3000);
  vi.advanceTimersByTime(60_000);
  expect(stalled.giveUp).not.toHaveBeenCalled();
  const waiting = queue.share(user).reserve(40);
  vi.advanceTimersByTime(600);
  expect(isGranted(waiting)).toBe(true);
  expect(slow.giveUp).not.toHaveBeenCalled();
});

it('limits stalled clients to a small share, however many calls they have', () => {
  const queue = new Queue();
  const user = {};
  const hanging = [1, 2].flatMap(() => reservations(queue.share(user), 50));
  vi.runAllTimers();
  for (const reservation of hanging.filter(isGranted)) transferOf(reservation);
  expect(queue.heldBytes).toBe(80);
  vi.runAllTimers();
  expect(queue.heldBytes).toBe(30);
});

it("serves a previously stalled client while another user's client is still stalled", () => {
  const queue = new Queue();
  const [hanging, recovered] = [queue.share({}), queue.share({})];
  hanging.isSuspect = true;
  recovered.isSuspect = true;
  transferOf(hanging.reserve(30));
  const waiting = recovered.reserve(10);
  vi.advanceTimersByTime(6000);
  expect(isGranted(waiting)).toBe(true);
});

it('spares a stalled transfer until a client that waits for its memory responds', () => {
  const queue = new Queue();
  const user = {};
  let responds = false;
  const paused = transferOf(queue.share(user).reserve(80));
  const waiting = queue.share(user, () => responds).reserve(40);
  vi.advanceTimersByTime(60_000);
  expect(paused.giveUp).not.toHaveBeenCalled();
  responds = true;
  vi.advanceTimersByTime(600);
  expect([isGranted(waiting), queue.stalls]).toEqual([true, 1]);
});

it('grants pending reservations when its capacity grows', () => {
  const queue = new Queue();
  const user = {};
  const slow = transferOf(queue.share(user).reserve(80));
  setInterval(() => (slow.movedBytes += 5000), 1000);
  const waiting = queue.share(user).reserve(40);
  vi.advanceTimersByTime(1000);
  expect(queue.waiting).toBe(1);
  queue.bytes = 200;
  vi.advanceTimersByTime(600);
  expect([isGranted(waiting), queue.waiting]).toEqual([true, 0]);
});

function transferOf(reservation: Reservation) {
  const transfer = { movedBytes: 0, giveUp: vi.fn(() => reservation[Symbol.dispose]()) };
  reservation.dependOn(transfer);
  return transfer;
}
