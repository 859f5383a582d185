import 'reflect-metadata';
import { KeyObject, type webcrypto } from 'node:crypto';
import * as x509 from '@peculiar/x509';

export interface Issued {
  readonly name: string;
  readonly pem: string;
  readonly keyPem: string;
  readonly keys: webcrypto.CryptoKeyPair;
}

interface Profile {
  readonly isCa?: boolean;
  /** Days until expiry. The validity period starts ten days in the past. */
  readonly days?: number;
  readonly purpose?: 'serverAuth' | 'clientAuth';
  /** Use an RSA key. Supported only for leaf certificates. */
  readonly isRsa?: boolean;
  /** An existing key pair to reuse when renewing a certificate. */
  readonly keys?: webcrypto.CryptoKeyPair;
}

const dayMs = 86_400_000;
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const rsa = {
  name: 'RSASSA-PKCS1-v1_5',
  hash: 'SHA-256',
  modulusLength: 2048,
  publicExponent: Uint8Array.of(1, 0, 1),
};

/** Issues a certificate at any depth of a corporate-style CA chain. Without an issuer, creates a root CA. */
export async function issued(
  name: string,
  issuer?: Issued,
  { isCa = issuer === undefined, days = 30, purpose, isRsa, keys: kept }: Profile = {},
): Promise<Issued> {
  const keys =
    kept ?? (await crypto.subtle.generateKey(isRsa ? rsa : algorithm, true, ['sign', 'verify']));
  const certificate = await x509.X509CertificateGenerator.create({
    subject: `CN=${name}`,
    issuer: `CN=${issuer?.name ?? name}`,
    notBefore: new Date(Date.now() - 10 * dayMs),
    notAfter: new Date(Date.now() + days * dayMs),
    publicKey: keys.publicKey,
    signingKey: (issuer?.keys ?? keys).privateKey,
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(isCa, undefined, true),
      new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: 'server.mokv.internal' }]),
      ...(purpose ? [new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage[purpose]])] : []),
    ],
  });
  const keyPem = `${KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' })}`;
  return { name, pem: `${certificate.toString('pem')}\n`, keyPem, keys };
}
