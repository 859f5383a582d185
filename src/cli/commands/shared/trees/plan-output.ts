import { isUtf8 } from 'node:buffer';
import { isMask } from '../../../../shared/guards/secrets.ts';
import { commonPrefixLength } from '../../../../shared/text/common-prefix.ts';
import { diffLines } from '../../../../shared/text/diff-lines.ts';
import { formatBytes } from '../../../../shared/text/quantity.ts';
import { jsonText, quoted } from '../../../../shared/text/quoted.ts';
import type { PlannedValues } from '../../../../terminal/command-shell.ts';
import { escapeBytes, escapeLine } from '../../../../terminal/escape-control.ts';
import { plain } from '../../../../terminal/styled-text.ts';
import { valueDiff } from '../../../../terminal/value-diff.ts';
import type { Plan, PlannedChange } from '../../../../trees/plan/plan.ts';
import { type LocalRun, reportToHost } from '../../../framework/command-context.ts';
import { colorLevel, loadChalk } from '../../../framework/output/color.ts';
import type { Masker } from '../../../framework/output/masker.ts';
import { maskerOf } from '../../../framework/output/masking.ts';
import { isJson, printResult, writeRaw } from '../../../framework/output/output.ts';
import type { SchemaParts } from '../../../framework/output/schema-parts.ts';
import { writeStyledLines } from '../../../framework/output/styled-output.ts';

const none = new Uint8Array();
const signs = { create: '+', update: '~', delete: '-' } as const;
const colors: Readonly<Record<string, 'green' | 'yellow' | 'red'>> = {
  '+': 'green',
  '~': 'yellow',
  '-': 'red',
};

/**
 * Prints a line such as "+ cfg/a" per change, except with --quiet or JSON output. By default, values are shown only on
 * a terminal, to keep even unguarded secrets out of CI logs.
 */
export async function printPlan(
  run: LocalRun,
  { changes }: Plan,
  showsValues: boolean = run.stdout.isTTY === true,
): Promise<void> {
  const { stdout, options, environment } = run;
  reportToHost(run, { type: 'plan', changes: changes.map(valuesOf) });
  if (options.quiet || isJson(options.output)) return;
  const paint = await loadChalk(colorLevel(options, environment, stdout));
  const painted = (line: string): string => {
    const color = colors[line.trimStart().charAt(0)];
    return `${color === undefined ? line : paint[color](line)}\n`;
  };
  const masker = showsValues ? maskerOf(run, 'diff') : undefined;
  for (const exact of changes) {
    const change = masker ? await maskChange(masker, exact) : exact;
    const values =
      change.action === 'update' && !change.isTypeOnly ? [change.before.value, change.after] : [];
    if (stdout.isTTY && !values.every(isWord)) {
      await writeRaw(stdout, painted(`~ ${escapeLine(change.key)}`));
      const diff = valueDiff(values[0], values[1]).map((line) => [...plain('  '), ...line]);
      await writeStyledLines(run, diff);
      continue;
    }
    const text = `${signs[change.action]} ${escapeLine(change.key)}${showsValues ? formatValues(change) : ''}`;
    await writeRaw(stdout, text.split('\n').map(painted).join(''));
  }
}

async function maskChange(masker: Masker, change: PlannedChange): Promise<PlannedChange> {
  const { key, before, after } = valuesOf(change);
  const [old = none, next = none] = await masker.change(key, before, after);
  if (change.action === 'create') return { ...change, after: next };
  const item = { ...change.before, value: old };
  return change.action === 'delete'
    ? { ...change, before: item }
    : { ...change, before: item, after: next };
}

function valuesOf(change: PlannedChange): PlannedValues {
  return {
    key: change.key,
    before: change.action === 'create' ? undefined : change.before.value,
    after: change.action === 'delete' ? undefined : change.after,
  };
}

/** Whether a value is so simple that `"10" -> "20"` is easier to read than a diff. */
function isWord(value: Uint8Array): boolean {
  if (value.length > limits.wordBytes) return false;
  const text = Buffer.from(value).toString();
  return isMask(text) || /^[\w.:/-]*$/.test(text);
}

/** Prints the result of a plan, or the expected result with --dry-run. `outcomeSchema` describes the JSON record. */
export function printOutcome(
  run: LocalRun<{ readonly dryRun: boolean | undefined }>,
  plan: Plan,
  { rev, revisions }: { readonly rev: number | undefined; readonly revisions: number },
  details?: object,
): Promise<void> {
  const { dryRun } = run.options;
  const changes = plan.changes.map(({ action, key }) => ({ action, key }));
  return printResult(run, {
    text: `${formatSummary(plan, dryRun ? 'planned' : 'done')}${rev ? `, rev ${rev}` : ''}`,
    record: {
      changes,
      ...countChanges(plan),
      rev,
      ...(revisions > 1 && { revisions }),
      dry_run: dryRun,
      ...details,
    },
  });
}

export function outcomeSchema({ z, keySchema, revisionSchema }: SchemaParts) {
  const action = z.enum(['create', 'update', 'delete']);

  return z.object({
    changes: z.array(z.object({ action, key: keySchema })),
    created: z.number(),
    updated: z.number(),
    deleted: z.number(),
    unchanged: z.number(),
    rev: revisionSchema.optional(),
    revisions: z.number().optional().describe('number of revisions needed, if more than one'),
    dry_run: z.literal(true).optional().describe('nothing was changed'),
  });
}

export function leftOutShape({ z }: Pick<SchemaParts, 'z'>) {
  const description = 'number of keys in either tree that --match and --exclude leave out';
  return { left_out: z.number().optional().describe(description) };
}

export function countChanges({ changes, unchanged, leftOut }: Plan) {
  const countAction = (kind: keyof typeof signs) =>
    changes.filter(({ action }) => action === kind).length;
  return {
    created: countAction('create'),
    updated: countAction('update'),
    deleted: countAction('delete'),
    unchanged,
    left_out: leftOut?.size,
  };
}

export function formatSummary(plan: Plan, state: 'planned' | 'done'): string {
  const { created, updated, deleted, unchanged } = countChanges(plan);
  const rest = `${unchanged} unchanged${plan.leftOut ? `, ${plan.leftOut.size} left out` : ''}`;
  return state === 'done'
    ? `${created} created, ${updated} updated, ${deleted} deleted, ${rest}`
    : `${created} to create, ${updated} to update, ${deleted} to delete, ${rest}`;
}

function formatValues(change: PlannedChange): string {
  if (change.isTypeOnly) {
    const { valueType } = change.action === 'delete' ? change.before : change;
    return `\t(type only: ${valueType ?? 'none'})`;
  }
  switch (change.action) {
    case 'create':
      return `\t${previewValue(change.after)}`;
    case 'update':
      return formatUpdate(Buffer.from(change.before.value), Buffer.from(change.after));
    case 'delete':
      return `\t${previewValue(change.before.value)}`;
  }
}

const limits = {
  /** Characters of context to show on each side of a change within a long line. */
  contextChars: 40,
  wordBytes: 24,
} as const;

/** Shows both values if they are short, and a line diff otherwise. */
function formatUpdate(before: Buffer, after: Buffer): string {
  if (before.equals(after)) return '\t(the same value)';
  const both = `\t${previewValue(before)} -> ${previewValue(after)}`;
  if (!isUtf8(before) || !isUtf8(after)) {
    return `${both}, from offset ${commonPrefixLength(before, after)} on`;
  }
  const [old, next] = [before.toString(), after.toString()];
  if (quoted(old) === jsonText(old) && quoted(next) === jsonText(next)) return both;
  const lines = trimContext(diffLines(old, next));
  if (old.endsWith('\n') !== next.endsWith('\n')) {
    lines.push(`(the last line end is ${next.endsWith('\n') ? 'added' : 'removed'})`);
  }
  return lines.map((line) => `\n\t${escapeBytes(Buffer.from(line))}`).join('');
}

/** Trims the common prefix and suffix from a single-line change, so diffs of minified JSON stay readable. */
function trimContext(lines: string[]): string[] {
  const [[minus, ...old] = '', [plus, ...next] = ''] = lines;
  if (lines.length !== 2 || minus !== '-' || plus !== '+') return lines;
  const head = commonPrefixLength(old, next);
  const tail = commonPrefixLength(old.slice(head).reverse(), next.slice(head).reverse());
  const start = Math.max(head - limits.contextChars, 0);
  const cut = Math.max(tail - limits.contextChars, 0);
  const part = (line: string[]): string =>
    `${start > 0 ? '…' : ''}${line.slice(start, line.length - cut).join('')}${cut > 0 ? '…' : ''}`;
  return [`-${part(old)}`, `+${part(next)}`];
}

/** Returns a quoted preview of a text value, or the size of a binary value. */
function previewValue(value: Uint8Array): string {
  if (!isUtf8(value)) return `(${formatBytes(value.length)})`;
  const text = Buffer.from(value).toString();
  return isMask(text) ? text : quoted(text);
}
