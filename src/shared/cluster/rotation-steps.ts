import { MokvError } from '../errors.ts';

/** The steps of `mokv cert rotate-ca`, in order. */
export const rotationSteps = ['trust', 'issue', 'drop'] as const;

export type RotationStep = (typeof rotationSteps)[number];

/**
 * The state of a managed cluster while the `trust` step sends the new CA to the members. Nothing depends on that CA yet,
 * so another attempt may replace it.
 */
export const distributing = 'distribute';

export function nextRotationStep(last: string | undefined): RotationStep {
  if (last === 'trust') return 'issue';
  return last === 'issue' ? 'drop' : 'trust';
}

/** Throws CONFIG unless `step` follows or repeats the last step. */
export function checkStepOrder(step: RotationStep, last: string | undefined): void {
  const next = nextRotationStep(last);
  if (step === next || step === last) return;
  const idle = last === distributing ? 'trust did not finish' : 'no CA rotation is in progress';
  const state = next === 'trust' ? idle : `the last step was ${last}`;
  throw new MokvError('CONFIG', `${step} is not the next step: ${state}`, {
    hint: `mokv cert rotate-ca ${next}`,
  });
}
