import {
  distributing,
  isRotating,
  nextRotationStep,
} from '../../../shared/cluster/rotation-steps.ts';
import { memberStatuses } from '../cluster-view.ts';
import type { Findings, HealthContext } from '../finding.ts';

/** Reports a managed cluster's CA rotation, and the members that have not applied its last step. */
export function* rotationFindings(facts: HealthContext): Findings {
  const { step, newFingerprint } = facts.status.rotation ?? {};
  if (!step) return;
  const statuses = memberStatuses(facts);
  const mustTrust = step === 'trust' || step === 'issue';
  const reasons = new Map(
    statuses.flatMap(([id, { rotation, tlsFiles }]) => {
      const isTrusted = tlsFiles.some(({ authorities }) =>
        authorities?.includes(newFingerprint ?? ''),
      );
      const reason =
        rotation?.failure || (mustTrust && !isTrusted && 'it does not trust the new CA');
      return reason && step !== distributing ? [[id, reason] as const] : [];
    }),
  );
  // Only a member that has applied the step is sure to have the key that the others may lack.
  const [source] = statuses.find(([id]) => !reasons.has(id)) ?? [];
  const orCancel = step === 'trust' ? '; if there is none: mokv cert rotate-ca cancel' : '';
  const fix = source
    ? `on ${source}: mokv cert rotate-ca ${step}`
    : `start a member that has applied it, and run 'mokv cert rotate-ca ${step}' there${orCancel}`;
  for (const [id, evidence] of reasons) {
    yield {
      code: 'ca-rotation-lagging',
      severity: 'warning',
      subjects: [id],
      what: `${id} has not applied the ${step} step of the CA rotation`,
      evidence,
      fix,
      check: 'certificate',
    };
  }
  if (!isRotating(step)) return;
  const next = nextRotationStep(step);
  yield {
    code: 'ca-rotation',
    severity: 'notice',
    what: 'a CA rotation is in progress',
    evidence: step === distributing ? 'trust has not finished' : `the last step was ${step}`,
    fix: `see what is left with 'mokv cert rotate-ca', then run: mokv cert rotate-ca ${next}`,
  };
}
