import { underPrefix } from '../../../client/keys/key-range.ts';
import type { CallOptions, Item } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { byVariableName, variableName } from '../../../shared/keys/variable-names.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { flag, type OptionsOf } from '../../arguments/flags.ts';
import type { Run } from '../../command-context.ts';
import { printWarning } from '../../output/output.ts';
import { warnIfRestricted } from '../restricted-reads.ts';
import { readDesired } from './desired-values.ts';
import { foldersOf } from './empty-keys.ts';
import type { FileContent } from './file-content.ts';
import { fileFlags } from './file-format.ts';
import { findFormerLists } from './former-lists.ts';
import { enclosingLists } from './list-items.ts';
import { type Plan, type PlannedChange, planChanges, planPruning } from './plan.ts';
import { readAllItems, readItems } from './read-items.ts';
import { endsMidSegment, warnAboutKeys } from './read-tree.ts';
import { siblingError, siblingsFlag } from './sibling-trees.ts';
import { checkLeftovers, readLists, replaceListsFlag } from './stored-lists.ts';

/** Help text on input formats, shared by `apply` and `diff`. */
export const planHelp = `Directory: each file becomes a key named after its path. Hidden files are skipped.
Export: any file that import accepts.
YAML, JSON, TOML: maps and lists become folders; nulls are skipped. This sets db/port and hosts/0:
  db:
    port: 5432
  hosts: [web-1]
.properties: db.port=5432 sets db.port.
.env: DB_PORT=5432 sets db/port if that key exists, and DB_PORT otherwise.
The plan marks keys with + (create), ~ (update) or - (delete). Plans up to ${limits.txnListMax} keys and 2 MiB
are atomic. Larger plans span several revisions; if interrupted, rerun the command.`;

export function planFlags(pruneDescription: string) {
  return [
    flag('--prefix <prefix>', 'prefix to prepend to every key'),
    flag('--prune', pruneDescription),
    siblingsFlag,
    replaceListsFlag,
    ...fileFlags,
  ];
}
type PlanOptions = OptionsOf<ReturnType<typeof planFlags>>;

export interface FilePlan extends Plan {
  /** If set, `apply` rejects the plan with this error. `diff` still shows the plan. */
  readonly blockingError?: MokvError | undefined;
  /** Warnings about how an export of the changed keys will differ from the file. */
  readonly roundTripNotes?: readonly string[];
}

/** Compares the cluster with a file or directory, and plans the changes that `mokv apply` makes. */
export async function buildPlan(run: Run<PlanOptions>, path: string): Promise<FilePlan> {
  checkPrune(run.options);
  const { prefix = '' } = run.options;
  const file = await readDesired(run, path, run.options);
  for (const note of file.warnings()) await printWarning(run, note);
  const [first = ''] = file.values.keys();
  if (endsMidSegment(prefix) && endsMidSegment(first.charAt(prefix.length))) {
    await printWarning(
      run,
      `the prefix does not end with /, which produces keys such as ${quoted(first)}`,
    );
  }
  return withTransferClient(run, async (client, call) => {
    await resolveVariables(client, file, prefix, call);
    return planFile(run, file, await readStored(run, client, file, call));
  });
}

/** Reads the keys that the plan may change, plus all stored items of the lists in the file. */
async function readStored(
  run: Run<PlanOptions>,
  client: KvClient,
  file: FileContent,
  call: CallOptions,
): Promise<Map<string, Item>> {
  const { prefix = '', prune, replaceLists } = run.options;
  if (prune) {
    return readAllItems(client, prefix, {
      ...call,
      ...warnIfRestricted(run, { prefix }, '--prune may miss some keys'),
    });
  }
  const inLists = await readLists(run, client, file.lists, call);
  const others = [...file.values.keys()].filter((key) => !inLists.has(key));
  const scalars = await readItems(client, others, call);
  // Look for stored lists that the file replaces with a scalar. Without --replace-lists, check only new scalar keys, so
  // the warning about leftover list items isn't repeated on every apply.
  const candidates = others.filter((key) => replaceLists || !scalars.has(key));
  const former = new Set(await findFormerLists(client, file.values, candidates, call));
  for (const list of former) file.lists.add(list);
  return new Map([...inLists, ...scalars, ...(await readLists(run, client, former, call))]);
}

async function planFile(
  run: Run<PlanOptions>,
  file: FileContent,
  stored: ReadonlyMap<string, Item>,
): Promise<FilePlan> {
  const { prefix = '', prune, replaceLists } = run.options;
  const written = planChanges(file.values, stored);
  await checkUpdates(run, file, written);
  const deletes = prune || replaceLists;
  const deleted = deletes ? await planDeletions(run, file, stored) : [];
  const scope = {
    prefix,
    affected: deleted.map(({ key }) => key),
    intended: [...file.values.keys(), ...file.lists],
    isFirstUse: ![...file.values.keys()].some((key) => stored.has(key)),
  };
  return {
    changes: [...written, ...deleted],
    unchanged: file.values.size - written.length,
    blockingError: deletes
      ? (siblingError(run, run.options, 'delete', scope) ?? partialFileError(file, deleted))
      : await checkLeftovers(run, file, stored),
    roundTripNotes: file.roundTripNotes(written.map(({ key }) => key)),
  };
}

/**
 * Plans the deletions for --prune or --replace-lists. A key that appears in the file but is skipped (e.g. because its
 * value is null) is kept, along with its subtree. The exception is a skipped key inside a list, which is deleted
 * because its stored value may belong to the item previously at that index.
 */
async function planDeletions(
  run: Run,
  { values, skipped, lists }: FileContent,
  stored: ReadonlyMap<string, Item>,
): Promise<PlannedChange[]> {
  const isKept = (key: string): boolean =>
    foldersOf(`${key}/`).some((folder) => skipped.has(folder.slice(0, -1))) &&
    enclosingLists(key, lists).length === 0;
  const kept = [...stored.values()].filter(({ key }) => !values.has(key) && isKept(key));
  await warnAboutKeys(run, kept, 'not pruned: present in the file but skipped');
  return planPruning({ has: (key) => values.has(key) || isKept(key) }, stored);
}

function partialFileError(
  { isPartial }: FileContent,
  deleted: readonly PlannedChange[],
): MokvError | undefined {
  if (!isPartial || deleted.length === 0) return undefined;
  return new MokvError(
    'USAGE',
    'the export is incomplete, so --prune could delete keys that still exist in etcd',
    {
      hint: 'export without --limit, or omit --prune',
    },
  );
}

/**
 * Maps .env variables to existing keys, e.g. `DB_HOST` to `db/host`. Creating a second key for the same variable would
 * make it impossible to load the prefix as environment variables.
 */
async function resolveVariables(
  client: KvClient,
  file: FileContent,
  prefix: string,
  call: CallOptions,
): Promise<void> {
  const { values, variables } = file;
  if (variables.size === 0) return;
  const matches: { readonly key: string }[] = [];
  for await (const entry of client.rangeAll(underPrefix(prefix), { ...call, keysOnly: true })) {
    // Skip keys that the file sets by their exact name. If it has both http_proxy and HTTP_PROXY, the latter must not
    // be mapped to the key http_proxy.
    if (
      entry.type === 'group' ||
      (values.has(entry.key) && !isVariable(entry.key.slice(prefix.length)))
    )
      continue;
    if (variables.has(variableName(entry.key.slice(prefix.length)) ?? '')) matches.push(entry);
  }
  for (const [name, { key }] of byVariableName(matches, prefix)) file.rename(name, key);
}

function isVariable(name: string): boolean {
  return variableName(name) === name;
}

/**
 * Warns if an update clears a value or removes a TTL or lease. Throws if a key would be cleared because YAML parsed its
 * unquoted value as syntax, e.g. `color: #fff`.
 */
async function checkUpdates(
  run: Run,
  { blank, swallowed }: FileContent,
  changes: readonly PlannedChange[],
): Promise<void> {
  const updated = changes.flatMap((change) => (change.action === 'update' ? [change.before] : []));
  const misread = updated.find(({ key }) => swallowed.has(key));
  if (misread !== undefined) {
    throw new MokvError(
      'USAGE',
      `${quoted(misread.key)} has a value in the cluster but none in the file`,
      {
        hint: 'quote values that start with |, > or #; to clear the value, write ""',
      },
    );
  }
  await warnAboutKeys(
    run,
    updated.filter(({ key }) => blank.has(key)),
    'will be cleared: no value in the file',
  );
  await warnAboutKeys(
    run,
    updated.filter(({ leaseId, expiresAtMs }) => leaseId !== 0 || expiresAtMs !== undefined),
    'will no longer expire: an update removes the TTL or lease',
  );
}

export function checkPrune({ prefix, prune }: PlanOptions): void {
  if (!prune || prefix) return;
  throw new MokvError('USAGE', '--prune requires --prefix to limit which keys are deleted', {
    hint: 'example: --prune --prefix cfg/',
  });
}
