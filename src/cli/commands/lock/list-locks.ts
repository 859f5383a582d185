import { underPrefix } from '../../../client/keys/key-range.ts';
import type { CallOptions, LeaseInfo } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { LockTimes } from '../../../client/locks/lock-times.ts';
import { parseLockName, type QueueEntry, readLocks } from '../../../client/locks/read-locks.ts';
import { ignoreMokvError } from '../../../shared/errors.ts';
import { parseHostPort } from '../../../shared/net/host-port.ts';
import { formatAge } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { warnIfRestricted } from '../../advice/restricted-reads.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import type { Run } from '../../framework/command-context.ts';
import { printListing, printNote } from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';

const limits = { leaderMs: 2000 } as const;

export function locksSchema({ z, listSchemas, keySchema, unixMs }: SchemaParts) {
  const entry = z.object({
    name: z.string(),
    key: keySchema,
    position: z.int().describe('0 for the holder, 1 for the next waiter, and so on'),
    token: z.number().describe('fencing token'),
    lease_id: z.string().nullable().describe('null for a stray key, which blocks the lock'),
    since_ms: unixMs.nullable().describe('when it acquired the lock or began to wait, if known'),
    since_exact: z.boolean().describe('if false, it may have happened after since_ms'),
    user: z.string().nullable(),
    address: z.string().nullable().describe('client address; only administrators see it'),
    program: z.string().nullable().describe('client program; only administrators see it'),
  });
  return listSchemas('locks', entry);
}

/** Finds the locks through their keys, because most users can see only their own leases. */
export async function listLocks(run: Run, prefix: string): Promise<void> {
  const items = await withClient(run, async (client, call) => {
    const range = underPrefix(prefix);
    const names = new Set<string>();
    const scan = { ...call, ...warnIfRestricted(run, range), keysOnly: true };
    for await (const entry of client.rangeAll(range, scan)) {
      const name = entry.type === 'item' && parseLockName(entry.key, entry.leaseId);
      if (name) names.add(name);
    }
    const options = { ...call, keysOnly: true };
    const entries = await readLocks(client, names, new LockTimes(client), options);
    const leases = new Map((await readLeases(client, call)).map((lease) => [lease.id, lease]));
    return entries.map((entry) => toRecord(entry, leases.get(entry.item.leaseId)));
  });
  if (items.length === 0 && run.stdout.isTTY && run.options.output === undefined)
    return printNote(run, `no locks are held${prefix && ` with the prefix ${quoted(prefix)}`}`);
  await printListing(run, {
    items,
    columns: ['LOCK', 'STATE', 'FOR', 'USER', 'ADDRESS', 'TOKEN', 'LEASE'],
    cells: ({ name, position, since_ms, since_exact, user, address, token, lease_id }) => [
      name,
      position === 0 ? 'held' : 'waiting',
      since_ms === null
        ? '-'
        : `${since_exact ? '' : '<'}${formatAge(Math.max(unixTimeMs() - since_ms, 0))}`,
      user ?? '-',
      address ?? '-',
      `${token}`,
      lease_id ?? 'none',
    ],
    document: (locks) => ({ locks }),
  });
}

/** Asks the leader if it is reachable, because no other node knows where leases are renewed from. */
async function readLeases(client: KvClient, call: CallOptions): Promise<readonly LeaseInfo[]> {
  const leader = (await client.getServers(call)).find(({ isLeader }) => isLeader);
  const at = leader && parseHostPort(leader.address);
  const atLeader = { ...call, at, timeoutMs: limits.leaderMs };
  return (await client.leases(atLeader).catch(ignoreMokvError)) ?? client.leases(call);
}

function toRecord({ name, item, place, since }: QueueEntry, lease: LeaseInfo | undefined) {
  return {
    name,
    key: item.key,
    position: place,
    token: item.createRevision,
    lease_id: item.leaseId === 0 ? null : `${item.leaseId}`,
    since_ms: since?.atMs ?? null,
    since_exact: since?.isExact ?? false,
    user: lease?.owner ?? item.author?.user ?? null,
    address: lease?.holder?.address ?? null,
    program: lease?.holder?.program ?? null,
  };
}
