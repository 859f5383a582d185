import { underPrefix } from '../../client/keys/key-range.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import { enclosingLists } from '../../shared/keys/lists.ts';
import { isMarker } from '../../shared/keys/value-type.ts';
import { byVariableName, variableName } from '../../shared/keys/variable-names.ts';
import { type Risk, refusal } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { noteKeys, type Reporter, type TreeContext } from '../context.ts';
import { foldersOf, isFolderKey } from '../formats/empty-keys.ts';
import type { FileContent } from '../formats/file-content.ts';
import { isPermanent, readItems } from '../read-items.ts';
import { type Plan, type PlannedChange, planWrites } from './plan.ts';
import { inferLists, planRemovals, type RemovalOptions } from './plan-removals.ts';
import { fitToCluster, readTarget } from './read-target.ts';
import { scanKeys, scanReadable } from './scan-keys.ts';
import { checkSiblings, type SiblingOptions } from './sibling-trees.ts';

interface FilePlanOptions extends SiblingOptions, RemovalOptions {
  /** Whether an empty file may prune all keys, and a missing value may clear a key. */
  readonly allowEmpty?: boolean | undefined;
  readonly updateHidden?: boolean | undefined;
}

export interface FilePlan extends Plan {
  /** The written keys that an export will split at a slash in their name. */
  readonly split?: readonly string[];
}

/** Compares the cluster with a file or directory, and plans the changes that make the cluster match it. */
export async function planFile(
  context: TreeContext,
  file: FileContent,
  options: FilePlanOptions,
): Promise<FilePlan> {
  const { reporter } = context;
  await resolveVariables(context, file);
  await addHiddenFiles(context, file, options);
  const isWholeExport = file.expiries.size > 0 && !file.isPartial;
  if (isWholeExport) for (const list of inferLists(file)) file.lists.add(list);
  const desired = await fitToCluster(context, file);
  const keys = [...desired.values.keys()];
  const stored = options.prune
    ? await readTarget(context, desired.prefix, keys, true)
    : await readItems(context, keys);
  const written = planWrites(desired, stored);
  const removals = await planRemovals(context, desired, stored, options);
  // A directory has no files for markers, so their absence says nothing, unless it is empty.
  const keepsMarkers = options.prune && file.readHidden !== undefined && file.values.size > 0;
  const deletions = removals.changes.filter(({ before }) => !(keepsMarkers && isMarker(before)));
  const changes = [...written, ...(await withoutSkipped(reporter, file, deletions))];
  const effective = changes.filter(({ isTypeOnly }) => !isTypeOnly);
  const deleted = effective.filter(({ action }) => action === 'delete');
  await checkUpdates(reporter, file, effective);
  checkPartialExport(file, deleted);
  checkNesting(file, deleted);
  return {
    changes,
    unchanged: desired.values.size - written.length,
    risks: [
      ...checkSiblings(file.prefix, changes, options),
      ...removals.risks,
      ...(options.allowEmpty ? [] : checkEmptyInput(file, effective)),
    ],
    split: written.map(({ key }) => key).filter((key) => file.split.has(key)),
  };
}

/**
 * Adds the hidden files that differ from their keys. Anyone may have created the key `.git/config`, so even a preview,
 * which shows the file, needs consent.
 */
async function addHiddenFiles(
  context: TreeContext,
  file: FileContent,
  { updateHidden }: FilePlanOptions,
): Promise<void> {
  const { prefix, values, skipped, readHidden } = file;
  if (readHidden === undefined) return;
  const spans = Array.from(skipped, (start) => ({ start, end: `${start}0` }));
  const { keys } = await scanReadable(context, spans);
  const hidden = keys.filter(
    (key) => /(^|\/)\./.test(key.slice(prefix.length)) && !values.has(key),
  );
  for (const [key, { value }] of await readItems(context, hidden)) {
    const bytes = await readHidden(key.slice(prefix.length));
    if (bytes?.equals(value) === false) file.set(key.slice(prefix.length), bytes);
  }
  const changed = hidden.filter((key) => values.has(key));
  if (updateHidden || changed.length === 0) return;
  const message = `hidden files would update ${formatKeyCount(changed)}`;
  throw refusal({
    check: 'hidden-file',
    message,
    hint: 'add --update-hidden, or move the files away',
  });
}

/**
 * Keeps a key that appears in the file but is skipped (e.g. because its value is null), along with its subtree. The
 * exception is a skipped key inside a list, whose stored value may belong to another item.
 */
async function withoutSkipped(
  reporter: Reporter,
  { skipped, lists }: FileContent,
  deletions: readonly PlannedChange[],
): Promise<PlannedChange[]> {
  const isKept = ({ key }: PlannedChange): boolean =>
    foldersOf(`${key}/`).some((folder) => skipped.has(folder.slice(0, -1))) &&
    enclosingLists(key, lists).length === 0;
  await noteKeys(reporter, deletions.filter(isKept), 'not pruned: present in the file but skipped');
  return deletions.filter((change) => !isKept(change));
}

/** A program that fails produces an empty file, and a template with an unset variable a name without a value. */
function checkEmptyInput(
  { values, types, lists, blank }: FileContent,
  changes: readonly PlannedChange[],
): Risk[] {
  const isEmpty =
    lists.size === 0 && values.keys().every((key) => isMarker({ valueType: types.get(key) }));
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
