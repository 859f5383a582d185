import type { CallOptions, Item } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';
import { type LockTime, type LockTimes, queuedSince } from './lock-times.ts';

const limits = {
  /** Maximum number of keys to read from one lock's queue. */
  queueMax: 1000,
} as const;

/** A holder or waiter of a lock, or a candidate in an election. */
export interface QueueEntry {
  readonly name: string;
  readonly item: Item;
  /** Position in the queue. Position 0 holds the lock. */
  readonly place: number;
  /** When the holder acquired the lock, or when a waiter joined the queue. Undefined if that is unknown. */
  readonly since: LockTime | undefined;
}

/**
 * Extracts the lock name from a queue key, NAME/LEASE. mokv clients write the lease ID in decimal, and etcd clients in
 * hex.
 */
export function parseLockName(key: string, leaseId: number): string | undefined {
  const at = key.lastIndexOf('/');
  const end = key.slice(at + 1);
  return leaseId !== 0 && at > 0 && (end === `${leaseId}` || end === leaseId.toString(16))
    ? key.slice(0, at)
    : undefined;
}

/**
 * Reads the queues of the named locks, sorted by name. In each, the oldest key holds the lock. A queue is built from
 * keys rather than leases, because the user may not have permission to see every lease.
 */
export async function readLocks(
  client: Pick<KvClient, 'range'>,
  names: ReadonlySet<string>,
  times: LockTimes,
  call: CallOptions & { readonly signal: AbortSignal },
): Promise<QueueEntry[]> {
  const options = { ...call, limit: limits.queueMax, authors: true };
  const found: Omit<QueueEntry, 'since'>[] = [];
  // Read sequentially, because the server limits concurrent range reads per user.
  for (const name of [...names].sort()) {
    const { entries } = await client.range({ prefix: `${name}/` }, options);
    const queue = entries
      .filter((entry) => entry.type === 'item')
      .sort((left, right) => left.createRevision - right.createRevision);
    found.push(...queue.map((item, place) => ({ name, item, place })));
  }
  times.keepOnly(names);
  return Promise.all(
    found.map(async ({ name, item, place }) => {
      const since =
        place === 0 ? await times.heldSince(name, item, call.signal) : queuedSince(item);
      return { name, item, place, since };
    }),
  );
}
