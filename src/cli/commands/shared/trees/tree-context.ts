import type { Reporter, TreeContext } from '../../../../trees/context.ts';
import { type PartialOptions, reportPartialRead } from '../../../advice/restricted-reads.ts';
import { withClient } from '../../../framework/arguments/connection-options.ts';
import type { LocalRun, Run } from '../../../framework/command-context.ts';
import { printWarning } from '../../../framework/output/output.ts';
import { createProgress } from '../../../framework/output/progress.ts';

/** Connects the tree engine to the cluster that the flags select, and to stderr. */
export function withTreeContext<Result>(
  run: Run<PartialOptions>,
  use: (context: TreeContext) => Promise<Result>,
): Promise<Result> {
  return withClient(run, (client, call) => use({ client, call, reporter: reporterOf(run) }));
}

export function reporterOf(run: LocalRun<PartialOptions>): Reporter {
  return {
    note: (message) => printWarning(run, message),
    restricted: (range, consequence) => reportPartialRead(run, range, consequence),
    progress: (total) => createProgress(run, { label: 'applying', unit: 'keys', total }),
  };
}
