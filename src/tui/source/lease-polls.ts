import type { Item, LeaseInfo } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { previewOf } from '../../terminal/value-preview.ts';
import type { LeaseRow, LockRow } from '../lists/leases.ts';
import { poll, type SourceClient, type SourceContext } from './source-context.ts';

const limits = {
  leasesMax: 2000,
  /** How many leases are searched for locks. Each takes a call. */
  lookedAtMax: 200,
  /** A lease with more keys is not taken for that of a lock. */
  keysMax: 100,
  /** How many keys are read below the name of one lock. */
  queueMax: 1000,
  previewBytes: 256,
} as const;

/** Requests the leases and finds the locks among their keys. @returns how many milliseconds to wait. */
export function pollLeases(context: SourceContext, signal: AbortSignal): Promise<number> {
  const { client, updates } = context;
  return poll(context, 'leases', signal, async () => {
    const all = (await client.leases({ limit: limits.leasesMax, signal })).map(rowOf);
    const small = all.filter(({ keysCount }) => keysCount > 0 && keysCount <= limits.keysMax);
    const lookedAt = await Promise.all(
      small.slice(0, limits.lookedAtMax).map((lease) => withKeys(client, lease, signal)),
    );
    const byId = new Map([...all, ...lookedAt].map((lease) => [lease.id, lease]));
    const names = new Set(
      lookedAt.flatMap(({ id, keys }) => keys.flatMap((key) => lockNameOf(key, id) ?? [])),
    );
    const locks: LockRow[] = [];
    // One after the other, because a user may read only a few ranges at a time.
    for (const name of [...names].sort()) {
      for (const row of await queueOf(client, name, signal))
        locks.push({ ...row, lease: byId.get(row.leaseId) });
    }
    const hasMoreLeases = all.length === limits.leasesMax;
    const hasMoreLocks = hasMoreLeases || small.length > lookedAt.length;
    const leases = { leases: [...byId.values()], locks, hasMoreLeases, hasMoreLocks };
    updates.add({ type: 'leases', value: leases }, 'now');
  });
}

/** @returns how many milliseconds to wait before the next request. */
export function pollSessions(context: SourceContext, signal: AbortSignal): Promise<number> {
  return poll(context, 'sessions', signal, async () => {
    const sessions = await context.client.sessions({ signal });
    context.updates.add({ type: 'sessions', value: sessions }, 'now');
  });
}

function rowOf({ id, owner, ttlMs, remainingMs, keysCount, keys }: LeaseInfo): LeaseRow {
  return { id, owner, ttlMs, expiresAtMs: Date.now() + (remainingMs ?? 0), keysCount, keys };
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
    // It has expired meanwhile.
    if (error instanceof MokvError && error.code === 'NOT_FOUND') return lease;
    throw error;
  }
}

/** A place in a queue is the key NAME/LEASE: decimal from mokv's clients, hexadecimal from etcd's. */
function lockNameOf(key: string, leaseId: number): string | undefined {
  const at = key.lastIndexOf('/');
  const end = key.slice(at + 1);
  return at > 0 && (end === `${leaseId}` || end === leaseId.toString(16))
    ? key.slice(0, at)
    : undefined;
}

/** The oldest key holds the lock. It is read from the keys, because the user may not see every lease. */
async function queueOf(
  client: SourceClient,
  name: string,
  signal: AbortSignal,
): Promise<readonly Omit<LockRow, 'lease'>[]> {
  const { entries } = await client.range(
    { prefix: `${name}/` },
    { limit: limits.queueMax, signal },
  );
  const items: readonly Item[] = entries.filter((entry) => entry.type === 'item');
  return items
    .toSorted((left, right) => left.createRevision - right.createRevision)
    .map(({ key, createRevision, leaseId, value }, place) => ({
      name,
      key,
      place,
      leaseId,
      fencingToken: createRevision,
      value: previewOf(value, limits.previewBytes),
    }));
}
