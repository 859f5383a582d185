import { rejectIfRestricted } from '../../client/keys/key-range.ts';
import type { Item } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { hasCode, orFailure } from '../../shared/failures.ts';
import { formatKeySamples } from '../../shared/keys/key-samples.ts';
import { commonPrefix } from '../../shared/text/common-prefix.ts';
import { noteKeys, type Reporter, reportIfRestricted, type TreeContext } from '../context.ts';
import { isFolderKey } from '../formats/empty-keys.ts';
import type { FileContent } from '../formats/file-content.ts';
import { enclosingLists, findInheritedKeys, inferLists } from './list-items.ts';
import type { Values } from './plan.ts';

const limits = {
  /** Above this many keys, scanning their common prefix is cheaper than one request per key. */
  requestsMax: 32,
} as const;

/**
 * Reads the lists' stored keys. `replaceLists` requires read access to the entire list, because keys that the user
 * can't read would be left behind.
 */
export async function readLists(
  context: TreeContext,
  lists: ReadonlySet<string>,
  replaceLists = false,
): Promise<Map<string, Item>> {
  const { client, call } = context;
  const outermost = [...lists].filter((list) => enclosingLists(list, lists).length === 1);
  const items = await formerScalars(context, outermost);
  for (const prefix of outermost) {
    const range = { prefix };
    const advice = 'ask for read access to the whole list';
    const restriction = replaceLists
      ? rejectIfRestricted(range, 'the list cannot be replaced', advice)
      : reportIfRestricted(context, range, 'list items may keep old fields that you cannot read');
    try {
      for await (const entry of client.rangeAll(range, { ...call, ...restriction })) {
        if (entry.type === 'item' && !entry.rawKey) items.set(entry.key, entry);
      }
    } catch (error) {
      if (replaceLists || !hasCode(error, 'PERMISSION_DENIED')) throw error;
    }
  }
  return items;
}

/**
 * Finds scalar keys left over when `hosts: a` becomes `hosts: [a, b]`. Permission errors are ignored, because access to
 * `hosts/` may not cover `hosts`.
 */
async function formerScalars(
  { client, call }: TreeContext,
  lists: readonly string[],
): Promise<Map<string, Item>> {
  const items = new Map<string, Item>();
  for (const key of lists.map((list) => list.slice(0, -1)).filter(Boolean)) {
    const item = await orFailure(client.find(key, call), ['PERMISSION_DENIED']);
    if (item && !(item instanceof MokvError)) items.set(key, item);
  }
  return items;
}

const hint =
  '--replace-lists overwrites each list completely without deleting keys outside the lists';

export function mixedItemsError(
  lists: ReadonlySet<string>,
  desired: Values,
  stored: ReadonlyMap<string, Item>,
): MokvError | undefined {
  const values = new Map(listedItems(stored).map(({ key, value }) => [key, value]));
  const inherited = findInheritedKeys(lists, desired, values);
  if (inherited.length === 0) return undefined;
  const keys = formatKeySamples(inherited);
  const message = `a changed list item would inherit fields of the item it replaces: ${keys}`;
  return new MokvError('USAGE', message, { hint });
}

function listedItems(stored: ReadonlyMap<string, Item>): Item[] {
  return [...stored.values()].filter((item) => item.leaseId === 0 && !isFolderKey(item, ''));
}

/**
 * Checks for stale list keys when the plan deletes nothing. Returns an error if a list item would inherit fields from
 * the item it replaces. Other stale keys only cause a warning.
 */
export async function checkLeftovers(
  reporter: Reporter,
  { lists, values }: FileContent,
  stored: ReadonlyMap<string, Item>,
): Promise<MokvError | undefined> {
  const mixed = mixedItemsError(lists, values, stored);
  if (mixed) return mixed;
  const left = listedItems(stored).filter(({ key }) => !values.has(key));
  await noteKeys(reporter, left, 'left over from an earlier version of a list', hint);
  return undefined;
}

/**
 * Finds lists in the store that the input file replaces with scalars, as when `hosts: [a, b]` becomes `hosts: a`.
 * `keys` are the scalar keys to check. Returns each list's key prefix, such as `hosts/`.
 */
export async function findFormerLists(
  context: TreeContext,
  desired: Values,
  keys: readonly string[],
): Promise<string[]> {
  const candidates = new Set(keys.flatMap((key) => [`${key}/`, `${key}[`]));
  for (const key of desired.keys())
    for (const list of enclosingLists(key, candidates)) candidates.delete(list);
  const found = new Set<string>();
  for (const prefix of keys.length <= limits.requestsMax ? keys : [commonPrefix(keys)]) {
    const firstItems = await readKeys(context, prefix, '*[/\\[]0*');
    for (const list of firstItems.flatMap((key) => enclosingLists(key, candidates)))
      found.add(list);
  }
  const lists: string[] = [];
  for (const list of found)
    if (inferLists(await readKeys(context, list), list).has(list)) lists.push(list);
  return lists;
}

/** Lists the keys under a prefix. Returns none if permission is denied or the server doesn't support range reads. */
async function readKeys({ client, call }: TreeContext, prefix: string, match?: string) {
  const read = client.range({ prefix }, { ...call, match, keysOnly: true });
  const result = await orFailure(read, ['PERMISSION_DENIED', 'UNIMPLEMENTED']);
  if (result instanceof MokvError) return [];
  return result.entries.flatMap((entry) => (entry.type === 'item' ? entry.key : []));
}
