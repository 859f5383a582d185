import type { Item } from '../../client/kv-api.ts';
import type { TreeContext } from '../context.ts';
import { readAllItems, readItems } from '../read-items.ts';
import type { Values } from './plan.ts';
import { requireWholeLists } from './stored-lists.ts';

/**
 * Reads the tree that `desired` will be written to. The user must be able to read those keys, as the transaction
 * compares them, and the whole of `checked`: either these lists or, in order to prune it, the tree.
 */
export async function readTarget(
  context: TreeContext,
  prefix: string,
  desired: Values,
  checked: ReadonlySet<string> | 'prune',
): Promise<Map<string, Item>> {
  let isRestricted = false;
  const items = await readAllItems(context, prefix, { onRestricted: () => (isRestricted = true) });
  if (!isRestricted) return items;
  if (checked === 'prune') context.reporter.restricted({ prefix }, '--prune may miss some keys');
  else await requireWholeLists(context, checked);
  const unseen = [...desired.keys()].filter((key) => !items.has(key));
  await readItems(context, unseen);
  return items;
}
