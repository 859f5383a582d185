import { count } from '../../../shared/quantity.ts';
import { requireAnswer } from '../../arguments/confirm.ts';
import { argument, flag } from '../../arguments/flags.ts';
import type { Declaration, Run } from '../../command-context.ts';
import { samplesText } from '../key-selection.ts';
import { type ApplyOptions, applyFlags, applyPlan } from './apply-plan.ts';
import { checkPrune, makePlan, type PlanOptions, planHelp } from './file-plan.ts';
import type { Plan } from './plan.ts';
import { outcomeSchema } from './plan-output.ts';
import { siblingsFlag } from './sibling-trees.ts';

export const command: Declaration = {
  sentence: 'Make keys have the values of a file, unless somebody changes them meanwhile.',
  examples: [
    'mokv apply config.yaml --dry-run',
    'mokv apply .env --prefix cfg/api/',
    'mokv apply config/ --prefix cfg/',
    'mokv apply config/ --prefix cfg/ --prune -y',
    'mokv diff config/ --prefix cfg/',
  ],
  exitCodes: [0, 2, 4, 5, 6, 7, 9],
  notes: planHelp,
  arguments: [argument('<path>', 'directory or file; -: stdin')],
  flags: [
    flag('--prefix <prefix>', 'put this before every key'),
    flag('--prune', 'delete the keys under --prefix that the file does not have'),
    siblingsFlag,
    ...applyFlags,
  ],
  connection: 'transfer',
  schema: outcomeSchema,
  action: apply,
};

async function apply(run: Run<PlanOptions & ApplyOptions>, path: string): Promise<void> {
  const { options } = run;
  checkPrune(options);
  if (options.prune && !options.dryRun) requireAnswer(run, '--prune');
  const plan = await makePlan(run, path);
  if (plan.objection) throw plan.objection;
  await applyPlan(run, plan, { question: questionOf(plan) });
}

function questionOf({ changes }: Plan): string | undefined {
  const keys = changes.filter(({ action }) => action === 'delete').map(({ key }) => key);
  if (keys.length === 0) return undefined;
  return `Delete ${count(keys.length, 'key')} that are not in the file (${samplesText(keys, keys.length)})?`;
}
