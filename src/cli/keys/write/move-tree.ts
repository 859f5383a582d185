import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import type { Item } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { checkKey } from '../../../shared/keys/check-key.ts';
import { formatKeyCount } from '../../../shared/keys/key-samples.ts';
import { count } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { requireConfirmable } from '../../arguments/confirm.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { flag, type OptionsOf } from '../../arguments/flags.ts';
import { ifRevFlag } from '../../arguments/write-options.ts';
import type { Run } from '../../command-context.ts';
import { formatStderrMessage, write } from '../../output/output.ts';
import { applyFlags, applyPlan } from '../files/apply-plan.ts';
import {
  readTree,
  resolveTree,
  type Tree,
  toTargetKey,
  treeFlags,
} from '../files/compare-trees.ts';
import { enclosingLists, inferLists } from '../files/list-items.ts';
import { type Plan, type PlannedChange, planPruning, type Values } from '../files/plan.ts';
import { countChanges } from '../files/plan-output.ts';
import { readAllItems } from '../files/read-items.ts';
import { filterExpiring, warnAboutKeys, withoutLeased } from '../files/read-tree.ts';
import { mixedItemsError, replaceListsFlag } from '../files/stored-lists.ts';
import { expiredKeyError } from './move-key.ts';

export const renameFlags = [
  flag('--overwrite', 'replace the destination if it exists'),
  ifRevFlag,
  ...treeFlags,
  replaceListsFlag,
  ...applyFlags,
];

export const copyFlags = [
  flag('--keep-ttl', "preserve the source's TTL and lease"),
  ...renameFlags,
  flag('--prune', 'delete destination keys that are not in the source (with -r)'),
];

export type MoveOptions = OptionsOf<typeof renameFlags> & Partial<OptionsOf<typeof copyFlags>>;

type Side = Tree<MoveOptions>;

/** Copies a tree, using the values read at planning time. */
export async function copyTree(run: Run<MoveOptions>, from: string, to: string): Promise<void> {
  const { overwrite, prune, replaceLists, keepTtl, dryRun } = run.options;
  const { source, target } = await resolveTrees(run, from, to);
  const destructiveFlag =
    (prune && '--prune') || (overwrite && '--overwrite') || (replaceLists && '--replace-lists');
  if (destructiveFlag && !dryRun) requireConfirmable(run, destructiveFlag);
  const { items, plan } = await planTarget(source, target, { isRename: false });
  if (!keepTtl)
    await warnAboutKeys(
      run,
      filterExpiring(items),
      'copied without TTL; use --keep-ttl to preserve it',
    );
  const question = destructiveFlag ? buildPrompt(plan, target) : undefined;
  await applyPlan(target.run, plan, { question });
}

/**
 * Renames all keys under a prefix. It writes all new keys before deleting any old ones, so after an interruption either
 * the source or the destination is complete.
 */
export async function renameTree(run: Run<MoveOptions>, from: string, to: string): Promise<void> {
  const { dryRun, fromContext, toContext } = run.options;
  const { source, target } = await resolveTrees(run, from, to);
  if (!dryRun) requireConfirmable(run, 'rename -r');
  const { items, plan } = await planTarget(source, target, { isRename: true });
  const changes = items.map(
    (before): PlannedChange => ({ action: 'delete', key: before.key, before }),
  );
  const question = `Move ${count(items.length, 'key')} from ${source.name} to ${target.name}?`;
  if (fromContext === toContext) {
    await applyPlan(target.run, { ...plan, changes: [...plan.changes, ...changes] }, { question });
  } else {
    const afterwards = { run: source.run, changes, question };
    await applyPlan(target.run, plan, { question: buildPrompt(plan, target), afterwards });
  }
  if (!dryRun) await warnAboutNewKeys(source);
}

async function resolveTrees(
  run: Run<MoveOptions>,
  from: string,
  to: string,
): Promise<{ readonly source: Side; readonly target: Side }> {
  if (from === '' || to === '') {
    throw new MokvError('USAGE', 'prefixes cannot be empty', {
      hint: 'use export and import to copy all keys in a cluster',
    });
  }
  const pattern = [from, to].find((prefix) => prefix.endsWith('*'));
  if (pattern !== undefined)
    throw new MokvError('USAGE', `-r requires prefixes, but ${quoted(pattern)} is a pattern`, {
      hint: 'omit the *',
    });
  const source = resolveTree(run, from, run.options.fromContext);
  const target = resolveTree(run, to, run.options.toContext);
  const overlap =
    source.prefix.startsWith(target.prefix) || target.prefix.startsWith(source.prefix);
  if (overlap && (await isSameCluster(source.run, target.run))) {
    throw new MokvError('USAGE', `${source.name} and ${target.name} overlap`, {
      hint: 'copy or rename in two steps, using a temporary prefix outside the source and destination',
    });
  }
  return { source, target };
}

async function isSameCluster(first: Run, second: Run): Promise<boolean> {
  const a = await resolveConnection(first.environment, first.options);
  const b = await resolveConnection(second.environment, second.options);
  if (a.clusterId !== undefined && a.clusterId === b.clusterId) return true;
  if (a.endpoints.value.some((endpoint) => b.endpoints.value.includes(endpoint))) return true;
  if (a.clusterId === undefined || b.clusterId === undefined) return false;
  // Contexts with different IDs reach the same cluster if one of them predates a recovery.
  return (await fetchClusterId(first)) === (await fetchClusterId(second));
}

function fetchClusterId(run: Run): Promise<string | undefined> {
  return withTransferClient(run, async (client, call) => {
    await client.getServers(call);
    return client.clusterId;
  });
}

/** Returns the source keys to transfer and the plan for the destination. */
async function planTarget(
  source: Side,
  target: Side,
  { isRename }: { readonly isRename: boolean },
): Promise<{ readonly items: readonly Item[]; readonly plan: Plan }> {
  const {
    overwrite = false,
    prune = false,
    replaceLists = false,
    keepTtl = isRename,
  } = source.run.options;
  const all = await readTree(source, { mustBeWhole: isRename || prune || replaceLists });
  const readAtMs = Date.now();
  const items = await withoutLeased(source.run, [...all.values()]);
  if (items.length === 0) {
    throw new MokvError(
      'NOT_FOUND',
      `no ${all.size > 0 ? 'other ' : ''}keys found under ${source.name}`,
    );
  }
  const present = await readTree(target);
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
  const desired = new Map(items.map(({ key, value }) => [toTargetKey(target, source, key), value]));
  const pruned = await planDeletions(target, desired, present);
  return {
    items,
    plan: { changes: [...changes, ...pruned], unchanged: items.length - changes.length },
  };
}

/**
 * Plans the deletions for --prune or --replace-lists. Without those flags, warns if a list item would inherit fields
 * from the item it overwrites. This is a warning rather than an error (as in `apply`), because a folder with numbered
 * keys may not really be a list.
 */
async function planDeletions(
  { run, prefix }: Side,
  desired: Values,
  present: ReadonlyMap<string, Item>,
): Promise<PlannedChange[]> {
  const extra = planPruning(desired, present);
  if (run.options.prune || extra.length === 0) return extra;
  const lists = inferLists(desired.keys(), prefix);
  if (run.options.replaceLists)
    return extra.filter(({ key }) => enclosingLists(key, lists).length > 0);
  const mixed = mixedItemsError(lists, desired, present);
  if (mixed) await write(run.stderr, formatStderrMessage(mixed.message, mixed.hint));
  return [];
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
 * Whether the change overwrites an existing key and therefore requires --overwrite. A destination key that already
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

function checkOverwrites(writes: readonly PlannedChange[], overwrite: boolean): void {
  const leased = writes.find((change) => change.action === 'update' && change.before.leaseId !== 0);
  if (leased !== undefined) {
    throw new MokvError(
      'ALREADY_EXISTS',
      `key ${quoted(leased.key)} already exists and is attached to a lease`,
      {
        hint: 'stop the program that holds the lease, or delete the key',
      },
    );
  }
  const keys = writes.filter(replaces).map(({ key }) => key);
  if (overwrite || keys.length === 0) return;
  throw new MokvError('ALREADY_EXISTS', `this would replace ${formatKeyCount(keys)}`, {
    hint: 'use --overwrite to preview the changes and then replace the existing keys',
  });
}

function buildPrompt(plan: Plan, target: Side): string | undefined {
  const { updated, deleted } = countChanges(plan);
  if (updated + deleted === 0) return undefined;
  const what =
    updated === 0
      ? `Delete ${count(deleted, 'key')}`
      : `Replace ${count(updated, 'key')}${deleted > 0 ? ` and delete ${deleted}` : ''}`;
  return `${what} under ${target.name}?`;
}

/**
 * Warns about keys created under the source during the rename, which a transaction can't guard against. Read errors are
 * ignored, since the rename has already succeeded.
 */
async function warnAboutNewKeys({ run, prefix }: Side): Promise<void> {
  const left = await orFailure(
    withTransferClient(run, (client, call) => readAllItems(client, prefix, call)),
  );
  if (left instanceof MokvError) return;
  await warnAboutKeys(
    run,
    [...left.values()].filter(({ leaseId }) => leaseId === 0),
    'created during the rename and not moved',
  );
}
