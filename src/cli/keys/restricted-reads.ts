import type { KeyRange, RestrictionListener } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { describeKeyRange } from '../arguments/key-argument.ts';
import type { CommandContext } from '../command-context.ts';
import { formatStderrMessage } from '../output/output.ts';

// Range reads omit keys that the user has no permission to read. Commands that need a complete result use these
// listeners to warn or fail when keys may have been omitted.

/** Warns once, even with --quiet, so a partial result is never mistaken for a complete one. */
export function warnIfRestricted(
  { stderr }: CommandContext,
  range: KeyRange,
  consequence: string,
): RestrictionListener {
  let hasWarned = false;
  return {
    onRestricted: () => {
      if (!hasWarned) stderr.write(formatStderrMessage(describeRestriction(range, consequence)));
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
      throw new MokvError('PERMISSION_DENIED', describeRestriction(range, consequence), { hint });
    },
  };
}

/** Warns only on a terminal, since scripts routinely list just the keys they can read. */
export function noteIfRestricted(context: CommandContext, range: KeyRange): RestrictionListener {
  return context.stdout.isTTY ? warnIfRestricted(context, range, 'some may be missing') : {};
}

function describeRestriction(range: KeyRange, consequence: string): string {
  return `you have permission to read only some of the keys ${describeKeyRange(range)}, so ${consequence}`;
}
