import { limits } from '../../../shared/size-limits.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import type { LocalRun } from '../../command-context.ts';
import { isJson, write } from '../../output/output.ts';
import type { Plan, PlannedChange } from './apply-plan.ts';

/** Explains the files of `apply` and `diff` in their help. */
export const planHelp = `A directory: each file is a key (its path) with its bytes as the value; hidden ones are left out.
An export: what import takes. Any other file: a YAML or JSON map of keys and values, as in
  cfg/port: 8400
  cfg/greeting: |
    hello
The plan has + for new keys, ~ for new values, - for keys that go. Up to ${limits.txnListMax} keys change at one
revision; more take several, which can stop between them: run it again then.`;

const signs = { create: '+', update: '~', delete: '-' } as const;

/** Prints a line such as "+ cfg/a" for each change, unless the output is quiet or JSON. */
export async function printPlan(
  { stdout, options }: LocalRun,
  { changes }: Plan,
  detailOf: (change: PlannedChange) => string = () => '',
): Promise<void> {
  if (options.quiet || isJson(options.output)) return;
  for (const change of changes) {
    await write(stdout, `${signs[change.action]} ${escapeLine(change.key)}${detailOf(change)}\n`);
  }
}

export function countsOf({ changes, unchanged }: Plan) {
  const of = (kind: keyof typeof signs) => changes.filter(({ action }) => action === kind).length;
  return { created: of('create'), updated: of('update'), deleted: of('delete'), unchanged };
}

export function summaryOf(plan: Plan, state: 'planned' | 'done'): string {
  const { created, updated, deleted, unchanged } = countsOf(plan);
  return state === 'done'
    ? `${created} created, ${updated} updated, ${deleted} deleted, ${unchanged} unchanged`
    : `${created} to create, ${updated} to update, ${deleted} to delete, ${unchanged} unchanged`;
}
