import { rejectIfRestricted, underPrefix } from '../client/keys/key-range.ts';
import { findEach } from '../client/keys/read-keys.ts';
import type { Item, RestrictionListener } from '../client/kv-api.ts';
import { MokvError } from '../shared/errors.ts';
import { orFailure } from '../shared/failures.ts';
import { sortsBefore } from '../shared/keys/byte-string.ts';
import { quoted } from '../shared/text/quoted.ts';
import { unixTimeMs } from '../shared/time/unix-time.ts';
import { noteKeys, type Reporter, type TreeContext } from './context.ts';
import { limitTree } from './tree-size.ts';

const limits = {
  /** Maximum number of concurrent get requests. */
  concurrentGetsMax: 512,
} as const;

/** Reads the given keys, omitting any that don't exist. */
export async function readItems(
  context: TreeContext,
  keys: readonly string[],
): Promise<Map<string, Item>> {
  const [items, wanted, hold] = [new Map<string, Item>(), new Set(keys), limitTree()];
  const range = keys.length > limits.concurrentGetsMax && (await scanIfDense(context, keys));
  const gets = findEach(context.client, keys, context.call, limits.concurrentGetsMax);
  for await (const one of range || gets) {
    if (one && 'key' in one && !one.rawKey && wanted.has(one.key)) items.set(one.key, hold(one));
  }
  return items;
}

/** Reads the range of the keys if the user may read all of it, and that costs less than a get for each key. */
async function scanIfDense({ client, call }: TreeContext, keys: readonly string[]) {
  const start = keys.reduce((min, key) => (sortsBefore(key, min) ? key : min));
  const range = { start, end: `${keys.reduce((a, b) => (sortsBefore(a, b) ? b : a))}\0` };
  const read = { ...call, ...rejectIfRestricted(range, 'some are missing', 'rerun the command') };
  const size = await orFailure(client.count(range, read), ['PERMISSION_DENIED', 'UNIMPLEMENTED']);
  return (
    !(size instanceof MokvError) && size.count <= 2 * keys.length && client.rangeAll(range, read)
  );
}

export async function readAllItems(
  { client, call }: TreeContext,
  prefix: string,
  restriction?: RestrictionListener,
): Promise<Map<string, Item>> {
  const [items, hold] = [new Map<string, Item>(), limitTree(`the tree ${quoted(prefix)}`)];
  for await (const entry of client.rangeAll(underPrefix(prefix), { ...call, ...restriction })) {
    if (entry.type === 'group') continue;
    if (entry.rawKey) {
      const message = `cannot plan changes: key ${quoted(entry.key)} is not UTF-8`;
      throw new MokvError('INVALID_ARGUMENT', message, {
        hint: 'delete the key with an etcd client, or choose a prefix that excludes it',
      });
    }
    items.set(entry.key, hold(entry));
  }
  return items;
}

/**
 * Filters out leased keys with a warning. They belong to running processes, and a copied lock or service registration
 * would never be released.
 */
export async function withoutLeased(reporter: Reporter, items: readonly Item[]): Promise<Item[]> {
  const leased = items.filter(({ leaseId }) => leaseId !== 0);
  await noteKeys(reporter, leased, 'skipped: attached to a lease');
  return items.filter(({ leaseId }) => leaseId === 0);
}

/** Adds the remaining TTL to an item that was read from a file, and so has none from a server. */
export function withRemainingTtl(item: Item): Item {
  const { expiresAtMs } = item;
  return expiresAtMs ? { ...item, remainingMs: Math.max(expiresAtMs - unixTimeMs(), 0) } : item;
}

export function isPermanent(item: Item | undefined): boolean {
  return item !== undefined && !item.leaseId && !item.expiresAtMs;
}
