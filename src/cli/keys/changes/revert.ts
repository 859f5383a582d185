import { MokvError } from '../../../shared/errors.ts';
import { count } from '../../../shared/quantity.ts';
import { quoted } from '../../../shared/quoted.ts';
import { requireAnswer } from '../../arguments/confirm.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { argument, flag, parseWholeNumber } from '../../arguments/flags.ts';
import { checkKey, onlyKey } from '../../arguments/key-argument.ts';
import { type Past, parsePast } from '../../arguments/past-options.ts';
import { ifRevFlag } from '../../arguments/write-options.ts';
import { type Declaration, type Run, withOptions } from '../../command-context.ts';
import { messageLines, printNote, write } from '../../output/output.ts';
import { type ApplyOptions, applyFlags, applyPlan } from '../files/apply-plan.ts';
import { outcomeSchema } from '../files/plan-output.ts';
import { samplesText, selectionOf } from '../key-selection.ts';
import { PastReader, type Scope } from './past-reader.ts';
import { planReversal } from './revert-plan.ts';

interface RevertOptions extends ApplyOptions {
  readonly prefix?: string | true;
  readonly to?: Past;
  readonly undo?: number;
  readonly force?: boolean;
  readonly ifRev?: number;
}

export const command: Declaration = {
  sentence: 'Put keys back as they were, unless somebody changes them meanwhile.',
  examples: [
    'mokv revert cfg/a',
    'mokv revert cfg/a --to 48213',
    'mokv revert --prefix cfg/ --to 10m --dry-run',
    'mokv revert --undo 48214',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6, 7, 9],
  notes: `Without --to and --undo it undoes the last change of the key, or under the prefix.
It leaves out locks, and keys with a lease or a time to live.`,
  arguments: [argument('[key]', 'key to put back')],
  flags: [
    flag('--prefix [prefix]', 'all keys that start with this'),
    flag('--to <when>', "a revision, or a time: 10m, 14:30 or '2026-01-31 14:30'", parsePast),
    flag('--undo <n>', 'undo what revision n has changed', parseWholeNumber).conflicts('to'),
    flag('--force', 'with --undo: discard later changes of these keys'),
    ifRevFlag,
    ...applyFlags,
  ],
  connection: 'transfer',
  schema: outcomeSchema,
  action: revert,
};

async function revert(run: Run<RevertOptions>, argument: string | undefined): Promise<void> {
  const { options } = run;
  const scope = scopeOf(argument, options);
  if (!options.dryRun) requireAnswer(run, 'revert');
  const { steps, what, origin } = await withTransferClient(run, (client, call) =>
    new PastReader(client, scope, call).reversal(options),
  );
  const { plan, leftOut, changedSince } = planReversal(steps);
  for (const { key, why } of leftOut) {
    const message = `the key ${quoted(key)} ${why}, and is not reverted`;
    if (scope.key !== undefined) {
      const hint = "'mokv history' shows its values, and 'mokv set' writes one";
      throw new MokvError('CONDITION_FAILED', message, { hint });
    }
    // Also under --quiet, so that a part never passes for the whole.
    await write(run.stderr, messageLines(message));
  }
  if (changedSince.length > 0 && !options.force) {
    const keys = samplesText(changedSince, changedSince.length);
    throw new MokvError('CONDITION_FAILED', `to ${what} would discard later changes of ${keys}`, {
      hint: "'mokv history KEY' shows them; undo those first, or discard them with --force",
    });
  }
  if (origin) await printNote(run, `this undoes ${origin}`);
  const noted = withOptions(run, { ...options, note: options.note ?? what });
  await applyPlan(noted, plan, { question: `Revert ${count(plan.changes.length, 'key')}?` });
}

function scopeOf(key: string | undefined, options: RevertOptions): Scope {
  const { prefix, undo, force, ifRev } = options;
  if (force && undo === undefined) {
    throw new MokvError('USAGE', '--force is for --undo', { hint: '-y answers the question' });
  }
  if (prefix === undefined && key !== undefined) return { key, range: onlyKey(checkKey(key)) };
  if (ifRev !== undefined) throw new MokvError('USAGE', '--if-rev is for one key');
  // An empty variable in a script must not put the whole store back.
  if ((prefix === true ? key : prefix) === '') {
    throw new MokvError('USAGE', 'the prefix is empty', { hint: 'as in --prefix cfg/' });
  }
  if (prefix !== undefined || undo !== undefined) return { range: selectionOf(key, options).range };
  throw new MokvError('USAGE', 'there is no key', { hint: 'give one, or --prefix or --undo' });
}
