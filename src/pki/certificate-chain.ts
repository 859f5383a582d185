import type { X509Certificate } from 'node:crypto';
import { notAfterOf } from '../shared/net/certificate-validity.ts';

/** Of several CAs that have signed the certificate, which differ in their dates only, the one that lasts longest. */
export function issuerOf(
  certificate: X509Certificate,
  authorities: readonly X509Certificate[],
): X509Certificate | undefined {
  return lastToEnd(authorities.filter((one) => hasSigned(one, certificate)));
}

/** A signature takes a tenth of a handshake to verify, and all connections of a fleet have the same. */
const verdicts = new WeakMap<X509Certificate, WeakMap<X509Certificate, boolean>>();

function hasSigned(authority: X509Certificate, certificate: X509Certificate): boolean {
  const known = verdicts.get(authority) ?? new WeakMap<X509Certificate, boolean>();
  const verdict =
    known.get(certificate) ??
    (certificate.checkIssued(authority) && certificate.verify(authority.publicKey));
  verdicts.set(authority, known.set(certificate, verdict));
  return verdict;
}

/** The CAs above a certificate, from its issuer upwards, as far as they are among `authorities`. */
export function chainAbove(
  certificate: X509Certificate,
  authorities: readonly X509Certificate[],
): X509Certificate[] {
  const issuer = issuerOf(certificate, authorities);
  if (issuer === undefined) return [];
  const others = authorities.filter((other) => !isSameAuthority(other, issuer));
  return [issuer, ...chainAbove(issuer, others)];
}

/** A CA whose certificate was renewed with the same key is still the same. */
export function isSameAuthority(a: X509Certificate, b: X509Certificate): boolean {
  return a.subject === b.subject && a.publicKey.equals(b.publicKey);
}

export function firstToEnd(certificates: readonly X509Certificate[]): X509Certificate | undefined {
  return certificates.toSorted(byEnd)[0];
}

export function lastToEnd(certificates: readonly X509Certificate[]): X509Certificate | undefined {
  return certificates.toSorted(byEnd).at(-1);
}

function byEnd(a: X509Certificate, b: X509Certificate): number {
  return notAfterOf(a).getTime() - notAfterOf(b).getTime();
}
