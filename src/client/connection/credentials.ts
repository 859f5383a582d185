import { X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import {
  type ConnectionOptions,
  checkServerIdentity,
  type PeerCertificate,
  type SecureContext,
} from 'node:tls';
import { anyServerName } from '../../shared/cluster/names.ts';
import { MokvError, withHint } from '../../shared/errors.ts';
import { isMissingFile } from '../../shared/files/file-error.ts';
import { readSmallFileSync } from '../../shared/files/small-file.ts';
import {
  certificatesIn,
  keyPairIn,
  type PemCertificate,
  secureContextOf,
  tlsPemsOf,
} from '../../shared/formats/pem.ts';
import { decodeText } from '../../shared/formats/text.ts';
import { commonNameOf, timeDefectOf } from '../../shared/net/certificate-validity.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import { trustedPemOf } from '../../shared/net/trusted-authorities.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { refuseSecret } from '../../shared/text/secret-text.ts';
import { publicAuthorities } from '../contexts/connection-environment.ts';
import type { ResolvedConnection } from '../contexts/resolve-connection.ts';
import type { Sourced } from '../contexts/resolve-security.ts';
import { optionNames } from '../option-names.ts';

/** The PEM files of one identity. */
export interface CredentialFiles {
  readonly cacert: string;
  readonly cert: string;
  readonly key: string;
}

/** The CA that the client trusts, ready for TLS. */
interface Trust {
  /** Reads the files again. It returns the same object until they are renewed. */
  secureContext(): SecureContext;
  /** Why the CA file can vouch for no server: it has no CA, or none that is valid now. */
  authorityDefect(): string | undefined;
  /** The name that the server's certificate must have, in place of the host that is dialled. */
  readonly serverName: string | undefined;
}

/** A client with a certificate. */
export interface Credentials extends Trust {
  readonly files: CredentialFiles;
  /** Why a server may refuse the certificate in use: its dates, its purpose, or a CA other than the trusted ones. */
  defect(): string | undefined;
  readonly token?: undefined;
}

/** A client with a token, which shows no certificate. */
interface TokenCredentials extends Trust {
  readonly files: { readonly cacert: string; readonly token: string };
  /** The one that its file has now. */
  readonly token: () => string;
}

export type TlsSecurity = Credentials | TokenCredentials;

/** With `insecure` there is no TLS: nothing is encrypted, and neither side proves who it is. */
export type ClientSecurity = TlsSecurity | 'insecure';

/** Reads the files that flags, the environment or a context name. */
export async function readSecurity(connection: ResolvedConnection): Promise<ClientSecurity> {
  const { security } = connection;
  if (security.type === 'insecure') return 'insecure';
  const of = ({ content, value }: Sourced<string>) => content?.() ?? value;
  const { cacert, serverName } = security;
  if (security.type === 'token') {
    const files = { cacert: cacert.value, token: security.token.value };
    return tokenCredentialsOf(
      { ca: of(cacert), token: of(security.token) },
      files,
      serverName.value,
    );
  }
  const { cert, key } = security;
  const files = { cacert: cacert.value, cert: cert.value, key: key.value };
  try {
    return credentialsOf({ ca: of(cacert), cert: of(cert), key: of(key) }, files, serverName.value);
  } catch (error) {
    const isDefault = [cacert, cert, key].every(({ source }) => source === 'default');
    throw isDefault && isMissingFile(error) ? noCredentials(error, connection) : error;
  }
}

/** The user has named no certificates, and the default ones do not exist. */
function noCredentials(
  { message, cause }: MokvError,
  { endpoints }: ResolvedConnection,
): MokvError {
  const existing = `run 'mokv context import FILE', or pass ${optionNames.certificates} (without TLS: ${optionNames.plainText})`;
  const [problem, hint] =
    endpoints.source === 'default'
      ? ['no cluster found', `start one with 'mokv dev' (temporary) or 'mokv serve'; to reach`]
      : [`no credentials for ${endpoints.value.join()}`, 'to reach'];
  return new MokvError('CONFIG', `${problem}: ${message}`, {
    hint: `${hint} an existing cluster, ${existing}`,
    cause,
  });
}

/** Rejects with CONFIG or FILE_PERMISSION, and names the file that is missing or wrong. */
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
  let identity = identityOf({ ca: ca(), cert: cert(), key: key() }, files);
  const secureContext = (): SecureContext => {
    try {
      const next = { ca: ca(), cert: cert(), key: key() };
      const isChanged = !next.ca.equals(identity.pems.ca) || !next.cert.equals(identity.pems.cert);
      const renewed = isChanged ? identityOf(next, files) : undefined;
      if (renewed !== undefined && mayFollow(identity.certificate, renewed.certificate)) {
        identity = renewed;
      }
    } catch (error) {
      // The files are not replaced at one moment. Until they fit together, the last ones count.
      if (!(error instanceof MokvError)) throw error;
    }
    if (!trustedPemOf(identity.trusted, Date.now()).equals(identity.ca)) {
      identity = identityOf(identity.pems, files);
    }
    return identity.context;
  };
  return {
    files,
    secureContext,
    serverName,
    defect: () => defectOf(identity, files),
    authorityDefect: () => authorityDefectOf(identity.authorities, files.cacert),
  };
}

/** The same for a token. A new token gets a new TLS context, so that calls leave the connections of the old one. */
export function tokenCredentialsOf(
  sources: Readonly<Record<'ca' | 'token', string | Buffer>>,
  files: TokenCredentials['files'],
  serverName?: string,
): TokenCredentials {
  const token = followedToken(readerOf(sources.token, tokenHint), files.token);
  const readCa =
    sources.ca === publicAuthorities
      ? undefined
      : readerOf(sources.ca, 'name the CA of the servers');
  const read = () => {
    const trusted = readCa && certificatesIn({ name: files.cacert, content: readCa() });
    return {
      token: token(),
      ca: trusted && trustedPemOf(trusted, Date.now()).toString(),
      authorities: trusted?.map(({ certificate }) => certificate),
    };
  };
  const contextOf = (ca: string | undefined) =>
    secureContextOf({ ca, minVersion: 'TLSv1.2' }, files.cacert);
  let current = read();
  let context = contextOf(current.ca);
  const secureContext = (): SecureContext => {
    try {
      const next = read();
      if (next.token !== current.token || next.ca !== current.ca) context = contextOf(next.ca);
      current = next;
    } catch (error) {
      // A file is empty or missing while it is replaced.
      if (!(error instanceof MokvError)) throw error;
    }
    return context;
  };
  return {
    files,
    secureContext,
    serverName,
    token,
    authorityDefect: () =>
      current.authorities && authorityDefectOf(current.authorities, files.cacert),
  };
}

/** A script revokes the old token right after it has replaced the file, so a copy may be only this old. */
const tokenAgeMsMax = 5;

function followedToken(read: () => Buffer, name: string): () => string {
  let token = tokenIn(read(), name);
  let readAtMs = performance.now();
  return () => {
    if (performance.now() - readAtMs < tokenAgeMsMax) return token;
    try {
      token = tokenIn(read(), name);
    } catch (error) {
      // The file is empty or missing while it is replaced.
      if (!(error instanceof MokvError)) throw error;
    }
    readAtMs = performance.now();
    return token;
  };
}

const tokenHint = "'mokv token create NAME' prints a token: one word that begins with mokv_";

/** Anything else may be the secret of something else, and is neither shown nor sent. */
function tokenIn(bytes: Buffer, name: string): string {
  const text = decodeText(bytes, name).trim();
  if (/^mokv_[\w.-]{1,500}$/.test(text)) return text;
  const what = text === '' ? 'is empty' : 'holds no token';
  throw new MokvError('CONFIG', `${name} ${what}`, { hint: tokenHint });
}

interface Identity {
  readonly pems: Pems<Buffer>;
  readonly context: SecureContext;
  readonly trusted: readonly PemCertificate[];
  /** The CAs that the TLS context was made with, in PEM. */
  readonly ca: Buffer;
  readonly certificate: X509Certificate;
  /** The certificate and the others of its file. */
  readonly chain: readonly X509Certificate[];
  readonly authorities: readonly X509Certificate[];
}

/** Refuses a CA file without a certificate: OpenSSL takes it for "no CA", and trusts the CAs of the system. */
function identityOf(pems: Pems<Buffer>, files: CredentialFiles): Identity {
  const trusted = certificatesIn({ name: files.cacert, content: pems.ca });
  const pair = keyPairIn(
    { name: files.cert, content: pems.cert },
    { name: files.key, content: pems.key },
  );
  const ca = trustedPemOf(trusted, Date.now());
  return {
    pems,
    trusted,
    ca,
    context: secureContextOf({ ...tlsPemsOf(pair), ca, minVersion: 'TLSv1.2' }, files.cert),
    certificate: pair.chain[0].certificate,
    chain: pair.chain.map(({ certificate }) => certificate),
    authorities: trusted.map(({ certificate }) => certificate),
  };
}

function mayFollow(old: X509Certificate, next: X509Certificate): boolean {
  if (wrongTimeOf(next) !== undefined && wrongTimeOf(old) === undefined) return false;
  // Request ids belong to a user: a write that is repeated as another one would be applied twice.
  return commonNameOf(next) === commonNameOf(old);
}

function wrongTimeOf(certificate: X509Certificate): string | undefined {
  return timeDefectOf(certificate.toLegacyObject(), Date.now());
}

/** The extended key usage clientAuth (RFC 5280 §4.2.1.12). */
const clientAuth = '1.3.6.1.5.5.7.3.2';

function defectOf(
  { certificate, chain, authorities }: Identity,
  files: CredentialFiles,
): string | undefined {
  const wrongTime = chain.map(wrongTimeOf).find((defect) => defect !== undefined);
  if (wrongTime !== undefined) return wrongTime;
  if (certificate.ca) return 'it is the certificate of a CA, not of a user';
  // Node's types do not say that a certificate may name no usage.
  if (certificate.keyUsage?.includes(clientAuth) === false) {
    return 'it is not for clients: it lacks the purpose clientAuth';
  }
  if (chain.some((one) => authorities.some(({ publicKey }) => one.verify(publicKey))))
    return undefined;
  return `it comes from a CA (${quoted(certificate.issuer)}) that is not in ${files.cacert}`;
}

function authorityDefectOf(
  authorities: readonly X509Certificate[],
  cacert: string,
): string | undefined {
  const cas = authorities.filter(({ ca }) => ca);
  if (cas.length === 0) return `${cacert} holds no certificate of a CA`;
  const defects = cas.map(wrongTimeOf);
  return defects.includes(undefined) ? undefined : `in ${cacert}, ${defects[0]}`;
}

/** Only a regular file is read again: a pipe would block. */
function readerOf(
  source: string | Buffer,
  hint = `check ${optionNames.certificates}`,
): () => Buffer {
  if (typeof source !== 'string') return () => source;
  if (source.includes('-----BEGIN ')) {
    // The message for a missing file would put the key into a log.
    throw new MokvError('CONFIG', 'PEM text is given where the path of a file is expected', {
      hint: 'name its file; the library also takes its bytes, as in Buffer.from(text)',
    });
  }
  refuseSecret(source, 'the path of a file');
  const first = readBytes(source, hint);
  const path = resolve(source);
  return statSync(path).isFile() ? () => readBytes(path, hint) : () => first;
}

function readBytes(file: string, hint: string): Buffer {
  try {
    return readSmallFileSync(file).bytes;
  } catch (error) {
    throw error instanceof MokvError && error.code === 'CONFIG' ? withHint(error, hint) : error;
  }
}

/**
 * The options to dial a server with. Its certificate must have the given server name; without one, that of the host or
 * the name that all servers have.
 */
export function tlsOptions(
  { host, port }: HostPort,
  { secureContext, serverName, token, files }: TlsSecurity,
): ConnectionOptions & { readonly noDelay: true } {
  const name = serverName ?? host;
  const takesAnyServer = serverName === undefined && !(token && files.cacert === publicAuthorities);
  return {
    host,
    port,
    noDelay: true,
    secureContext: secureContext(),
    ALPNProtocols: ['h2'],
    // NODE_TLS_REJECT_UNAUTHORIZED=0 would hand the token to any server.
    ...(token && { rejectUnauthorized: true }),
    // SNI cannot carry an IP address (RFC 6066 §3). With an empty name, Deno never completes the connection.
    ...(isIP(name) === 0 && { servername: name }),
    checkServerIdentity: (_host, certificate) => {
      if (takesAnyServer && isOfAnyServer(certificate)) return undefined;
      return checkServerIdentity(name, certificate);
    },
  };
}

/** Looks only among the alternative names: the subject may be the name of a user. */
function isOfAnyServer({ raw }: PeerCertificate): boolean {
  const options = { subject: 'never', wildcards: false } as const;
  return new X509Certificate(raw).checkHost(anyServerName, options) !== undefined;
}
