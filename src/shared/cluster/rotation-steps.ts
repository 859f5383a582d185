import { MokvError } from '../errors.ts';

/** The steps of `mokv cert rotate-ca`, in order. */
export const rotationSteps = ['trust', 'issue', 'drop'] as const;

export type RotationStep = (typeof rotationSteps)[number];

/**
 * The state of a managed cluster while the `trust` step sends the new CA to the members. Nothing depends on that CA yet,
 * so another attempt may replace it.
 */
export const distributing = 'distribute';

/** Calls off a rotation before `issue`. It is also the state of a managed cluster until the next rotation. */
export const canceled = 'cancel';

export type RotationCommand = RotationStep | typeof canceled;

export function isRotating(last: string | undefined): boolean {
  return last === distributing || last === 'trust' || last === 'issue';
}

/** Identifies a CA in certificate records. Abbreviated, because the records count toward the size limit for users. */
export function authorityId(fingerprint: string): string {
  return fingerprint.replaceAll(':', '').slice(0, 16);
}

export function nextRotationStep(last: string | undefined): RotationStep {
  if (last === 'trust') return 'issue';
  return last === 'issue' ? 'drop' : 'trust';
}

/** Throws CONFIG unless `step` follows, repeats or cancels the last step. */
export function checkStepOrder(step: RotationCommand, last: string | undefined): void {
  const next = nextRotationStep(last);
  if (step === next || step === last) return;
  if (step === canceled && (last === distributing || last === 'trust')) return;
  const idle = last === distributing ? 'trust did not finish' : 'no CA rotation is in progress';
  const state = next === 'trust' ? idle : `the last step was ${last}`;
  const problem =
    step === canceled
      ? 'only a rotation before issue can be canceled'
      : `${step} is not the next step`;
  throw new MokvError('CONFIG', `${problem}: ${state}`, {
    hint: `mokv cert rotate-ca ${next}`,
  });
}
