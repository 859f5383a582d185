import { rejectIfRestricted, underPrefix } from '../../client/keys/key-range.ts';
import type { Item } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { reportIfRestricted, type TreeContext } from '../context.ts';
import { readAllItems, withoutLeased } from '../read-items.ts';
import { type Plan, planChanges, planPruning, type Values } from './plan.ts';

export interface Tree {
  readonly prefix: string;
  /** Display name for messages. */
  readonly name: string;
}

/** The contents of a tree. They are read in a separate step, because the target may be in another cluster. */
export interface Source extends Tree {
  /** The keys without a lease. */
  readonly items: readonly Item[];
  readonly hasLeased: boolean;
  readonly readAtMs: number;
}

/** With `mustBeWhole`, fails unless the user can read the entire prefix. */
export async function readSource(
  context: TreeContext,
  tree: Tree,
  mustBeWhole = false,
): Promise<Source> {
  const all = await readTree(context, tree, mustBeWhole);
  const readAtMs = Date.now();
  const items = await withoutLeased(context.reporter, [...all.values()]);
  return { ...tree, items, hasLeased: items.length < all.size, readAtMs };
}

/** Reads all keys in a tree at one revision. */
export function readTree(
  context: TreeContext,
  { prefix }: Tree,
  mustBeWhole = false,
): Promise<Map<string, Item>> {
  const range = underPrefix(prefix);
  const hint = 'to copy only the keys you have permission to read, use copy -r without --prune';
  const restriction = mustBeWhole
    ? rejectIfRestricted(range, 'nothing was changed', hint)
    : reportIfRestricted(context.reporter, range, 'the plan may be incomplete');
  return readAllItems(context, prefix, restriction);
}

export function toTargetKey(target: Tree, source: Tree, key: string): string {
  return target.prefix + key.slice(source.prefix.length);
}

export function toTargetValues(target: Tree, source: Source): Values {
  return new Map(source.items.map(({ key, value }) => [toTargetKey(target, source, key), value]));
}

/** Plans the changes that would make `target` match `source`. */
export async function compareTrees(
  context: TreeContext,
  source: Source,
  target: Tree,
): Promise<Plan> {
  const present = await readTree(context, target);
  // Fail if neither prefix has keys. Otherwise two misspelled prefixes would be reported as identical.
  if (source.items.length === 0 && present.size === 0) {
    throw new MokvError('NOT_FOUND', `no keys found under ${source.name} or ${target.name}`);
  }
  const desired = toTargetValues(target, source);
  const changes = planChanges(desired, present);
  return {
    changes: [...changes, ...planPruning(desired, present)],
    unchanged: desired.size - changes.length,
  };
}
