import { X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import {
  type ConnectionOptions,
  checkServerIdentity,
  createSecureContext,
  type PeerCertificate,
  type SecureContext,
} from 'node:tls';
import { timeDefectOf } from '../../shared/certificate-validity.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { fileErrorOf } from '../../shared/file-error.ts';
import type { HostPort } from '../../shared/host-port.ts';
import { anyServerName } from '../../shared/names.ts';
import { quoted } from '../../shared/quoted.ts';
import type { ResolvedSecurity } from '../contexts/resolve-connection.ts';
import { optionNames } from '../option-names.ts';

/** The PEM files of one identity. */
export interface CredentialFiles {
  readonly cacert: string;
  readonly cert: string;
  readonly key: string;
}

/** The certificate of the client and the CA that it trusts, ready for TLS. */
export interface Credentials {
  readonly files: CredentialFiles;
  /** Reads the files again. It returns the same object until they are renewed. */
  secureContext(): SecureContext;
  /** Why a server may refuse the certificate in use: its dates, or a CA other than the trusted ones. */
  defect(): string | undefined;
  /** The name that the server's certificate must have, in place of the host that is dialled. */
  readonly serverName: string | undefined;
}

/** With `insecure` there is no TLS: nothing is encrypted, and neither side proves who it is. */
export type ClientSecurity = Credentials | 'insecure';

/** Reads the files that flags, the environment or a context name. */
export async function readSecurity(security: ResolvedSecurity): Promise<ClientSecurity> {
  if (security.type === 'insecure') return 'insecure';
  const { cacert, cert, key, serverName } = security;
  const files = { cacert: cacert.value, cert: cert.value, key: key.value };
  return readCredentials(files, serverName.value);
}

/** CONFIG or FILE_PERMISSION name the file that is missing or wrong. */
export async function readCredentials(
  files: CredentialFiles,
  serverName?: string,
): Promise<Credentials> {
  return credentialsOf({ ca: files.cacert, cert: files.cert, key: files.key }, files, serverName);
}

type Pems<Pem> = Readonly<Record<'ca' | 'cert' | 'key', Pem>>;

/** Credentials from paths or bytes. `files` has the names by which errors call them. */
export function credentialsOf(
  sources: Pems<string | Buffer>,
  files: CredentialFiles,
  serverName?: string,
): Credentials {
  const [ca, cert, key] = [readerOf(sources.ca), readerOf(sources.cert), readerOf(sources.key)];
  let pems = { ca: ca(), cert: cert(), key: key() };
  let context = contextOf(pems, files);
  const secureContext = (): SecureContext => {
    try {
      const next = { ca: ca(), cert: cert(), key: key() };
      if (next.ca.equals(pems.ca) && next.cert.equals(pems.cert)) return context;
      if (wrongTimeOf(next.cert) !== undefined && wrongTimeOf(pems.cert) === undefined)
        return context;
      const renewed = contextOf(next, files);
      // Request ids belong to a user: a write that is repeated as another one would be applied twice.
      if (userOf(next.cert) === userOf(pems.cert)) [pems, context] = [next, renewed];
    } catch (error) {
      // The files are not replaced at one moment. Until they fit together, the last ones count.
      if (!(error instanceof MokvError)) throw error;
    }
    return context;
  };
  const defect = () => wrongTimeOf(pems.cert) ?? foreignAuthorityOf(pems, files);
  return { files, secureContext, defect, serverName };
}

function wrongTimeOf(cert: Buffer): string | undefined {
  return timeDefectOf(new X509Certificate(cert).toLegacyObject(), Date.now());
}

function foreignAuthorityOf(
  { ca, cert }: Pems<Buffer>,
  files: CredentialFiles,
): string | undefined {
  const authorities = certificatesIn(ca);
  const chain = certificatesIn(cert);
  if (chain.some((one) => authorities.some(({ publicKey }) => one.verify(publicKey))))
    return undefined;
  const issuer = quoted(chain[0]?.issuer ?? '');
  return `it comes from a CA (${issuer}) that is not in ${files.cacert}`;
}

/** Damaged ones are left out. */
function certificatesIn(pem: Buffer): X509Certificate[] {
  return pem
    .toString('latin1')
    .split(/(?=-----BEGIN CERTIFICATE-----)/)
    .flatMap((text) => {
      try {
        return [new X509Certificate(text)];
      } catch {
        return [];
      }
    });
}

/** Only a regular file is read again: a pipe would block. */
function readerOf(source: string | Buffer): () => Buffer {
  if (typeof source !== 'string') return () => source;
  const first = readPem(source);
  const path = resolve(source);
  return statSync(path).isFile() ? () => readPem(path) : () => first;
}

function userOf(cert: Buffer): string | undefined {
  return /^CN=(.*)$/m.exec(new X509Certificate(cert).subject)?.[1];
}

function contextOf({ ca, cert, key }: Pems<Buffer>, files: CredentialFiles): SecureContext {
  checkCertificate(files.cacert, ca);
  checkCertificate(files.cert, cert);
  try {
    return createSecureContext({ ca, cert, key, minVersion: 'TLSv1.2' });
  } catch (error) {
    throw wrongKey(files, error);
  }
}

function readPem(file: string): Buffer {
  try {
    // Synchronous: starting a thread takes longer than reading a small file.
    return readFileSync(file);
  } catch (error) {
    throw unreadable(file, error);
  }
}

/** Refuses a file without a certificate: OpenSSL takes it for "no CA", and trusts the CAs of the system. */
function checkCertificate(file: string, pem: Buffer): void {
  try {
    new X509Certificate(pem);
  } catch (error) {
    throw notACertificate(file, error);
  }
}

function unreadable(file: string, cause: unknown): MokvError {
  const { code, message, hint } = fileErrorOf(cause, 'read', file);
  return new MokvError(code, message, { hint: code === 'CONFIG' ? makeOrNameHint() : hint, cause });
}

function makeOrNameHint(): string {
  return `make certificates with 'mokv cert init', or name yours with ${optionNames.certificates}`;
}

function notACertificate(file: string, cause: unknown): MokvError {
  return new MokvError('CONFIG', `${file} holds no certificate`, {
    hint: 'it must be PEM, starting with -----BEGIN CERTIFICATE-----',
    cause,
  });
}

function wrongKey({ key, cert }: CredentialFiles, cause: unknown): MokvError {
  return new MokvError('CONFIG', `${key} is not the private key of ${cert}`, {
    hint: `the key must be PEM, not encrypted, and belong to the certificate (${messageOf(cause)})`,
    cause,
  });
}

/**
 * The options to dial a server with. Its certificate must have the given server name; without one, that of the host or
 * the name that all servers have.
 */
export function tlsOptions(
  { host, port }: HostPort,
  { secureContext, serverName }: Credentials,
): ConnectionOptions & { readonly noDelay: true } {
  const name = serverName ?? host;
  return {
    host,
    port,
    noDelay: true,
    secureContext: secureContext(),
    ALPNProtocols: ['h2'],
    // An address is no server name (RFC 6066 §3).
    servername: isIP(name) === 0 ? name : '',
    checkServerIdentity: (_host, certificate) => {
      if (serverName === undefined && isOfAnyServer(certificate)) return undefined;
      return checkServerIdentity(name, certificate);
    },
  };
}

/** Looks only among the alternative names: the subject may be the name of a user. */
function isOfAnyServer({ raw }: PeerCertificate): boolean {
  const options = { subject: 'never', wildcards: false } as const;
  return new X509Certificate(raw).checkHost(anyServerName, options) !== undefined;
}
