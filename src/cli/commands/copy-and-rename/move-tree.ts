import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { count } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Plan } from '../../../trees/plan/plan.ts';
import {
  type CopyOptions,
  noteNewKeys,
  planCopy,
  readCopySource,
} from '../../../trees/plan/plan-copy.ts';
import { allowPartialFlag } from '../../advice/restricted-reads.ts';
import { requireConfirmable } from '../../framework/arguments/confirm.ts';
import { flag, type OptionsOf } from '../../framework/arguments/flags.ts';
import { revealFlag } from '../../framework/arguments/reveal-flag.ts';
import { ifRevFlag } from '../../framework/arguments/write-options.ts';
import type { Run } from '../../framework/command-context.ts';
import { applyFlags, applyPlan } from '../shared/trees/apply-plan.ts';
import { countChanges } from '../shared/trees/plan-output.ts';
import { withTreeContext } from '../shared/trees/tree-context.ts';
import {
  checkPatterns,
  isSameCluster,
  listFlags,
  patternFlags,
  resolveTree,
  type Side,
  treeFlags,
} from '../shared/trees/tree-flags.ts';

export const renameFlags = [
  flag('--overwrite', 'replace the destination if it exists'),
  ifRevFlag,
  ...treeFlags,
  ...listFlags,
  allowPartialFlag,
  ...applyFlags,
  revealFlag,
];

export const copyFlags = [
  flag('--no-ttl', 'make the copy permanent, even if the source expires'),
  flag('--keep-ttl', "also attach the copy of one key to the source's lease").conflicts('ttl'),
  ...renameFlags,
  flag('--prune', 'delete destination keys that are not in the source (with -r)'),
  ...patternFlags,
  flag('--allow-empty', 'allow an --exclude that matches no key'),
];

export type MoveOptions = OptionsOf<typeof renameFlags> & Partial<OptionsOf<typeof copyFlags>>;

/** Copies a tree, using the values read at planning time. */
export async function copyTree(run: Run<MoveOptions>, from: string, to: string): Promise<void> {
  const { overwrite, prune, replaceLists, dryRun } = run.options;
  checkPatterns(run.options);
  const { source, target } = await resolveTrees(run, from, to);
  const destructiveFlag =
    (prune && '--prune') || (overwrite && '--overwrite') || (replaceLists && '--replace-lists');
  if (destructiveFlag && !dryRun) requireConfirmable(run, destructiveFlag);
  const { plan } = await planTarget(source, target, { ...run.options, isRename: false });
  const question = destructiveFlag ? buildPrompt(plan, target) : undefined;
  await applyPlan(target.run, plan, { question });
}

/**
 * Renames all keys under a prefix. It writes all new keys before deleting any old ones, so after an interruption either
 * the source or the destination is complete.
 */
export async function renameTree(run: Run<MoveOptions>, from: string, to: string): Promise<void> {
  const { dryRun, fromContext, toContext } = run.options;
  const { source, target } = await resolveTrees(run, from, to);
  if (!dryRun) requireConfirmable(run, 'rename -r');
  const { items, plan } = await planTarget(source, target, { ...run.options, isRename: true });
  const changes = items.map((before) => ({ action: 'delete', key: before.key, before }) as const);
  const question = `Move ${count(items.length, 'key')} from ${source.name} to ${target.name}?`;
  if (fromContext === toContext) {
    const whole = { ...plan, changes: [...plan.changes, ...changes] };
    await applyPlan(target.run, whole, { question, isRename: true });
  } else {
    const afterwards = { run: source.run, changes, question };
    await applyPlan(target.run, plan, {
      question: buildPrompt(plan, target),
      afterwards,
      isRename: true,
    });
  }
  // Ignore read errors, since the rename has already succeeded.
  if (!dryRun)
    await orFailure(withTreeContext(source.run, (context) => noteNewKeys(context, source)));
}

async function resolveTrees(
  run: Run<MoveOptions>,
  from: string,
  to: string,
): Promise<{ readonly source: Side<MoveOptions>; readonly target: Side<MoveOptions> }> {
  if (from === '' || to === '') {
    throw new MokvError('USAGE', 'prefixes cannot be empty', {
      hint: 'use export and import to copy all keys in a cluster',
    });
  }
  const pattern = [from, to].find((prefix) => prefix.endsWith('*'));
  if (pattern !== undefined)
    throw new MokvError('USAGE', `-r requires prefixes, but ${quoted(pattern)} is a pattern`, {
      hint: 'omit the *',
    });
  const source = resolveTree(run, from, run.options.fromContext);
  const target = resolveTree(run, to, run.options.toContext);
  const overlap =
    source.prefix.startsWith(target.prefix) || target.prefix.startsWith(source.prefix);
  if (overlap && (await isSameCluster(source.run, target.run))) {
    throw new MokvError('USAGE', `${source.name} and ${target.name} overlap`, {
      hint: 'copy or rename in two steps, using a temporary prefix outside the source and destination',
    });
  }
  return { source, target };
}

/** Returns the source keys to transfer and the plan for the destination. */
async function planTarget(from: Side, to: Side, options: CopyOptions) {
  const source = await withTreeContext(from.run, (context) =>
    readCopySource(context, from, options),
  );
  const plan = await withTreeContext(to.run, (context) => planCopy(context, source, to, options));
  return { items: source.items, plan };
}

function buildPrompt(plan: Plan, target: Side): string | undefined {
  const { updated, deleted } = countChanges(plan);
  if (updated + deleted === 0) return undefined;
  const what =
    updated === 0
      ? `Delete ${count(deleted, 'key')}`
      : `Replace ${count(updated, 'key')}${deleted > 0 ? ` and delete ${deleted}` : ''}`;
  return `${what} under ${target.name}?`;
}
