import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { chainAbove, firstToEnd, isSameAuthority, lastToEnd } from '../../pki/certificate-chain.ts';
import { type PemBlock, parsePem, readPemFile } from '../../pki/pem-file.ts';
import { readSecretFile } from '../../pki/secret-file.ts';
import type { Validity } from '../../shared/certificate-validity.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import type { TlsProtocol } from '../../shared/tls-protocol.ts';
import type { TlsFiles } from './node-config.ts';

const limits = { keyBytesMax: 1024 * 1024 } as const;

/** What the three files of mutual TLS held when they were read. */
export interface TlsContent {
  readonly files: TlsFiles;
  readonly credentials: TlsProtocol & Readonly<Record<'cert' | 'key' | 'ca', Buffer>>;
  readonly certificate: X509Certificate;
  /** All of the CA file. */
  readonly authorities: readonly X509Certificate[];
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
  const { blocks } = await readPemFile(certFile);
  const [certificate, ...intermediates] = blocks.map((block) => certificateOf(block, certFile));
  if (certificate === undefined) throw new MokvError('CONFIG', `${certFile} holds no certificate`);
  const authorities = await readAuthorities(caFile);
  const key = await readSecretFile(keyFile, limits.keyBytesMax);
  if (!certificate.checkPrivateKey(keyOf(key, keyFile))) {
    throw new MokvError('CONFIG', `${keyFile} is not the key of ${certFile}`, {
      hint: 'give the two files that were made together',
    });
  }
  const cert = pemOf([certificate, ...intermediates]);
  const credentials = { ...protocol, cert, key, ca: pemOf(authorities) };
  try {
    createSecureContext(credentials);
  } catch (error) {
    throw unreadable(`${certFile} and ${keyFile}: ${messageOf(error)}`, error);
  }
  // TLS prefers a CA of the CA file to its copy behind the certificate.
  const unknown = intermediates.filter(
    (one) => !authorities.some((ca) => isSameAuthority(ca, one)),
  );
  const chain = chainAbove(certificate, [...unknown, ...authorities]);
  const trustedChain = chain.filter((one) => authorities.includes(one));
  const sent = chain.filter((one) => !authorities.includes(one));
  return {
    ...{ files, credentials, certificate, authorities, trustedChain },
    shown: firstToEnd([certificate, ...sent]) ?? certificate,
    authority: firstToEnd(trustedChain) ?? lastToEnd(authorities) ?? certificate,
  };
}

export function validityOf({ validFromDate, validToDate }: X509Certificate): Validity {
  return { validFromMs: validFromDate.getTime(), expiryMs: validToDate.getTime() };
}

/** Reads the CA certificates of a file. @throws CONFIG if it contains anything else. */
export async function readAuthorities(path: string): Promise<readonly X509Certificate[]> {
  const { blocks } = await readPemFile(path);
  return blocks.map((block) => {
    const certificate = certificateOf(block, path);
    if (certificate.ca) return certificate;
    throw new MokvError('CONFIG', `${path}:${block.line}: the certificate is not one of a CA`, {
      hint: 'list only CA certificates: whoever is signed by one of them may connect',
    });
  });
}

function pemOf(certificates: readonly X509Certificate[]): Buffer {
  return Buffer.from(certificates.join(''));
}

function certificateOf({ label, text, line }: PemBlock, path: string): X509Certificate {
  if (label !== 'CERTIFICATE') {
    throw new MokvError('CONFIG', `${path}:${line}: expected a CERTIFICATE block, got ${label}`);
  }
  try {
    return new X509Certificate(text);
  } catch (error) {
    throw unreadable(`${path}:${line}: the certificate is damaged`, error);
  }
}

function keyOf(bytes: Buffer, path: string): KeyObject {
  const blocks = parsePem(bytes.toString('latin1'), path);
  // openssl writes the curve of an EC key in a block of its own before the key.
  const block = blocks.find(({ label }) => label.endsWith('PRIVATE KEY'));
  if (block === undefined) throw new MokvError('CONFIG', `${path} holds no private key`);
  if (block.label === 'ENCRYPTED PRIVATE KEY' || /^Proc-Type:.*ENCRYPTED/m.test(block.text)) {
    throw new MokvError('CONFIG', `${path} is encrypted, and a node has nobody to ask`, {
      hint: `decrypt it with: openssl pkey -in ${path} -out new-key.pem`,
    });
  }
  try {
    return createPrivateKey(block.text);
  } catch (error) {
    throw unreadable(`${path}:${block.line}: the private key is damaged`, error);
  }
}

function unreadable(message: string, cause: unknown): MokvError {
  return new MokvError('CONFIG', message, { cause });
}
