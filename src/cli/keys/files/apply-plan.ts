import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure, wrapError } from '../../../shared/failures.ts';
import { formatKeySamples } from '../../../shared/keys/key-samples.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { count, formatBytes } from '../../../shared/text/quantity.ts';
import { confirm, confirmFlags } from '../../arguments/confirm.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { flag, type OptionsOf } from '../../arguments/flags.ts';
import { noteFlag } from '../../arguments/write-options.ts';
import type { Run } from '../../command-context.ts';
import { printWarning } from '../../output/output.ts';
import { createProgress } from '../../output/progress.ts';
import { inChangeset } from '../changeset.ts';
import {
  buildTransaction,
  type Plan,
  type PlannedChange,
  plannedRevision,
  splitPlan,
} from './plan.ts';
import { printOutcome, printPlan } from './plan-output.ts';
import { readItems } from './read-items.ts';

export const applyFlags = [
  noteFlag,
  flag('--dry-run', 'print the plan without applying it'),
  ...confirmFlags,
];
export type ApplyOptions = OptionsOf<typeof applyFlags>;

type Changes = readonly PlannedChange[];

/** The changes to apply to one cluster, as selected by a CLI context. */
interface Step {
  readonly run: Run<ApplyOptions>;
  readonly changes: Changes;
  readonly question: string | undefined;
  /** Overrides the default retry hint for commands that are not safe to simply rerun. */
  readonly retryHint?: string | undefined;
}

interface SplitStep extends Step {
  readonly parts: readonly Changes[];
}

interface ApplyPlanOptions extends Pick<Step, 'question' | 'retryHint'> {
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
 * Prints a plan, prompts for confirmation if `question` is set, applies the plan and prints the result. Throws
 * CONDITION_FAILED if a key was modified concurrently. Callers that pass `question` must call `requireConfirmable` first.
 */
export async function applyPlan(
  run: Run<ApplyOptions>,
  plan: Plan,
  { question, retryHint, explain, details, afterwards }: ApplyPlanOptions,
): Promise<void> {
  const whole = { ...plan, changes: [...plan.changes, ...(afterwards?.changes ?? [])] };
  await printPlan(run, whole);
  await explain?.();
  const steps = [
    { run, changes: plan.changes, question, retryHint },
    ...(afterwards ? [afterwards] : []),
  ];
  const splitSteps = await planRevisions(
    run,
    steps.filter(({ changes }) => changes.length > 0),
  );
  const rev = run.options.dryRun ? undefined : await executeSteps(splitSteps, whole.changes.length);
  await printOutcome(
    run,
    whole,
    { rev, revisions: splitSteps.flatMap(({ parts }) => parts).length },
    details,
  );
}

/** Splits the changes into transactions that fit the cluster's limits, and warns if more than one is needed. */
async function planRevisions(run: Run, steps: readonly Step[]): Promise<SplitStep[]> {
  const splitSteps: SplitStep[] = [];
  let why = 'a transaction cannot span two contexts';
  for (const step of steps) {
    const keysMax = await probeKeysMax(step.run, step.changes);
    const parts = splitPlan(step.changes, keysMax);
    splitSteps.push({ ...step, parts });
    if (parts.length === 1) continue;
    const until = keysMax < limits.txnListMax ? ' until all nodes are upgraded' : '';
    why = `a revision is limited to ${formatBytes(limits.txnBytesMax)} and ${count(keysMax, 'key')}${until}`;
  }
  const { length } = splitSteps.flatMap(({ parts }) => parts);
  if (length > 1)
    await printWarning(
      run,
      `this change needs ${length} revisions, so readers may see intermediate states`,
      why,
    );
  return splitSteps;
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
  for (const step of steps) {
    revisions.push(await writeParts(step, done, total));
    done += step.changes.length;
  }
  return revisions[0];
}

/**
 * Returns the cluster's limit on keys per transaction. Clusters of 0.2 and earlier have a lower limit, which is
 * detected by sending a compare-only transaction that just exceeds it. A status request is not used, because the user
 * may have permissions only on the keys.
 */
async function probeKeysMax(run: Run, changes: Changes): Promise<number> {
  if (changes.length <= limits.shortTxnListMax) return limits.txnListMax;
  const { compares } = buildTransaction(changes.slice(0, limits.shortTxnListMax + 1));
  const response = await withTransferClient(run, (client, call) =>
    orFailure(client.txn({ compares }, call)),
  );
  if (!(response instanceof MokvError)) return limits.txnListMax;
  if (['INVALID_ARGUMENT', 'UNIMPLEMENTED'].includes(response.code)) return limits.shortTxnListMax;
  throw response;
}

/** Writes each part as a transaction and returns the last revision. */
async function writeParts(
  {
    run,
    changes,
    parts,
    retryHint = 'rerun the command to continue from the current state',
  }: SplitStep,
  doneBefore: number,
  total: number,
): Promise<number> {
  const progress = createProgress(run, { label: 'applying', unit: 'keys', total: changes.length });
  return withTransferClient(run, async (client, call) => {
    const write = parts.length > 1 ? await inChangeset(client, call) : call;
    let done = doneBefore;
    let last = 0;
    for (const part of parts) {
      const result = await orFailure(client.txn(buildTransaction(part), write));
      if (result instanceof MokvError)
        throw part.length === total ? result : withProgress(result, done, total, retryHint);
      if (!result.succeeded) {
        const which = await describeChangedKeys(client, part, call);
        throw new MokvError(
          'CONDITION_FAILED',
          `${which} modified concurrently; ${progressText(done, total)}`,
          { hint: retryHint },
        );
      }
      done += part.length;
      last = result.revision;
      progress.add(part.length);
    }
    return last;
  }).finally(() => progress.end());
}

/** Adds overall progress to an error, since earlier transactions of the plan may already have been applied. */
function withProgress(error: MokvError, done: number, total: number, retryHint: string): MokvError {
  const isUncertain = ['OUTCOME_UNKNOWN', 'CANCELLED'].includes(error.code);
  if (done === 0 && !isUncertain) return error;
  const progress = `${done} of ${total} changes were ${isUncertain ? 'confirmed' : 'applied'}`;
  const hint = isUncertain || !error.hint ? retryHint : `${error.hint}; then ${retryHint}`;
  return wrapError(error, { message: `${error.message}; ${progress}`, hint });
}

function progressText(done: number, total: number): string {
  return done === 0 ? 'no changes were applied' : `${done} of ${total} changes were applied`;
}

/** Rereads the keys to find the conflict, because a transaction doesn't report which comparison failed. */
async function describeChangedKeys(
  client: KvClient,
  part: Changes,
  call: CallOptions,
): Promise<string> {
  const now = await orFailure(
    readItems(
      client,
      part.map(({ key }) => key),
      call,
    ),
  );
  if (now instanceof MokvError) return 'a key was';
  const keys = part
    .filter((change) => (now.get(change.key)?.modRevision ?? 0) !== plannedRevision(change))
    .map(({ key }) => key);
  return `${formatKeySamples(keys) || 'a key'} ${keys.length > 1 ? 'were' : 'was'}`;
}
