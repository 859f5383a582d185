import type { mokv } from '../../api/gen/messages.js';
import type { Validity } from '../../shared/net/certificate-validity.ts';
import { formatAge, formatDays } from '../../shared/text/quantity.ts';

export interface CertificateInForce extends Validity {
  /** "server", "peer", "ca" or "peer-ca". */
  readonly use: string;
  readonly subject: string;
}

type Reported = Pick<mokv.v1.IStatusResponse, 'certificates' | 'certificateExpiryMs'>;

/**
 * The certificates that a node reports, in the order of their expiry. An older node reports only its server
 * certificate.
 */
export function certificatesInForce({
  certificates,
  certificateExpiryMs,
}: Reported): CertificateInForce[] {
  const older = certificateExpiryMs ? [{ use: 'server', expiryMs: certificateExpiryMs }] : [];
  const reported: readonly mokv.v1.ICertificateInfo[] = certificates?.length ? certificates : older;
  return reported
    .map(({ use, subject, validFromMs, expiryMs }) => ({
      use: use ?? '',
      subject: subject ?? '',
      validFromMs: validFromMs ?? 0,
      expiryMs: expiryMs ?? 0,
    }))
    .toSorted((a, b) => a.expiryMs - b.expiryMs);
}

/** Files that have changed on a node's disk and are not in force. */
export function refusedFiles({
  tlsFiles,
}: Pick<mokv.v1.IStatusResponse, 'tlsFiles'>): { readonly use: string; readonly reason: string }[] {
  return (tlsFiles ?? []).flatMap(({ use, refusal }) =>
    refusal ? [{ use: use ?? '', reason: refusal }] : [],
  );
}

export function isAuthority({ use }: Pick<CertificateInForce, 'use'>): boolean {
  return use.endsWith('ca');
}

export function nameOfUse(use: string): string {
  if (use === 'ca') return 'CA';
  return use === 'peer-ca' ? 'peer CA' : `${use} certificate`;
}

/** Whole days, as in "21d", and on the last day hours and minutes. */
export function formatLeft(ms: number): string {
  return ms > 0 && ms < 86_400_000 ? formatAge(ms) : formatDays(ms);
}

/** The remedy for a certificate that expires. */
export function renewalOf(certificate: Pick<CertificateInForce, 'use'>, node: string): string {
  return isAuthority(certificate)
    ? 'change to a new CA: mokv cert rotate-ca'
    : `where the key of the CA is: mokv cert renew; then copy the new files to ${node}, which takes them by itself`;
}
