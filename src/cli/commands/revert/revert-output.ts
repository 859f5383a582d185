import type { RevisionOrTime } from '../../../client/keys/read-keys.ts';
import { formatKeyCount } from '../../../shared/keys/key-samples.ts';
import { sh } from '../../../shared/text/hint.ts';
import { formatZonedTime } from '../../../shared/time/time-zones.ts';
import { authorLine } from '../../../terminal/author-line.ts';
import { textOf } from '../../../terminal/styled-text.ts';
import type { PreparedRevert } from '../../../trees/revert/prepare-revert.ts';
import {
  type Destination,
  formatSkippedKey,
  isUntouched,
  type RevertTarget,
  type Scope,
  skippedKeyHint,
  type Warning,
} from '../../../trees/revert/reversal.ts';
import { type LocalRun, reportToHost } from '../../framework/command-context.ts';
import {
  commandAtRoot,
  type FolderContext,
  relativeKeyPath,
} from '../../framework/output/key-to-paste.ts';
import {
  formatStderrMessage,
  printNote,
  printWarning,
  write,
} from '../../framework/output/output.ts';
import type { SchemaParts } from '../../framework/output/schema-parts.ts';
import { outcomeSchema } from '../shared/trees/plan-output.ts';

/** Prints the target revision and any skipped keys to stderr, and explains an empty plan. */
export async function printExplanation(
  run: LocalRun<{ readonly to: RevisionOrTime | undefined }>,
  revert: PreparedRevert,
): Promise<void> {
  const { reversal, plan, skipped, scope } = revert;
  const [first, last] = [reversal.undone[0], reversal.undone.at(-1)];
  if (first && last) {
    const span =
      first === last
        ? `revision ${first.revision}`
        : `revisions ${first.revision} through ${last.revision}`;
    await printNote(run, `this undoes ${span} (${textOf(authorLine(first.author))})`);
  }
  await printNote(run, formatDestination(reversal.destination, run.options.to));
  await printOmissions(run, revert);
  if (plan.changes.length > 0) return;
  const hint =
    reversal.target &&
    (scope.key ?? scope.range.prefix) &&
    `to find another revision for --to: ${suggestCommand(run, 'history', scope)}`;
  const warning = `nothing to revert: ${explainEmptyPlan(revert)}`;
  await printWarning(
    run,
    warning,
    skipped.length + reversal.warnings.length > 0 ? undefined : hint,
  );
}

/** Prints warnings even with --quiet, so a partial revert is never mistaken for a complete one. */
async function printOmissions(
  run: LocalRun,
  { reversal, plan, skipped, expired, remainder }: PreparedRevert,
): Promise<void> {
  const { isBackup } = reversal.destination;
  const warnings: Warning[] = [
    ...reversal.warnings,
    ...skipped.map((one) => ({
      message: formatSkippedKey(one),
      hint: one === skipped.at(-1) ? skippedKeyHint(isBackup) : undefined,
    })),
  ];
  if (expired.length > 0)
    warnings.push({ message: `${formatKeyCount(expired)} would have expired by now` });
  // The refusal of half a rename names the remainder itself.
  if (remainder && !plan.risks?.some(({ check }) => check === 'partial-rename'))
    warnings.push(remainder);
  const prefix = remainder?.wholePrefix;
  for (const warning of warnings) {
    const { message, hint } = warning;
    await write(run.stderr, formatStderrMessage(message, hint, run.environment.program));
    if (warning !== remainder || prefix === undefined)
      reportToHost(run, { type: 'warning', message });
  }
  if (prefix !== undefined) reportToHost(run, { type: 'remainder', prefix });
}

/** Builds a suggested command line for a hint. */
export function suggestCommand(
  place: FolderContext,
  command: 'revert' | 'history',
  { key, range }: Scope,
  { to, undo, whole }: RevertTarget = {},
): string {
  const name = key || range.prefix;
  const path = name ? relativeKeyPath(place, name) : undefined;
  const [operand, prefix] = key ? [path] : [undefined, path];
  const match = !name && command === 'history' ? '*' : undefined;
  const [flag, revision] = to === undefined ? ['undo', undo] : ['to', to];
  const line = sh`mokv ${command} ${operand} --prefix=${prefix} --match=${match} --${flag}=${revision} --${whole ? 'whole' : undefined}`;
  return name ? `${line}` : commandAtRoot(place, `${line}`);
}

function formatDestination(
  { revision, timeMs, relation, isBackup }: Destination,
  to: RevisionOrTime | undefined,
): string {
  const start = `reverting to ${isBackup ? "the backup's " : ''}revision ${revision}`;
  // Echo the resolved time, since `14:30` can mean yesterday.
  if (typeof to === 'object' && 'timeMs' in to)
    return `${start}, the state at ${formatZonedTime(to.timeMs)}`;
  if (timeMs === undefined) return `${start} (no timestamp recorded)`;
  return `${start}, the state ${relation} ${formatZonedTime(timeMs)}`;
}

function explainEmptyPlan({
  reversal: { steps, undone, destination },
  skipped,
  expired,
}: PreparedRevert): string {
  if (skipped.length > 0) return 'all changed keys were skipped';
  if (expired.length > 0) return 'an expired key is not restored';
  if (destination.isBackup) return 'the values already match the backup';
  const since = `revision ${destination.revision}`;
  if (steps.every(isUntouched) && undone.length === 0) return `nothing has changed since ${since}`;
  if (undone.length > 0 && !steps.some(({ hasOtherChanges }) => hasOtherChanges))
    return 'the change did not modify any values';
  return `the values already match ${since}`;
}

/** Returns the revert-specific JSON fields described by `revertSchema`. */
export function toJsonDetails({ reversal: { destination }, skipped }: PreparedRevert): object {
  return { to_rev: destination.revision, to_time_ms: destination.timeMs, left_out: skipped };
}

export function revertSchema(parts: SchemaParts) {
  const { z, keySchema } = parts;
  return outcomeSchema(parts).extend({
    to_rev: z.number().describe('target revision, or the revision of the backup'),
    to_time_ms: z
      .number()
      .optional()
      .describe('time of the target revision, or of the nearest known change'),
    left_out: z.array(z.object({ key: keySchema, reason: z.string() })),
  });
}
