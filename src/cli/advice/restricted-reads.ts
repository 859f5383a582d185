import { describeRestriction } from '../../client/keys/key-range.ts';
import type { KeyRange, RestrictionListener } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { flag, type OptionsOf } from '../framework/arguments/flags.ts';
import type { CommandContext, LocalRun } from '../framework/command-context.ts';
import { formatStderrMessage } from '../framework/output/output.ts';

export const allowPartialFlag = flag(
  '--allow-partial',
  'continue with only the keys that you have permission to read',
);

export type PartialOptions = Partial<OptionsOf<typeof allowPartialFlag>>;

/** For a result that stands for the whole range: fails with PERMISSION_DENIED, or warns with --allow-partial. */
export function reportPartialRead(
  run: LocalRun<PartialOptions>,
  range: KeyRange,
  consequence: string,
): void {
  const message = describeRestriction(range, consequence);
  const hint = 'select only keys that you can read, or add --allow-partial to accept that';
  if (!run.options.allowPartial) throw new MokvError('PERMISSION_DENIED', message, { hint });
  run.stderr.write(formatStderrMessage(message));
}

/** Warns once, even with --quiet, so a partial result is never mistaken for a complete one. */
export function warnIfRestricted(
  { stderr }: CommandContext,
  range: KeyRange,
  consequence = 'some may be missing',
): RestrictionListener {
  let hasWarned = false;
  return {
    onRestricted: () => {
      if (!hasWarned) stderr.write(formatStderrMessage(describeRestriction(range, consequence)));
      hasWarned = true;
    },
  };
}
