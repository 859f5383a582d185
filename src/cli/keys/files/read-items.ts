import { underPrefix } from '../../../client/keys/key-range.ts';
import { findEach } from '../../../client/keys/read-keys.ts';
import type { CallOptions, Item, RestrictionListener } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';

const limits = {
  /** Maximum number of concurrent get requests. */
  concurrentGetsMax: 512,
} as const;

/** Reads the given keys, omitting any that don't exist. */
export async function readItems(
  client: KvClient,
  keys: readonly string[],
  call: CallOptions,
): Promise<Map<string, Item>> {
  const items = new Map<string, Item>();
  for await (const item of findEach(client, keys, call, limits.concurrentGetsMax)) {
    if (item !== undefined) items.set(item.key, item);
  }
  return items;
}

export async function readAllItems(
  client: KvClient,
  prefix: string,
  call: CallOptions & RestrictionListener,
): Promise<Map<string, Item>> {
  const items = new Map<string, Item>();
  for await (const entry of client.rangeAll(underPrefix(prefix), call)) {
    if (entry.type === 'group') continue;
    if (entry.rawKey) {
      throw new MokvError(
        'INVALID_ARGUMENT',
        `cannot plan changes: key ${quoted(entry.key)} is not UTF-8`,
        {
          hint: 'delete the key with an etcd client, or choose a prefix that excludes it',
        },
      );
    }
    items.set(entry.key, entry);
  }
  return items;
}
