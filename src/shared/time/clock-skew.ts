import { MokvError } from '../errors.ts';

/** A client's clock may differ this much from the leader's. It includes the time that a request takes to arrive. */
export const clientSkewMsMax = 5000;

export function ambiguousTime(cause: string, revisions: readonly number[]): MokvError {
  const candidates = revisions.length > 1 ? revisions : [...revisions, 'one that is not known'];
  const last = revisions.at(-1);
  return new MokvError(
    'INVALID_ARGUMENT',
    `the time is ambiguous because ${cause}: it could mean revision ${candidates.join(' or ')}`,
    {
      hint: `choose a revision from 'mokv history', as in --to ${last} for revert or --rev ${last} for get; 'mokv doctor' checks the clocks`,
      metadata: { reason: 'ambiguous-time', revisions: revisions.join(',') },
    },
  );
}
