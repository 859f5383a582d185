import type { mokv } from '../../api/gen/messages.js';
import type { Validity } from '../../shared/net/certificate-validity.ts';
import { formatAge, formatDays } from '../../shared/text/quantity.ts';

export interface ActiveCertificate extends Validity {
  /** "server", "peer", "ca" or "peer-ca". */
  readonly use: string;
  readonly subject: string;
  /** Whether the node renews the certificate itself or, for a CA, holds its key. */
  readonly isManaged: boolean;
}

/** Returns a node's active certificates, sorted by expiry. */
export function activeCertificates({
  certificates,
}: Pick<mokv.v1.IStatusResponse, 'certificates'>): ActiveCertificate[] {
  return (certificates ?? [])
    .map(({ use, subject, validFromMs, expiryMs, managed }) => ({
      use: use ?? '',
      subject: subject ?? '',
      validFromMs: validFromMs ?? 0,
      expiryMs: expiryMs ?? 0,
      isManaged: managed === true,
    }))
    .toSorted((a, b) => a.expiryMs - b.expiryMs);
}

/** Returns the TLS files that changed on a node's disk but were rejected on reload. */
export function rejectedTlsFiles({
  tlsFiles,
}: Pick<mokv.v1.IStatusResponse, 'tlsFiles'>): { readonly use: string; readonly reason: string }[] {
  return (tlsFiles ?? []).flatMap(({ use, refusal }) =>
    refusal ? [{ use: use ?? '', reason: refusal }] : [],
  );
}

export function isCaCertificate({ use }: Pick<ActiveCertificate, 'use'>): boolean {
  return use.endsWith('ca');
}

export function describeCertificateUse(use: string): string {
  if (use === 'ca') return 'CA';
  return use === 'peer-ca' ? 'peer CA' : `${use} certificate`;
}

/** Formats remaining time as whole days ("21d"), or as hours and minutes on the last day. */
export function formatTimeLeft(ms: number): string {
  return ms > 0 && ms < 86_400_000 ? formatAge(ms) : formatDays(ms);
}

/** Returns the suggested fix for an expiring certificate. */
export function renewalFix(
  certificate: Pick<ActiveCertificate, 'use' | 'isManaged'>,
  node: string,
): string {
  if (isCaCertificate(certificate)) return 'rotate the CA: mokv cert rotate-ca';
  return certificate.isManaged
    ? `${node} renews it automatically, up to the CA's expiry: check the clock on ${node}, and its log for a renewal-failed alarm`
    : `on the host with the CA key: mokv cert renew; then copy the new files to ${node} (no restart needed)`;
}
