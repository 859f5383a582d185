import type { Item } from '../../client/kv-api.ts';
import { isMarker } from '../../shared/keys/value-type.ts';
import { count } from '../../shared/text/quantity.ts';
import type { TreeContext } from '../context.ts';
import { readAllItems, readItems } from '../read-items.ts';
import type { Desired } from './plan.ts';

export function describeUntyped(keys: number): string {
  return `until its upgrade is complete, the cluster cannot record the type of ${count(keys, 'key')}`;
}

/** Removes the types and markers if the cluster cannot record them. */
export async function fitToCluster(context: TreeContext, desired: Desired): Promise<Desired> {
  const { client, call, reporter } = context;
  const { values, types } = desired;
  const typed = [...types.keys()].filter((key) => types.get(key));
  if (typed.length === 0 || (await client.recordsValueTypes(call))) return desired;
  await reporter.note(describeUntyped(typed.length));
  const plain = [...values].filter(([key]) => !isMarker({ valueType: types.get(key) }));
  return { ...desired, values: new Map(plain), types: new Map() };
}

/**
 * Reads the tree that `keys` will be written to. The user must be able to read those keys, as the transaction
 * compares them, and the whole tree in order to prune it.
 */
export async function readTarget(
  context: TreeContext,
  prefix: string,
  keys: readonly string[],
  prunes = false,
): Promise<Map<string, Item>> {
  let isRestricted = false;
  const items = await readAllItems(context, prefix, { onRestricted: () => (isRestricted = true) });
  if (!isRestricted) return items;
  if (prunes) context.reporter.restricted({ prefix }, '--prune may miss some keys');
  const unseen = keys.filter((key) => !items.has(key));
  await readItems(context, unseen);
  return items;
}
