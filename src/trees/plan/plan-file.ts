import { underPrefix } from '../../client/keys/key-range.ts';
import type { Item } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import { enclosingLists } from '../../shared/keys/lists.ts';
import { byVariableName, variableName } from '../../shared/keys/variable-names.ts';
import { type Risk, refusal } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { noteKeys, type Reporter, type TreeContext } from '../context.ts';
import { foldersOf, isFolderKey } from '../formats/empty-keys.ts';
import type { FileContent } from '../formats/file-content.ts';
import { isPermanent, readItems } from '../read-items.ts';
import { checkLists } from './list-checks.ts';
import {
  changesValue,
  hasEffect,
  type Plan,
  type PlannedChange,
  planPruning,
  planWrites,
} from './plan.ts';
import { readTarget } from './read-target.ts';
import { scanKeys } from './scan-keys.ts';
import { checkSiblings, type SiblingOptions } from './sibling-trees.ts';
import { findFormerLists, readExtraListKeys } from './stored-lists.ts';

interface FilePlanOptions extends SiblingOptions {
  /** Whether to delete the keys under the prefix that are not in the file. */
  readonly prune?: boolean | undefined;
  /** Whether to delete the stored keys of the file's lists that are not in the file. */
  readonly replaceLists?: boolean | undefined;
  /** Whether to keep those keys without checking them. */
  readonly mergeLists?: boolean | undefined;
  /** Whether an empty file may prune all keys, and a missing value may clear a key. */
  readonly allowEmpty?: boolean | undefined;
}

export interface FilePlan extends Plan {
  /** Warnings about how an export of the changed keys will differ from the file. */
  readonly roundTripNotes?: readonly string[];
}

/** Compares the cluster with a file or directory, and plans the changes that make the cluster match it. */
export async function planFile(
  context: TreeContext,
  file: FileContent,
  options: FilePlanOptions,
): Promise<FilePlan> {
  const { reporter } = context;
  const { prune, replaceLists, mergeLists, allowEmpty } = options;
  await resolveVariables(context, file);
  const stored = await readStored(context, file, options);
  // Only an export says when its keys expire.
  const isNeeded = file.expiries.size > 0 ? hasEffect : changesValue;
  const written = planWrites(file.values, stored, file.expiries).filter(isNeeded);
  await checkUpdates(reporter, file, written);
  const deletes = prune || replaceLists;
  const deleted = deletes ? await planDeletions(reporter, file, stored) : [];
  checkPartialExport(file, deleted);
  checkNesting(file, deleted);
  const changes = [...written, ...deleted];
  return {
    changes,
    unchanged: file.values.size - written.length,
    risks: [
      ...checkSiblings(file.prefix, changes, options),
      ...(deletes || mergeLists ? [] : checkLists(file.lists, file.values, stored)),
      ...(allowEmpty ? [] : checkEmptyInput(file, changes)),
    ],
    roundTripNotes: file.roundTripNotes(written.map(({ key }) => key)),
  };
}

/** Reads the keys that the plan may change, plus all stored items of the lists in the file. */
async function readStored(
  context: TreeContext,
  file: FileContent,
  { prune, replaceLists, mergeLists }: FilePlanOptions,
): Promise<Map<string, Item>> {
  const { prefix, values, lists } = file;
  if (prune) return readTarget(context, prefix, values, 'prune');
  const stored = await readItems(context, [...values.keys()]);
  if (mergeLists) return stored;
  // Look for stored lists that the file replaces with a scalar. Without `replaceLists`, check only new scalar keys, so
  // that leftover list items aren't reported again after --merge-lists.
  const candidates = [...values.keys()].filter(
    (key) => (replaceLists || !stored.has(key)) && enclosingLists(key, lists).length === 0,
  );
  for (const list of await findFormerLists(context, values, candidates)) lists.add(list);
  return new Map([...stored, ...(await readExtraListKeys(context, lists, values))]);
}

/**
 * Plans the deletions for `prune` or `replaceLists`. A key that appears in the file but is skipped (e.g. because its
 * value is null) is kept, along with its subtree. The exception is a skipped key inside a list, which is deleted
 * because its stored value may belong to the item previously at that index.
 */
async function planDeletions(
  reporter: Reporter,
  { values, skipped, lists }: FileContent,
  stored: ReadonlyMap<string, Item>,
): Promise<PlannedChange[]> {
  const isKept = (key: string): boolean =>
    foldersOf(`${key}/`).some((folder) => skipped.has(folder.slice(0, -1))) &&
    enclosingLists(key, lists).length === 0;
  const kept = [...stored.values()].filter(({ key }) => !values.has(key) && isKept(key));
  await noteKeys(reporter, kept, 'not pruned: present in the file but skipped');
  return planPruning({ has: (key) => values.has(key) || isKept(key) }, stored);
}

/** A program that fails produces an empty file, and a template with an unset variable a name without a value. */
function checkEmptyInput(
  { values, lists, blank }: FileContent,
  changes: readonly PlannedChange[],
): Risk[] {
  const isEmpty = values.size + lists.size === 0;
  const lost = changes.flatMap((change) => {
    if (change.action === 'create' || isFolderKey(change.before, '')) return [];
    return isEmpty || blank.has(change.key) ? change.key : [];
  });
  if (lost.length === 0) return [];
  const message = isEmpty
    ? `the input has no values, so --prune would delete ${formatKeyCount(lost)}`
    : `this would clear ${formatKeyCount(lost)} with no value in the input`;
  const hint = `if you mean it, add --allow-empty${isEmpty ? '' : ', or write "" in a configuration file'}`;
  return [{ check: 'empty-input', message, hint }];
}

/** Throws, because the deletions are wrong even as a preview. */
function checkPartialExport({ isPartial }: FileContent, deleted: readonly PlannedChange[]): void {
  if (!isPartial || deleted.length === 0) return;
  const message = `the export is incomplete, so this would delete ${formatKeyCount(deleted.map(({ key }) => key))} that may still exist at its source`;
  const hint =
    'export all keys, or omit --prune; to delete these keys, remove the "more" or "partial" fields from the export';
  throw refusal({ check: 'partial-export', message, hint });
}

/** An export has full names, so applying it with its own prefix would move `app/a` to `app/app/a`. */
function checkNesting({ prefix, expiries }: FileContent, deleted: readonly PlannedChange[]): void {
  const moved = deleted.map(({ key }) => key).filter((key) => expiries.has(prefix + key));
  if (moved.length === 0) return;
  const message = `the export's keys already start with ${quoted(prefix)}, so this would move ${formatKeyCount(moved)} under ${quoted(prefix + prefix)}`;
  const hint =
    'to prune in place, apply the output of export -o yaml; to add the prefix again, omit --prune';
  throw refusal({ check: 'ambiguous-prefix', message, hint });
}

/**
 * Maps .env variables to existing keys, e.g. `DB_HOST` to `db/host`. Creating a second key for the same variable would
 * make it impossible to load the prefix as environment variables.
 */
async function resolveVariables(context: TreeContext, file: FileContent): Promise<void> {
  const { prefix, values, variables } = file;
  if (variables.size === 0) return;
  const matches: { readonly key: string }[] = [];
  for (const key of await scanKeys(context, underPrefix(prefix), seekVariables(file))) {
    const relativeKey = key.slice(prefix.length);
    const name = variableName(relativeKey);
    // Skip keys that the file sets by their exact name. If it has both http_proxy and HTTP_PROXY, the latter must not
    // be mapped to the key http_proxy.
    if (values.has(key) && name !== relativeKey) continue;
    if (variables.has(name ?? '')) matches.push({ key });
  }
  for (const [name, { key }] of byVariableName(matches, prefix)) file.rename(name, key);
}

/** Skips the keys that begin like no variable's key, e.g. all of `user/` if the file has only `USE_TLS`. */
function seekVariables({ prefix, variables }: FileContent): (last: string) => string {
  const beginnings = new Set(
    [...variables].flatMap((name) => Array.from(name, (_, at) => name.slice(0, at + 1))),
  );
  return (last) => {
    let beginning = '';
    for (const character of last.slice(prefix.length)) {
      beginning += character;
      if (!beginnings.has(variableName(beginning) ?? '')) return `${prefix}${beginning}\u{10ffff}`;
    }
    return last;
  };
}

/**
 * Warns if an update removes a TTL or lease. Throws if a key would be cleared because YAML parsed its
 * unquoted value as syntax, e.g. `color: #fff`.
 */
async function checkUpdates(
  reporter: Reporter,
  { swallowed }: FileContent,
  changes: readonly PlannedChange[],
): Promise<void> {
  const updated = changes.filter((change) => change.action === 'update');
  const misread = updated.find(({ key }) => swallowed.has(key));
  if (misread !== undefined) {
    const message = `${quoted(misread.key)} has a value in the cluster but none in the file`;
    throw new MokvError('USAGE', message, {
      hint: 'quote values that start with |, > or #; to clear the value, write ""',
    });
  }
  const expiring = updated.flatMap(({ before, localExpiresAtMs }) =>
    isPermanent(before) || (localExpiresAtMs !== undefined && !before.leaseId) ? [] : before,
  );
  await noteKeys(reporter, expiring, 'will lose the current TTL or lease');
}
