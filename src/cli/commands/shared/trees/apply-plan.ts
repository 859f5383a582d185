import { limits } from '../../../../shared/keys/size-limits.ts';
import { count, formatBytes } from '../../../../shared/text/quantity.ts';
import { findGuardError } from '../../../../trees/plan/check-guards.ts';
import { type Plan, type PlannedChange, splitPlan } from '../../../../trees/plan/plan.ts';
import { writeParts } from '../../../../trees/plan/write-plan.ts';
import { confirm, confirmFlags } from '../../../framework/arguments/confirm.ts';
import { flag, type OptionsOf } from '../../../framework/arguments/flags.ts';
import { noteFlag } from '../../../framework/arguments/write-options.ts';
import type { Run } from '../../../framework/command-context.ts';
import { printWarning } from '../../../framework/output/output.ts';
import { checkSafety, warnOrRefuse } from '../../../framework/safety.ts';
import { printOutcome, printPlan } from './plan-output.ts';
import { withTreeContext } from './tree-context.ts';

export const applyFlags = [
  noteFlag,
  flag('--dry-run', 'print the plan without applying it'),
  ...confirmFlags,
];
export type ApplyOptions = OptionsOf<typeof applyFlags>;

const rerunHint = 'rerun the command to continue from the current state';

type Changes = readonly PlannedChange[];

/** The changes to apply to one cluster, as selected by a CLI context. */
interface Step {
  readonly run: Run<ApplyOptions>;
  readonly changes: Changes;
  readonly question: string | undefined;
  /** Overrides the default retry hint for commands that are not safe to simply rerun. */
  readonly retryHint?: string | undefined;
  /** Whether the changes write the new names of a rename, which is recorded for `revert`. */
  readonly isRename?: boolean | undefined;
}

interface SplitStep extends Step {
  readonly parts: readonly Changes[];
}

interface ApplyPlanOptions extends Pick<Step, 'question' | 'retryHint' | 'isRename'> {
  /**
   * Prints an explanation of the plan. Called after the plan is printed, so the explanation is still on screen at the
   * confirmation prompt.
   */
  readonly explain?: () => Promise<void>;
  /** Extra fields for the JSON output. */
  readonly details?: object;
  /** Changes to apply after the main plan, using a different CLI context (cluster connection). */
  readonly afterwards?: Step;
}

/**
 * Prints a plan and its risks, prompts for confirmation if `question` is set, applies the plan and prints the result.
 * Throws CONDITION_FAILED if a key was modified concurrently. Callers that pass `question` must call `requireConfirmable`
 * first.
 */
export async function applyPlan(
  run: Run<ApplyOptions>,
  plan: Plan,
  { explain, details, afterwards, ...options }: ApplyPlanOptions,
): Promise<void> {
  const whole = { ...plan, changes: [...plan.changes, ...(afterwards?.changes ?? [])] };
  await printPlan(run, whole);
  await explain?.();
  const main = { run, changes: plan.changes, ...options };
  const { steps, revisions } = await planRevisions(run, afterwards ? [main, afterwards] : [main]);
  for (const step of steps) {
    const error = await withTreeContext(step.run, (context) => findGuardError(context, step.parts));
    if (error) throw error;
  }
  // Ask only once, and not at all if there is nothing to write.
  const needsQuestion = steps.length > 0 && steps.every((step) => step.question === undefined);
  await (needsQuestion ? checkSafety : warnOrRefuse)(run, ...(plan.risks ?? []));
  const rev = run.options.dryRun ? undefined : await executeSteps(steps, whole.changes.length);
  await printOutcome(run, whole, { rev, revisions }, details);
}

/** Splits the changes into transactions that fit the cluster's limits, and warns if more than one is needed. */
async function planRevisions(run: Run, steps: readonly Step[]) {
  const splitSteps: SplitStep[] = [];
  let why = 'a transaction cannot span two contexts';
  for (const step of steps.filter(({ changes }) => changes.length > 0)) {
    const parts = splitPlan(step.changes, limits.txnListMax);
    splitSteps.push({ ...step, parts });
    if (parts.length > 1)
      why = `a revision is limited to ${formatBytes(limits.txnBytesMax)} and ${count(limits.txnListMax, 'key')}`;
  }
  const revisions = splitSteps.flatMap(({ parts }) => parts).length;
  const warning = `this change needs ${revisions} revisions, so readers may see intermediate states`;
  if (revisions > 1) await printWarning(run, warning, why);
  return { steps: splitSteps, revisions };
}

/**
 * Applies the steps, prompting for all confirmations before the first write. Returns the last revision written by the
 * first step, if any.
 */
async function executeSteps(
  steps: readonly SplitStep[],
  total: number,
): Promise<number | undefined> {
  for (const { run, question } of steps) if (question !== undefined) await confirm(run, question);
  const revisions: number[] = [];
  let done = 0;
  for (const { run, changes, parts, isRename, retryHint = rerunHint } of steps) {
    const operation = { total, done, retryHint, isRename };
    revisions.push(await withTreeContext(run, (context) => writeParts(context, parts, operation)));
    done += changes.length;
  }
  return revisions[0];
}
