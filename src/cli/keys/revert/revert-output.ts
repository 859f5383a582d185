import { quoted } from '../../../shared/text/quoted.ts';
import { formatZonedTime } from '../../../shared/time/time-zones.ts';
import { authorLine } from '../../../terminal/author-line.ts';
import { textOf } from '../../../terminal/styled-text.ts';
import type { Past } from '../../arguments/past-options.ts';
import type { LocalRun } from '../../command-context.ts';
import { messageLines, printNote, printWarning, write } from '../../output/output.ts';
import type { SchemaParts } from '../../output/schema-parts.ts';
import { outcomeSchema } from '../files/plan-output.ts';
import {
  commandFor,
  type Destination,
  type Reversal,
  type Scope,
  type Warning,
} from './reversal.ts';
import { isUntouched, type LeftOutKey, type RevertPlan } from './revert-plan.ts';

export interface PreparedRevert extends RevertPlan {
  readonly scope: Scope;
  readonly reversal: Reversal;
  /** What the revert leaves of the undone action. */
  readonly remainder: readonly Warning[];
}

/** Explains on stderr where the revert returns to, what it leaves out, and why it changes nothing. */
export async function printExplanation(
  run: LocalRun<{ readonly to: Past | undefined }>,
  revert: PreparedRevert,
): Promise<void> {
  const { reversal, plan, leftOut, remainder, scope } = revert;
  const [first, last] = [reversal.undone[0], reversal.undone.at(-1)];
  if (first && last) {
    const span = first === last ? '' : ` to ${last.revision}`;
    await printNote(
      run,
      `this undoes rev ${first.revision}${span}  ${textOf(authorLine(first.author))}`,
    );
  }
  await printNote(run, destinationText(reversal.destination, run.options.to));
  const omissions = leftOut.map((one) => ({
    message: leftOutText(one),
    hint: one === leftOut.at(-1) ? leftOutHint(leftOut) : undefined,
  }));
  // Also under --quiet, so that a partial revert is never mistaken for a complete one.
  for (const { message, hint } of [...reversal.warnings, ...omissions, ...remainder])
    await write(run.stderr, messageLines(message, hint));
  if (plan.changes.length > 0) return;
  const hint =
    (scope.key ?? scope.range.prefix) &&
    `to find another revision for --to: ${commandFor('history', scope)}`;
  await printWarning(
    run,
    `nothing to revert: ${whyNothing(revert)}`,
    leftOut.length > 0 ? undefined : hint,
  );
}

export function leftOutHint(keys: readonly LeftOutKey[]): string {
  const restore = "'mokv history KEY' shows the earlier values, and 'mokv set' restores one";
  const hasTtl = keys.some(({ reason }) => reason === 'has a TTL');
  return hasTtl ? `'mokv ttl KEY --clear' removes a TTL; ${restore}` : restore;
}

export function leftOutText({ key, reason }: LeftOutKey): string {
  return `the key ${quoted(key)} ${reason}, and is not reverted`;
}

function destinationText(
  { revision, timeMs, relation }: Destination,
  to: Past | undefined,
): string {
  const start = `returning to revision ${revision}`;
  // `14:30` can mean yesterday, so the user sees how it was understood.
  if (typeof to === 'object' && 'timeMs' in to)
    return `${start}, the state at ${formatZonedTime(to.timeMs)}`;
  if (timeMs === undefined) return `${start}, whose time was not recorded`;
  return `${start}, the state ${relation} ${formatZonedTime(timeMs)}`;
}

function whyNothing({ reversal: { steps, undone, destination }, leftOut }: PreparedRevert): string {
  if (leftOut.length > 0) return 'the only keys that differ are left out';
  const since = `revision ${destination.revision}`;
  if (steps.every(isUntouched) && undone.length === 0) return `nothing has changed since ${since}`;
  if (undone.length > 0 && !steps.some(({ hasOtherChanges }) => hasOtherChanges))
    return 'that change left every value as it was';
  return `the values are already those of ${since}`;
}

/** The fields that `revertSchema` adds to those of every plan. */
export function detailsOf({ reversal: { destination }, leftOut }: PreparedRevert): object {
  return { to_rev: destination.revision, to_time_ms: destination.timeMs, left_out: leftOut };
}

export function revertSchema(parts: SchemaParts) {
  const { z, keySchema } = parts;
  return outcomeSchema(parts).extend({
    to_rev: z.number().describe('the revision that the keys return to'),
    to_time_ms: z.number().optional().describe('its time, or that of the nearest known change'),
    left_out: z.array(z.object({ key: keySchema, reason: z.string() })),
  });
}
