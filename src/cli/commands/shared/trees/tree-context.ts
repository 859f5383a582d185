import type { Reporter, TreeContext } from '../../../../trees/context.ts';
import { type allowPartialFlag, requireWholeRange } from '../../../advice/restricted-reads.ts';
import { withTransferClient } from '../../../framework/arguments/connection-options.ts';
import type { OptionsOf } from '../../../framework/arguments/flags.ts';
import type { LocalRun, Run } from '../../../framework/command-context.ts';
import { printWarning } from '../../../framework/output/output.ts';
import { createProgress } from '../../../framework/output/progress.ts';

type ReadOptions = Partial<OptionsOf<typeof allowPartialFlag>>;

/** Connects the tree engine to the cluster that the flags select, and to stderr. */
export function withTreeContext<Result>(
  run: Run<ReadOptions>,
  use: (context: TreeContext) => Promise<Result>,
): Promise<Result> {
  return withTransferClient(run, (client, call) =>
    use({ client, call, reporter: reporterOf(run) }),
  );
}

export function reporterOf(run: LocalRun<ReadOptions>): Reporter {
  const options = { allowPartial: undefined, ...run.options };
  return {
    note: (message) => printWarning(run, message),
    restricted: (range, consequence) =>
      requireWholeRange({ ...run, options }, range, consequence).onRestricted?.(),
    progress: (total) => createProgress(run, { label: 'applying', unit: 'keys', total }),
  };
}
