import type { X509Certificate } from 'node:crypto';
import type { PeerCertificate } from 'node:tls';
import { quoted } from '../text/quoted.ts';

const limits = {
  warningMsMax: 14 * 86_400_000,
  /** cert-manager, step-ca and `mokv cert renew` renew when a third is left, so this is only reached if they fail. */
  warningShare: 1 / 5,
} as const;

/** In Unix milliseconds. A beginning of 0 is one that is not known. */
export interface Validity {
  readonly validFromMs: number;
  readonly expiryMs: number;
}

export function validityOf(certificate: X509Certificate): Validity {
  return {
    validFromMs: notBeforeOf(certificate).getTime(),
    expiryMs: notAfterOf(certificate).getTime(),
  };
}

/** Node 20 has no `validFromDate`. */
export function notBeforeOf({ validFrom }: X509Certificate): Date {
  return new Date(validFrom);
}

/** Node 20 has no `validToDate`. */
export function notAfterOf({ validTo }: X509Certificate): Date {
  return new Date(validTo);
}

/** Whether a certificate is worth a warning: in its last 14 days or, if that is shorter, the last fifth of its life. */
export function endsSoon({ validFromMs, expiryMs }: Validity, nowMs: number): boolean {
  const shareMs = (expiryMs - validFromMs) * limits.warningShare;
  return expiryMs - nowMs < Math.min(limits.warningMsMax, shareMs);
}

/** What TLS shows of the other side. It is empty if that has shown no certificate. */
type Shown = Partial<Pick<PeerCertificate, 'subject' | 'issuer' | 'valid_from' | 'valid_to'>>;

/** Says why a certificate is not valid at this time; undefined if it is. */
export function timeDefectOf(certificate: Shown, nowMs: number): string | undefined {
  const from = new Date(certificate.valid_from ?? Number.NaN);
  const to = new Date(certificate.valid_to ?? Number.NaN);
  if (nowMs > to.getTime()) return `${nameOf(certificate)} expired on ${to.toISOString()}`;
  if (!(nowMs < from.getTime())) return undefined;
  return `${nameOf(certificate)} is not valid before ${from.toISOString()}`;
}

/** Says in plain words why OpenSSL has refused a certificate with this code. */
export function defectOf(certificate: Shown, code: string, nowMs: number): string {
  const name = nameOf(certificate);
  if (isOfForeignAuthority(code)) {
    const issuer = certificate.issuer?.CN;
    const authority = issuer === undefined ? 'a CA' : `a CA named ${quoted(`${issuer}`)}`;
    return `${name} comes from ${authority} that is not trusted here`;
  }
  if (code === 'INVALID_PURPOSE') return `${name} is for another purpose`;
  if (!isOfWrongTime(code)) return `${name} is not accepted (${code})`;
  const state = code === 'CERT_HAS_EXPIRED' ? 'has expired' : 'is not valid yet';
  const subject = certificate.subject === undefined ? name : `a CA above ${name}`;
  return timeDefectOf(certificate, nowMs) ?? `${subject} ${state}`;
}

export function isOfWrongTime(code: string): boolean {
  return code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID';
}

function isOfForeignAuthority(code: string): boolean {
  return /^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED|^CERT_SIGNATURE_FAILURE/.test(code);
}

function nameOf({ subject }: Shown): string {
  const name = subject?.CN;
  return name === undefined ? 'the certificate' : `the certificate of ${quoted(`${name}`)}`;
}

/** Whether Node gives this code for a certificate that OpenSSL does not accept. */
export function isVerificationError(code: string): boolean {
  return /^(CERT_|CRL_|UNABLE_TO_|DEPTH_ZERO_|SELF_SIGNED_|INVALID_(CA|PURPOSE)|HOSTNAME_)/.test(
    code,
  );
}

export function commonNameOf({ subject }: X509Certificate): string | undefined {
  return /^CN=(.*)$/m.exec(subject)?.[1];
}
