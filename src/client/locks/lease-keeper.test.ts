import { getEventListeners } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { within } from '../../shared/async/within.ts';
import { MokvError } from '../../shared/errors.ts';
import { type Confirmation, confirm, type KeepLease, keepLeaseAlive } from './lease-keeper.ts';

const ttlMs = 10_000;
let shutdown: AbortController;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance', 'Date'] });
  shutdown = new AbortController();
});

afterEach(() => {
  shutdown.abort();
  vi.useRealTimers();
});

/** Starts renewing. `ended` is the error that stopped it, if any. */
function start(keep: KeepLease, granted?: Confirmation) {
  const outcome: { ended?: unknown } = {};
  keepLeaseAlive(keep, shutdown.signal, granted).catch((error: unknown) => {
    outcome.ended = error;
  });
  return outcome;
}

const grant = () => confirm(async () => ({ ttlMs }));
const hang = () => new Promise<number>(() => undefined);

it('renews long leases once, and shares one listener among them', async () => {
  const keep = vi.fn(async () => 365 * 86_400_000);
  const renewing = Array.from({ length: 12 }, () => keepLeaseAlive(keep, shutdown.signal));
  await vi.advanceTimersByTimeAsync(1000);
  expect(keep).toHaveBeenCalledTimes(12);
  expect(getEventListeners(shutdown.signal, 'abort')).toHaveLength(1);
  shutdown.abort();
  await Promise.all(renewing);
  expect(vi.getTimerCount()).toBe(0);
});

describe('after a grant', () => {
  it('rejects before the lease expires, even if the first renewal never ends', async () => {
    const granted = await grant();
    await vi.advanceTimersByTimeAsync(2000);
    const outcome = start(hang, granted);
    await vi.advanceTimersByTimeAsync(7800);
    expect(outcome.ended).toBeUndefined();
    await vi.advanceTimersByTimeAsync(150);
    expect(outcome.ended).toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  });

  it('reports at once that the lease is gone', async () => {
    const gone = new MokvError('NOT_FOUND', 'no such lease');
    const outcome = start(() => Promise.reject(gone), await grant());
    await vi.advanceTimersByTimeAsync(0);
    expect(outcome.ended).toBe(gone);
  });

  it('does not count from an old grant, because someone else may have renewed the lease', async () => {
    const granted = await grant();
    await vi.advanceTimersByTimeAsync(2 * ttlMs);
    const outcome = start(async () => ttlMs, granted);
    await vi.advanceTimersByTimeAsync(2 * ttlMs);
    expect(outcome.ended).toBeUndefined();
  });
});

it('outlasts a lost response', async () => {
  const keep = vi
    .fn(async () => ttlMs)
    .mockResolvedValueOnce(ttlMs)
    .mockImplementationOnce(hang);
  const outcome = start(keep);
  await vi.advanceTimersByTimeAsync(3 * ttlMs);
  expect(outcome.ended).toBeUndefined();
});

it('survives a clock step right after a superseded renewal has timed out', async () => {
  const late = () => within(6500).then(() => Promise.reject(new MokvError('UNAVAILABLE', 'late')));
  const keep = vi.fn(async () => ttlMs);
  const outcome = start(keep.mockResolvedValueOnce(ttlMs).mockImplementationOnce(late));
  await vi.advanceTimersByTimeAsync(9840);
  vi.setSystemTime(Date.now() + 60_000);
  await vi.advanceTimersByTimeAsync(ttlMs);
  expect(outcome.ended).toBeUndefined();
});

it('rejects with the first failure once the TTL is over, and not before', async () => {
  const cause = new MokvError('NO_LEADER', 'no quorum');
  const keep = vi.fn(() => Promise.reject<number>(new MokvError('UNAVAILABLE', 'later')));
  const outcome = start(keep.mockResolvedValueOnce(ttlMs).mockRejectedValueOnce(cause));
  await vi.advanceTimersByTimeAsync(9800);
  expect(outcome.ended).toBeUndefined();
  await vi.advanceTimersByTimeAsync(150);
  expect(outcome.ended).toBe(cause);
});

it.each([3_600_000, -3_600_000])('renews once after a clock step of %d ms', async (stepMs) => {
  const keep = vi.fn(async () => ttlMs);
  const outcome = start(keep);
  await vi.advanceTimersByTimeAsync(1000);
  vi.setSystemTime(Date.now() + stepMs);
  await vi.advanceTimersByTimeAsync(2000);
  expect([keep.mock.calls.length, outcome.ended]).toEqual([2, undefined]);
});

it('limits the renewals in flight while the clock keeps stepping back', async () => {
  const keep = vi.fn(hang);
  start(keep, await grant());
  for (let step = 0; step < 10; step += 1) {
    vi.setSystemTime(Date.now() - 1000);
    await vi.advanceTimersByTimeAsync(300);
  }
  expect(keep).toHaveBeenCalledTimes(3);
});
