import { rejectIfRestricted, underPrefix } from '../../client/keys/key-range.ts';
import type { Item, RestrictionListener } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import type { ValueType } from '../../shared/keys/value-type.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { steadyTimeMs } from '../../shared/time/steady-time.ts';
import { noteKeys, type TreeContext } from '../context.ts';
import { readAllItems, withoutLeased } from '../read-items.ts';
import { expiredKeyError } from './move-key.ts';
import { changesValue, type Desired, type Plan, type PlannedChange, planWrites } from './plan.ts';
import { inferLists, planRemovals, type RemovalOptions } from './plan-removals.ts';
import { fitToCluster, readTarget } from './read-target.ts';
import {
  checkExclusions,
  checkSplitLists,
  compilePatterns,
  findLeftOut,
  noMatchError,
  type Patterns,
} from './select-keys.ts';

const limits = {
  /** How much later than its source a copy may expire, because its TTL starts only when the write is applied. */
  expiryLagMsMax: 60_000,
} as const;

export interface Tree {
  readonly prefix: string;
  /** Display name for messages. */
  readonly name: string;
}

/** The contents of a tree. They are read in a separate step, because the target may be in another cluster. */
interface Source extends Tree {
  /** The keys without a lease. */
  readonly items: readonly Item[];
  /** All keys, including the leased ones. */
  readonly keys: readonly string[];
  readonly readAtMs: number;
}

/** With `prunes`, the user must be able to read the entire prefix, or a hidden key would count as deleted. */
export async function readSource(
  context: TreeContext,
  tree: Tree,
  prunes = false,
): Promise<Source> {
  const { prefix } = tree;
  const hint =
    'to copy only the keys that you can read, add --allow-partial and omit --prune and --replace-lists';
  const restriction = prunes
    ? rejectIfRestricted(underPrefix(prefix), 'copies of the others could be deleted', hint)
    : reportMissing(context, tree);
  const all = await readAllItems(context, prefix, restriction);
  const readAtMs = steadyTimeMs();
  const items = await withoutLeased(context.reporter, [...all.values()]);
  return { ...tree, items, keys: [...all.keys()], readAtMs };
}

function reportMissing({ reporter }: TreeContext, { prefix }: Tree): RestrictionListener {
  const consequence = 'the others would be treated as missing';
  return { onRestricted: () => reporter.restricted(underPrefix(prefix), consequence) };
}

/** `expiryOf` returns when the copy of a key expires. Without it, TTLs are ignored. The result has no lists. */
function toDesired(
  context: TreeContext,
  source: Source,
  { prefix }: Tree,
  expiryOf?: (item: Item) => number | undefined,
): Promise<Desired> {
  const values = new Map<string, Uint8Array>();
  const types = new Map<string, ValueType | undefined>();
  const expiries = new Map<string, number | undefined>();
  for (const item of source.items) {
    const key = prefix + item.key.slice(source.prefix.length);
    values.set(key, item.value);
    types.set(key, item.valueType);
    if (expiryOf) expiries.set(checkKey(key), expiryOf(item));
  }
  return fitToCluster(context, { prefix, values, types, expiries, lists: new Set() });
}

/** Plans the changes that would make `target` match `source`. */
export async function compareTrees(
  context: TreeContext,
  source: Source,
  target: Tree,
  { match, exclude, allowEmpty }: Omit<CopyOptions, 'isRename'>,
): Promise<Plan> {
  const present = await readAllItems(context, target.prefix, reportMissing(context, target));
  // Fail if neither prefix has keys. Otherwise two misspelled prefixes would be reported as identical.
  if (source.items.length === 0 && present.size === 0) {
    throw new MokvError('NOT_FOUND', `no keys found under ${source.name} or ${target.name}`);
  }
  const desired = await toDesired(context, source, target);
  const options = { match, exclude, allowEmpty, prune: true, isRename: false };
  return planSelected(context, { source, desired, present }, options);
}

/** `desired` is the whole source, because a part of it may look like a list, or no longer like one. */
async function planSelected(
  context: TreeContext,
  { source, desired, present }: { source: Source; desired: Desired; present: Map<string, Item> },
  options: CopyOptions,
): Promise<Plan> {
  const { prune, mergeLists, isRename } = options;
  const stored = [...present.values()];
  const leftOut = findLeftOut(options, desired, stored);
  const values = new Map([...desired.values].filter(([key]) => !leftOut?.has(key)));
  const isEmpty = values.size === 0 && (!prune || stored.every(({ key }) => leftOut?.has(key)));
  const trees = [source, { prefix: desired.prefix, keys: [...present.keys()] }];
  if (leftOut && isEmpty) throw noMatchError(options, source.name, trees);
  // A rename writes the destination key even if it already has the same value, to guarantee that it exists when the
  // source key is deleted.
  const writes = planWrites({ ...desired, values }, present, isRename);
  const whole = { ...desired, lists: prune ? desired.lists : inferLists(desired) };
  const removals = await planRemovals(context, whole, present, { ...options, leftOut });
  const changes = [...writes, ...removals.changes];
  const risks = [
    ...(options.allowEmpty ? [] : checkExclusions(options, trees)),
    ...(leftOut && !mergeLists ? checkSplitLists(desired.prefix, stored, changes, leftOut) : []),
    ...removals.risks,
  ];
  return { changes, unchanged: values.size - writes.length, leftOut, risks };
}

export interface CopyOptions extends RemovalOptions, Patterns {
  /** Whether an exclusion may match no key. */
  readonly allowEmpty?: boolean | undefined;
  /** Whether the source keys will be deleted. */
  readonly isRename: boolean;
  readonly overwrite?: boolean | undefined;
  /** False makes the copies permanent. */
  readonly ttl?: boolean | undefined;
}

/** Reads the keys to copy or rename. */
export async function readCopySource(
  context: TreeContext,
  tree: Tree,
  { isRename, prune, replaceLists }: CopyOptions,
): Promise<Source> {
  const source = await readSource(context, tree, prune || replaceLists);
  // An expired key exists until the leader deletes it.
  const items = source.items.filter(({ remainingMs }) => isRename || remainingMs !== 0);
  if (items.length > 0) return { ...source, items };
  const other = source.keys.length > source.items.length ? 'other ' : '';
  throw new MokvError('NOT_FOUND', `no ${other}keys found under ${tree.name}`);
}

/** Plans the changes to the target of a copy or rename. */
export async function planCopy(
  context: TreeContext,
  source: Source,
  target: Tree,
  options: CopyOptions,
): Promise<Plan> {
  const { overwrite, prune, ttl = true } = options;
  const expiryOf = (item: Item) => (ttl ? localExpiryOf(item, source.readAtMs) : undefined);
  const desired = await toDesired(context, source, target, expiryOf);
  const keys = [...desired.values.keys()].filter(compilePatterns(options, target.prefix));
  const present = await readTarget(context, target.prefix, keys, prune);
  const plan = await planSelected(context, { source, desired, present }, options);
  const all = planWrites(desired, present, true).filter(({ key }) => !plan.leftOut?.has(key));
  checkOverwrites(all, overwrite);
  const expiring = all.filter(
    (one) => one.action === 'update' && one.localExpiresAtMs && !one.before.expiresAtMs,
  );
  await noteKeys(context.reporter, expiring, "without a TTL would get the source's TTL and expire");
  return plan;
}

function localExpiryOf({ key, remainingMs }: Item, readAtMs: number): number | undefined {
  if (remainingMs === 0) throw expiredKeyError(key);
  return remainingMs && readAtMs + remainingMs;
}

/**
 * Whether the change overwrites an existing key and therefore requires `overwrite`. A destination key that already
 * has the source's value doesn't count, so an interrupted copy or rename can be rerun, unless it would lose its
 * type, or its TTL would be added, removed or shortened.
 */
function replaces(change: PlannedChange): boolean {
  if (change.action !== 'update') return false;
  const { valueType = change.valueType } = change.before;
  if (changesValue(change) || valueType !== change.valueType) return true;
  const [{ remainingMs }, atMs] = [change.before, change.localExpiresAtMs];
  if (remainingMs === undefined || atMs === undefined) return remainingMs !== atMs;
  return steadyTimeMs() + remainingMs > atMs + limits.expiryLagMsMax;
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
