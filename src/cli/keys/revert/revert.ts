import { rejectIfRestricted, singleKeyRange } from '../../../client/keys/key-range.ts';
import { hasKey, peek } from '../../../client/keys/read-keys.ts';
import { MokvError } from '../../../shared/errors.ts';
import { hasCode, wrapError } from '../../../shared/failures.ts';
import { checkKey } from '../../../shared/keys/check-key.ts';
import { formatKeySamples } from '../../../shared/keys/key-samples.ts';
import { count } from '../../../shared/text/quantity.ts';
import { parseRevisionOrTime } from '../../arguments/as-of-options.ts';
import { requireConfirmable } from '../../arguments/confirm.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { argument, flag, type OptionsOf } from '../../arguments/flags.ts';
import { ifRevFlag } from '../../arguments/write-options.ts';
import { defineCommand, type Run, withOptions } from '../../command-context.ts';
import { applyFlags, applyPlan } from '../files/apply-plan.ts';
import { candidateTrees, siblingError, siblingsFlag } from '../files/sibling-trees.ts';
import { folderHint } from '../folder-hint.ts';
import { parsePrefixSelection } from '../key-selection.ts';
import { checkRemainder } from './remainder.ts';
import { describeScope, type Reversal, type Scope, suggestCommand } from './reversal.ts';
import {
  formatSkippedKey,
  type PreparedRevert,
  printExplanation,
  revertSchema,
  skippedKeysHint,
  toJsonDetails,
} from './revert-output.ts';
import { planReversal } from './revert-plan.ts';
import { type Cluster, RevisionLog } from './revision-log.ts';
import { rewind } from './rewind.ts';
import { undo, undoFlags } from './undo.ts';

const flags = [
  flag('--prefix [prefix]', 'select all keys with this prefix'),
  flag(
    '--to <when>',
    "target revision or time, e.g. 10m, 14:30 or '2026-01-31 14:30'",
    parseRevisionOrTime,
  ),
  ...undoFlags,
  flag('--force', 'allow discarding later changes or partially undoing a rename'),
  siblingsFlag,
  ifRevFlag,
  ...applyFlags,
];

export const command = defineCommand({
  sentence: 'Revert keys to an earlier state, failing if they are modified concurrently.',
  examples: [
    'mokv revert cfg/a',
    'mokv revert cfg/a --to 48213',
    'mokv revert --prefix cfg/ --to 10m --dry-run',
    'mokv revert --undo 48214',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6, 7, 9],
  notes: `By default, undoes the last change to the key, or the last command under the prefix.
Only the selected keys are changed. Locks and keys with a lease or TTL are skipped
and reported on stderr.`,
  arguments: [argument('[key]', 'key to revert')],
  flags,
  connection: 'transfer',
  schema: revertSchema,
  action: revert,
});

async function revert(run: Run<typeof flags>, argument: string | undefined): Promise<void> {
  const { options } = run;
  const scope = { ...parseScope(argument, options), folder: run.folder };
  if (!options.dryRun) requireConfirmable(run, 'revert');
  const prepared = await withTransferClient(run, (client, call) =>
    prepare({ client, call }, scope, options).catch(async (error: unknown) => {
      if (scope.key === undefined || !hasCode(error, 'NOT_FOUND')) throw error;
      const rest = options.to === undefined ? '' : '--to WHEN';
      const hintRequest = { keys: [scope.key], command: 'revert --prefix', rest };
      throw wrapError(error, { hint: await folderHint(run, client, call, hintRequest) });
    }),
  );
  const { plan, reversal } = prepared;
  await applyPlan(
    withOptions(run, { ...options, note: options.note ?? reversal.description }),
    plan,
    {
      question: `Revert ${count(plan.changes.length, 'key')}?`,
      // Suggest a retry with an explicit revision. Simply rerunning `mokv revert` would undo the latest change, which may
      // be a partial write by this revert.
      retryHint: `retry with: ${suggestCommand('revert', scope, reversal.flags)}${options.force ? ' --force' : ''}`,
      explain: () => printExplanation(run, prepared),
      details: toJsonDetails(prepared),
    },
  );
}

/** Plans the revert, and throws if it could change more or less than the user expects. */
async function prepare(
  cluster: Cluster,
  scope: Scope,
  options: OptionsOf<typeof flags>,
): Promise<PreparedRevert> {
  const { to, ifRev, force = false } = options;
  if (scope.key === undefined) await checkReadable(cluster, scope);
  const reversal = await (to === undefined
    ? undo(cluster, scope, options)
    : rewind(cluster, scope, to));
  if (ifRev !== undefined) await checkLastRevision(cluster, scope, reversal, ifRev);
  const planned = planReversal(reversal.steps);
  const {
    plan,
    skipped: [leftOut],
    changedSince,
  } = planned;
  if (leftOut && scope.key !== undefined)
    throw new MokvError('CONDITION_FAILED', formatSkippedKey(leftOut), {
      hint: skippedKeysHint([leftOut]),
    });
  const prefix = scope.range.prefix ?? '';
  const siblings = siblingError(scope, options, 'revert', {
    prefix,
    affected: plan.changes.map(({ key }) => key),
    intended: await existingTrees(cluster, prefix, reversal),
  });
  if (siblings) throw siblings;
  if (changedSince.length > 0 && !force) {
    const keys = formatKeySamples(changedSince);
    throw new MokvError(
      'CONDITION_FAILED',
      `cannot ${reversal.description} without discarding later changes to ${keys}`,
      {
        hint: "review the changes with 'mokv history KEY' and undo them first, or discard them with --force",
      },
    );
  }
  const remainder = await checkRemainder(cluster, { scope, reversal, plan, force });
  return { ...planned, scope, reversal, remainder };
}

async function checkReadable({ client, call }: Cluster, { range }: Scope): Promise<void> {
  const hint = 'specify a key, or a --prefix that you have full read access to';
  await peek(client, range, {
    ...call,
    ...rejectIfRestricted(range, 'the revert could be incomplete', hint),
  });
}

async function checkLastRevision(
  cluster: Cluster,
  scope: Scope,
  { steps }: Reversal,
  expected: number,
): Promise<void> {
  const last =
    steps[0]?.now?.modRevision ?? (await new RevisionLog(cluster, scope.range).last())?.revision;
  if (last === expected) return;
  const message = `the last change to ${describeScope(scope)} was not at revision ${expected}`;
  throw new MokvError('CONDITION_FAILED', message, {
    hint: "run 'mokv history KEY' to see the last change",
  });
}

/**
 * Resolves a prefix with no trailing separator to the folder that the user probably meant, e.g. `app/` for `app`. The
 * folder must contain keys either now or after the revert.
 */
async function existingTrees(
  { client, call }: Cluster,
  prefix: string,
  { steps }: Reversal,
): Promise<string[]> {
  for (const tree of candidateTrees(prefix)) {
    if (
      steps.some(({ key }) => key.startsWith(tree)) ||
      (await hasKey(client, { prefix: tree }, call))
    )
      return [tree];
  }
  return [];
}

function parseScope(key: string | undefined, options: OptionsOf<typeof flags>): Scope {
  const { prefix, to, force, ifRev } = options;
  if (force && to !== undefined) {
    throw new MokvError('USAGE', '--force cannot be used with --to', {
      hint: 'use -y to skip the confirmation prompt',
    });
  }
  if (prefix === undefined && key !== undefined)
    return { key, range: singleKeyRange(checkKey(key)) };
  if (ifRev !== undefined) throw new MokvError('USAGE', '--if-rev requires a single key');
  // Reject an empty prefix, so that an unset variable in a script can't revert the entire store.
  if ((prefix === true ? key : prefix) === '') {
    throw new MokvError('USAGE', 'the prefix is empty', { hint: 'example: --prefix cfg/' });
  }
  if (prefix !== undefined || options.undo !== undefined)
    return { range: parsePrefixSelection(key, options).range };
  throw new MokvError('USAGE', 'missing argument: KEY', {
    hint: 'specify a key, or use --prefix or --undo',
  });
}
