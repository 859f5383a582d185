import type { ItemRead, KeyRange, MatchOptions, ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { onlyKey } from '../arguments/key-argument.ts';

const limits = { readsAtOnce: 32 } as const;

/** Reads keys at one revision, that of the first read. An absent key is undefined. */
export async function readKeys(
  client: KvClient,
  keys: readonly string[],
  read: ReadOptions,
): Promise<(ItemRead | undefined)[]> {
  const [key = ''] = keys;
  const first = await client.find(key, read);
  if (keys.length === 1) return [first];
  // The answer for an absent key has no revision, so that key is read again.
  const { revision } = first ?? (await client.count(onlyKey(key), read));
  if (first === undefined && revision === 0) return keys.map(() => undefined);
  const items: (ItemRead | undefined)[] = first ? [first] : [];
  const rest = keys.slice(items.length);
  for await (const item of findEach(client, rest, { ...read, revision })) items.push(item);
  return items;
}

/** Reads many keys, `atOnce` of them at the same time. Yields undefined for an absent one. */
export async function* findEach(
  client: KvClient,
  keys: readonly string[],
  read: ReadOptions,
  atOnce: number = limits.readsAtOnce,
): AsyncGenerator<ItemRead | undefined, void, void> {
  for (let start = 0; start < keys.length; start += atOnce) {
    yield* await Promise.all(
      keys.slice(start, start + atOnce).map((key) => client.find(key, read)),
    );
  }
}

/** Reads the first key of a range without its value, and the revision of the cluster. */
export async function peek(client: KvClient, range: KeyRange, read: MatchOptions) {
  const { entries, revision } = await client.range(range, { ...read, limit: 1, keysOnly: true });
  return { first: entries.find((entry) => entry.type === 'item'), revision };
}

export async function hasKey(client: KvClient, range: KeyRange, read: MatchOptions) {
  return (await peek(client, range, read)).first !== undefined;
}
