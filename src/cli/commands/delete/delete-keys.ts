import { inChangeset } from '../../../client/keys/changeset.ts';
import { singleKeyRange } from '../../../client/keys/key-range.ts';
import type { CallOptions, Compare, DeleteResult, Transaction } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { ignoreUnlessOutage } from '../../../client/routing/call-errors.ts';
import { hintOf, MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { checkKey } from '../../../shared/keys/check-key.ts';
import { limits as sizes } from '../../../shared/keys/size-limits.ts';
import { sh } from '../../../shared/text/hint.ts';
import { count } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { folderHint, showsHints } from '../../advice/folder-hint.ts';
import { slashHint } from '../../advice/slash-hint.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { flag } from '../../framework/arguments/flags.ts';
import { keysNotFound } from '../../framework/arguments/key-selection.ts';
import {
  ifRevFlag,
  requestIdFlag,
  revisionCondition,
} from '../../framework/arguments/write-options.ts';
import type { Run } from '../../framework/command-context.ts';
import {
  formatWriteResult,
  printNote,
  printResult,
  type Result,
} from '../../framework/output/output.ts';
import type { KeyOperation } from '../../framework/traits.ts';
import { withDoneCount } from '../shared/keys/change-selected.ts';
import { checkDeletes, ifExistsFlag, runDelete } from '../shared/keys/key-operations.ts';

const limits = {
  /** Up to this many keys are deleted in a revision each. More are deleted in transactions. */
  singlesMax: 16,
} as const;

export const deleteKeysFlags = [
  ifRevFlag,
  flag('--must-exist', 'fail when there is nothing to delete').conflicts('ifExists'),
  ifExistsFlag,
  flag('--dry-run', 'only print how many keys would be deleted'),
  requestIdFlag,
];

interface Deletions {
  readonly deleted: number;
  readonly absent: readonly string[];
  readonly revision: number;
}

type Deletion = Omit<DeleteResult, 'previous'>;
type DeleteRun = Run<typeof deleteKeysFlags>;
type Delete = Extract<KeyOperation, { readonly type: 'delete' }>;

export function usageError(message: string): MokvError {
  return new MokvError('USAGE', message, { hint: "run 'mokv delete --help'" });
}

export function toOperations({ options }: DeleteRun, keys: readonly string[]): Delete[] {
  const { ifRev, requestId } = options;
  if (keys.length === 0)
    throw usageError('nothing to delete: specify a key, --prefix, --match, --range or --all');
  if ((ifRev ?? requestId) !== undefined && keys.length > 1)
    throw usageError('--if-rev and --request-id require a single key');
  const condition = revisionCondition(ifRev);
  return keys.map((key) => ({ type: 'delete', key: checkKey(key), condition, requestId }));
}

/** Deletes the given keys in order, up to the first error, and reports how many existed. */
export async function deleteKeys(run: DeleteRun, keys: readonly string[]): Promise<void> {
  const { options } = run;
  // Deduplicate the keys, except with --must-exist, where deleting a key twice fails.
  const operations = toOperations(run, options.mustExist ? keys : [...new Set(keys)]);
  const { deleted, absent, revision, isKnown, hint } = await withClient(
    run,
    async (client, call) => {
      const done = await deleteAll(run, client, operations, call);
      const isKnown = done.revision > 0 || (await hasRevisions(client, keys[0] ?? '', call));
      const [first] = isKnown && !options.ifExists && showsHints(run) ? done.absent : [];
      return { ...done, isKnown, hint: first && (await slashHint(run, client, call, first)) };
    },
  );
  const record = { keys, ...(isKnown ? { deleted, rev: revision } : {}) };
  await printDeleted(run, deleted, { text: formatWriteResult(revision), record });
  const isMissed = absent.length > 0 && !options.ifExists;
  const missing = isMissed ? keysNotFound(run, 'delete', absent, hint) : undefined;
  const parts = [options.dryRun ? undefined : `${count(deleted, 'key')} deleted`, missing?.message];
  const note = parts.filter(Boolean).join('; ');
  if (isKnown && note !== '') await printNote(run, note, missing && hintOf(missing));
}

const suggest = (folder: string) => sh`mokv delete -r ${folder}`;

/** Prints the result, or the expected result with --dry-run. */
export function printDeleted(run: Run<typeof deleteKeysFlags>, deleted: number, done: Result) {
  if (!run.options.dryRun) return printResult(run, done);
  const text = `would delete ${count(deleted, 'key')}`;
  return printResult(run, { text, record: { ...done.record, dry_run: true } });
}

async function deleteAll(
  run: DeleteRun,
  client: KvClient,
  operations: readonly Delete[],
  call: CallOptions,
): Promise<Deletions> {
  const { dryRun, mustExist, ifExists } = run.options;
  const [first] = operations;
  if (first && operations.length === 1 && !dryRun && !mustExist) {
    const { deleted, revision } = await runDelete(run, client, first, call);
    return { deleted: Number(deleted), absent: deleted ? [] : [first.key], revision };
  }
  // With --must-exist, any missing key is an error. Only a missing key needs the check, which costs a request.
  const isChecked = !(mustExist || ifExists);
  if (dryRun) {
    const preview = await deleteEach(run, client, operations, call);
    const absent = new Set(preview.absent);
    const missing = operations.filter(({ key }) => isChecked && absent.has(key));
    await checkDeletes(run, client, missing, call);
    return preview;
  }
  for (const group of isChecked ? groupsOf(operations) : []) {
    const found = await transact(client, group, { compares: group.map(exists) }, call);
    if (!found) await checkDeletes(run, client, group, call);
  }
  const write = operations.length > 1 ? await inChangeset(client, call) : call;
  return deleteEach(run, client, operations, write);
}

async function deleteEach(
  run: DeleteRun,
  client: KvClient,
  operations: readonly Delete[],
  call: CallOptions,
): Promise<Deletions> {
  const { options } = run;
  const absent: string[] = [];
  // A dry run still finds a key that it has already passed.
  const passed = new Set<string>();
  let deleted = 0;
  let revision = 0;
  try {
    for await (const [key, result] of deleteInOrder(run, client, operations, call)) {
      if (options.mustExist && (!result.deleted || (options.dryRun && passed.has(key)))) {
        const hint = await folderHint(run, client, call, { keys: [key], suggest });
        throw keysNotFound(run, 'delete', [key], hint);
      }
      passed.add(key);
      revision = result.revision;
      if (result.deleted) deleted += 1;
      else absent.push(key);
    }
  } catch (error) {
    // Go mökv servers respond with revision 0 and don't report whether a key existed, so count every processed key as
    // deleted.
    const done = revision === 0 ? absent.length : deleted;
    throw options.dryRun
      ? error
      : withDoneCount(error, done, `${operations.length} keys were deleted`);
  }
  return { deleted, absent, revision };
}

async function* deleteInOrder(
  { options: { dryRun, mustExist, ifRev } }: DeleteRun,
  client: KvClient,
  operations: readonly Delete[],
  call: CallOptions,
): AsyncGenerator<readonly [key: string, Deletion], void, void> {
  for (const group of groupsOf(operations)) {
    const results = await (dryRun
      ? Promise.all(group.map(({ key }) => previewDelete(client, key, call, ifRev)))
      : transact(
          client,
          group,
          { compares: mustExist ? group.map(exists) : [], success: group },
          call,
        ));
    // A failed transaction has changed nothing, so single deletes find the key at fault and stop there.
    for (const [at, { type, key, ...write }] of group.entries())
      yield [key, results?.[at] ?? (await client.delete(key, { ...write, ...call }))];
  }
}

function* groupsOf(operations: readonly Delete[]): Generator<readonly Delete[]> {
  for (let start = 0; start < operations.length; start += sizes.shortTxnListMax)
    yield operations.slice(start, start + sizes.shortTxnListMax);
}

function exists({ key }: Delete): Compare {
  return { key, relation: 'greater', target: { type: 'version', number: 0 } };
}

/** Resolves with undefined, and changes nothing, if the keys must be handled one by one. */
async function transact(
  client: KvClient,
  group: readonly Delete[],
  transaction: Partial<Transaction>,
  call: CallOptions,
): Promise<Deletion[] | undefined> {
  const hasRepeats = new Set(group.map(({ key }) => key)).size < group.length;
  if (group.length <= limits.singlesMax || hasRepeats) return undefined;
  const result = await client.txn(transaction, call).catch(ignoreUnlessOutage);
  if (!result?.succeeded) return undefined;
  const { revision, results } = result;
  return results.map((one) => ({ revision, deleted: one.type === 'delete' && one.deleted }));
}

async function previewDelete(
  client: KvClient,
  key: string,
  call: CallOptions,
  ifRev: number | undefined,
): Promise<Deletion> {
  const dryRun = { ...call, dryRun: true };
  const { deleted, revision } = await client.deleteRange(singleKeyRange(key), dryRun);
  if (ifRev !== undefined && (await client.find(key, call))?.modRevision !== ifRev) {
    throw new MokvError(
      'CONDITION_FAILED',
      `the last change to ${quoted(key)} was not at revision ${ifRev}`,
    );
  }
  return { deleted: deleted > 0, revision };
}

/** Distinguishes a new, empty cluster from a Go mökv server, which has no revisions. Both respond with revision 0. */
async function hasRevisions(client: KvClient, key: string, call: CallOptions): Promise<boolean> {
  const probe = await orFailure(client.deleteRange(singleKeyRange(key), { ...call, dryRun: true }));
  return !(probe instanceof MokvError);
}
