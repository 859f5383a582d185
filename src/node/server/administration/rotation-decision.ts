import { X509Certificate } from 'node:crypto';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import {
  canceled,
  distributing,
  nextRotationStep,
  rotationSteps,
} from '../../../shared/cluster/rotation-steps.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { ClusterRotation, Trust, TrustChange } from '../../kv/trust.ts';
import { invalid } from '../errors.ts';

const limits = {
  /** A member that is down for more attempts than this keeps trusting the first one's CA until it gets a new key. */
  abandonedMax: 32,
} as const;

const stepOrder: readonly string[] = [distributing, ...rotationSteps];

export interface StepRequest {
  readonly step: string;
  readonly next: X509Certificate;
  /** The CA that signs the leader's certificates. */
  readonly signer: X509Certificate;
  readonly clusterVersion: number;
  readonly timeMs: number;
}

/** Returns the change that commits a rotation step, which is undefined if the step is a repetition. */
export function decideRotationStep(
  trust: Trust,
  request: StepRequest,
): { readonly trust?: TrustChange; readonly canceledInvitations: number } {
  const last = latestRotation(trust, request.signer);
  const rotation =
    last?.certificate === `${request.next}` ? advance(last, request) : begin(last, request);
  if (rotation === last) return { canceledInvitations: 0 };
  // An invitation pins one CA and hands out keys, so none outlives a step. A used one could be redeemed again.
  const open = [...trust.invitations.values()].filter(
    ({ usedBy, expiresMs }) => usedBy === '' && expiresMs > request.timeMs,
  );
  return {
    canceledInvitations: open.length,
    trust: { rotation, removeInvitations: [...trust.invitations.keys()] },
  };
}

function advance(last: ClusterRotation, request: StepRequest): ClusterRotation {
  const { step, next, signer, timeMs } = request;
  if (step === last.step) return last;
  if (last.step === canceled) throw concurrentRotationError();
  if (step === canceled) {
    if (last.step === 'issue' || last.step === 'drop' || signer.raw.equals(next.raw))
      throw invalid('a CA rotation cannot be canceled after the issue step');
    return { ...last, step, trustedMs: 0, abandoned: abandon(last) };
  }
  const distance = stepOrder.indexOf(step) - stepOrder.indexOf(last.step);
  if (distance > 1) throw invalid(`${step} is not the next step`);
  return distance < 0 ? last : { ...last, step, trustedMs: last.trustedMs || timeMs };
}

function begin(last: ClusterRotation | undefined, request: StepRequest): ClusterRotation {
  const { step, next, signer, clusterVersion } = request;
  if (step !== distributing || nextRotationStep(last?.step) !== 'trust')
    throw concurrentRotationError();
  const abandoned = last && last.step !== 'drop' ? abandon(last) : [];
  if (next.publicKey.equals(signer.publicKey)) throw invalid('the new CA must have a new key');
  if (last?.abandoned?.includes(next.fingerprint256)) throw concurrentRotationError();
  return {
    step,
    certificate: `${next}`,
    oldFingerprint: signer.fingerprint256,
    trustedMs: 0,
    ...(abandoned.length > 0 && clusterVersion >= clusterVersions.sharedState && { abandoned }),
  };
}

function abandon({ abandoned = [], certificate }: ClusterRotation): string[] {
  const { fingerprint256 } = new X509Certificate(certificate);
  return [...new Set([...abandoned, fingerprint256])].slice(-limits.abandonedMax);
}

/** Returns the cluster's latest rotation, unless the CA has since been replaced by other means. */
export function latestRotation(
  { rotation }: Trust,
  signer: X509Certificate,
): ClusterRotation | undefined {
  const isRelated =
    rotation?.oldFingerprint === signer.fingerprint256 || rotation?.certificate === `${signer}`;
  return isRelated ? rotation : undefined;
}

export function concurrentRotationError(): MokvError {
  return new MokvError('CONDITION_FAILED', 'another command changed the CA rotation concurrently', {
    hint: "run 'mokv cert rotate-ca' to see the next step",
  });
}
