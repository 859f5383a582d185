import { existsSync } from 'node:fs';
import type { ItemRead } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { checkKey } from '../../shared/keys/check-key.ts';
import { valueFields } from '../../shared/keys/key-json.ts';
import { describeRisk } from '../../shared/safety-checks.ts';
import { resolvePath } from '../../terminal/key-path.ts';
import { noteKeys } from '../../trees/context.ts';
import { isFolderKey } from '../../trees/formats/empty-keys.ts';
import { changesValue, type Plan, type PlannedChange } from '../../trees/plan/plan.ts';
import { compareTrees, readSource } from '../../trees/plan/plan-copy.ts';
import { checkPath } from '../advice/check-path.ts';
import { isFolder } from '../advice/folder-hint.ts';
import { argument } from '../framework/arguments/flags.ts';
import { revealFlag } from '../framework/arguments/reveal-flag.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { isStrict } from '../framework/environment.ts';
import { ReportedExit } from '../framework/exit-codes.ts';
import { noteWriter, printResult } from '../framework/output/output.ts';
import { warnOrRefuse } from '../framework/safety.ts';
import {
  countChanges,
  formatSummary,
  leftOutShape,
  printPlan,
} from './shared/trees/plan-output.ts';
import { planFlags, planHelp, planPath } from './shared/trees/plan-path.ts';
import { reporterOf, withTreeContext } from './shared/trees/tree-context.ts';
import {
  checkPatterns,
  excessHint,
  isSameCluster,
  patternFlags,
  patternHelp,
  rejectTreeFlags,
  resolveSide,
  resolveTree,
  type Side,
  treeFlags,
} from './shared/trees/tree-flags.ts';

const fileFlags = planFlags('also show keys under --prefix that are not in the file');
const flags = [...fileFlags, ...treeFlags, ...patternFlags, revealFlag];

export const command = defineCommand({
  sentence: 'Show what apply or copy would change; exits with 4 if there are differences.',
  examples: [
    'mokv diff config.yaml',
    'mokv diff config/ --prefix cfg/ --prune',
    'mokv diff -r cfg/staging/ cfg/prod/ --exclude db/host',
    'mokv diff -r cfg/ cfg/ --from-context staging --to-context prod',
    'mokv diff cfg/staging/app.json cfg/prod/app.json',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6],
  notes: `With two keys or trees, shows the changes that would make the second match the first.
${patternHelp}
An --exclude that matches no key needs --allow-empty. With -j, secrets are not masked.

${planHelp}`,
  arguments: [
    argument('<source>', 'file, directory or - for stdin; with a second argument, a key or prefix'),
    argument('[key]', 'destination key; with -r, a prefix'),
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
      ...leftOutShape({ z }),
    });
  },
  traits: { isPaged: true, hasVerdict: true, shows: 'diff', keyArgument: 'optional', excessHint },
  action: diff,
});

async function diff(
  run: Run<typeof flags>,
  first: string,
  second: string | undefined,
): Promise<void> {
  const command = second === undefined ? 'apply' : run.options.recursive ? 'copy -r' : 'copy';
  const plan = await keepValueChanges(run, await buildDiffPlan(run, first, second), command);
  await printPlan(run, plan, true);
  // Values become text one at a time, and only for JSON output.
  const changes = plan.changes.map((change) => ({ toJSON: () => toRecord(change) }));
  const record = { changes, ...countChanges(plan) };
  await printResult(run, { text: formatSummary(plan, 'planned'), record });
  const { risks = [] } = plan;
  if (isStrict(run.environment)) warnOrRefuse(run, ...risks);
  // Only applying the plan would give a wrong result, so these don't change the exit code.
  for (const risk of risks)
    noteWriter(run)(`${command} would refuse: ${describeRisk(risk)}`, risk.hint);
  if (plan.changes.length > 0) throw new ReportedExit(4);
}

/** Keys from 0.6.0 have no type, so a difference in type alone is only a note. */
async function keepValueChanges(
  run: Run<typeof flags>,
  plan: Plan,
  command: string,
): Promise<Plan> {
  const retyped = plan.changes.filter(({ isTypeOnly }) => isTypeOnly);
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
    if (second !== undefined) return compareKeys(run, first, second);
    rejectTreeFlags(run.options);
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
  checkPatterns(run.options);
  const [from, to] = [resolveTree(run, first, fromContext), resolveTree(run, second, toContext)];
  const source = await withTreeContext(from.run, (context) => readSource(context, from));
  return withTreeContext(to.run, (context) => compareTrees(context, source, to, run.options));
}

const treeHint = 'to compare two trees, add -r';
const fileHint = 'to compare a file with a tree, put --prefix before the second argument';

async function compareKeys(run: Run<typeof flags>, path: string, key: string): Promise<Plan> {
  const { match, exclude, fromContext, toContext } = run.options;
  rejectTreeFlags({ match, exclude });
  const misplaced = run.parsed?.flags.find(({ option }) =>
    fileFlags.some(({ long }) => long === option.long),
  );
  if (misplaced) {
    const message = `${misplaced.option.long} cannot be used with two keys`;
    throw new MokvError('USAGE', message, { hint: `${treeHint}; ${fileHint}` });
  }
  // The REPL leaves the first argument as typed, because it may be a file.
  checkPath(run, 'key', path);
  const from = resolveSide(run, checkKey(resolvePath(run.folder?.prefix ?? '', path)), fromContext);
  const to = resolveSide(run, checkKey(key), toContext);
  const hint = path === '-' || existsSync(path) ? fileHint : undefined;
  const source = await readKey(from, hint);
  const isOneCluster = fromContext === toContext || (await isSameCluster(from.run, to.run));
  const before = await readKey(to, undefined, isOneCluster ? source.revision : undefined);
  const change = { action: 'update', key, before, after: source.value } as const;
  const isTypeOnly = !changesValue(change) && before.valueType !== source.valueType;
  return { changes: [{ ...change, isTypeOnly }], unchanged: 0 };
}

function readKey(
  { run, prefix: key, name }: Side,
  hint: string | undefined,
  revision?: number,
): Promise<ItemRead> {
  return withTreeContext(run, async ({ client, call }) => {
    const item = await client.find(key, { ...call, revision });
    // Two equal markers would make their folders look equal.
    if (item && !isFolderKey(item, '')) return item;
    if (!(await isFolder(client, key, call)))
      throw new MokvError('NOT_FOUND', `key ${name} not found`, { hint });
    throw new MokvError('NOT_FOUND', `${name} is a folder, not a key`, { hint: treeHint });
  });
}

function toRecord(change: PlannedChange): object {
  const { action, key } = change;
  const before = action === 'create' ? {} : { before: valueFields(change.before.value) };
  const after = action === 'delete' ? {} : { after: valueFields(change.after) };
  return { action, key, ...before, ...after };
}
