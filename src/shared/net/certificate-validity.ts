import type { X509Certificate } from 'node:crypto';
import type { PeerCertificate } from 'node:tls';
import { quoted } from '../text/quoted.ts';

const limits = {
  warningMsMax: 14 * 86_400_000,
  /**
   * Warn when this fraction of a certificate's lifetime remains. cert-manager, step-ca and `mokv cert renew` renew
   * earlier, when one third remains, so the warning appears only if renewal has failed.
   */
  warningShare: 1 / 5,
} as const;

/** A validity period in Unix milliseconds. `validFromMs` is 0 if unknown. */
export interface Validity {
  readonly validFromMs: number;
  readonly expiryMs: number;
}

export function validityOf(certificate: X509Certificate): Validity {
  return {
    validFromMs: certificate.validFromDate.getTime(),
    expiryMs: certificate.validToDate.getTime(),
  };
}

/** Whether a certificate or token is in its last 14 days or the last fifth of its lifetime, whichever is shorter. */
export function expiresSoon({ validFromMs, expiryMs }: Validity, nowMs: number): boolean {
  const shareMs = (expiryMs - validFromMs) * limits.warningShare;
  return expiryMs - nowMs < Math.min(limits.warningMsMax, shareMs);
}

/** A certificate is due for renewal when this fraction of its lifetime remains, as in cert-manager and step-ca. */
const dueShare = 1 / 3;

export function isDue(certificate: X509Certificate, now: Date): boolean {
  const { validFromMs, expiryMs } = validityOf(certificate);
  return expiryMs - now.getTime() <= (expiryMs - validFromMs) * dueShare;
}

/** The remote certificate as reported by TLS. Empty if none was presented. */
type PresentedCertificate = Partial<
  Pick<PeerCertificate, 'subject' | 'issuer' | 'valid_from' | 'valid_to'>
>;

/** Returns an error message if the certificate is expired or not yet valid at `nowMs`. */
export function describeValidityError(
  certificate: PresentedCertificate,
  nowMs: number,
): string | undefined {
  const from = new Date(certificate.valid_from ?? Number.NaN);
  const to = new Date(certificate.valid_to ?? Number.NaN);
  if (nowMs > to.getTime()) return `${nameOf(certificate)} expired on ${to.toISOString()}`;
  if (!(nowMs < from.getTime())) return undefined;
  return `${nameOf(certificate)} is not valid before ${from.toISOString()}`;
}

/** Translates an OpenSSL verification error code to a readable message. */
export function describeVerifyError(
  certificate: PresentedCertificate,
  code: string,
  nowMs: number,
): string {
  const name = nameOf(certificate);
  if (isUntrustedIssuer(code)) {
    const issuer = certificate.issuer?.CN;
    const authority = issuer === undefined ? 'a CA' : `a CA named ${quoted(`${issuer}`)}`;
    return `${name} was issued by ${authority} that is not trusted`;
  }
  if (code === 'INVALID_PURPOSE') return `${name} is not valid for this key usage`;
  if (!isValidityError(code)) return `${name} failed verification (${code})`;
  const state = code === 'CERT_HAS_EXPIRED' ? 'has expired' : 'is not valid yet';
  const subject = certificate.subject === undefined ? name : `a CA in the chain of ${name}`;
  return describeValidityError(certificate, nowMs) ?? `${subject} ${state}`;
}

export function isValidityError(code: string): boolean {
  return code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID';
}

function isUntrustedIssuer(code: string): boolean {
  return /^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED|^CERT_SIGNATURE_FAILURE/.test(code);
}

function nameOf({ subject }: PresentedCertificate): string {
  const name = subject?.CN;
  return name === undefined ? 'the certificate' : `the certificate for ${quoted(`${name}`)}`;
}

/** Whether a Node.js error code is an OpenSSL certificate verification failure. */
export function isVerificationError(code: string): boolean {
  return /^(CERT_|CRL_|UNABLE_TO_|DEPTH_ZERO_|SELF_SIGNED_|INVALID_(CA|PURPOSE)|HOSTNAME_)/.test(
    code,
  );
}

export function commonNameOf({ subject }: X509Certificate): string | undefined {
  return /^CN=(.*)$/m.exec(subject)?.[1];
}

/** A quoted name for messages, even for a certificate without a common name or a subject. */
export function displayNameOf(certificate: X509Certificate): string {
  return quoted(commonNameOf(certificate) ?? (certificate.subject || certificate.serialNumber));
}
