import { peek } from '../../client/keys/read-keys.ts';
import type { Item, KeyRange, ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import type { Cluster } from '../context.ts';

/** Reads a range into a map indexed by raw key bytes, as latin1 strings. */
export async function readRangeItems(
  client: KvClient,
  range: KeyRange,
  read: ReadOptions,
): Promise<Map<string, Item>> {
  const items = new Map<string, Item>();
  for await (const entry of client.rangeAll(range, read)) {
    if (entry.type === 'item')
      items.set(Buffer.from(entry.rawKey ?? entry.key).toString('latin1'), entry);
  }
  return items;
}

/**
 * Whether the revision is still in the store's full history. After compaction, only versions kept by retention rules
 * remain.
 */
export async function isInHistory(
  { client, call }: Cluster,
  range: KeyRange,
  revision: number,
): Promise<boolean> {
  const read = await orFailure(peek(client, range, { ...call, revision }), ['COMPACTED']);
  return !(read instanceof MokvError);
}
