import type { RangeOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { commonPrefix } from '../../shared/text/common-prefix.ts';
import type { Cluster } from '../context.ts';
import { enclosingLists, inferLists } from './list-items.ts';
import type { Values } from './plan.ts';

const limits = {
  /** Above this many keys, scanning their common prefix is cheaper than one request per key. */
  requestsMax: 32,
} as const;

/**
 * Finds lists in the store that the input file replaces with scalars, as when `hosts: [a, b]` becomes `hosts: a`.
 * `keys` are the scalar keys to check. Returns each list's key prefix, such as `hosts/`.
 */
export async function findFormerLists(
  { client, call }: Cluster,
  desired: Values,
  keys: readonly string[],
): Promise<string[]> {
  const candidates = new Set(keys.flatMap((key) => [`${key}/`, `${key}[`]));
  for (const key of desired.keys())
    for (const list of enclosingLists(key, candidates)) candidates.delete(list);
  const found = new Set<string>();
  for (const prefix of keys.length <= limits.requestsMax ? keys : [commonPrefix(keys)]) {
    const firstItems = await readKeys(client, prefix, { ...call, match: '*[/\\[]0*' });
    for (const list of firstItems.flatMap((key) => enclosingLists(key, candidates)))
      found.add(list);
  }
  const lists: string[] = [];
  for (const list of found)
    if (inferLists(await readKeys(client, list, call), list).has(list)) lists.push(list);
  return lists;
}

/** Lists the keys under a prefix. Returns none if permission is denied or the server doesn't support range reads. */
async function readKeys(client: KvClient, prefix: string, read: RangeOptions): Promise<string[]> {
  const result = await orFailure(client.range({ prefix }, { ...read, keysOnly: true }), [
    'PERMISSION_DENIED',
    'UNIMPLEMENTED',
  ]);
  if (result instanceof MokvError) return [];
  return result.entries.flatMap((entry) => (entry.type === 'item' ? entry.key : []));
}
