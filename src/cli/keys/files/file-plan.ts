import type { CallOptions, Item } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { flag, type OptionsOf } from '../../arguments/flags.ts';
import { underPrefix } from '../../arguments/key-argument.ts';
import type { Run } from '../../command-context.ts';
import { printWarning } from '../../output/output.ts';
import { warnIfRestricted } from '../restricted-reads.ts';
import { readDesired } from './desired-values.ts';
import { foldersOf } from './empty-keys.ts';
import type { FileContent } from './file-content.ts';
import { fileFlags } from './file-format.ts';
import { findFormerLists } from './former-lists.ts';
import { listsAround } from './list-items.ts';
import { type Plan, type PlannedChange, planChanges, planPruning } from './plan.ts';
import { readAllItems, readItems } from './read-items.ts';
import { endsInName, warnOfKeys } from './read-tree.ts';
import { siblingError, siblingsFlag } from './sibling-trees.ts';
import { checkLeftovers, readLists, replaceListsFlag } from './stored-lists.ts';
import { byVariableName, variableName } from './variable-names.ts';

/** Explains the files of `apply` and `diff` in their help. */
export const planHelp = `A directory: each file is a key (its path) with its bytes as the value; hidden ones are left out.
An export: what import takes. YAML, JSON, TOML: maps and lists are folders; db/port and hosts/0 are
  db:
    port: 5432
  hosts: [web-1]
A null is skipped. A .properties file: db.port=5432 sets db.port.
A .env file: DB_PORT=5432 sets db/port if that key exists, and else DB_PORT.
The plan has + for new keys, ~ for new values, - for keys that go. Up to ${limits.txnListMax} keys and 2 MiB change
at one revision; more take several, which can stop between them: run it again then.`;

export function planFlags(pruneMeaning: string) {
  return [
    flag('--prefix <prefix>', 'put this before every key'),
    flag('--prune', pruneMeaning),
    siblingsFlag,
    replaceListsFlag,
    ...fileFlags,
  ];
}
type PlanOptions = OptionsOf<ReturnType<typeof planFlags>>;

export interface FilePlan extends Plan {
  /** Why `apply` rejects the plan. `diff` shows it anyway. */
  readonly objection?: MokvError | undefined;
  /** How an export of the changed keys will differ from the file. */
  readonly roundTripNotes?: readonly string[];
}

/** Compares the cluster with a file or directory, and plans the changes that `mokv apply` makes. */
export async function makePlan(run: Run<PlanOptions>, path: string): Promise<FilePlan> {
  checkPrune(run.options);
  const { prefix = '' } = run.options;
  const file = await readDesired(run, path, run.options);
  for (const note of file.warnings()) await printWarning(run, note);
  const [first = ''] = file.values.keys();
  if (endsInName(prefix) && endsInName(first.charAt(prefix.length))) {
    await printWarning(
      run,
      `the prefix ends without a /, which gives keys such as ${quoted(first)}`,
    );
  }
  return withTransferClient(run, async (client, call) => {
    await resolveVariables(client, file, prefix, call);
    return planFile(run, file, await readStored(run, client, file, call));
  });
}

/** Reads the keys that the plan may change, and the rest of the file's lists. */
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
      ...warnIfRestricted(run, { prefix }, '--prune may miss some'),
    });
  }
  const inLists = await readLists(run, client, file.lists, call);
  const others = [...file.values.keys()].filter((key) => !inLists.has(key));
  const scalars = await readItems(client, others, call);
  // A warning is due only once, when the value is created.
  const suspects = others.filter((key) => replaceLists || !scalars.has(key));
  const former = new Set(await findFormerLists(client, file.values, suspects, call));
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
  const reach = {
    prefix,
    affected: deleted.map(({ key }) => key),
    intended: [...file.values.keys(), ...file.lists],
    isFirstUse: ![...file.values.keys()].some((key) => stored.has(key)),
  };
  return {
    changes: [...written, ...deleted],
    unchanged: file.values.size - written.length,
    objection: deletes
      ? (siblingError(run, run.options, 'delete', reach) ?? partialFileError(file, deleted))
      : await checkLeftovers(run, file, stored),
    roundTripNotes: file.roundTripNotes(written.map(({ key }) => key)),
  };
}

/** A skipped key keeps its value and its subtree, except in a list, where the value may be that of another item. */
async function planDeletions(
  run: Run,
  { values, skipped, lists }: FileContent,
  stored: ReadonlyMap<string, Item>,
): Promise<PlannedChange[]> {
  const isKept = (key: string): boolean =>
    foldersOf(`${key}/`).some((folder) => skipped.has(folder.slice(0, -1))) &&
    listsAround(key, lists).length === 0;
  const kept = [...stored.values()].filter(({ key }) => !values.has(key) && isKept(key));
  await warnOfKeys(run, kept, 'not pruned: skipped in the file, not absent from it');
  return planPruning({ has: (key) => values.has(key) || isKept(key) }, stored);
}

function partialFileError(
  { isPartial }: FileContent,
  deleted: readonly PlannedChange[],
): MokvError | undefined {
  if (!isPartial || deleted.length === 0) return undefined;
  return new MokvError(
    'USAGE',
    'the export is incomplete, so --prune could delete keys that etcd has',
    {
      hint: 'export without --limit, or omit --prune',
    },
  );
}

/** `DB_HOST` means the key `db/host` where that exists: a second key for one variable would make the tree unusable. */
async function resolveVariables(
  client: KvClient,
  file: FileContent,
  prefix: string,
  call: CallOptions,
): Promise<void> {
  const { values, variables } = file;
  if (variables.size === 0) return;
  const meant: { readonly key: string }[] = [];
  for await (const entry of client.rangeAll(underPrefix(prefix), { ...call, keysOnly: true })) {
    // A file may have both http_proxy and HTTP_PROXY.
    if (
      entry.type === 'group' ||
      (values.has(entry.key) && !isVariable(entry.key.slice(prefix.length)))
    )
      continue;
    if (variables.has(variableName(entry.key.slice(prefix.length)) ?? '')) meant.push(entry);
  }
  for (const [name, { key }] of byVariableName(meant, prefix)) file.rename(name, key);
}

function isVariable(name: string): boolean {
  return variableName(name) === name;
}

/** Reports what an update does beyond what the file spells out. Throws if a misread value would empty a key. */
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
      `${quoted(misread.key)} has a value, and the file gives none for it`,
      {
        hint: 'quote a value that begins with |, > or #; to empty the key, write ""',
      },
    );
  }
  await warnOfKeys(
    run,
    updated.filter(({ key }) => blank.has(key)),
    'will be emptied: the file gives no value',
  );
  await warnOfKeys(
    run,
    updated.filter(({ leaseId, expiresAtMs }) => leaseId !== 0 || expiresAtMs !== undefined),
    'will no longer expire: an update removes the TTL or lease',
  );
}

export function checkPrune({ prefix, prune }: PlanOptions): void {
  if (!prune || prefix) return;
  throw new MokvError('USAGE', '--prune needs --prefix, which says what it may delete', {
    hint: 'for example --prune --prefix cfg/',
  });
}
