import { getEventListeners } from 'node:events';
import { afterEach, expect, it, vi } from 'vitest';
import { keepLeaseAlive } from './keep-lease-alive.ts';

afterEach(() => vi.useRealTimers());

it('renews long leases once, and shares one listener among them', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const yearMs = 365 * 86_400_000;
  const keep = vi.fn(async () => yearMs);
  const shutdown = new AbortController();
  const renewing = Array.from({ length: 12 }, () => keepLeaseAlive(keep, shutdown.signal));
  await vi.advanceTimersByTimeAsync(1000);
  expect(keep).toHaveBeenCalledTimes(12);
  // Node 20 warns about a leak at 11 listeners.
  expect(getEventListeners(shutdown.signal, 'abort')).toHaveLength(1);
  shutdown.abort();
  await Promise.all(renewing);
});
