import { createPublicKey, KeyObject, webcrypto, X509Certificate } from 'node:crypto';
import { anyServerName } from '../shared/cluster/names.ts';
import { MokvError } from '../shared/errors.ts';
import { type PemSource, parseKeyPair } from '../shared/formats/pem.ts';
import {
  nodeIdOfPeerUri,
  peerUri,
  toSubjectAltName,
  validateUserName,
} from './certificate-names.ts';
import type { CertificateProfile, NamePart } from './profiles.ts';
import {
  type CertificateRole,
  certificateName,
  type KeyPurpose,
  keyIdOf,
  type Signer,
  signCertificate,
  signerNameOf,
} from './sign-certificate.ts';

/** A certificate and its private key, both PEM. */
export interface CertificateWithKey {
  readonly certificatePem: string;
  readonly keyPem: string;
}

/** A certificate authority with its signing key. */
export interface Authority extends Signer {
  readonly notAfter: Date;
}

export interface LoadedAuthority extends Authority {
  readonly certificate: X509Certificate;
}

export interface NewAuthority extends CertificateWithKey {
  readonly authority: Authority;
}

export interface IssueRequest {
  /** The subject's name parts, or a certificate to copy the subject from. */
  readonly subject: readonly NamePart[] | X509Certificate;
  readonly role: CertificateRole;
  readonly validityMs: number;
  readonly now: Date;
}

/**
 * Certificates are backdated to tolerate clock skew. Short-lived ones get less, because renewal and expiry warnings are
 * timed as a fraction of the validity period.
 */
const backdating = { longMs: 3_600_000, shortMs: 300_000, longLifetimeMs: 7 * 86_400_000 } as const;

function backdateMsFor(validityMs: number): number {
  return validityMs < backdating.longLifetimeMs ? backdating.shortMs : backdating.longMs;
}

/** Returns the requested lifetime, given the length of a certificate's validity period. */
export function withoutBackdating(spanMs: number): number {
  const { longMs, shortMs } = backdating;
  // Certificates that 0.3 and earlier issued are all backdated by five minutes, and may still be in use.
  const backdateMs = spanMs % longMs === shortMs ? shortMs : backdateMsFor(spanMs - longMs);
  return spanMs > backdateMs ? spanMs - backdateMs : spanMs;
}

/** Creates a self-signed CA with a new ECDSA P-256 key. It can only issue leaf certificates. */
export async function createAuthority(
  { subject, validityMs }: CertificateProfile,
  now: Date,
): Promise<NewAuthority> {
  const pair = await generateKeys();
  const authority: Authority = {
    name: certificateName(subject),
    keyId: await keyIdOf(pair.publicKey),
    key: pair.privateKey,
    notAfter: new Date(now.getTime() + validityMs),
  };
  const issued = await issueFor(pair, authority, {
    subject,
    role: { type: 'ca' },
    validityMs,
    now,
  });
  return { ...issued, authority };
}

/**
 * Loads a CA from PEM. RSA keys, which cfssl creates, work too. @throws CONFIG if certificate and key are not a valid
 * pair.
 */
export async function loadAuthority(
  bundle: PemSource,
  privateKey: PemSource,
): Promise<LoadedAuthority> {
  const { chain, key } = parseKeyPair(bundle, privateKey);
  const [{ certificate, line }] = chain;
  if (!certificate.ca) {
    throw new MokvError('CONFIG', `${bundle.name}:${line}: not a CA certificate`);
  }
  const { name, keyId } = signerNameOf(certificate.raw);
  const algorithm = signingAlgorithmOf(key);
  const spki = createPublicKey(key).export({ type: 'spki', format: 'der' });
  const pkcs8 = key.export({ type: 'pkcs8', format: 'der' });
  const publicKey = await webcrypto.subtle.importKey('spki', spki, algorithm, true, ['verify']);
  return {
    name,
    keyId: keyId ?? (await keyIdOf(publicKey)),
    // Extractable, because CRLs are signed with a KeyObject made from this key.
    key: await webcrypto.subtle.importKey('pkcs8', pkcs8, algorithm, true, ['sign']),
    notAfter: certificate.validToDate,
    certificate,
  };
}

/** Issues a certificate with a new ECDSA P-256 key. Its expiry is capped at the CA's. */
export async function issueCertificate(
  authority: Authority,
  issue: IssueRequest,
): Promise<CertificateWithKey> {
  checkNotExpired(authority, issue.now);
  return issueFor(await generateKeys(), authority, issue);
}

function checkNotExpired(authority: Authority, now: Date): void {
  if (authority.notAfter <= now) {
    throw new MokvError('CONFIG', `the CA expired on ${authority.notAfter.toISOString()}`, {
      hint: "all certificates issued by this CA have also expired: run 'mokv cert rotate-ca trust', then run the next rotation step with --force",
      metadata: { reason: 'unusable-ca' },
    });
  }
}

async function issueFor(
  pair: webcrypto.CryptoKeyPair,
  authority: Authority,
  issue: IssueRequest,
): Promise<CertificateWithKey> {
  return {
    certificatePem: await signKey(pair.publicKey, authority, issue),
    keyPem: KeyObject.from(pair.privateKey).export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

async function signKey(
  publicKey: webcrypto.CryptoKey,
  authority: Authority,
  { subject, role, validityMs, now }: IssueRequest,
): Promise<string> {
  const end = Math.min(now.getTime() + validityMs, authority.notAfter.getTime());
  const der = await signCertificate(authority, {
    subject:
      subject instanceof X509Certificate
        ? signerNameOf(subject.raw).name
        : certificateName(subject),
    publicKey,
    role,
    notBefore: new Date(now.getTime() - backdateMsFor(validityMs)),
    notAfter: new Date(end),
  });
  return new X509Certificate(der).toString();
}

async function generateKeys(): Promise<webcrypto.CryptoKeyPair> {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256' };
  return webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
}

const curveNames: Readonly<Record<string, string>> = {
  prime256v1: 'P-256',
  secp384r1: 'P-384',
  secp521r1: 'P-521',
};

function signingAlgorithmOf(
  key: KeyObject,
): webcrypto.RsaHashedImportParams | webcrypto.EcKeyImportParams {
  const { asymmetricKeyType: type, asymmetricKeyDetails: details } = key;
  if (type === 'rsa') return { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' };
  const namedCurve = curveNames[details?.namedCurve ?? ''];
  if (type === 'ec' && namedCurve !== undefined) return { name: 'ECDSA', namedCurve };
  throw new MokvError('CONFIG', `unsupported CA key type ${type}`, {
    hint: 'use an RSA key or an ECDSA key on P-256, P-384 or P-521',
    metadata: { reason: 'unusable-ca' },
  });
}

/** The server, node or user that a certificate identifies. `hosts` extends the profile's hosts. */
export type Identity =
  | { readonly type: 'server'; readonly hosts: readonly string[] }
  | { readonly type: 'peer'; readonly nodeId: string; readonly hosts: readonly string[] }
  | { readonly type: 'client'; readonly user: string };

/** Issues a certificate for an identity. The profile supplies the subject, default hosts and validity period. */
export function issueIdentity(
  authority: Authority,
  identity: Identity,
  options: IdentityOptions,
): Promise<CertificateWithKey> {
  return issueCertificate(authority, requestFor(identity, options));
}

/** Like `issueIdentity`, but certifies an existing key. Resolves with the certificate in PEM. */
export async function signIdentity(
  authority: Authority,
  identity: Identity,
  { publicKey, ...options }: IdentityOptions & { readonly publicKey: KeyObject },
): Promise<string> {
  checkNotExpired(authority, options.now);
  const spki = publicKey.export({ type: 'spki', format: 'der' });
  const algorithm = signingAlgorithmOf(publicKey);
  const key = await webcrypto.subtle.importKey('spki', spki, algorithm, true, ['verify']);
  return signKey(key, authority, requestFor(identity, options));
}

interface IdentityOptions {
  readonly profile: CertificateProfile;
  readonly now: Date;
}

function requestFor(identity: Identity, { profile, now }: IdentityOptions): IssueRequest {
  const { subject, purposes, hosts } = leafOf(identity, profile);
  return {
    subject,
    role: { type: 'leaf', purposes, names: [...new Set(hosts)].map(toSubjectAltName) },
    validityMs: profile.validityMs,
    now,
  };
}

interface Leaf {
  readonly subject: readonly NamePart[];
  readonly purposes: readonly KeyPurpose[];
  readonly hosts: readonly string[];
}

function leafOf(identity: Identity, { subject, hosts }: CertificateProfile): Leaf {
  switch (identity.type) {
    case 'server':
      return {
        subject,
        purposes: ['serverAuth'],
        hosts: [...hosts, anyServerName, ...identity.hosts],
      };
    case 'peer': {
      // Replace the profile's placeholder peer URI with this node's.
      const names = hosts.filter((host) => nodeIdOfPeerUri(host) === undefined);
      return {
        subject: withCommonName(subject, identity.nodeId),
        purposes: ['serverAuth', 'clientAuth'],
        hosts: [peerUri(identity.nodeId), ...names, ...identity.hosts],
      };
    }
    case 'client': {
      const user = validateUserName(identity.user);
      return { subject: withCommonName(subject, user), purposes: ['clientAuth'], hosts: [] };
    }
  }
}

function withCommonName(subject: readonly NamePart[], value: string): readonly NamePart[] {
  return [...subject.filter(({ field }) => field !== 'CN'), { field: 'CN', value }];
}
