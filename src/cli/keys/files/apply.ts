import type { Compare } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { count } from '../../../shared/quantity.ts';
import { quoted } from '../../../shared/quoted.ts';
import {
  type ConfirmOptions,
  confirm,
  confirmFlags,
  requireAnswer,
} from '../../arguments/confirm.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { argument, flag } from '../../arguments/flags.ts';
import type { Declaration, Run } from '../../command-context.ts';
import { printResult } from '../../output/output.ts';
import { createProgress } from '../../output/progress.ts';
import { samplesMax, samplesText } from '../key-selection.ts';
import {
  checkPrune,
  makePlan,
  type Plan,
  type PlannedChange,
  type PlanOptions,
  transactionsOf,
} from './apply-plan.ts';
import { countsOf, planHelp, printPlan, summaryOf } from './plan-output.ts';

export const command: Declaration = {
  sentence: 'Make keys have the values of a file, unless somebody changes them meanwhile.',
  examples: [
    'mokv apply config.yaml --dry-run',
    'mokv apply config/ --prefix cfg/',
    'mokv apply config/ --prefix cfg/ --prune -y',
    'mokv diff config/ --prefix cfg/',
  ],
  exitCodes: [0, 2, 4, 5, 6, 7, 9],
  notes: planHelp,
  arguments: [argument('<path>', 'directory or file; -: YAML on stdin')],
  flags: [
    flag('--prefix <prefix>', 'put this before every key'),
    flag('--prune', 'delete the keys under --prefix that the file does not have'),
    flag('--dry-run', 'only print the plan'),
    ...confirmFlags,
  ],
  connection: 'transfer',
  schema: ({ z, keySchema, revisionSchema }) => {
    const action = z.enum(['create', 'update', 'delete']);

    return z.object({
      changes: z.array(z.object({ action, key: keySchema })),
      created: z.number(),
      updated: z.number(),
      deleted: z.number(),
      unchanged: z.number(),
      rev: revisionSchema.optional(),
      dry_run: z.literal(true).optional().describe('nothing was changed'),
    });
  },
  action: apply,
};

interface ApplyOptions extends PlanOptions, ConfirmOptions {
  readonly dryRun?: boolean;
}

async function apply(run: Run<ApplyOptions>, path: string): Promise<void> {
  const { options } = run;
  checkPrune(options);
  if (options.prune && !options.dryRun) requireAnswer(run, '--prune');
  const plan = await makePlan(run, path);
  await printPlan(run, plan);
  const rev = options.dryRun ? undefined : await carryOut(run, plan);
  const changes = plan.changes.map(({ action, key }) => ({ action, key }));
  await printResult(run, {
    text: `${summaryOf(plan, options.dryRun ? 'planned' : 'done')}${rev ? `, rev ${rev}` : ''}`,
    record: { changes, ...countsOf(plan), rev, dry_run: options.dryRun },
  });
}

/** Returns the last revision, or undefined if there was nothing to do. */
async function carryOut(run: Run<ApplyOptions>, { changes }: Plan): Promise<number | undefined> {
  if (changes.length === 0) return undefined;
  const deletions = changes.filter(({ action }) => action === 'delete');
  if (deletions.length > 0) await confirm(run, questionOf(deletions));
  const progress = createProgress(run, { label: 'applying', unit: 'keys', total: changes.length });
  return withTransferClient(run, async (client, call) => {
    let done = 0;
    let last = 0;
    for (const transaction of transactionsOf(changes)) {
      const { succeeded, revision } = await client.txn(transaction, call);
      if (!succeeded) throw conflict(transaction.compares, done);
      done += transaction.success.length;
      last = revision;
      progress.add(transaction.success.length);
    }
    return last;
  }).finally(() => progress.end());
}

function conflict(compares: readonly Compare[], done: number): MokvError {
  const samples = compares.slice(0, samplesMax).map(({ key }) => quoted(key));
  const first = samples.join(', ');
  const which = compares.length > 1 ? `one of ${compares.length} keys (${first}, …)` : first;
  const before = done === 0 ? 'nothing was done' : `${count(done, 'change')} before it are done`;
  return new MokvError('CONDITION_FAILED', `${which} was changed meanwhile; ${before}`, {
    hint: 'run it again: it goes on from what there is now',
  });
}

function questionOf(deletions: readonly PlannedChange[]): string {
  const keys = deletions.map(({ key }) => key);
  return `Delete ${count(keys.length, 'key')} that are not in the file (${samplesText(keys, keys.length)})?`;
}
