import type { X509Certificate } from 'node:crypto';
import { formatPem, type PemCertificate } from '../formats/pem.ts';
import { describeValidityError } from './certificate-validity.ts';

/** OIDs and DER encodings of the serverAuth and clientAuth extended key usages (RFC 5280 §4.2.1.12). */
const purposes = [
  { id: '1.3.6.1.5.5.7.3.1', der: Buffer.from('06082b06010505070301', 'hex') },
  { id: '1.3.6.1.5.5.7.3.2', der: Buffer.from('06082b06010505070302', 'hex') },
] as const;

/**
 * Builds the TLS `ca` option. OpenSSL trusts only chains that end in a root CA or a TRUSTED CERTIFICATE block, so an
 * intermediate CA whose root is missing is converted to such a block. OpenSSL skips the date and key usage checks for
 * these blocks. To compensate, the CA is converted only if it is valid at `nowMs`, and is trusted only for the key
 * usages that it declares.
 */
export function buildCaBundle(authorities: readonly PemCertificate[], nowMs: number): Buffer {
  const all = authorities.map(({ certificate }) => certificate);
  const pems = authorities.map(({ certificate, pem }) => {
    if (!lacksRoot(certificate, all)) return pem;
    if (describeValidityError(certificate.toLegacyObject(), nowMs)) return certificate.toString();
    return pem.includes('TRUSTED CERTIFICATE') ? pem : toTrustedCertificate(certificate);
  });
  return Buffer.from(pems.join(''));
}

/** Whether the certificate is an intermediate CA whose issuer is not in `authorities`, making it a trust anchor. */
export function lacksRoot(one: X509Certificate, authorities: readonly X509Certificate[]): boolean {
  return one.ca && ![one, ...authorities].some((issuer) => one.checkIssued(issuer));
}

/** Equivalent to `openssl x509 -addtrust`: appends a SEQUENCE containing a SEQUENCE of the trusted usages. */
function toTrustedCertificate(certificate: X509Certificate): string {
  // `keyUsage` can be undefined, despite its declared type.
  const own = purposes.filter(({ id }) => certificate.keyUsage?.includes(id) ?? true);
  if (own.length === 0) return certificate.toString();
  const list = Buffer.concat(own.map(({ der }) => der));
  const heads = Buffer.from([0x30, list.length + 2, 0x30, list.length]);
  return formatPem('TRUSTED CERTIFICATE', Buffer.concat([certificate.raw, heads, list]));
}
