import { formatKeyCount, formatKeySamples } from '../../shared/keys/key-samples.ts';
import { count } from '../../shared/text/quantity.ts';
import type { Plan } from '../../trees/plan/plan.ts';
import { requireConfirmable } from '../framework/arguments/confirm.ts';
import { argument, flag } from '../framework/arguments/flags.ts';
import { revealFlag } from '../framework/arguments/reveal-flag.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { printWarning } from '../framework/output/output.ts';
import { applyFlags, applyPlan } from './shared/trees/apply-plan.ts';
import { outcomeSchema } from './shared/trees/plan-output.ts';
import { checkPrune, planFlags, planHelp, planPath } from './shared/trees/plan-path.ts';

const flags = [
  ...planFlags('delete keys under --prefix that are not in the file'),
  flag('--no-ttl', 'make the keys of an export permanent'),
  ...applyFlags,
  revealFlag,
];

export const command = defineCommand({
  sentence: 'Update keys to match a file, failing if they are modified concurrently.',
  examples: [
    'mokv apply config.yaml --dry-run',
    'mokv apply .env --prefix cfg/api/',
    'mokv apply application.yml --document 1,2 --replace-lists',
    'mokv apply config/ --prefix cfg/ --prune -y',
    'mokv diff config/ --prefix cfg/',
  ],
  exitCodes: [0, 2, 4, 5, 6, 7, 9],
  notes: planHelp,
  arguments: [argument('<path>', 'file or directory, or - for stdin')],
  flags,
  connection: 'transfer',
  schema: outcomeSchema,
  traits: { shows: 'listing' },
  action: apply,
});

async function apply(run: Run<typeof flags>, path: string): Promise<void> {
  const { options } = run;
  checkPrune(options);
  if (options.prune && !options.dryRun) requireConfirmable(run, '--prune');
  const plan = await planPath(run, path);
  if (plan.split?.length)
    await printWarning(
      run,
      `export -o yaml will print ${formatKeyCount(plan.split)} nested at each /`,
    );
  // --prune always requires confirmation. --replace-lists prompts only on a terminal: it deletes only items of lists
  // that the file defines, so scripts don't need --yes.
  const shouldPrompt = options.prune || (run.stdin.isTTY && options.input);
  await applyPlan(run, plan, { question: shouldPrompt ? buildPrompt(plan) : undefined });
}

function buildPrompt({ changes }: Plan): string | undefined {
  const keys = changes
    .filter(({ action, isTypeOnly }) => action === 'delete' && !isTypeOnly)
    .map(({ key }) => key);
  if (keys.length === 0) return undefined;
  return `Delete ${count(keys.length, 'key')} missing from the file (${formatKeySamples(keys)})?`;
}
