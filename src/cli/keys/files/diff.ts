import { isUtf8 } from 'node:buffer';
import { formatBytes } from '../../../shared/quantity.ts';
import { jsonText, quoted } from '../../../shared/quoted.ts';
import { escapeBytes } from '../../../terminal/escape-control.ts';
import { argument, flag } from '../../arguments/flags.ts';
import type { Declaration, Run } from '../../command-context.ts';
import { ReportedExit } from '../../exit-codes.ts';
import { printResult } from '../../output/output.ts';
import { valueFields } from '../../output/value-output.ts';
import { makePlan, type PlannedChange, type PlanOptions } from './apply-plan.ts';
import { lineDifferences, sharedStart } from './line-differences.ts';
import { countsOf, planHelp, printPlan, summaryOf } from './plan-output.ts';

export const command: Declaration = {
  sentence: 'Show what apply would change; the exit code is 4 when there is something.',
  examples: ['mokv diff config.yaml', 'mokv diff config/ --prefix cfg/ --prune'],
  exitCodes: [0, 2, 4, 5, 6],
  notes: planHelp,
  arguments: [argument('<path>', 'directory or file; -: YAML on stdin')],
  flags: [
    flag('--prefix <prefix>', 'put this before every key'),
    flag('--prune', 'show the keys under --prefix that the file does not have, too'),
  ],
  connection: 'transfer',
  schema: ({ z, keySchema, valueShape }) => {
    const value = z.object(valueShape).optional();

    return z.object({
      changes: z.array(
        z.object({
          action: z.enum(['create', 'update', 'delete']),
          key: keySchema,
          before: value,
          after: value,
        }),
      ),
      created: z.number().describe('keys that apply would create; so on'),
      updated: z.number(),
      deleted: z.number(),
      unchanged: z.number(),
    });
  },
  action: diff,
};

async function diff(run: Run<PlanOptions>, path: string): Promise<void> {
  const plan = await makePlan(run, path);
  await printPlan(run, plan, valuesText);
  const record = { changes: plan.changes.map(recordOf), ...countsOf(plan) };
  await printResult(run, { text: summaryOf(plan, 'planned'), record });
  if (plan.changes.length > 0) throw new ReportedExit(4);
}

function valuesText(change: PlannedChange): string {
  switch (change.action) {
    case 'create':
      return `\t${shown(change.after)}`;
    case 'update':
      return updateText(Buffer.from(change.before.value), Buffer.from(change.after));
    case 'delete':
      return `\t${shown(change.before.value)}`;
  }
}

const limits = {
  /** A long line with one change shows so many characters before and after the change. */
  contextChars: 40,
} as const;

/** Both values if they are short, or else the lines that differ. */
function updateText(before: Buffer, after: Buffer): string {
  const both = `\t${shown(before)} -> ${shown(after)}`;
  if (!isUtf8(before) || !isUtf8(after)) {
    return `${both}, from offset ${sharedStart(before, after)} on`;
  }
  const [old, next] = [before.toString(), after.toString()];
  if (quoted(old) === jsonText(old) && quoted(next) === jsonText(next)) return both;
  const lines = narrowed(lineDifferences(old, next));
  if (old.endsWith('\n') !== next.endsWith('\n')) {
    lines.push(`(the last line end is ${next.endsWith('\n') ? 'added' : 'removed'})`);
  }
  return lines.map((line) => `\n\t${escapeBytes(Buffer.from(line))}`).join('');
}

/** If one line replaces one, cuts off what both begin and end with: JSON without blanks is one long line. */
function narrowed(lines: string[]): string[] {
  const [[minus, ...old] = '', [plus, ...next] = ''] = lines;
  if (lines.length !== 2 || minus !== '-' || plus !== '+') return lines;
  const head = sharedStart(old, next);
  const tail = sharedStart(old.slice(head).reverse(), next.slice(head).reverse());
  const start = Math.max(head - limits.contextChars, 0);
  const cut = Math.max(tail - limits.contextChars, 0);
  const part = (line: string[]): string =>
    `${start > 0 ? '…' : ''}${line.slice(start, line.length - cut).join('')}${cut > 0 ? '…' : ''}`;
  return [`-${part(old)}`, `+${part(next)}`];
}

/** The beginning of a value in quotes, or its size if it is not text. */
function shown(value: Uint8Array): string {
  return isUtf8(value) ? quoted(Buffer.from(value).toString()) : `(${formatBytes(value.length)})`;
}

function recordOf(change: PlannedChange): object {
  const { action, key } = change;
  const before = action === 'create' ? {} : { before: valueFields(change.before.value) };
  const after = action === 'delete' ? {} : { after: valueFields(change.after) };
  return { action, key, ...before, ...after };
}
