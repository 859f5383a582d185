import type { X509Certificate } from 'node:crypto';
import { chainAbove, firstToEnd, isSameAuthority, lastToEnd } from '../../pki/certificate-chain.ts';
import { readSecretFile } from '../../pki/secret-file.ts';
import { MokvError } from '../../shared/errors.ts';
import { readPemFile } from '../../shared/files/small-file.ts';
import {
  certificatesIn,
  isPrivateKey,
  keyPairIn,
  type PemCertificate,
  parsePem,
  secureContextOf,
  tlsPemsOf,
} from '../../shared/formats/pem.ts';
import { trustedPemOf } from '../../shared/net/trusted-authorities.ts';
import type { TlsProtocol } from '../runtime/tls-protocol.ts';
import type { TlsFiles } from './node-config.ts';

const limits = { keyBytesMax: 1024 * 1024 } as const;

/** What the three files of mutual TLS held when they were read. */
export interface TlsContent {
  readonly files: TlsFiles;
  readonly credentials: TlsProtocol & Readonly<Record<'cert' | 'key' | 'ca', Buffer>>;
  readonly certificate: X509Certificate;
  /** All certificates of the CA file. */
  readonly authorities: readonly X509Certificate[];
  /** The same certificates, with their PEM and their lines in the file. */
  readonly trusted: readonly PemCertificate[];
  /** Those of them that stand above the certificate, the nearest first; none if it comes from another CA. */
  readonly trustedChain: readonly X509Certificate[];
  /** Of the certificate and the intermediate CAs in its file, the one that ends first. */
  readonly shown: X509Certificate;
  /** The CA whose end matters: the first to end of `trustedChain` or, without one, the last of the file. */
  readonly authority: X509Certificate;
}

/** Reads a certificate, its key and the CAs. Rejects with CONFIG or FILE_PERMISSION naming the file. */
export async function readTlsFiles(files: TlsFiles, protocol: TlsProtocol): Promise<TlsContent> {
  const { certFile, keyFile, caFile } = files;
  const certificates = await readPemFile(certFile);
  const trusted = await readTrusted(caFile);
  const key = await readSecretFile(keyFile, limits.keyBytesMax);
  const pair = keyPairIn(certificates, { name: keyFile, content: key });
  const credentials = { ...protocol, ...tlsPemsOf(pair), ca: trustedPemOf(trusted, Date.now()) };
  secureContextOf(credentials, certFile);
  const [{ certificate }, ...others] = pair.chain;
  const intermediates = others.map((one) => one.certificate);
  const authorities = trusted.map((one) => one.certificate);
  // TLS prefers a CA of the CA file to its copy after the certificate.
  const unknown = intermediates.filter(
    (one) => !authorities.some((ca) => isSameAuthority(ca, one)),
  );
  const chain = chainAbove(certificate, [...unknown, ...authorities]);
  const trustedChain = chain.filter((one) => authorities.includes(one));
  const sent = chain.filter((one) => !authorities.includes(one));
  return {
    files,
    credentials,
    certificate,
    authorities,
    trusted,
    trustedChain,
    shown: firstToEnd([certificate, ...sent]) ?? certificate,
    authority: firstToEnd(trustedChain) ?? lastToEnd(authorities) ?? certificate,
  };
}

/** Reads the CA certificates of a file. @throws CONFIG if it contains another certificate, or a key. */
export async function readAuthorities(path: string): Promise<readonly X509Certificate[]> {
  return (await readTrusted(path)).map(({ certificate }) => certificate);
}

async function readTrusted(path: string): Promise<readonly PemCertificate[]> {
  const source = await readPemFile(path);
  const trusted = certificatesIn(source);
  const leaf = trusted.find(({ certificate }) => !certificate.ca);
  if (leaf !== undefined) {
    throw new MokvError('CONFIG', `${path}:${leaf.line}: the certificate is not one of a CA`, {
      hint: 'list only CA certificates: whoever is signed by one of them may connect',
    });
  }
  const key = parsePem(source).find(isPrivateKey);
  if (key === undefined) return trusted;
  throw new MokvError('CONFIG', `${path}:${key.line}: a private key stands among the CAs`, {
    hint: 'move it to a file of its own: this one is given to every node and client',
  });
}
