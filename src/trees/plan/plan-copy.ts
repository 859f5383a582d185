import { rejectIfRestricted, underPrefix } from '../../client/keys/key-range.ts';
import type { Item } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import { noteKeys, reportIfRestricted, type TreeContext } from '../context.ts';
import { readAllItems, withoutLeased } from '../read-items.ts';
import { checkLists } from './list-checks.ts';
import { enclosingLists, inferLists } from './list-items.ts';
import { expiredKeyError } from './move-key.ts';
import { type Plan, type PlannedChange, planChanges, planPruning, type Values } from './plan.ts';

export interface Tree {
  readonly prefix: string;
  /** Display name for messages. */
  readonly name: string;
}

/** The contents of a tree. They are read in a separate step, because the target may be in another cluster. */
interface Source extends Tree {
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
  const readAtMs = steadyTimeMs();
  const items = await withoutLeased(context.reporter, [...all.values()]);
  return { ...tree, items, hasLeased: items.length < all.size, readAtMs };
}

/** Reads all keys in a tree at one revision. */
function readTree(
  context: TreeContext,
  { prefix }: Tree,
  mustBeWhole = false,
): Promise<Map<string, Item>> {
  const range = underPrefix(prefix);
  const hint = 'to copy only the keys you have permission to read, use copy -r without --prune';
  const restriction = mustBeWhole
    ? rejectIfRestricted(range, 'nothing was changed', hint)
    : reportIfRestricted(context, range, 'the plan may be incomplete');
  return readAllItems(context, prefix, restriction);
}

function toTargetKey(target: Tree, source: Tree, key: string): string {
  return target.prefix + key.slice(source.prefix.length);
}

function toTargetValues(target: Tree, source: Source): Values {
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

export interface CopyOptions {
  /** Whether the source keys will be deleted. */
  readonly isRename: boolean;
  readonly overwrite?: boolean | undefined;
  readonly prune?: boolean | undefined;
  readonly replaceLists?: boolean | undefined;
  readonly mergeLists?: boolean | undefined;
  /** Defaults to true for renames only. */
  readonly keepTtl?: boolean | undefined;
}

/** Reads the keys to copy. If the copy leads to deletions, the user must be able to read all of them. */
export async function readCopySource(
  context: TreeContext,
  tree: Tree,
  { isRename, prune, replaceLists }: CopyOptions,
): Promise<Source> {
  const source = await readSource(context, tree, isRename || prune || replaceLists);
  if (source.items.length > 0) return source;
  const other = source.hasLeased ? 'other ' : '';
  throw new MokvError('NOT_FOUND', `no ${other}keys found under ${tree.name}`);
}

/** Plans the changes to the target of a copy or rename. */
export async function planCopy(
  context: TreeContext,
  source: Source,
  target: Tree,
  options: CopyOptions,
): Promise<Plan> {
  const { isRename, overwrite, prune, replaceLists, mergeLists, keepTtl = isRename } = options;
  const { items, readAtMs } = source;
  const present = await readTree(context, target);
  const writes = items.map((item): PlannedChange => {
    const key = checkKey(toTargetKey(target, source, item.key));
    const written = {
      key,
      after: item.value,
      localExpiresAtMs: keepTtl ? localExpiryOf(item, readAtMs) : undefined,
    };
    const before = present.get(key);
    return before ? { action: 'update', before, ...written } : { action: 'create', ...written };
  });
  checkOverwrites(writes, overwrite);
  // A rename writes the destination key even if it already has the same value, to guarantee that it exists when the
  // source key is deleted.
  const changes = isRename ? writes : writes.filter(hasEffect);
  const unchanged = items.length - changes.length;
  const desired = toTargetValues(target, source);
  const extra = mergeLists ? [] : planPruning(desired, present);
  if (prune || extra.length === 0) return { changes: [...changes, ...extra], unchanged };
  const lists = inferLists(desired.keys(), target.prefix);
  if (!replaceLists) return { changes, unchanged, risks: checkInherited(lists, desired, present) };
  const listed = extra.filter(({ key }) => enclosingLists(key, lists).length > 0);
  return { changes: [...changes, ...listed], unchanged };
}

/**
 * Checks whether a list item would inherit fields from the item it overwrites. Unlike in `apply`, that is never certain,
 * because a folder with numbered keys may not really be a list.
 */
function checkInherited(
  lists: ReadonlySet<string>,
  desired: Values,
  present: ReadonlyMap<string, Item>,
): Risk[] {
  return checkLists(lists, desired, present)
    .filter(({ check }) => check !== 'list-leftovers')
    .map((risk) => ({ ...risk, check: 'inherited-fields' }));
}

function localExpiryOf({ key, remainingMs }: Item, readAtMs: number): number | undefined {
  if (remainingMs === 0) throw expiredKeyError(key);
  return remainingMs && readAtMs + remainingMs;
}

function hasEffect(change: PlannedChange): boolean {
  if (change.action !== 'update' || replaces(change)) return true;
  return change.localExpiresAtMs !== undefined;
}

/**
 * Whether the change overwrites an existing key and therefore requires `overwrite`. A destination key that already
 * matches the source doesn't count, so an interrupted copy or rename can be rerun.
 */
function replaces(change: PlannedChange): boolean {
  if (change.action !== 'update') return false;
  const { before, after, localExpiresAtMs } = change;
  return (
    Buffer.compare(before.value, after) !== 0 ||
    (before.expiresAtMs === undefined) !== (localExpiresAtMs === undefined)
  );
}

function checkOverwrites(writes: readonly PlannedChange[], overwrite = false): void {
  const leased = writes.find((change) => change.action === 'update' && change.before.leaseId !== 0);
  if (leased !== undefined) {
    const message = `key ${quoted(leased.key)} already exists and is attached to a lease`;
    throw new MokvError('ALREADY_EXISTS', message, {
      hint: 'stop the program that holds the lease, or delete the key',
    });
  }
  const keys = writes.filter(replaces).map(({ key }) => key);
  if (overwrite || keys.length === 0) return;
  throw new MokvError('ALREADY_EXISTS', `this would replace ${formatKeyCount(keys)}`, {
    hint: 'use --overwrite to preview the changes and then replace the existing keys',
  });
}

/** Reports keys created under the source during a rename, which a transaction can't guard against. */
export async function noteNewKeys(context: TreeContext, { prefix }: Tree): Promise<void> {
  const left = [...(await readAllItems(context, prefix)).values()];
  const unleased = left.filter(({ leaseId }) => leaseId === 0);
  await noteKeys(context.reporter, unleased, 'created during the rename and not moved');
}
