import { MokvError } from '../errors.ts';
import { refusal } from '../safety-checks.ts';

/** Maximum tolerated clock skew between a client and the leader, including request latency. */
export const clientSkewMsMax = 5000;

export function ambiguousTimeError(cause: string, revisions: readonly number[]): MokvError {
  const candidates = revisions.length > 1 ? revisions : [...revisions, 'an unknown revision'];
  const last = revisions.at(-1);
  const { message, hint, metadata } = refusal({
    check: 'clock-skew',
    message: `the time is ambiguous because ${cause}: it could mean revision ${candidates.join(' or ')}`,
    hint: `specify a revision from 'mokv history' instead, e.g. --to ${last} for revert or --rev ${last} for get; run 'mokv doctor' to check for clock skew`,
  });
  return new MokvError('INVALID_ARGUMENT', message, {
    hint,
    metadata: { ...metadata, reason: 'ambiguous-time', revisions: revisions.join(',') },
  });
}
