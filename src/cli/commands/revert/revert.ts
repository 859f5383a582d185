import { singleKeyRange } from '../../../client/keys/key-range.ts';
import { MokvError } from '../../../shared/errors.ts';
import { hasCode, wrapError } from '../../../shared/failures.ts';
import { checkKey } from '../../../shared/keys/check-key.ts';
import { advice, sh } from '../../../shared/text/hint.ts';
import { count } from '../../../shared/text/quantity.ts';
import { prepareRevert } from '../../../trees/revert/prepare-revert.ts';
import { isInScope, type Scope } from '../../../trees/revert/reversal.ts';
import { folderHint } from '../../advice/folder-hint.ts';
import { parseRevisionOrTime } from '../../framework/arguments/as-of-options.ts';
import { requireConfirmable } from '../../framework/arguments/confirm.ts';
import {
  argument,
  flag,
  type OptionsOf,
  parseWholeNumber,
} from '../../framework/arguments/flags.ts';
import { parsePrefixSelection } from '../../framework/arguments/key-selection.ts';
import { revealFlag } from '../../framework/arguments/reveal-flag.ts';
import { ifRevFlag } from '../../framework/arguments/write-options.ts';
import { defineCommand, type Run, withOptions } from '../../framework/command-context.ts';
import { readBackup } from '../shared/read-backup.ts';
import { applyFlags, applyPlan } from '../shared/trees/apply-plan.ts';
import { withTreeContext } from '../shared/trees/tree-context.ts';
import { siblingsFlag } from '../shared/trees/tree-flags.ts';
import { printExplanation, revertSchema, suggestCommand, toJsonDetails } from './revert-output.ts';

const flags = [
  flag('--prefix [prefix]', 'select all keys with this prefix'),
  flag(
    '--to <when>',
    "target revision or time, e.g. 10m, 14:30 or '2026-01-31 14:30'",
    parseRevisionOrTime,
  ),
  flag('--undo <n>', 'undo the changes made in revision n', parseWholeNumber).conflicts('to'),
  flag('--whole', 'also undo all other revisions written by the same command').conflicts('to'),
  flag('--force', 'allow discarding later changes or partially undoing a rename'),
  flag('--from-backup <file>', 'revert to the state in a backup file, or - for stdin').conflicts([
    'to',
    'undo',
    'whole',
    'force',
  ]),
  flag('--allow-empty', 'with --from-backup, delete the keys if the backup has none of them'),
  flag('--allow-partial', 'skip the keys that cannot be restored, instead of failing'),
  siblingsFlag,
  ifRevFlag,
  ...applyFlags,
  revealFlag,
];

export const command = defineCommand({
  sentence: 'Revert keys to an earlier state, failing if they are modified concurrently.',
  examples: [
    'mokv revert cfg/a',
    'mokv revert cfg/a --to 48213',
    'mokv revert --prefix cfg/ --to 10m --dry-run',
    'mokv revert --undo 48214',
    'mokv revert --prefix cfg/ --from-backup backup.snap',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6, 7, 8, 9],
  notes: `By default, undoes the last change to the key, or the last command under the prefix.
Only the selected keys are changed. A key gets the TTL that it has left, and is absent
if it would have expired by now. Leased keys are skipped and reported on stderr.`,
  arguments: [argument('[key]', 'key to revert')],
  flags,
  connection: 'transfer',
  schema: revertSchema,
  traits: { shows: 'listing' },
  action: revert,
});

async function revert(run: Run<typeof flags>, argument: string | undefined): Promise<void> {
  const { options } = run;
  const scope = parseScope(argument, options);
  if (options.allowEmpty && options.fromBackup === undefined)
    throw new MokvError('USAGE', '--allow-empty requires --from-backup');
  if (!options.dryRun) requireConfirmable(run, 'revert');
  const suggest = suggestCommand.bind(undefined, run);
  const backup =
    options.fromBackup === undefined
      ? undefined
      : await readBackup(run, options.fromBackup, (key) => isInScope(scope, key));
  const request = { ...options, backup };
  const prepared = await withTreeContext(run, (context) =>
    prepareRevert({ ...context, suggest }, scope, request).catch(async (error: unknown) => {
      if (scope.key === undefined || !hasCode(error, 'NOT_FOUND')) throw error;
      const { client, call } = context;
      const rest = backup ? ' --from-backup FILE' : options.to === undefined ? '' : ' --to WHEN';
      const forFolder = (folder: string) => advice`${sh`mokv revert --prefix=${folder}`}${rest}`;
      const hintRequest = { keys: [scope.key], suggest: forFolder };
      throw wrapError(error, { hint: await folderHint(run, client, call, hintRequest) });
    }),
  );
  const { plan, reversal } = prepared;
  const note = options.note ?? reversal.description;
  await applyPlan(withOptions(run, { ...options, note }), plan, {
    question: `Revert ${count(plan.changes.length, 'key')}?`,
    // Suggest a retry with an explicit revision. Simply rerunning `mokv revert` would undo the latest change, which may
    // be a partial write by this revert.
    retryHint:
      reversal.target &&
      `retry with: ${suggest('revert', scope, reversal.target)}${options.force ? ' --force' : ''}`,
    explain: () => printExplanation(run, prepared),
    details: toJsonDetails(prepared),
  });
}

function parseScope(key: string | undefined, options: OptionsOf<typeof flags>): Scope {
  const { prefix, ifRev, fromBackup } = options;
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
    hint: `specify a key, or use --prefix${fromBackup === undefined ? ' or --undo' : ''}`,
  });
}
