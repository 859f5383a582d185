import type { X509Certificate } from 'node:crypto';

/** Finds the certificate's issuer. If several renewals of the CA match, returns the one that expires last. */
export function issuerOf(
  certificate: X509Certificate,
  authorities: readonly X509Certificate[],
): X509Certificate | undefined {
  return lastToExpire(
    authorities.filter((one) => certificate.checkIssued(one) && hasSigned(one, certificate)),
  );
}

/**
 * Caches signature verification results. Each verification takes a tenth as long as a TLS handshake, and many clients
 * often share one certificate.
 */
const signatureCache = new WeakMap<X509Certificate, WeakMap<X509Certificate, boolean>>();

/** Checks only the signature, not the issuer name or key usage. */
export function hasSigned(authority: X509Certificate, certificate: X509Certificate): boolean {
  const known = signatureCache.get(authority) ?? new WeakMap<X509Certificate, boolean>();
  const verdict = known.get(certificate) ?? certificate.verify(authority.publicKey);
  signatureCache.set(authority, known.set(certificate, verdict));
  return verdict;
}

/** Returns the certificate's issuer chain, nearest first, as far as it can be built from `authorities`. */
export function issuerChain(
  certificate: X509Certificate,
  authorities: readonly X509Certificate[],
): X509Certificate[] {
  const issuer = issuerOf(certificate, authorities);
  if (issuer === undefined) return [];
  const others = authorities.filter((other) => !isSameAuthority(other, issuer));
  return [issuer, ...issuerChain(issuer, others)];
}

/** Compares subject and key, so a renewed CA certificate counts as the same CA. */
export function isSameAuthority(a: X509Certificate, b: X509Certificate): boolean {
  return a.subject === b.subject && a.publicKey.equals(b.publicKey);
}

export function firstToExpire(
  certificates: readonly X509Certificate[],
): X509Certificate | undefined {
  return certificates.toSorted(byExpiry)[0];
}

export function lastToExpire(
  certificates: readonly X509Certificate[],
): X509Certificate | undefined {
  return certificates.toSorted(byExpiry).at(-1);
}

function byExpiry(a: X509Certificate, b: X509Certificate): number {
  return a.validToDate.getTime() - b.validToDate.getTime();
}
