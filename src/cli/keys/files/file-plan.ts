import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { limits } from '../../../shared/size-limits.ts';
import { withTransferClient } from '../../arguments/connection-options.ts';
import type { Run } from '../../command-context.ts';
import { printWarning } from '../../output/output.ts';
import { readDesired } from './desired-values.ts';
import { type Plan, type PlannedChange, planChanges, planPruning } from './plan.ts';
import { readAllItems, readItems } from './read-items.ts';

/** Explains the files of `apply` and `diff` in their help. */
export const planHelp = `A directory: each file is a key (its path) with its bytes as the value; hidden ones are left out.
An export: what import takes. Any other file: a YAML or JSON map of keys and values, as in
  cfg/port: 8400
  cfg/greeting: |
    hello
The plan has + for new keys, ~ for new values, - for keys that go. Up to ${limits.txnListMax} keys change at one
revision; more take several, which can stop between them: run it again then.`;

export interface PlanOptions {
  readonly prefix?: string;
  readonly prune?: boolean;
}

/** Compares the cluster with a file or directory, and plans the changes that `mokv apply` makes. */
export async function makePlan(run: Run<PlanOptions>, path: string): Promise<Plan> {
  checkPrune(run.options);
  const { prefix = '', prune } = run.options;
  const { values: desired, blank, notes } = await readDesired(run, path, prefix);
  for (const note of notes) await printWarning(run, note);
  return withTransferClient(run, async (client, call) => {
    const items = prune
      ? await readAllItems(client, prefix, call)
      : await readItems(client, [...desired.keys()], call);
    const planned = planChanges(desired, items);
    refuseEmptying(planned, blank);
    const pruned = prune ? planPruning(desired, items) : [];
    return { changes: [...planned, ...pruned], unchanged: desired.size - planned.length };
  });
}

/** A template whose variable is not set leaves nothing after the colon. */
function refuseEmptying(changes: readonly PlannedChange[], blank: ReadonlySet<string>): void {
  const emptied = changes.find(({ action, key }) => action === 'update' && blank.has(key));
  if (emptied === undefined) return;
  throw new MokvError(
    'USAGE',
    `${quoted(emptied.key)} has a value, and the file gives none for it`,
    {
      hint: 'to empty it, write "" after its colon',
    },
  );
}

export function checkPrune({ prefix, prune }: PlanOptions): void {
  if (!prune || prefix) return;
  throw new MokvError('USAGE', '--prune needs --prefix, which says what it may delete', {
    hint: 'for example --prune --prefix cfg/',
  });
}
