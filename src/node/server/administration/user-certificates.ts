import { createPublicKey, type KeyObject } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import { authorityId } from '../../../shared/cluster/rotation-steps.ts';
import type { CertificateRecord } from '../../kv/subjects.ts';
import type { Trust } from '../../kv/trust.ts';
import { invalid } from '../errors.ts';
import { checkName } from './subject-changes.ts';

/** The node's access to the CA. */
export interface UserSigner {
  /** Rejects if the node is unmanaged. */
  sign(request: {
    readonly user: string;
    readonly publicKey: KeyObject;
    readonly ttlMs: number;
  }): Promise<{ readonly pem: string; readonly record: CertificateRecord }>;
  /** The CAs that the node trusts, in PEM. There are two during a rotation. */
  caBundle(): string;
}

/** Signs the requested certificate. It must not leave the node until it is recorded, so that it can be revoked. */
export function signForUser(
  signer: UserSigner,
  { change, publicKey, ttlMs }: mokv.v1.IssueCertificateRequest,
): ReturnType<UserSigner['sign']> {
  const user = change?.name ?? '';
  checkName({ name: user, isRole: false });
  if (change?.certificate) throw invalid('the change must not contain another certificate');
  const key = parsePublicKey(publicKey);
  if (key?.asymmetricKeyDetails?.namedCurve !== 'prime256v1')
    throw invalid('the public key must be an ECDSA P-256 key in DER (SubjectPublicKeyInfo)');
  return signer.sign({ user, publicKey: key, ttlMs });
}

/** A member that missed the `trust` step has only the old CA's key to sign with. */
export function oldIssuerWarnings(
  { rotation }: Trust,
  issuer: string | null | undefined,
): string[] {
  const { step, oldFingerprint = '' } = rotation ?? {};
  if ((step !== 'trust' && step !== 'issue') || issuer !== authorityId(oldFingerprint)) return [];
  return [
    "this certificate is from the old CA, so it works only until 'mokv cert rotate-ca drop'; " +
      "'mokv doctor' shows which member lacks the new CA's key",
  ];
}

function parsePublicKey(der: Uint8Array): KeyObject | undefined {
  try {
    return createPublicKey({ key: Buffer.from(der), format: 'der', type: 'spki' });
  } catch {
    return undefined;
  }
}
