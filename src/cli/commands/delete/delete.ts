import { describeKeyRange, underPrefix } from '../../../client/keys/key-range.ts';
import type { DeleteRangeResult, KeyRange } from '../../../client/kv-api.ts';
import { hintOf, MokvError } from '../../../shared/errors.ts';
import { checkKey } from '../../../shared/keys/check-key.ts';
import { escapePattern, literalPrefix } from '../../../shared/keys/key-pattern.ts';
import { formatKeySamples, samplesMax } from '../../../shared/keys/key-samples.ts';
import { count } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { resolvePath } from '../../../terminal/key-path.ts';
import { allowPartialFlag, reportPartialRead } from '../../advice/restricted-reads.ts';
import { slashHint } from '../../advice/slash-hint.ts';
import { confirm, confirmFlags, requireConfirmable } from '../../framework/arguments/confirm.ts';
import { withClient } from '../../framework/arguments/connection-options.ts';
import { argument, flag } from '../../framework/arguments/flags.ts';
import {
  emptySelectionError,
  matchFlags,
  parsePrefixSelection,
  requireAllFlag,
  type Selection,
  watchedRange,
} from '../../framework/arguments/key-selection.ts';
import { noteFlag } from '../../framework/arguments/write-options.ts';
import { defineCommand, type LocalRun, type Run } from '../../framework/command-context.ts';
import { commandAtRoot } from '../../framework/output/key-to-paste.ts';
import { printNote, printWarning } from '../../framework/output/output.ts';
import { changeSelected } from '../shared/keys/change-selected.ts';
import { checkDeletes } from '../shared/keys/key-operations.ts';
import { resolveTree } from '../shared/trees/tree-flags.ts';
import {
  deleteKeys,
  deleteKeysFlags,
  printDeleted,
  toOperations,
  usageError,
} from './delete-keys.ts';

const flags = [
  flag(
    '-r, --recursive',
    'treat the arguments as folders and delete all keys under them',
  ).conflicts(['prefix', 'match', 'range', 'all', 'ifRev']),
  flag('--prefix <prefix>', 'atomically delete all keys with this prefix').conflicts([
    'range',
    'all',
  ]),
  ...matchFlags,
  flag('--range', 'delete from the first key up to, but not including, the second').conflicts([
    'all',
    'match',
  ]),
  flag('--all', 'delete all keys in the cluster'),
  allowPartialFlag,
  ...deleteKeysFlags,
  ...confirmFlags,
  noteFlag,
];

export const command = defineCommand({
  sentence: 'Delete keys and report how many existed; missing keys are not an error.',
  examples: [
    'mokv delete cfg/a',
    'mokv delete cfg/a --if-rev 48213 --must-exist',
    'mokv delete -r cfg/dev',
    'mokv delete --prefix tmp/ --dry-run',
    "mokv delete --match 'session/*/tmp'",
    'mokv delete --range log/2024 log/2025 -y',
    'mokv list tmp/ -0 | xargs -0 mokv delete --',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6, 7, 9],
  arguments: [argument('[keys...]', 'keys to delete, in order')],
  flags,
  schema: ({ z, keySchema, revisionSchema }) =>
    z.object({
      keys: z.array(keySchema).optional().describe('keys passed as arguments'),
      deleted: z.number().optional().describe('number of keys deleted'),
      rev: revisionSchema.optional(),
      dry_run: z.literal(true).optional().describe('nothing was deleted'),
    }),
  transaction: {
    flags: ['--if-exists'],
    operations: async (run, keys: string[]) => {
      const operations = toOperations(run, keys);
      await withClient(run, (client, call) => checkDeletes(run, client, operations, call));
      return operations;
    },
  },
  checkPaths: rejectRoot,
  action: runDelete,
});

/** Rejects a path that resolves to the root. Deleting every key requires --all. */
function rejectRoot(run: LocalRun<typeof flags>, keys: readonly string[]): void {
  const root = [...keys, run.options.prefix].find(
    (path) => path && resolvePath(run.folder?.prefix ?? '', path) === '',
  );
  if (root === undefined) return;
  throw new MokvError('USAGE', `${quoted(root)} is the root; nothing was deleted`, {
    hint: `to delete every key in the cluster: ${commandAtRoot(run, 'delete --all')}`,
  });
}

async function runDelete(run: Run<typeof flags>, keys: readonly string[]): Promise<void> {
  for (const key of keys) checkKey(key);
  const { prefix, match, range, all } = run.options;
  const selection = parsePrefixSelection(undefined, run.options);
  if (run.options.recursive) return deleteFolders(run, keys);
  if ((prefix ?? match) === undefined && !range && !all) return deleteKeys(run, keys);
  if (run.options.ifRev !== undefined) throw usageError('--if-rev requires a single key');
  if (range) {
    const [start, end, ...others] = keys;
    if (start === undefined || end === undefined || others.length > 0) {
      throw usageError('--range requires two keys: start (inclusive) and end (exclusive)');
    }
    return deleteSelected(run, { range: { start, end }, matching: {} });
  }
  const given = prefix === undefined ? '--match' : '--prefix';
  if (keys.length > 0)
    throw usageError(`${all ? '--all' : given} cannot be combined with key arguments`);
  requireAllFlag(run.options, selection);
  return deleteSelected(run, selection);
}

/** Deletes each folder in a single revision, with a separate confirmation per folder. */
async function deleteFolders(run: Run<typeof flags>, names: readonly string[]): Promise<void> {
  if (names.length === 0) throw usageError('missing argument: -r requires a folder');
  if (run.options.requestId !== undefined && names.length > 1)
    throw usageError('--request-id requires a single folder');
  const ranges = names.map((name) => ({ prefix: resolveTree(run, name, undefined).prefix }));
  // A later name must not be refused after an earlier folder is gone.
  if (ranges.length > 1 && !run.options.mustExist) await checkRanges(run, ranges);
  for (const range of ranges) await deleteSelected(run, { range, matching: {} });
}

function checkRanges(run: Run<typeof flags>, ranges: readonly KeyRange[]): Promise<void> {
  const operations = ranges.map((range) => ({ type: 'deleteRange', range }) as const);
  return withClient(run, (client, call) => checkDeletes(run, client, operations, call));
}

/** Deletes the selected keys and reports the count. */
async function deleteSelected(run: Run<typeof flags>, selection: Selection): Promise<void> {
  const { dryRun, mustExist, ifExists } = run.options;
  if (!dryRun) requireConfirmable(run, 'deleting a range');
  const range = asRange(selection);
  const { deleted, revision } = await (range === undefined
    ? deleteMatching(run, selection)
    : deleteRange(run, range).catch((error: unknown) => deleteInBatches(run, selection, error)));
  const none = deleted === 0 ? emptySelectionError(run, 'delete', selection) : undefined;
  if (mustExist && none) throw none;
  if (none && !selection.matching.match) await checkRanges(run, [selection.range]);
  const text = `OK ${count(deleted, 'key')} deleted, rev ${revision}`;
  await printDeleted(run, deleted, { text, record: { deleted, rev: revision } });
  if (!none || ifExists || !(none.hint || run.options.recursive)) return;
  const { prefix = '' } = selection.range;
  const hint =
    hintOf(none) ?? (await withClient(run, (client, call) => slashHint(run, client, call, prefix)));
  await printNote(run, none.message, hint);
}

/** Falls back to batches if the server rejects a range delete that covers too many keys with retained versions. */
async function deleteInBatches(
  run: Run<typeof flags>,
  selection: Selection,
  error: unknown,
): Promise<DeleteRangeResult> {
  const isTooLarge = error instanceof MokvError && error.metadata.reason === 'kept-versions';
  if (!isTooLarge || run.options.requestId !== undefined) throw error;
  await printWarning(run, `${error.message}; deleting in multiple revisions`);
  return deleteMatching(run, selection);
}

/** Converts a selection such as `tmp/*` to a range where possible, since the server deletes ranges atomically. */
function asRange({ range, matching }: Selection): KeyRange | undefined {
  if (matching.match === undefined) return range;
  const prefix = literalPrefix(matching.match, matching);
  const isPrefix =
    prefix.startsWith(range.prefix ?? '') && matching.match === `${escapePattern(prefix)}*`;
  return isPrefix ? underPrefix(prefix) : undefined;
}

async function deleteMatching(
  run: Run<typeof flags>,
  selection: Selection,
): Promise<DeleteRangeResult> {
  if (run.options.requestId !== undefined) {
    throw usageError(
      '--request-id cannot be used with this pattern: the deletion may require multiple writes',
    );
  }
  if (run.options.dryRun) {
    const { count: deleted, revision } = await withClient(run, (client, call) =>
      client.count(selection.range, {
        ...call,
        ...selection.matching,
        onRestricted: () =>
          reportPartialRead(run, watchedRange(selection), 'others would not be deleted'),
      }),
    );
    return { deleted, revision };
  }
  const { changed, revision } = await changeSelected(run, {
    selection,
    buildPrompt: (keys) => `Delete ${keys}?`,
    buildOperation: (key) => ({ type: 'delete', key }),
    done: 'deleted',
  });
  return { deleted: changed, revision };
}

/** Deletes a range at one revision. The user confirms the number of keys first. */
async function deleteRange(run: Run<typeof flags>, range: KeyRange): Promise<DeleteRangeResult> {
  const { dryRun, yes, requestId } = run.options;
  // With --yes there is no prompt, so skip counting the keys.
  if (dryRun || !yes) {
    const { deleted, revision, samples } = await previewRange(run, range);
    if (dryRun || deleted === 0) return { deleted, revision };
    const which = `${count(deleted, 'key')} ${describeKeyRange(range)} (${formatKeySamples(samples, deleted)})`;
    await confirm(run, `Delete ${which}?`);
  }
  return withClient(run, (client, call) => client.deleteRange(range, { ...call, requestId }));
}

function previewRange(run: Run<typeof flags>, range: KeyRange) {
  return withClient(run, async (client, call) => {
    const { deleted, revision } = await client.deleteRange(range, { ...call, dryRun: true });
    const { entries } = await client.range(range, { ...call, limit: samplesMax, keysOnly: true });
    const samples = entries.flatMap((entry) => (entry.type === 'item' ? [entry.key] : []));
    return { deleted, revision, samples };
  });
}
