import { unixTimeMs } from '../shared/time/unix-time.ts';
import 'reflect-metadata';
import { randomBytes, type webcrypto } from 'node:crypto';
import * as x509 from '@peculiar/x509';
import { newSerial } from '../shared/formats/serial-number.ts';
import type { SubjectAltName } from './certificate-names.ts';
import type { NamePart } from './profiles.ts';

/** Determines a certificate's key usages and names. */
export type CertificateRole =
  | { readonly type: 'ca' }
  | {
      readonly type: 'leaf';
      readonly purposes: readonly KeyPurpose[];
      readonly names: readonly SubjectAltName[];
    }
  /** A leaf that copies its key usages and names from an existing certificate. */
  | { readonly type: 'like'; readonly der: Uint8Array };

export type KeyPurpose = 'serverAuth' | 'clientAuth';

/**
 * The signing CA. `name` is an exact copy of the CA certificate's subject, because Go's X.509 verifier compares issuer
 * and subject names byte for byte.
 */
export interface Signer {
  readonly name: x509.Name;
  /** Subject key identifier in hex. */
  readonly keyId: string;
  readonly key: CryptoKey;
}

export interface CertificateContent {
  readonly subject: x509.Name;
  readonly publicKey: CryptoKey;
  readonly role: CertificateRole;
  readonly notBefore: Date;
  readonly notAfter: Date;
}

type CryptoKey = webcrypto.CryptoKey;

/** Returns the certificate in DER, signed with SHA-256. */
export async function signCertificate(
  signer: Signer,
  content: CertificateContent,
): Promise<Uint8Array> {
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: newSerial(randomBytes, unixTimeMs()),
    subject: content.subject,
    issuer: signer.name,
    notBefore: content.notBefore,
    notAfter: content.notAfter,
    publicKey: content.publicKey,
    signingKey: signer.key,
    extensions: [
      ...roleExtensions(content.role),
      await x509.SubjectKeyIdentifierExtension.create(content.publicKey),
      new x509.AuthorityKeyIdentifierExtension(signer.keyId),
    ],
  });
  return new Uint8Array(certificate.rawData);
}

export async function keyIdOf(publicKey: CryptoKey): Promise<string> {
  return (await x509.SubjectKeyIdentifierExtension.create(publicKey)).keyId;
}

/** Extracts the subject and key identifier from a DER certificate. */
export function signerNameOf(certificate: Uint8Array): {
  readonly name: x509.Name;
  readonly keyId: string | undefined;
} {
  const parsed = new x509.X509Certificate(Uint8Array.from(certificate));
  const keyId = parsed.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
  return { name: parsed.subjectName, keyId };
}

export function certificateName(parts: readonly NamePart[]): x509.Name {
  // Specify the ASN.1 string type explicitly, because the X.509 library treats quotes in plain strings as syntax.
  const text = ({ field, value }: NamePart): x509.JsonAttributeObject =>
    field === 'C' ? { printableString: value } : { utf8String: value };
  return new x509.Name(parts.map((part) => ({ [part.field]: [text(part)] })));
}

function roleExtensions(role: CertificateRole): x509.Extension[] {
  const critical = true;
  if (role.type === 'ca') {
    const pathLength = 0;
    const usages = x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign;
    return [
      new x509.BasicConstraintsExtension(true, pathLength, critical),
      new x509.KeyUsagesExtension(usages, critical),
    ];
  }
  return [
    new x509.BasicConstraintsExtension(false, undefined, critical),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, critical),
    ...identityExtensions(role),
  ];
}

function identityExtensions(role: Exclude<CertificateRole, { type: 'ca' }>): x509.Extension[] {
  if (role.type === 'like') {
    return new x509.X509Certificate(Uint8Array.from(role.der)).extensions.filter(
      (one) =>
        one instanceof x509.ExtendedKeyUsageExtension ||
        one instanceof x509.SubjectAlternativeNameExtension,
    );
  }
  const names = role.names.map(({ type, value }) => ({ type: generalNameType[type], value }));
  return [
    new x509.ExtendedKeyUsageExtension(role.purposes.map((name) => x509.ExtendedKeyUsage[name])),
    ...(names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)]),
  ];
}

const generalNameType = { dns: 'dns', ip: 'ip', uri: 'url' } as const;
