import { setTimeout as delay } from 'node:timers/promises';
import type { CallOptions } from '../kv-api.ts';

/** How often a lease is renewed within its time to live. */
const keepsPerTtl = 3;

/** Renews the lease; resolves with its time to live in milliseconds. */
export type KeepLease = (call: CallOptions) => Promise<number>;

/**
 * Renews a lease until the signal aborts, then resolves. Rejects with NOT_FOUND when the lease has ended, or with the
 * last failure when no server could be reached for its time to live.
 */
export async function keepLeaseAlive(keep: KeepLease, signal: AbortSignal): Promise<void> {
  let deadline: number | undefined;
  try {
    for (;;) {
      const sentAt = Date.now();
      const ttlMs = await keep({ deadline, signal });
      deadline = sentAt + ttlMs;
      // The interval includes the renewal itself, which takes seconds on a slow disk.
      await delay(Math.max(sentAt + ttlMs / keepsPerTtl - Date.now(), 0), undefined, { signal });
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
