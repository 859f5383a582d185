import { underPrefix } from '../../client/keys/key-range.ts';
import type { Item } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { byVariableName, variableName } from '../../shared/keys/variable-names.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { noteKeys, type Reporter, reportIfRestricted, type TreeContext } from '../context.ts';
import { foldersOf } from '../formats/empty-keys.ts';
import type { FileContent } from '../formats/file-content.ts';
import { isPermanent, readAllItems, readItems } from '../read-items.ts';
import { enclosingLists } from './list-items.ts';
import { type Plan, type PlannedChange, planChanges, planPruning } from './plan.ts';
import { type SiblingOptions, siblingError } from './sibling-trees.ts';
import { checkLeftovers, findFormerLists, readLists } from './stored-lists.ts';

interface FilePlanOptions extends SiblingOptions {
  /** Whether to delete the keys under the prefix that are not in the file. */
  readonly prune?: boolean | undefined;
  /** Whether to delete the stored keys of the file's lists that are not in the file. */
  readonly replaceLists?: boolean | undefined;
}

export interface FilePlan extends Plan {
  /** If set, the plan may be shown but must not be applied. */
  readonly blockingError?: MokvError | undefined;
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
  const { prune, replaceLists } = options;
  await resolveVariables(context, file);
  const stored = await readStored(context, file, options);
  const written = planChanges(file.values, stored);
  await checkUpdates(reporter, file, written);
  const deletes = prune || replaceLists;
  const deleted = deletes ? await planDeletions(reporter, file, stored) : [];
  const scope = {
    prefix: file.prefix,
    affected: deleted.map(({ key }) => key),
    intended: [...file.values.keys(), ...file.lists],
    isFirstUse: ![...file.values.keys()].some((key) => stored.has(key)),
  };
  return {
    changes: [...written, ...deleted],
    unchanged: file.values.size - written.length,
    blockingError: deletes
      ? (siblingError(options, 'delete', scope) ?? partialFileError(file, deleted))
      : await checkLeftovers(reporter, file, stored),
    roundTripNotes: file.roundTripNotes(written.map(({ key }) => key)),
  };
}

/** Reads the keys that the plan may change, plus all stored items of the lists in the file. */
async function readStored(
  context: TreeContext,
  file: FileContent,
  { prune, replaceLists }: FilePlanOptions,
): Promise<Map<string, Item>> {
  if (prune) {
    const { prefix } = file;
    const restriction = reportIfRestricted(context, { prefix }, '--prune may miss some keys');
    return readAllItems(context, prefix, restriction);
  }
  const inLists = await readLists(context, file.lists, replaceLists);
  const others = [...file.values.keys()].filter((key) => !inLists.has(key));
  const scalars = await readItems(context, others);
  // Look for stored lists that the file replaces with a scalar. Without `replaceLists`, check only new scalar keys, so
  // the warning about leftover list items isn't repeated on every apply.
  const candidates = others.filter((key) => replaceLists || !scalars.has(key));
  const former = new Set(await findFormerLists(context, file.values, candidates));
  for (const list of former) file.lists.add(list);
  return new Map([...inLists, ...scalars, ...(await readLists(context, former, replaceLists))]);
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

function partialFileError(
  { isPartial }: FileContent,
  deleted: readonly PlannedChange[],
): MokvError | undefined {
  if (!isPartial || deleted.length === 0) return undefined;
  const message = 'the export is incomplete, so --prune could delete keys that still exist in etcd';
  return new MokvError('USAGE', message, { hint: 'export without --limit, or omit --prune' });
}

/**
 * Maps .env variables to existing keys, e.g. `DB_HOST` to `db/host`. Creating a second key for the same variable would
 * make it impossible to load the prefix as environment variables.
 */
async function resolveVariables({ client, call }: TreeContext, file: FileContent): Promise<void> {
  const { prefix, values, variables } = file;
  if (variables.size === 0) return;
  const matches: { readonly key: string }[] = [];
  for await (const entry of client.rangeAll(underPrefix(prefix), { ...call, keysOnly: true })) {
    if (entry.type === 'group') continue;
    const relativeKey = entry.key.slice(prefix.length);
    const name = variableName(relativeKey);
    // Skip keys that the file sets by their exact name. If it has both http_proxy and HTTP_PROXY, the latter must not
    // be mapped to the key http_proxy.
    if (values.has(entry.key) && name !== relativeKey) continue;
    if (variables.has(name ?? '')) matches.push(entry);
  }
  for (const [name, { key }] of byVariableName(matches, prefix)) file.rename(name, key);
}

/**
 * Warns if an update clears a value or removes a TTL or lease. Throws if a key would be cleared because YAML parsed its
 * unquoted value as syntax, e.g. `color: #fff`.
 */
async function checkUpdates(
  reporter: Reporter,
  { blank, swallowed }: FileContent,
  changes: readonly PlannedChange[],
): Promise<void> {
  const updated = changes.flatMap((change) => (change.action === 'update' ? [change.before] : []));
  const misread = updated.find(({ key }) => swallowed.has(key));
  if (misread !== undefined) {
    const message = `${quoted(misread.key)} has a value in the cluster but none in the file`;
    throw new MokvError('USAGE', message, {
      hint: 'quote values that start with |, > or #; to clear the value, write ""',
    });
  }
  const cleared = updated.filter(({ key }) => blank.has(key));
  await noteKeys(reporter, cleared, 'will be cleared: no value in the file');
  const expiring = updated.filter((item) => !isPermanent(item));
  await noteKeys(reporter, expiring, 'will no longer expire: an update removes the TTL or lease');
}
