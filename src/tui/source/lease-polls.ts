import type { LockTimes } from '../../client/locks/lock-times.ts';
import { parseLockName, readLocks } from '../../client/locks/read-locks.ts';
import { MokvError } from '../../shared/errors.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import type { LeaseRow, LockRow } from '../lists/leases.ts';
import { sealValue } from '../lists/sealed.ts';
import { poll, type SourceClient, type SourceContext } from './source-context.ts';

const limits = {
  leasesMax: 2000,
  /** Maximum number of leases to inspect for locks. Each costs one RPC. */
  inspectedMax: 200,
  /** Leases with more keys than this are assumed not to hold locks. */
  keysMax: 100,
  /** Maximum number of rows for one lock, starting with its holder. */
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
    const read = { signal, valueBytesMax: limits.previewBytes };
    const queued = await readLocks(client, names, times, read);
    const contenders = queued.filter(({ place }) => place < limits.queueMax);
    // A client that joined a queue during this poll has a lease that the first list lacks.
    const isLeaseMissing = contenders.some(
      ({ item }) => item.leaseId !== 0 && !byId.has(item.leaseId),
    );
    for (const lease of isLeaseMissing ? await listLeases(client, signal) : []) {
      if (!byId.has(lease.id)) byId.set(lease.id, lease);
    }
    const locks = contenders.map(
      ({ item, ...contender }): LockRow => ({
        ...contender,
        key: item.key,
        leaseId: item.leaseId,
        lease: byId.get(item.leaseId),
        fencingToken: item.createRevision,
        value: sealValue(item, limits.previewBytes),
      }),
    );
    const hasMoreLeases = all.length === limits.leasesMax;
    const hasMoreLocks =
      hasMoreLeases || small.length > inspected.length || queued.length > contenders.length;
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
