import { createPublicKey, type KeyObject } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import { authorityId } from '../../../shared/cluster/rotation-steps.ts';
import type { CertificateRecord } from '../../kv/subjects.ts';
import { invalid } from '../errors.ts';
import type { LocalNode } from '../local-node.ts';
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

/** A leader that missed the `trust` step has only the old CA's key. */
export function describeOldIssuer(
  { id, subjects }: Pick<LocalNode, 'id' | 'subjects'>,
  { issuer }: CertificateRecord,
): string | undefined {
  const { step, oldFingerprint = '' } = subjects.trust.rotation ?? {};
  if ((step !== 'trust' && step !== 'issue') || issuer !== authorityId(oldFingerprint))
    return undefined;
  return `the leader ${id} lacks the new CA's key, so this certificate works only until 'mokv cert rotate-ca drop'; run 'mokv cert rotate-ca ${step}' on another member, then issue a new one`;
}

function parsePublicKey(der: Uint8Array): KeyObject | undefined {
  try {
    return createPublicKey({ key: Buffer.from(der), format: 'der', type: 'spki' });
  } catch {
    return undefined;
  }
}
