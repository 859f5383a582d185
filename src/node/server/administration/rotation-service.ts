import { X509Certificate } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import { accessService } from '../../../api/services.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import { clusterVersionError } from '../../../shared/cluster/leader-errors.ts';
import { canceled, distributing, rotationSteps } from '../../../shared/cluster/rotation-steps.ts';
import { MokvError } from '../../../shared/errors.ts';
import { describeValidityError } from '../../../shared/net/certificate-validity.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { insecureModeError } from '../access/insecure-access.ts';
import type { Actor } from '../actor.ts';
import type { AuditObject } from '../audit.ts';
import { invalid } from '../errors.ts';
import { type Rpc, unary } from '../grpc/rpc.ts';
import type { AccessWriter } from './access-writer.ts';
import { decideRotationStep } from './rotation-decision.ts';

const limits = { pemCharsMax: 16 * 1024 } as const;

const steps: readonly string[] = [distributing, ...rotationSteps, canceled];

/** This node's part in a CA rotation. Every method rejects on a node that cannot take part. */
export interface RotatingMember {
  /** The CA that signs this node's certificates. */
  readSigner(): Promise<X509Certificate>;
  report(): Promise<mokv.v1.IRotationStatus>;
  /** Applies the cluster's current step. Rejects unless the cluster is rotating to the CA `next`. */
  install(actor: Actor, next: X509Certificate, keyPem: string): Promise<void>;
}

/**
 * The mokv.v1.Access methods that rotate a managed cluster's CA. The Raft log orders the steps and names the new CA, so
 * concurrent rotations cannot leave members with different CAs. The key bypasses the log.
 */
export function rotationRpcs(member: RotatingMember, writer: AccessWriter | undefined): Rpc[] {
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  const audit = { type: 'admin', objectOf: auditedStep } as const;
  return [
    unary({
      method: accessService.getRotation,
      requires,
      audit: { type: 'unaudited' },
      handle: () => member.report(),
    }),
    unary({
      method: accessService.advanceRotation,
      requires,
      audit,
      onLeader: true,
      isIdempotent: true,
      handle: async ({ step, certificate }, call) => {
        if (writer === undefined) throw insecureModeError();
        if (!steps.includes(step)) throw invalid(`the step must be one of ${steps.join(', ')}`);
        const next = parseAuthority(certificate);
        call.record.auditDetail = { ca: next.fingerprint256 };
        const signer = await member.readSigner();
        const { clusterVersion } = writer;
        if (step === canceled && clusterVersion < clusterVersions.sharedState)
          throw clusterVersionError('canceling a CA rotation', writer.versionHolders);
        const { canceledInvitations } = await writer.commit(call.caller, ({ subjects, timeMs }) =>
          decideRotationStep(subjects.trust, { step, next, signer, clusterVersion, timeMs }),
        );
        return { canceledInvitations };
      },
    }),
    unary({
      method: accessService.installAuthority,
      requires,
      audit,
      handle: async ({ certificate, key }, call) => {
        const next = parseAuthority(certificate);
        call.record.auditDetail = { ca: next.fingerprint256 };
        if (key.length > limits.pemCharsMax) throw invalid('the key is too long');
        await member.install(call.caller, next, key);
        return {};
      },
    }),
  ];
}

function parseAuthority(pem: string): X509Certificate {
  if (pem.length > limits.pemCharsMax) throw invalid('the certificate is too long');
  const certificate = parseCertificate(pem);
  if (!certificate?.ca || !certificate.verify(certificate.publicKey))
    throw invalid('the new CA must be a self-signed CA certificate in PEM');
  const problem = describeValidityError(certificate.toLegacyObject(), unixTimeMs());
  if (problem === undefined) return certificate;
  throw new MokvError('CONDITION_FAILED', `cannot use the new CA: ${problem}`, {
    hint: 'synchronize the clocks of the members, then run the command again',
  });
}

function parseCertificate(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}

/** Omits an unknown step, so that no part of a malformed request is recorded. */
function auditedStep({ step }: mokv.v1.RotationRequest): AuditObject {
  return steps.includes(step) ? { step } : {};
}
