import type { ItemRead, ReadOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { onlyKey } from '../../arguments/key-argument.ts';

const limits = { readsAtOnce: 32 } as const;

/** Reads keys at one revision, that of the first read. An absent key is undefined. */
export async function readKeys(
  client: KvClient,
  [key = '', ...others]: readonly string[],
  read: ReadOptions,
): Promise<(ItemRead | undefined)[]> {
  const first = await client.find(key, read);
  if (others.length === 0) return [first];
  if (first !== undefined) return [first, ...(await readAt(client, others, read, first.revision))];
  // The answer for an absent key has no revision.
  const { revision } = await client.count(onlyKey(key), read);
  const keys = [key, ...others];
  return revision === 0 ? keys.map(() => undefined) : readAt(client, keys, read, revision);
}

async function readAt(
  client: KvClient,
  keys: readonly string[],
  read: ReadOptions,
  revision: number,
): Promise<(ItemRead | undefined)[]> {
  const items: (ItemRead | undefined)[] = [];
  for (let start = 0; start < keys.length; start += limits.readsAtOnce) {
    const some = keys.slice(start, start + limits.readsAtOnce);
    items.push(...(await Promise.all(some.map((key) => client.find(key, { ...read, revision })))));
  }
  return items;
}
