import type { Item } from '../../client/kv-api.ts';
import type { TreeContext } from '../context.ts';
import { readAllItems, readItems } from '../read-items.ts';
import { type PlannedChange, planChanges, type Values } from './plan.ts';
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

/** Plans a write of every desired key, which expires at its `localExpiresAtMs` in `expiries` or else is permanent. */
export function planWrites(
  desired: Values,
  expiries: ReadonlyMap<string, number | undefined>,
  stored: ReadonlyMap<string, Item>,
): PlannedChange[] {
  const creates = planChanges(desired, new Map()).filter((change) => change.action === 'create');
  return creates.map(({ key, after }) => {
    const [before, write] = [stored.get(key), { key, after, localExpiresAtMs: expiries.get(key) }];
    return before ? { action: 'update', before, ...write } : { action: 'create', ...write };
  });
}

/** Whether a write changes a key's value or TTL. A leased key with the same value keeps its lease. */
export function hasEffect(change: PlannedChange): boolean {
  if (change.action !== 'update' || changesValue(change)) return true;
  const { before, localExpiresAtMs } = change;
  return before.leaseId === 0 && (before.expiresAtMs ?? localExpiresAtMs) !== undefined;
}

export function changesValue(change: PlannedChange): boolean {
  return change.action !== 'update' || Buffer.compare(change.before.value, change.after) !== 0;
}
