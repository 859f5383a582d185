import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { count, formatBytes } from '../../../shared/quantity.ts';
import { limits as sharedLimits } from '../../../shared/size-limits.ts';
import { type ConfirmOptions, confirm, confirmFlags } from '../../arguments/confirm.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import { flag } from '../../arguments/flags.ts';
import type { Run } from '../../command-context.ts';
import { orFailure, reworded } from '../../errors.ts';
import { printWarning } from '../../output/output.ts';
import { createProgress } from '../../output/progress.ts';
import { samplesText } from '../key-selection.ts';
import { type Plan, type PlannedChange, partsOf, plannedRevision, transactionOf } from './plan.ts';
import { printOutcome, printPlan } from './plan-output.ts';
import { readItems } from './read-items.ts';

const limits = {
  /** The keys of one transaction on older servers, and in a cluster that still has one. */
  olderKeysMax: 128,
} as const;

export interface ApplyOptions extends ConfirmOptions {
  readonly dryRun?: boolean;
}

export const applyFlags = [flag('--dry-run', 'only print the plan'), ...confirmFlags];

type Changes = readonly PlannedChange[];

/**
 * Shows a plan, asks the question if there is one, writes, and prints the outcome. It rejects with CONDITION_FAILED if
 * somebody has changed one of the keys meanwhile. A command that gives a question calls `requireAnswer` before.
 */
export async function applyPlan(
  run: Run<ApplyOptions>,
  plan: Plan,
  {
    question,
    showsValues,
  }: { readonly question: string | undefined; readonly showsValues?: boolean },
): Promise<void> {
  await printPlan(run, plan, showsValues);
  const parts = await planRevisions(run, plan.changes);
  const writes = parts.length > 0 && !run.options.dryRun;
  if (writes && question !== undefined) await confirm(run, question);
  const rev = writes ? await writeParts(run, parts) : undefined;
  await printOutcome(run, plan, { rev, revisions: parts.length });
}

/** Cuts the changes into the revisions that the cluster needs for them, and says so if those are several. */
async function planRevisions(run: Run, changes: Changes): Promise<Changes[]> {
  const keysMax = await keysMaxOf(run, changes);
  const parts = partsOf(changes, keysMax);
  if (parts.length > 1) {
    const until = keysMax < sharedLimits.txnListMax ? ' until all nodes are upgraded' : '';
    await printWarning(
      run,
      `this takes ${parts.length} revisions, and readers can see the steps between them`,
      `one revision holds ${formatBytes(sharedLimits.txnBytesMax)}, and ${count(keysMax, 'key')}${until}`,
    );
  }
  return parts;
}

/** Asks with a long transaction that only compares. Unlike the status, that needs no right beyond those to the keys. */
async function keysMaxOf(run: Run, changes: Changes): Promise<number> {
  if (changes.length <= limits.olderKeysMax) return sharedLimits.txnListMax;
  const { compares } = transactionOf(changes.slice(0, limits.olderKeysMax + 1));
  const answer = await withTransferClient(run, (client, call) =>
    orFailure(client.txn({ compares }, call)),
  );
  if (!(answer instanceof MokvError)) return sharedLimits.txnListMax;
  if (['INVALID_ARGUMENT', 'UNIMPLEMENTED'].includes(answer.code)) return limits.olderKeysMax;
  throw answer;
}

/** Returns the last revision. */
async function writeParts(run: Run, parts: readonly Changes[]): Promise<number> {
  const total = parts.flat().length;
  const progress = createProgress(run, { label: 'applying', unit: 'keys', total });
  return withTransferClient(run, async (client, call) => {
    let done = 0;
    let last = 0;
    for (const part of parts) {
      const result = await orFailure(client.txn(transactionOf(part), call));
      const before = done === 0 ? 'nothing was done' : `${done} of ${total} changes are done`;
      if (result instanceof MokvError) {
        throw done === 0 ? result : reworded(result, { message: `${result.message}; ${before}` });
      }
      if (!result.succeeded) {
        const which = await changedKeys(client, part, call);
        throw new MokvError('CONDITION_FAILED', `${which} changed meanwhile; ${before}`, {
          hint: 'run it again: it goes on from what there is now',
        });
      }
      done += part.length;
      last = result.revision;
      progress.add(part.length);
    }
    return last;
  }).finally(() => progress.end());
}

/** A transaction does not tell which of its comparisons failed, so the keys are read again. */
async function changedKeys(client: KvClient, part: Changes, call: CallOptions): Promise<string> {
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
  return `${samplesText(keys, keys.length) || 'a key'} ${keys.length > 1 ? 'were' : 'was'}`;
}
