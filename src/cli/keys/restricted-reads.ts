import type { KeyRange, RestrictionListener } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { rangeText } from '../arguments/key-argument.ts';
import type { CommandContext } from '../command-context.ts';
import { messageLines } from '../output/output.ts';

// A range read omits the keys that its user may not read. These options are for commands that treat it as complete.

/** Warns once, even under --quiet, so that a partial result is never mistaken for the whole. */
export function warnIfRestricted(
  { stderr }: CommandContext,
  range: KeyRange,
  consequence: string,
): RestrictionListener {
  let hasWarned = false;
  return {
    onRestricted: () => {
      if (!hasWarned) stderr.write(messageLines(restrictionText(range, consequence)));
      hasWarned = true;
    },
  };
}

/** Fails the read with PERMISSION_DENIED. */
export function rejectIfRestricted(
  range: KeyRange,
  consequence: string,
  hint: string,
): RestrictionListener {
  return {
    onRestricted: () => {
      throw new MokvError('PERMISSION_DENIED', restrictionText(range, consequence), { hint });
    },
  };
}

/** Scripts routinely list what their user may read, so only a terminal gets this warning. */
export function noteIfRestricted(context: CommandContext, range: KeyRange): RestrictionListener {
  return context.stdout.isTTY ? warnIfRestricted(context, range, 'some may be missing') : {};
}

function restrictionText(range: KeyRange, consequence: string): string {
  return `you have permission to read only part of the keys ${rangeText(range)}, so ${consequence}`;
}
