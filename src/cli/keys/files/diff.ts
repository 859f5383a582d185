import { MokvError } from '../../../shared/errors.ts';
import { valueFields } from '../../../shared/keys/key-json.ts';
import { argument } from '../../arguments/flags.ts';
import { defineCommand, type Run } from '../../command-context.ts';
import { ReportedExit } from '../../exit-codes.ts';
import { printResult, printWarning } from '../../output/output.ts';
import { type FilePlan, makePlan, planFlags, planHelp } from './file-plan.ts';
import type { PlannedChange } from './plan.ts';
import { countsOf, printPlan, summaryOf } from './plan-output.ts';
import { compareTrees, refuseTreeFlags, treeFlags, treeOf } from './two-trees.ts';

const flags = [
  ...planFlags('show the keys under --prefix that the file does not have, too'),
  ...treeFlags,
];

export const command = defineCommand({
  sentence: 'Show what apply or copy -r would change; the exit code is 4 when there is something.',
  examples: [
    'mokv diff config.yaml',
    'mokv diff config/ --prefix cfg/ --prune',
    'mokv diff -r cfg/staging/ cfg/prod/',
    'mokv diff -r cfg/ cfg/ --from-context staging --to-context prod',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6],
  notes: planHelp,
  arguments: [
    argument('<path>', 'directory or file; -: stdin; with -r: the prefix with the new values'),
    argument('[prefix]', 'with -r: the prefix that would change'),
  ],
  flags,
  connection: 'transfer',
  schema: ({ z, keySchema, valueShape }) => {
    const value = z.object(valueShape).optional();

    return z.object({
      changes: z.array(
        z.object({
          action: z.enum(['create', 'update', 'delete']),
          key: keySchema,
          before: value,
          after: value,
        }),
      ),
      created: z.number().describe('keys that apply would create; so on'),
      updated: z.number(),
      deleted: z.number(),
      unchanged: z.number(),
    });
  },
  action: diff,
});

async function diff(
  run: Run<typeof flags>,
  first: string,
  second: string | undefined,
): Promise<void> {
  const plan = await planOf(run, first, second);
  await printPlan(run, plan, true);
  const record = { changes: plan.changes.map(recordOf), ...countsOf(plan) };
  await printResult(run, { text: summaryOf(plan, 'planned'), record });
  if (plan.objection) await printWarning(run, plan.objection.message, plan.objection.hint);
  if (plan.changes.length > 0) throw new ReportedExit(4);
}

function planOf(
  run: Run<typeof flags>,
  first: string,
  second: string | undefined,
): Promise<FilePlan> {
  const { recursive, prefix, fromContext, toContext } = run.options;
  if (!recursive) {
    refuseTreeFlags(run.options, { 'a second argument': second });
    return makePlan(run, first);
  }
  if (second === undefined || prefix !== undefined) {
    throw new MokvError('USAGE', '-r takes two prefixes as arguments, and no --prefix', {
      hint: 'as in mokv diff -r cfg/staging/ cfg/prod/',
    });
  }
  const { format, document, var: variables } = run.options;
  if (format || document || variables) {
    throw new MokvError(
      'USAGE',
      '--format, --document and --var apply to a file, and -r reads none',
      {
        hint: '-o selects the output format',
      },
    );
  }
  return compareTrees(treeOf(run, first, fromContext), treeOf(run, second, toContext));
}

function recordOf(change: PlannedChange): object {
  const { action, key } = change;
  const before = action === 'create' ? {} : { before: valueFields(change.before.value) };
  const after = action === 'delete' ? {} : { after: valueFields(change.after) };
  return { action, key, ...before, ...after };
}
