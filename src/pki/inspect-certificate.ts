import type { X509Certificate } from 'node:crypto';
import { readPemFile } from '../shared/files/small-file.ts';
import { parseCertificates } from '../shared/formats/pem.ts';
import { nodeIdOfPeerUri, parseSubjectAltNames, type SubjectAltName } from './certificate-names.ts';

/** Reads the certificates of a PEM file. Rejects with CONFIG if it has none. */
export async function readCertificates(
  path: string,
): Promise<readonly [X509Certificate, ...X509Certificate[]]> {
  const [first, ...rest] = parseCertificates(await readPemFile(path));
  return [first.certificate, ...rest.map(({ certificate }) => certificate)];
}

/** Reads a PEM file and returns the leaf certificate first, followed by the CAs in file order. */
export async function readChain(
  path: string,
): Promise<readonly [X509Certificate, ...X509Certificate[]]> {
  const all = await readCertificates(path);
  const own = all.find(({ ca }) => !ca) ?? all[0];
  return [own, ...all.filter((one) => one !== own)];
}

export interface CertificateDetails {
  readonly kind: 'ca' | 'server' | 'peer' | 'client' | 'other';
  /** The subject's common names. Certificates issued by mokv have exactly one; others may have none or several. */
  readonly commonNames: readonly string[];
  readonly issuer: string;
  readonly names: readonly SubjectAltName[];
  /** `serverAuth`, `clientAuth`, or an OID. */
  readonly purposes: readonly string[];
  readonly notBefore: Date;
  readonly notAfter: Date;
  /** Whole days until it expires; negative afterwards. */
  readonly daysLeft: number;
  /** SHA-256 in upper-case hex with colons, as openssl prints it. */
  readonly fingerprint: string;
  readonly serial: string;
}

const dayMs = 24 * 60 * 60 * 1000;

export function inspectCertificate(certificate: X509Certificate, now: Date): CertificateDetails {
  const purposes = (certificate.keyUsage ?? []).map(purposeName);
  const names = parseSubjectAltNames(certificate.subjectAltName ?? '');
  return {
    kind: kindOf(certificate.ca, purposes, names),
    commonNames: commonNamesOf(certificate),
    issuer: (certificate.issuer ?? '').replaceAll('\n', ', '),
    names,
    purposes,
    notBefore: certificate.validFromDate,
    notAfter: certificate.validToDate,
    daysLeft: Math.floor((certificate.validToDate.getTime() - now.getTime()) / dayMs),
    fingerprint: certificate.fingerprint256,
    serial: certificate.serialNumber,
  };
}

/** A certificate without an extended key usage is valid for any purpose (RFC 5280 §4.2.1.12). */
export function allowsPurpose(
  facts: CertificateDetails,
  purpose: 'serverAuth' | 'clientAuth',
): boolean {
  return facts.purposes.length === 0 || facts.purposes.includes(purpose);
}

const purposeNames: Readonly<Record<string, string>> = {
  '1.3.6.1.5.5.7.3.1': 'serverAuth',
  '1.3.6.1.5.5.7.3.2': 'clientAuth',
};

function purposeName(identifier: string): string {
  return purposeNames[identifier] ?? identifier;
}

function kindOf(
  isCa: boolean,
  purposes: readonly string[],
  names: readonly SubjectAltName[],
): CertificateDetails['kind'] {
  if (isCa) return 'ca';
  const isServer = purposes.includes('serverAuth');
  const isClient = purposes.includes('clientAuth');
  const hasPeerUri = names.some(
    ({ type, value }) => type === 'uri' && nodeIdOfPeerUri(value) !== undefined,
  );
  if (isServer && isClient && hasPeerUri) return 'peer';
  if (isServer) return 'server';
  return isClient ? 'client' : 'other';
}

function commonNamesOf(certificate: X509Certificate): readonly string[] {
  // Load node:tls first to work around a Node.js bug. toLegacyObject() loads some TLS internals, and if that happens
  // before node:tls is loaded, tls.createSecureContext is missing for the rest of the process.
  process.getBuiltinModule('node:tls');
  // Typed as a string, but an array if the subject has several common names.
  const names: unknown = certificate.toLegacyObject().subject?.CN;
  if (typeof names === 'string') return [names];
  return Array.isArray(names) ? names.map(String) : [];
}
