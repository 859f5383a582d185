import fc from 'fast-check';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Account, type Claim, type Share } from './account.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const isGranted = ({ turn }: Claim) => turn === undefined;
const claims = (share: Share, count: number) =>
  Array.from({ length: count }, () => share.claim(10));

it('grants every claim in the end, and exceeds its limit by one at most', () => {
  const wish = fc.tuple(fc.nat(5), fc.integer({ min: 1, max: 150 }), fc.nat());
  fc.assert(
    fc.property(fc.array(wish, { maxLength: 40, size: 'max' }), (wishes) => {
      const account = new Account(100);
      const shares = [{}, {}].flatMap((user) => [1, 2, 3].map(() => account.share(user)));
      const open = new Set(wishes.flatMap(([at, bytes]) => shares[at]?.claim(bytes) ?? []));
      for (const [, , choice] of wishes) {
        vi.runAllTimers();
        const granted = [...open].filter(isGranted);
        const ended = granted[choice % granted.length];
        if (ended === undefined) throw new Error('all claims wait');
        expect(account.heldBytes).toBeLessThan(
          100 + Math.max(...granted.map(({ bytes }) => bytes)),
        );
        ended[Symbol.dispose]();
        open.delete(ended);
      }
      expect(account.heldBytes).toBe(0);
    }),
  );
});

it('leaves room for other connections, and for other users', () => {
  const account = new Account(100);
  const user = {};
  const granted = [user, user, user, {}].map((owner) => {
    const all = claims(account.share(owner), 20);
    vi.runAllTimers();
    return all.filter(isGranted).length;
  });
  expect(granted).toEqual([5, 3, 0, 1]);
});

it('gives up a stalled transfer only when somebody waits, and never a slow one', () => {
  const account = new Account(100);
  const user = {};
  const stalled = transferOf(account.share(user).claim(40));
  const slow = transferOf(account.share(user).claim(40));
  setInterval(() => (slow.movedBytes += 5000), 3000);
  vi.advanceTimersByTime(60_000);
  expect(stalled.giveUp).not.toHaveBeenCalled();
  const waiting = account.share(user).claim(40);
  vi.advanceTimersByTime(600);
  expect(isGranted(waiting)).toBe(true);
  expect(slow.giveUp).not.toHaveBeenCalled();
});

it('keeps clients that have stalled to a small part, however many calls they have', () => {
  const account = new Account(100);
  const user = {};
  const hanging = [1, 2].flatMap(() => claims(account.share(user), 50));
  vi.runAllTimers();
  for (const claim of hanging.filter(isGranted)) transferOf(claim);
  expect(account.heldBytes).toBe(80);
  vi.runAllTimers();
  expect(account.heldBytes).toBe(30);
});

it('serves a client that has stalled before, while one of another user still hangs', () => {
  const account = new Account(100);
  const [hanging, recovered] = [account.share({}), account.share({})];
  hanging.isSuspect = true;
  recovered.isSuspect = true;
  transferOf(hanging.claim(30));
  const waiting = recovered.claim(10);
  vi.advanceTimersByTime(6000);
  expect(isGranted(waiting)).toBe(true);
});

function transferOf(claim: Claim) {
  const transfer = { movedBytes: 0, giveUp: vi.fn(() => claim[Symbol.dispose]()) };
  claim.dependOn(transfer);
  return transfer;
}
