import type { X509Certificate } from 'node:crypto';
import { formatPem, type PemCertificate } from '../formats/pem.ts';
import { timeDefectOf } from './certificate-validity.ts';

/** The extended key usages serverAuth and clientAuth (RFC 5280 §4.2.1.12), each with its DER. */
const purposes = [
  { id: '1.3.6.1.5.5.7.3.1', der: Buffer.from('06082b06010505070301', 'hex') },
  { id: '1.3.6.1.5.5.7.3.2', der: Buffer.from('06082b06010505070302', 'hex') },
] as const;

/**
 * The option `ca` of TLS for the certificates of a CA file. OpenSSL trusts only chains that end in a root, or in a
 * TRUSTED CERTIFICATE, so an issuing CA without its root becomes one. OpenSSL then checks neither the dates nor the
 * purposes of that CA. So it is one only for its own purposes and while it is valid: the result changes with time.
 */
export function trustedPemOf(authorities: readonly PemCertificate[], nowMs: number): Buffer {
  const all = authorities.map(({ certificate }) => certificate);
  const pems = authorities.map(({ certificate, pem }) => {
    if (!lacksRoot(certificate, all)) return pem;
    if (timeDefectOf(certificate.toLegacyObject(), nowMs)) return certificate.toString();
    return pem.includes('TRUSTED CERTIFICATE') ? pem : trustedCertificateOf(certificate);
  });
  return Buffer.from(pems.join(''));
}

/** Whether this is a CA whose issuer is not among these, and that is no root: trust begins with it. */
export function lacksRoot(one: X509Certificate, authorities: readonly X509Certificate[]): boolean {
  return one.ca && ![one, ...authorities].some((issuer) => one.checkIssued(issuer));
}

/** What `openssl x509 -addtrust` writes: the certificate, and after it a SEQUENCE with a SEQUENCE of its purposes. */
function trustedCertificateOf(certificate: X509Certificate): string {
  // Node's types do not say that a certificate may name no usage.
  const own = purposes.filter(({ id }) => certificate.keyUsage?.includes(id) ?? true);
  if (own.length === 0) return certificate.toString();
  const list = Buffer.concat(own.map(({ der }) => der));
  const heads = Buffer.from([0x30, list.length + 2, 0x30, list.length]);
  return formatPem('TRUSTED CERTIFICATE', Buffer.concat([certificate.raw, heads, list]));
}
