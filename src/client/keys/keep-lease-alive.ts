import { within } from '../../shared/async/within.ts';
import { timerMsMax } from '../connection/call-limits.ts';
import type { CallOptions } from '../kv-api.ts';

/** Number of renewals per TTL period. */
const renewalsPerTtl = 3;

/** Renews the lease and resolves with its TTL in milliseconds. */
export type KeepLease = (call: CallOptions) => Promise<number>;

/**
 * Renews a lease until the signal aborts, then resolves. Rejects with NOT_FOUND if the lease expired or was revoked, or
 * with the last error if no server was reachable for a full TTL.
 */
export async function keepLeaseAlive(keep: KeepLease, signal: AbortSignal): Promise<void> {
  let endsAt: number | undefined;
  try {
    while (!signal.aborted) {
      const sentAt = performance.now();
      const ttlMs = await keep({ endsAt, signal });
      endsAt = sentAt + ttlMs;
      // Measure the interval from when the renewal was sent, because a renewal can take seconds on a slow disk.
      const waitMs = Math.max(sentAt + ttlMs / renewalsPerTtl - performance.now(), 0);
      await within(Math.min(waitMs, timerMsMax), signal);
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
