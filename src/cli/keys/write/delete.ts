import { type Command, Option } from 'commander';
import type { DeleteRangeResult, KeyRange } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { escapePattern, literalPrefix } from '../../../shared/key-pattern.ts';
import { count } from '../../../shared/quantity.ts';
import {
  type ConfirmOptions,
  confirm,
  confirmFlags,
  requireAnswer,
} from '../../arguments/confirm.ts';
import { addConnectionOptions, withClient } from '../../arguments/connection-options.ts';
import { checkKey, rangeText, underPrefix } from '../../arguments/key-argument.ts';
import { addRequestIdOption, addRevisionCondition } from '../../arguments/write-options.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { printNote, printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import {
  addMatchOptions,
  noneSelected,
  type Selection,
  samplesMax,
  samplesText,
  selectionOf,
} from '../key-selection.ts';
import { changeSelected } from './change-selected.ts';
import { type DeleteKeysOptions, deleteKeys, printDryRun } from './delete-keys.ts';

interface DeleteOptions extends DeleteKeysOptions, ConfirmOptions {
  readonly prefix?: string;
  readonly match?: string;
  readonly ignoreCase?: boolean;
  readonly range?: boolean;
  readonly all?: boolean;
}

export function register(program: Command, context: CommandContext): void {
  const command = program
    .command('delete')
    .argument('[keys...]', 'keys to delete, one after the other')
    .optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Delete keys, and say how many there were; one that is absent is no failure.',
    examples: [
      'mokv delete cfg/a',
      'mokv delete cfg/a --if-rev 48213 --must-exist',
      'mokv delete --prefix tmp/ --dry-run',
      "mokv delete --match 'session/*/tmp'",
      'mokv delete --range log/2024 log/2025 -y',
      'mokv list tmp/ -0 | xargs -0 mokv delete --',
    ],
    exitCodes: [0, 2, 3, 4, 5, 6, 7, 9],
  });
  addOwnOptions(command);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((keys: string[], options: DeleteOptions) => run(context, keys, options));
}

export const schemas: SchemasOf = ({ z, keySchema, revisionSchema }) => ({
  delete: {
    json: z.object({
      keys: z.array(keySchema).optional().describe('those that were named'),
      deleted: z.number().optional().describe('how many keys there were'),
      rev: revisionSchema.optional(),
      dry_run: z.literal(true).optional().describe('nothing was deleted'),
    }),
  },
});

function addOwnOptions(command: Command): void {
  const prefix = new Option('--prefix <prefix>', 'all keys that start with this, at one revision');
  command.addOption(prefix.conflicts(['range', 'all']));
  addMatchOptions(command);
  const range = new Option('--range', 'all keys from the first one given, before the second');
  command.addOption(range.conflicts(['all', 'match']));
  command.addOption(new Option('--all', 'all keys of the cluster').conflicts('match'));
  addRevisionCondition(command);
  command.option('--must-exist', 'fail when there is nothing to delete');
  const ifExists = new Option('--if-exists', 'say nothing of absent keys, even with a * in them');
  command.addOption(ifExists.conflicts('mustExist'));
  command.option('--dry-run', 'only say how many keys it would delete');
  addRequestIdOption(command);
  for (const one of confirmFlags) command.addOption(one);
}

async function run(
  context: CommandContext,
  keys: readonly string[],
  options: DeleteOptions,
): Promise<void> {
  for (const key of keys) checkKey(key);
  const { prefix, match, range, all } = options;
  const selection = selectionOf(undefined, options);
  if ((prefix ?? match) === undefined && !range && !all) return deleteNamed(context, keys, options);
  if (options.ifRev !== undefined) throw usageError('--if-rev is about one key');
  if (range) {
    const [start, end, ...others] = keys;
    if (start === undefined || end === undefined || others.length > 0) {
      throw usageError('--range takes two keys: from the first, before the second');
    }
    return deleteSelected(context, options, { range: { start, end }, matching: {} });
  }
  const flag = prefix === undefined ? '--match' : '--prefix';
  if (keys.length > 0) throw usageError(`${all ? '--all' : flag} goes without keys`);
  if (prefix === '') {
    throw new MokvError('USAGE', 'the prefix is empty: every key starts with it', {
      hint: 'to delete everything say --all',
    });
  }
  return deleteSelected(context, options, selection);
}

async function deleteNamed(
  context: CommandContext,
  keys: readonly string[],
  options: DeleteOptions,
): Promise<void> {
  if (keys.length === 0)
    throw usageError('there is nothing to delete: no key, --prefix, --match, --range or --all');
  const isForOne = options.ifRev !== undefined || options.requestId !== undefined;
  if (isForOne && keys.length > 1) throw usageError('--if-rev and --request-id are about one key');
  await deleteKeys(context, keys, options);
}

function usageError(message: string): MokvError {
  return new MokvError('USAGE', message, { hint: "run 'mokv delete --help'" });
}

/** Deletes a selection, and says how many keys it had. */
async function deleteSelected(
  context: CommandContext,
  options: DeleteOptions,
  selection: Selection,
): Promise<void> {
  const { dryRun, mustExist, ifExists } = options;
  if (!dryRun) requireAnswer(context, options, 'deleting a range');
  const range = asRange(selection);
  const { deleted, revision } = await (range === undefined
    ? deleteMatching(context, selection, options)
    : deleteRange(context, range, options));
  const none = deleted === 0 ? noneSelected('delete', selection) : undefined;
  if (mustExist && none) throw none;
  const record = { deleted, rev: revision };
  if (dryRun) await printDryRun(context, options, deleted, record);
  else
    await printResult(context, options, {
      text: `OK ${count(deleted, 'key')} deleted, rev ${revision}`,
      record,
    });
  if (none?.hint && !ifExists) await printNote(context, options, none.message, none.hint);
}

/** A server deletes a range at one revision, and a pattern such as `tmp/*` is one. */
function asRange({ range, matching }: Selection): KeyRange | undefined {
  if (matching.match === undefined) return range;
  const prefix = literalPrefix(matching.match, matching);
  const isPrefix = range.prefix === undefined && matching.match === `${escapePattern(prefix)}*`;
  return isPrefix ? underPrefix(prefix) : undefined;
}

async function deleteMatching(
  context: CommandContext,
  selection: Selection,
  options: DeleteOptions,
): Promise<DeleteRangeResult> {
  if (options.requestId !== undefined) {
    throw usageError('--request-id is about one write, and this pattern may take several');
  }
  if (options.dryRun) {
    const { count: deleted, revision } = await withClient(context, options, (client, call) =>
      client.count(selection.range, { ...call, ...selection.matching }),
    );
    return { deleted, revision };
  }
  const { changed, revision } = await changeSelected(context, options, {
    selection,
    questionOf: (keys) => `Delete ${keys}?`,
    operationOf: (key) => ({ type: 'delete', key }),
    done: 'deleted',
  });
  return { deleted: changed, revision };
}

/** Deletes a range at one revision. The user confirms the number of keys first. */
async function deleteRange(
  context: CommandContext,
  range: KeyRange,
  options: DeleteOptions,
): Promise<DeleteRangeResult> {
  const { dryRun, yes, requestId } = options;
  // With --yes there is no question, and so no need to count the keys first.
  if (dryRun || !yes) {
    const { deleted, revision, samples } = await previewRange(context, range, options);
    if (dryRun || deleted === 0) return { deleted, revision };
    const which = `${count(deleted, 'key')} ${rangeText(range)} (${samplesText(samples, deleted)})`;
    await confirm(context, options, `Delete ${which}?`);
  }
  return withClient(context, options, (client, call) =>
    client.deleteRange(range, { ...call, requestId }),
  );
}

function previewRange(context: CommandContext, range: KeyRange, options: DeleteOptions) {
  return withClient(context, options, async (client, call) => {
    const { deleted, revision } = await client.deleteRange(range, { ...call, dryRun: true });
    const { entries } = await client.range(range, { ...call, limit: samplesMax, keysOnly: true });
    const samples = entries.flatMap((entry) => (entry.type === 'item' ? [entry.key] : []));
    return { deleted, revision, samples };
  });
}
