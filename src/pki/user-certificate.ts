import { type KeyObject, X509Certificate } from 'node:crypto';
import { authorityId } from '../shared/cluster/rotation-steps.ts';
import { type LoadedAuthority, signIdentity } from './authority.ts';
import { builtInProfiles } from './profiles.ts';

/** The `reason` in the error metadata when the leader cannot sign certificates. */
export const noAuthorityReason = 'no-authority';

interface UserCertificate {
  readonly pem: string;
  /** What the cluster stores about the certificate. */
  readonly record: {
    readonly serial: string;
    readonly issuer: string;
    readonly issuedMs: number;
    readonly expiresMs: number;
  };
}

/** Signs the certificate for an access file. A `ttlMs` of 0 selects the default lifetime. */
export async function signUserCertificate(
  authority: LoadedAuthority,
  {
    user,
    publicKey,
    ttlMs,
  }: { readonly user: string; readonly publicKey: KeyObject; readonly ttlMs: number },
): Promise<UserCertificate> {
  const profile = { ...builtInProfiles.client, ...(ttlMs > 0 && { validityMs: ttlMs }) };
  const now = new Date();
  const pem = await signIdentity(authority, { type: 'client', user }, { profile, now, publicKey });
  const certificate = new X509Certificate(pem);
  const record = {
    serial: certificate.serialNumber,
    issuer: authorityId(authority.certificate.fingerprint256),
    issuedMs: now.getTime(),
    expiresMs: certificate.validToDate.getTime(),
  };
  return { pem, record };
}
