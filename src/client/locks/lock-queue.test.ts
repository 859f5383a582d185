import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { within } from '../../shared/async/within.ts';
import type { KvClient } from '../kv-client.ts';
import { Waiter } from './lock-queue.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it.each([
  [450, 250],
  [400, 300],
  [350, 330],
])(
  'takes a free lock with a 1 s TTL if writes take %d ms and reads %d ms',
  async (writeMs, readMs) => {
    const after = (ms: number, response: unknown) => () => within(ms).then(() => response);
    const client = {
      grantLease: after(writeMs, { id: 1, ttlMs: 1000 }),
      revokeOnClose: () => new DisposableStack(),
      keepLease: after(writeMs, 1000),
      set: after(writeMs, { revision: 1 }),
      range: after(readMs, {
        entries: [{ type: 'item', key: 'l/1', createRevision: 1 }],
        revision: 1,
      }),
    } as unknown as KvClient;
    const options = { ttlMs: 1000, perfDeadline: undefined, signal: new AbortController().signal };
    const acquired = vi.fn();
    void new Waiter(client, { name: 'l', value: '' }, options).acquire().then(acquired);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(acquired.mock.calls[0]?.[0].keeper.lost.aborted).toBe(false);
  },
);
