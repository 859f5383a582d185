import { X509Certificate } from 'node:crypto';
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import {
  type ConnectionOptions,
  checkServerIdentity,
  type PeerCertificate,
  type SecureContext,
} from 'node:tls';
import { anyServerName } from '../../shared/cluster/names.ts';
import { MokvError, withHint } from '../../shared/errors.ts';
import { isMissingFile } from '../../shared/files/file-error.ts';
import { readCredentialFile } from '../../shared/files/small-file.ts';
import {
  buildSecureContext,
  type PemCertificate,
  parseCertificates,
  parseKeyPair,
  tlsPemsOf,
} from '../../shared/formats/pem.ts';
import { decodeText } from '../../shared/formats/text.ts';
import { buildCaBundle } from '../../shared/net/ca-bundle.ts';
import { commonNameOf, describeValidityError } from '../../shared/net/certificate-validity.ts';
import { type DialTarget, dialOptions } from '../../shared/net/resolver.ts';
import { sniOptions } from '../../shared/net/tls-client.ts';
import { advice, sh } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { rejectSecret } from '../../shared/text/secret-text.ts';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { systemCa } from '../contexts/connection-environment.ts';
import type { ResolvedConnection } from '../contexts/resolve-connection.ts';
import type { Sourced } from '../contexts/resolve-security.ts';
import { optionNames } from '../option-names.ts';

/** The PEM files that make up a client identity. */
export interface CredentialFiles {
  readonly cacert: string;
  readonly cert: string;
  readonly key: string;
}

/** TLS configuration for verifying servers. */
interface Trust {
  /** Reloads the files and returns the TLS context. Returns the same object until the files change. */
  secureContext(): SecureContext;
  /** Returns the reason if the CA file is unusable, i.e. it contains no CA certificate that is currently valid. */
  caProblem(): string | undefined;
  /** The name to verify in the server's certificate, instead of the dialed host name. */
  readonly serverName: string | undefined;
}

/** Client certificate credentials. */
export interface Credentials extends Trust {
  readonly files: CredentialFiles;
  /**
   * Explains why a server might reject the current certificate: its validity period, its key usage or an untrusted
   * issuer.
   */
  findProblem(): string | undefined;
  /** Returns the certificate that was loaded last. */
  certificate(): X509Certificate;
  readonly token?: undefined;
}

/** Token credentials. No client certificate is presented. */
interface TokenCredentials extends Trust {
  readonly files: { readonly cacert: string; readonly token: string };
  /** Returns the current token, reloading its file if needed. */
  readonly token: () => string;
  /** Returns a listener for `tokenInfoHeader`, if the next call should ask the server about this token. */
  readonly infoListener?: (token: string) => ((header: string) => void) | undefined;
}

export type TlsSecurity = Credentials | TokenCredentials;

/** `insecure` disables TLS, so the connection is neither encrypted nor authenticated. */
export type ClientSecurity = TlsSecurity | 'insecure';

/** Loads the credentials specified by flags, environment variables or a context. */
export async function readSecurity(connection: ResolvedConnection): Promise<ClientSecurity> {
  const { security } = connection;
  if (security.type === 'insecure') return 'insecure';
  const toSource = ({ content, value }: Sourced<string>) => content?.() ?? value;
  const { cacert, serverName } = security;
  if (security.type === 'token') {
    const files = { cacert: cacert.value, token: security.token.value };
    return createTokenCredentials(
      { ca: toSource(cacert), token: toSource(security.token) },
      files,
      serverName.value,
    );
  }
  const { cert, key } = security;
  const files = { cacert: cacert.value, cert: cert.value, key: key.value };
  try {
    const sources = { ca: toSource(cacert), cert: toSource(cert), key: toSource(key) };
    return await retryKeyMismatch(() => createCredentials(sources, files, serverName.value));
  } catch (error) {
    const isDefault = [cacert, cert, key].every(({ source }) => source === 'default');
    throw isDefault && isMissingFile(error) ? noCredentialsError(error, connection) : error;
  }
}

/** Renewal replaces the key and then the certificate, so a client that starts in between waits, for up to 0.5 s. */
async function retryKeyMismatch(load: () => Credentials): Promise<Credentials> {
  for (const pauseMs of [20, 80, 400]) {
    try {
      return load();
    } catch (error) {
      if (!(error instanceof MokvError) || error.metadata.reason !== 'key-mismatch') throw error;
    }
    await delay(pauseMs);
  }
  return load();
}

/** Creates the error for when no certificates are specified and the default files do not exist. */
function noCredentialsError(
  { message, cause }: MokvError,
  { endpoints }: ResolvedConnection,
): MokvError {
  const existing = advice`run '${sh`mokv context import FILE`}', or pass ${optionNames.certificates} (without TLS: ${optionNames.plainText})`;
  const [problem, hint] =
    endpoints.source === 'default'
      ? [
          'no cluster found',
          advice`start one with '${sh`mokv dev`}' (temporary) or '${sh`mokv serve`}'; to reach`,
        ]
      : [`no credentials for ${endpoints.value.join()}`, 'to reach'];
  return new MokvError('CONFIG', `${problem}: ${message}`, {
    hint: advice`${hint} an existing cluster, ${existing}`,
    cause,
  });
}

/** Loads credentials from files. Rejects with CONFIG or FILE_PERMISSION, identifying the missing or invalid file. */
export async function readCredentials(
  files: CredentialFiles,
  serverName?: string,
): Promise<Credentials> {
  return createCredentials(
    { ca: files.cacert, cert: files.cert, key: files.key },
    files,
    serverName,
  );
}

type Pems<Pem> = Readonly<Record<'ca' | 'cert' | 'key', Pem>>;

/** Creates credentials from paths or bytes. `files` provides the names to use in error messages. */
export function createCredentials(
  sources: Pems<string | Buffer>,
  files: CredentialFiles,
  serverName?: string,
): Credentials {
  const [ca, cert, key] = [
    createReader(sources.ca),
    createReader(sources.cert),
    createReader(sources.key),
  ];
  let identity = loadIdentity({ ca: ca(), cert: cert(), key: key() }, files);
  const secureContext = (): SecureContext => {
    try {
      const next = { ca: ca(), cert: cert(), key: key() };
      const isChanged = !next.ca.equals(identity.pems.ca) || !next.cert.equals(identity.pems.cert);
      const renewed = isChanged ? loadIdentity(next, files) : undefined;
      if (renewed !== undefined && canReplace(identity.certificate, renewed.certificate)) {
        identity = renewed;
      }
    } catch (error) {
      // The CA, certificate and key files are not replaced atomically. Keep the previous identity until they are
      // consistent again.
      if (!(error instanceof MokvError)) throw error;
    }
    if (!buildCaBundle(identity.trusted, unixTimeMs()).equals(identity.ca)) {
      identity = loadIdentity(identity.pems, files);
    }
    return identity.context;
  };
  return {
    files,
    secureContext,
    serverName,
    certificate: () => identity.certificate,
    findProblem: () => findCertificateProblem(identity, files),
    caProblem: () => findCaProblem(identity.authorities, files.cacert),
  };
}

/**
 * Creates token credentials from paths or bytes. Rotating the token creates a new TLS context, which moves calls off
 * the connections that used the old token.
 */
export function createTokenCredentials(
  sources: Readonly<Record<'ca' | 'token', string | Buffer>>,
  files: TokenCredentials['files'],
  serverName?: string,
): TokenCredentials {
  const token = createTokenReader(createReader(sources.token, tokenHint), files.token);
  const readCa =
    sources.ca === systemCa
      ? undefined
      : createReader(sources.ca, "specify the servers' CA certificate");
  const read = () => {
    const trusted = readCa && parseCertificates({ name: files.cacert, content: readCa() });
    return {
      token: token(),
      ca: trusted && buildCaBundle(trusted, unixTimeMs()).toString(),
      authorities: trusted?.map(({ certificate }) => certificate),
    };
  };
  const createContext = (ca: string | undefined) => buildSecureContext({ ca }, files.cacert);
  let current = read();
  let context = createContext(current.ca);
  const secureContext = (): SecureContext => {
    try {
      const next = read();
      if (next.token !== current.token || next.ca !== current.ca) context = createContext(next.ca);
      current = next;
    } catch (error) {
      // Keep the current context: a file can be briefly empty or missing while it is being replaced.
      if (!(error instanceof MokvError)) throw error;
    }
    return context;
  };
  return {
    files,
    secureContext,
    serverName,
    token,
    caProblem: () => current.authorities && findCaProblem(current.authorities, files.cacert),
  };
}

/**
 * How long a token is cached. Very short, because rotation scripts revoke the old token right after replacing the file.
 */
const tokenAgeMsMax = 5;

function createTokenReader(read: () => Buffer, name: string): () => string {
  let token = parseToken(read(), name);
  let readAtMs = performance.now();
  return () => {
    if (performance.now() - readAtMs < tokenAgeMsMax) return token;
    try {
      token = parseToken(read(), name);
    } catch (error) {
      // Keep the current token: the file can be briefly empty or missing while it is being replaced.
      if (!(error instanceof MokvError)) throw error;
    }
    readAtMs = performance.now();
    return token;
  };
}

const tokenHint =
  "create a token with 'mokv token create NAME'; a token is a single word starting with mokv_";

/** Parses a mokv token. Other content may be an unrelated secret, so it is never printed or sent. */
function parseToken(bytes: Buffer, name: string): string {
  const text = decodeText(bytes, name).trim();
  if (/^mokv_[\w.-]{1,500}$/.test(text)) return text;
  const what = text === '' ? 'is empty' : 'does not contain a token';
  throw new MokvError('CONFIG', `${name} ${what}`, { hint: tokenHint });
}

interface Identity {
  readonly pems: Pems<Buffer>;
  readonly context: SecureContext;
  readonly trusted: readonly PemCertificate[];
  /** The PEM-encoded CAs that the TLS context was created with. */
  readonly ca: Buffer;
  readonly certificate: X509Certificate;
  /** All certificates in the certificate file, leaf first. */
  readonly chain: readonly X509Certificate[];
  readonly authorities: readonly X509Certificate[];
}

/**
 * Parses the PEM files into a client identity. Rejects a CA file that contains no certificates, because OpenSSL would
 * fall back to the system CAs.
 */
function loadIdentity(pems: Pems<Buffer>, files: CredentialFiles): Identity {
  const trusted = parseCertificates({ name: files.cacert, content: pems.ca });
  const pair = parseKeyPair(
    { name: files.cert, content: pems.cert },
    { name: files.key, content: pems.key },
  );
  const ca = buildCaBundle(trusted, unixTimeMs());
  return {
    pems,
    trusted,
    ca,
    context: buildSecureContext({ ...tlsPemsOf(pair), ca }, files.cert),
    certificate: pair.chain[0].certificate,
    chain: pair.chain.map(({ certificate }) => certificate),
    authorities: trusted.map(({ certificate }) => certificate),
  };
}

function canReplace(old: X509Certificate, next: X509Certificate): boolean {
  if (findValidityProblem(next) !== undefined && findValidityProblem(old) === undefined)
    return false;
  // A reloaded certificate must belong to the same user. Request IDs are tracked per user, so a write retried as
  // another user would be applied twice.
  return commonNameOf(next) === commonNameOf(old);
}

function findValidityProblem(certificate: X509Certificate): string | undefined {
  return describeValidityError(certificate.toLegacyObject(), unixTimeMs());
}

/** The extended key usage clientAuth (RFC 5280 §4.2.1.12). */
const clientAuth = '1.3.6.1.5.5.7.3.2';

function findCertificateProblem(
  { certificate, chain, authorities }: Identity,
  files: CredentialFiles,
): string | undefined {
  const validityProblem = chain.map(findValidityProblem).find((problem) => problem !== undefined);
  if (validityProblem !== undefined) return validityProblem;
  if (certificate.ca) return 'it is a CA certificate, not a client certificate';
  // Despite its type, `keyUsage` is undefined if the certificate does not restrict its usage.
  if (certificate.keyUsage?.includes(clientAuth) === false) {
    return 'it is not a client certificate (missing the clientAuth key usage)';
  }
  if (chain.some((one) => authorities.some(({ publicKey }) => one.verify(publicKey))))
    return undefined;
  return `its issuer (${quoted(certificate.issuer)}) is not in ${files.cacert}`;
}

function findCaProblem(
  authorities: readonly X509Certificate[],
  cacert: string,
): string | undefined {
  const cas = authorities.filter(({ ca }) => ca);
  if (cas.length === 0) return `${cacert} does not contain a CA certificate`;
  const defects = cas.map(findValidityProblem);
  return defects.includes(undefined) ? undefined : `in ${cacert}, ${defects[0]}`;
}

/** Returns a function that reads the source. Only regular files are reread, because rereading a pipe would block. */
function createReader(
  source: string | Buffer,
  hint = `check ${optionNames.certificates}`,
): () => Buffer {
  if (typeof source !== 'string') return () => source;
  if (source.includes('-----BEGIN ')) {
    // Fail early: a "file not found" error would quote the PEM text and leak the key into logs.
    throw new MokvError('CONFIG', 'expected a file path, got PEM text', {
      hint: 'pass the path to the file; the library also accepts bytes, e.g. Buffer.from(text)',
    });
  }
  rejectSecret(source, 'a file path');
  const first = readBytes(source, hint);
  const path = resolve(source);
  return statSync(path).isFile() ? () => readBytes(path, hint) : () => first;
}

function readBytes(file: string, hint: string): Buffer {
  try {
    return readCredentialFile(file);
  } catch (error) {
    throw error instanceof MokvError && error.code === 'CONFIG' ? withHint(error, hint) : error;
  }
}

/**
 * Builds the TLS options for dialing a server. Its certificate must match `serverName` if that is set, and otherwise
 * either the host or the name shared by all mokv servers.
 */
export function tlsOptions(
  endpoint: DialTarget,
  { secureContext, serverName, token, files }: TlsSecurity,
): ConnectionOptions & { readonly noDelay: true } {
  const name = serverName ?? endpoint.host;
  const acceptsSharedName = serverName === undefined && !(token && files.cacert === systemCa);
  return {
    ...dialOptions(endpoint),
    noDelay: true,
    secureContext: secureContext(),
    ALPNProtocols: ['h2'],
    ...sniOptions(name),
    checkServerIdentity: (_host, certificate) => {
      if (acceptsSharedName && hasSharedServerName(certificate)) return undefined;
      return checkServerIdentity(name, certificate);
    },
  };
}

/**
 * Whether the certificate has the name shared by all mokv servers. Checks only the subject alternative names, because
 * the subject could be a user name.
 */
function hasSharedServerName({ raw }: PeerCertificate): boolean {
  const options = { subject: 'never', wildcards: false } as const;
  return new X509Certificate(raw).checkHost(anyServerName, options) !== undefined;
}
