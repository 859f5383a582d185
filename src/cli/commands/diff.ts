import { MokvError } from '../../shared/errors.ts';
import { valueFields } from '../../shared/keys/key-json.ts';
import { describeRisk } from '../../shared/safety-checks.ts';
import { noteKeys } from '../../trees/context.ts';
import { changesValue, type Plan, type PlannedChange } from '../../trees/plan/plan.ts';
import { compareTrees, readSource } from '../../trees/plan/plan-copy.ts';
import { argument } from '../framework/arguments/flags.ts';
import { revealFlag } from '../framework/arguments/reveal-flag.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { isStrict } from '../framework/environment.ts';
import { ReportedExit } from '../framework/exit-codes.ts';
import { noteWriter, printResult } from '../framework/output/output.ts';
import { warnOrRefuse } from '../framework/safety.ts';
import { countChanges, formatSummary, printPlan } from './shared/trees/plan-output.ts';
import { planFlags, planHelp, planPath } from './shared/trees/plan-path.ts';
import { reporterOf, withTreeContext } from './shared/trees/tree-context.ts';
import { rejectTreeFlags, resolveTree, treeFlags } from './shared/trees/tree-flags.ts';

const flags = [
  ...planFlags('also show keys under --prefix that are not in the file'),
  ...treeFlags,
  revealFlag,
];

export const command = defineCommand({
  sentence: 'Show what apply or copy -r would change; exits with 4 if there are differences.',
  examples: [
    'mokv diff config.yaml',
    'mokv diff config/ --prefix cfg/ --prune',
    'mokv diff -r cfg/staging/ cfg/prod/',
    'mokv diff -r cfg/ cfg/ --from-context staging --to-context prod',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6],
  notes: planHelp,
  arguments: [
    argument('<path>', 'file, directory or - for stdin; with -r, the source prefix'),
    argument('[prefix]', 'destination prefix (with -r)'),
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
      created: z.number().describe('number of keys that apply would create'),
      updated: z.number(),
      deleted: z.number(),
      unchanged: z.number(),
    });
  },
  traits: { isPaged: true, hasVerdict: true, shows: 'diff' },
  action: diff,
});

async function diff(
  run: Run<typeof flags>,
  first: string,
  second: string | undefined,
): Promise<void> {
  const plan = await keepValueChanges(run, await buildDiffPlan(run, first, second));
  await printPlan(run, plan, true);
  const record = { changes: plan.changes.map(toRecord), ...countChanges(plan) };
  await printResult(run, { text: formatSummary(plan, 'planned'), record });
  const { risks = [] } = plan;
  if (isStrict(run.environment)) warnOrRefuse(run, ...risks);
  // Only applying the plan would give a wrong result, so these don't change the exit code.
  for (const risk of risks) noteWriter(run)(`apply would refuse: ${describeRisk(risk)}`, risk.hint);
  if (plan.changes.length > 0) throw new ReportedExit(4);
}

/** Keys from 0.6.0 have no type, so a difference in type alone is only a note. */
async function keepValueChanges(run: Run<typeof flags>, plan: Plan): Promise<Plan> {
  const retyped = plan.changes.filter(({ isTypeOnly }) => isTypeOnly);
  const command = run.options.recursive ? 'copy -r' : 'apply';
  await noteKeys(
    reporterOf(run),
    retyped,
    `with a different type only, which ${command} would record`,
  );
  const ignored = new Set(plan.changes.filter((one) => one.isTypeOnly || !changesValue(one)));
  return {
    ...plan,
    changes: plan.changes.filter((change) => !ignored.has(change)),
    unchanged: plan.unchanged + [...ignored].filter(({ action }) => action === 'update').length,
  };
}

async function buildDiffPlan(
  run: Run<typeof flags>,
  first: string,
  second: string | undefined,
): Promise<Plan> {
  const { recursive, prefix, fromContext, toContext } = run.options;
  if (!recursive) {
    rejectTreeFlags(run.options, { 'a second argument': second });
    return planPath(run, first);
  }
  if (second === undefined || prefix !== undefined) {
    const message = '-r requires two prefix arguments and cannot be used with --prefix';
    throw new MokvError('USAGE', message, { hint: 'example: mokv diff -r cfg/staging/ cfg/prod/' });
  }
  const { format, document, var: variables } = run.options;
  if (format || document || variables) {
    const message = '--format, --document and --var apply only to files and cannot be used with -r';
    throw new MokvError('USAGE', message, { hint: 'use -o to set the output format' });
  }
  const [from, to] = [resolveTree(run, first, fromContext), resolveTree(run, second, toContext)];
  const source = await withTreeContext(from.run, (context) => readSource(context, from));
  return withTreeContext(to.run, (context) => compareTrees(context, source, to));
}

function toRecord(change: PlannedChange): object {
  const { action, key } = change;
  const before = action === 'create' ? {} : { before: valueFields(change.before.value) };
  const after = action === 'delete' ? {} : { after: valueFields(change.after) };
  return { action, key, ...before, ...after };
}
