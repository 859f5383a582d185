import { describeRestriction } from '../../client/keys/key-range.ts';
import type { KeyRange, RestrictionListener } from '../../client/kv-api.ts';
import type { CommandContext } from '../framework/command-context.ts';
import { formatStderrMessage } from '../framework/output/output.ts';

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

/** Warns only on a terminal, since scripts routinely list just the keys they can read. */
export function noteIfRestricted(context: CommandContext, range: KeyRange): RestrictionListener {
  return context.stdout.isTTY ? warnIfRestricted(context, range, 'some may be missing') : {};
}
