import type { X509Certificate } from 'node:crypto';
import {
  firstToExpire,
  isSameAuthority,
  issuerChain,
  lastToExpire,
} from '../../pki/certificate-chain.ts';
import { readSecretFile } from '../../pki/secret-file.ts';
import { MokvError } from '../../shared/errors.ts';
import { readPemFile } from '../../shared/files/small-file.ts';
import {
  buildSecureContext,
  isPrivateKey,
  type PemCertificate,
  parseCertificates,
  parseKeyPair,
  parsePem,
  tlsPemsOf,
} from '../../shared/formats/pem.ts';
import { buildCaBundle } from '../../shared/net/ca-bundle.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import type { TlsProtocol } from '../runtime/tls-protocol.ts';
import type { TlsFiles } from './node-config.ts';

const limits = { keyBytesMax: 1024 * 1024 } as const;

/** The loaded contents of the certificate, key and CA files. */
export interface TlsContent {
  readonly files: TlsFiles;
  readonly credentials: TlsProtocol & Readonly<Record<'cert' | 'key' | 'ca', Buffer>>;
  readonly certificate: X509Certificate;
  /** All certificates in the CA file. */
  readonly authorities: readonly X509Certificate[];
  /** The CA file's certificates with their PEM text and line numbers. */
  readonly trusted: readonly PemCertificate[];
  /** The trusted CAs in the certificate's chain, nearest first. Empty if its issuer is not trusted. */
  readonly trustedChain: readonly X509Certificate[];
  /** The earliest-expiring certificate in the presented chain (the leaf and its bundled intermediates). */
  readonly firstExpiring: X509Certificate;
  /**
   * The CA whose expiry to monitor: the first in `trustedChain` to expire or, if that is empty, the last in the CA file
   * to expire.
   */
  readonly authority: X509Certificate;
}

/** Reads a certificate, its key and the CAs. Rejects with CONFIG or FILE_PERMISSION and the file's path. */
export async function readTlsFiles(files: TlsFiles, protocol: TlsProtocol): Promise<TlsContent> {
  const { certFile, keyFile, caFile } = files;
  const certificates = await readPemFile(certFile);
  const trusted = await readTrusted(caFile);
  const key = await readSecretFile(keyFile, limits.keyBytesMax);
  const pair = parseKeyPair(certificates, { name: keyFile, content: key });
  const credentials = { ...protocol, ...tlsPemsOf(pair), ca: buildCaBundle(trusted, unixTimeMs()) };
  buildSecureContext(credentials, certFile);
  const [{ certificate }, ...others] = pair.chain;
  const intermediates = others.map((one) => one.certificate);
  const authorities = trusted.map((one) => one.certificate);
  // If a CA is both trusted and bundled as an intermediate, TLS uses the trusted copy.
  const unknown = intermediates.filter(
    (one) => !authorities.some((ca) => isSameAuthority(ca, one)),
  );
  const chain = issuerChain(certificate, [...unknown, ...authorities]);
  const trustedChain = chain.filter((one) => authorities.includes(one));
  const sent = chain.filter((one) => !authorities.includes(one));
  return {
    files,
    credentials,
    certificate,
    authorities,
    trusted,
    trustedChain,
    firstExpiring: firstToExpire([certificate, ...sent]) ?? certificate,
    authority: firstToExpire(trustedChain) ?? lastToExpire(authorities) ?? certificate,
  };
}

/** Reads a CA file. @throws CONFIG if it contains a non-CA certificate or a private key. */
export async function readCaCertificates(path: string): Promise<readonly X509Certificate[]> {
  return (await readTrusted(path)).map(({ certificate }) => certificate);
}

async function readTrusted(path: string): Promise<readonly PemCertificate[]> {
  const source = await readPemFile(path);
  const trusted = parseCertificates(source);
  const leaf = trusted.find(({ certificate }) => !certificate.ca);
  if (leaf !== undefined) {
    throw new MokvError('CONFIG', `${path}:${leaf.line}: not a CA certificate`, {
      hint: 'list only CA certificates; anyone with a certificate issued by one of them can connect',
    });
  }
  const key = parsePem(source).find(isPrivateKey);
  if (key === undefined) return trusted;
  throw new MokvError('CONFIG', `${path}:${key.line}: the CA file contains a private key`, {
    hint: 'move the key to a separate file: the CA file is distributed to every node and client',
  });
}
