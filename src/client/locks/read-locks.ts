import type { Item, RangeOptions } from '../kv-api.ts';
import type { KvClient } from '../kv-client.ts';
import { type LockTime, type LockTimes, queuedSince } from './lock-times.ts';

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
  read: RangeOptions,
): Promise<QueueEntry[]> {
  const found: Omit<QueueEntry, 'since'>[] = [];
  const holders = new Map<string, Item>();
  // Read sequentially, because the server limits concurrent range reads per user.
  for (const name of [...names].sort()) {
    // Keys don't sort by age, so only the whole queue shows who holds the lock.
    const { entries } = await client.range({ prefix: `${name}/` }, { ...read, authors: true });
    const queue = entries
      .filter((entry) => entry.type === 'item')
      .sort((left, right) => left.createRevision - right.createRevision);
    for (const [place, item] of queue.entries()) found.push({ name, item, place });
    if (queue[0]) holders.set(`${name}/`, queue[0]);
  }
  const held = await times.read(holders, { signal: read.signal, patienceMs: read.patienceMs });
  return found.map((one) => ({
    ...one,
    since: one.place === 0 ? held.get(`${one.name}/`)?.since : queuedSince(one.item),
  }));
}
