import type { Item } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import { createPreview } from '../../terminal/value-preview.ts';
import type { LeaseRow, LockRow } from '../lists/leases.ts';
import { type LockTimes, queuedSince } from './lock-times.ts';
import { poll, type SourceClient, type SourceContext } from './source-context.ts';

const limits = {
  leasesMax: 2000,
  /** Maximum number of leases to inspect for locks. Each costs one RPC. */
  inspectedMax: 200,
  /** Leases with more keys than this are assumed not to hold locks. */
  keysMax: 100,
  /** Maximum number of keys to read from one lock's queue. */
  queueMax: 1000,
  previewBytes: 256,
} as const;

/**
 * Fetches the leases and finds the locks among their keys.
 * @returns the delay in milliseconds before the next poll.
 */
export function pollLeases(
  context: SourceContext,
  times: LockTimes,
  signal: AbortSignal,
): Promise<number> {
  const { client, updates } = context;
  return poll(context, 'leases', signal, async () => {
    const all = await listLeases(client, signal);
    const small = all.filter(({ keysCount }) => keysCount > 0 && keysCount <= limits.keysMax);
    const inspected = await Promise.all(
      small.slice(0, limits.inspectedMax).map((lease) => withKeys(client, lease, signal)),
    );
    const byId = new Map([...all, ...inspected].map((lease) => [lease.id, lease]));
    const names = new Set(
      inspected.flatMap(({ id, keys }) => keys.flatMap((key) => parseLockName(key, id) ?? [])),
    );
    const queues = new Map<string, readonly Item[]>();
    // Read sequentially, because the server limits concurrent range reads per user.
    for (const name of [...names].sort()) queues.set(name, await readQueue(client, name, signal));
    times.keepOnly(names);
    // A client that joined a queue during this poll has a lease that the first list lacks.
    const isLeaseMissing = [...queues.values()]
      .flat()
      .some(({ leaseId }) => leaseId !== 0 && !byId.has(leaseId));
    for (const lease of isLeaseMissing ? await listLeases(client, signal) : []) {
      if (!byId.has(lease.id)) byId.set(lease.id, lease);
    }
    const locks = await Promise.all(
      [...queues].flatMap(([name, queue]) =>
        queue.map(
          async (item, place): Promise<LockRow> => ({
            name,
            key: item.key,
            place,
            leaseId: item.leaseId,
            lease: byId.get(item.leaseId),
            fencingToken: item.createRevision,
            value: createPreview(item.value, limits.previewBytes),
            since: place === 0 ? await times.heldSince(name, item, signal) : queuedSince(item),
          }),
        ),
      ),
    );
    const hasMoreLeases = all.length === limits.leasesMax;
    const hasMoreLocks = hasMoreLeases || small.length > inspected.length;
    const leases = { leases: [...byId.values()], locks, hasMoreLeases, hasMoreLocks };
    updates.add({ type: 'leases', value: leases }, 'now');
  });
}

async function listLeases(client: SourceClient, signal: AbortSignal): Promise<LeaseRow[]> {
  const leases = await client.leases({ limit: limits.leasesMax, signal });
  return leases.map(({ remainingMs = 0, ...lease }) => ({
    ...lease,
    expiresAtMs: steadyTimeMs() + remainingMs,
  }));
}

async function withKeys(
  client: SourceClient,
  lease: LeaseRow,
  signal: AbortSignal,
): Promise<LeaseRow> {
  try {
    const [found] = await client.leases({ leaseId: lease.id, signal });
    return { ...lease, keys: found?.keys ?? [] };
  } catch (error) {
    // The lease expired after it was listed.
    if (error instanceof MokvError && error.code === 'NOT_FOUND') return lease;
    throw error;
  }
}

/**
 * Extracts the lock name from a queue key, NAME/LEASE. mokv clients write the lease ID in decimal, and etcd clients in
 * hex.
 */
function parseLockName(key: string, leaseId: number): string | undefined {
  const at = key.lastIndexOf('/');
  const end = key.slice(at + 1);
  return at > 0 && (end === `${leaseId}` || end === leaseId.toString(16))
    ? key.slice(0, at)
    : undefined;
}

/**
 * Reads a lock's queue, in which the oldest key holds the lock. The queue is built from keys rather than leases,
 * because the user may not have permission to see every lease.
 */
async function readQueue(
  client: SourceClient,
  name: string,
  signal: AbortSignal,
): Promise<readonly Item[]> {
  const { entries } = await client.range(
    { prefix: `${name}/` },
    { limit: limits.queueMax, authors: true, signal },
  );
  const items: readonly Item[] = entries.filter((entry) => entry.type === 'item');
  return items.toSorted((left, right) => left.createRevision - right.createRevision);
}
