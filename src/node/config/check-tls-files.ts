import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { systemCertDir } from '../../client/contexts/local-node.ts';
import { nodeIdOfCertificate, parseSubjectAltNames } from '../../pki/certificate-names.ts';
import {
  allowsPurpose,
  type CertificateDetails,
  inspectCertificate,
} from '../../pki/inspect-certificate.ts';
import { anyServerName } from '../../shared/cluster/names.ts';
import { MokvError, withHint } from '../../shared/errors.ts';
import { isMissingFile, missingPathOf } from '../../shared/files/file-error.ts';
import { expiresSoon, validityOf } from '../../shared/net/certificate-validity.ts';
import { isLoopback } from '../../shared/net/host-port.ts';
import { sh } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { shellWord } from '../../shared/text/shell-word.ts';
import type { NodeConfig, NodeSecurity } from './node-config.ts';
import { readTlsFiles, type TlsContent } from './read-tls-files.ts';
import { plainTextWarnings } from './warnings.ts';

/**
 * Checks at startup for problems that would otherwise surface at the first TLS handshake or on certificate expiry.
 * Resolves with one-line warnings, or rejects with CONFIG or FILE_PERMISSION and the file's path. Without TLS, reads no
 * files and returns the plaintext warnings. Skips the certificates in `due`, which are about to be replaced.
 */
export async function checkTlsFiles(
  config: NodeConfig,
  now: Date,
  due: readonly string[] = [],
): Promise<readonly string[]> {
  const { security } = config;
  if (security === undefined) return plainTextWarnings(config);
  const skipped = { warnings: [] };
  const server = due.includes(security.serverTls.certFile)
    ? skipped
    : await checkServerFiles(config, security, now).catch(explainMissing);
  const peer = due.includes(security.peerTls.certFile)
    ? skipped
    : await checkPeerFiles(config, security, now);
  return [...new Set([...server.warnings, ...peer.warnings])];
}

export interface CheckedFiles extends TlsContent {
  readonly warnings: readonly string[];
}

/** Loads and validates the server TLS files at startup and on reload. */
export async function checkServerFiles(
  config: NodeConfig,
  { serverTls, tlsProtocol }: NodeSecurity,
  now: Date,
): Promise<CheckedFiles> {
  const content = await readTlsFiles(serverTls, tlsProtocol);
  const pair = validateKeyPair(content, 'serverAuth', now);
  return {
    ...content,
    warnings: [...certificateWarnings(content, now), ...checkHostName(pair, config)],
  };
}

/** Loads and validates the peer TLS files at startup and on reload. */
export async function checkPeerFiles(
  { nodeName }: NodeConfig,
  { peerTls, tlsProtocol }: NodeSecurity,
  now: Date,
): Promise<CheckedFiles> {
  const content = await readTlsFiles(peerTls, tlsProtocol);
  const pair = validateKeyPair(content, 'clientAuth', now);
  return {
    ...content,
    warnings: [...certificateWarnings(content, now), ...checkPeerNodeName(pair, nodeName)],
  };
}

/** Returns why the certificate fails verification against its own CA file, or undefined if it passes. */
export function findTrustError(content: TlsContent, now: Date): string | undefined {
  const { files, trustedChain, firstExpiring } = content;
  if (trustedChain.length === 0)
    return `${files.certFile} was not issued by any CA in ${files.caFile}`;
  const invalid = [firstExpiring, ...trustedChain].find(
    (one) => one.ca && (now < one.validFromDate || now > one.validToDate),
  );
  if (invalid === undefined) return undefined;
  const span = `${invalid.validFromDate.toISOString()} to ${invalid.validToDate.toISOString()}`;
  return `${files.certFile} was issued by CA ${quoted(invalid.subject)}, which is only valid from ${span}`;
}

function certificateWarnings(content: TlsContent, now: Date): string[] {
  const { files, firstExpiring, authority } = content;
  const defect = findTrustError(content, now);
  const expiring = [
    { what: files.certFile, certificate: firstExpiring },
    { what: `the CA in ${files.caFile}`, certificate: authority },
  ].filter(({ certificate }) => expiresSoon(validityOf(certificate), now.getTime()));
  return [
    ...(defect === undefined ? [] : [defect]),
    ...expiring.map(
      ({ what, certificate }) => `${what} expires on ${certificate.validToDate.toISOString()}`,
    ),
  ];
}

/**
 * Adds a hint to the error for a missing TLS file. Users of Go mökv may expect plaintext when no files are configured,
 * but mokv looks for them at the default paths.
 */
function explainMissing(error: unknown): never {
  if (!isMissingFile(error)) throw error;
  if (missingPathOf(error)?.startsWith(`${systemCertDir}/`)) {
    throw withHint(
      error,
      "run 'sudo mokv init' to create a cluster, or the line that 'mokv invite' prints on a member to join one; " +
        "with your own CA, copy the files from 'mokv cert node NAME'",
    );
  }
  throw withHint(
    error,
    "run 'mokv cert init' to create the certificates for a new cluster, or pass --insecure to run without TLS " +
      'and access control, as Go mökv does without certificates',
  );
}

interface Pair {
  readonly path: string;
  readonly keyPath: string;
  readonly certificate: TlsContent['certificate'];
  readonly facts: CertificateDetails;
}

function validateKeyPair(
  { files, certificate, authority }: TlsContent,
  purpose: 'serverAuth' | 'clientAuth',
  now: Date,
): Pair {
  const facts = inspectCertificate(certificate, now);
  const pair = { path: files.certFile, keyPath: files.keyFile, certificate, facts };
  checkValidityPeriod(pair, authority.validFromDate, now);
  checkPurpose(pair, purpose);
  return pair;
}

function checkValidityPeriod(pair: Pair, authorityFrom: Date, now: Date): void {
  const { path, facts } = pair;
  const today = now.toISOString();
  if (now < facts.notBefore) {
    const from = facts.notBefore.toISOString();
    throw new MokvError('CONFIG', `${path} is not valid before ${from} (current time: ${today})`, {
      hint: earlyHint(pair, now < authorityFrom),
    });
  }
  if (now > facts.notAfter) {
    const until = facts.notAfter.toISOString();
    throw new MokvError('CONFIG', `${path} expired on ${until} (current time: ${today})`, {
      hint: expiryHint(pair),
    });
  }
}

function checkPurpose({ path, facts }: Pair, purpose: 'serverAuth' | 'clientAuth'): void {
  if (allowsPurpose(facts, purpose)) return;
  const found = facts.purposes.join(', ');
  throw new MokvError('CONFIG', `${path} is valid for ${found}, but ${purpose} is required`, {
    hint: "mokv cert inspect shows a certificate's key usages",
  });
}

/**
 * Checks that the server certificate contains a name that clients verify: `anyServerName` or, in a certificate without
 * it, the advertised client host. If that host differs from bind-addr, a mismatch is only a warning, because clients
 * may dial another name that the certificate covers.
 */
function checkHostName(pair: Pair, config: NodeConfig): string[] {
  const { bindAddress, advertised } = config;
  const { path, certificate, facts } = pair;
  const { host } = advertised.clients;
  if (certificate.checkHost(anyServerName, { subject: 'never' }) !== undefined) {
    if (findUncoveredHost(certificate, config) === undefined) return [];
    const where = hasCaKey(path) ? '' : ' (needs the CA key)';
    return [
      `the certificate ${path} is only valid for localhost, so curl and etcdctl reject it at ${host}: ${renewalHint(pair, [host])}${where}`,
    ];
  }
  const matches =
    isIP(host) === 0
      ? certificate.checkHost(host, { subject: 'never' })
      : certificate.checkIP(host);
  if (matches !== undefined) return [];
  const names = facts.names.map(({ value }) => value).join(', ') || 'no host';
  const hint = renewalHint(pair, [...hostsOf(facts), host]);
  if (host !== bindAddress.host) {
    return [`${path} is valid for ${names}, but the advertised client host is ${host}: ${hint}`];
  }
  throw new MokvError('CONFIG', `${path} is valid for ${names}, but bind-addr uses ${host}`, {
    hint,
  });
}

/**
 * Returns the advertised client host if the node was opened to the network but kept its localhost certificate. A
 * certificate with any other name was issued for the network on purpose, and its clients may rely on `anyServerName`.
 */
export function findUncoveredHost(
  { subjectAltName = '' }: TlsContent['certificate'],
  { advertised: { clients } }: NodeConfig,
): string | undefined {
  const isLocal = parseSubjectAltNames(subjectAltName).every(
    ({ value }) => value === anyServerName || isLoopback(value),
  );
  return isLocal && !isLoopback(clients.host) && clients.host !== anyServerName
    ? clients.host
    : undefined;
}

function checkPeerNodeName({ path, certificate }: Pair, nodeName: string): string[] {
  const nodeId = nodeIdOfCertificate(certificate);
  if (nodeId === nodeName) return [];
  if (nodeId === undefined) {
    return [
      `${path} contains no node name: the policy must grant the certificate's user the peer action on "cluster"`,
    ];
  }
  throw new MokvError(
    'CONFIG',
    `${path} was issued for node ${nodeId}, but node-name is ${nodeName}`,
    {
      hint: hasCaKey(path)
        ? newPeerPairHint(path, nodeName)
        : `set node-name to ${nodeId} if this is that node; otherwise run '${sh`mokv cert node ${nodeName}`}' ` +
          'on the machine with the CA key and use the new files',
    },
  );
}

function earlyHint(pair: Pair, isAuthorityEarly: boolean): string {
  if (isIssuedByMokv(pair) && isAuthorityEarly)
    return earlyAuthorityHint(hasCaKey(pair.path) ? dirname(pair.path) : 'CA_DIRECTORY');
  const fix = isIssuedByMokv(pair)
    ? "run 'mokv cert renew --force' on the machine with the CA key, and install the new files"
    : renewalHint(pair, hostsOf(pair.facts));
  return `check the system clock; if it is right, the certificate was issued while a clock was ahead: wait until it is valid, or ${fix}`;
}

/** The fix for a CA that is not valid yet. */
export function earlyAuthorityHint(directory: string): string {
  return (
    'check the system clock; if it is right, the CA was created while a clock was ahead: wait until the CA is valid, ' +
    'or stop the node and replace the CA, which keeps the data but invalidates access files: ' +
    `for step in trust issue drop; do mokv cert rotate-ca $step --offline --force --dir ${shellWord(directory)}; done ` +
    "(with several nodes, see 'mokv cert rotate-ca --help')"
  );
}

function expiryHint(pair: Pair): string {
  const directory = dirname(pair.path);
  if (!isIssuedByMokv(pair)) return renewalHint(pair, hostsOf(pair.facts));
  if (hasCaKey(pair.path)) return String(sh`mokv cert renew --dir=${directory}`);
  return `run 'mokv cert renew' on the machine with the CA key, then copy the new certificate and key to ${directory}`;
}

/**
 * Returns a hint for reissuing the certificate for `hosts`. Without `--host`, the new certificate would cover only the
 * profile's default hosts.
 */
function renewalHint(pair: Pair, hosts: readonly string[]): string {
  const { path } = pair;
  if (!isIssuedByMokv(pair))
    return `replace the certificate with one issued by its CA for ${hosts.join(', ')}`;
  return String(
    sh`mokv cert server --dir=${dirname(path)} --name=${basename(path, '.pem')} --host=${hosts.join(',')} --force`,
  );
}

/** Infers whether `mokv cert` issued the certificate, based on its kind and file names. */
function isIssuedByMokv({ path, keyPath, facts }: Pair): boolean {
  const isNodeCertificate = facts.kind === 'server' || facts.kind === 'peer';
  return (
    isNodeCertificate && path.endsWith('.pem') && keyPath === path.replace(/\.pem$/, '-key.pem')
  );
}

function hasCaKey(certFile: string): boolean {
  return existsSync(join(dirname(certFile), 'ca-key.pem'));
}

/**
 * Returns the hint for a peer certificate that belongs to another node. It suggests new file names, because that node
 * may still need the existing certificate and key.
 */
function newPeerPairHint(path: string, nodeName: string): string {
  const directory = dirname(path);
  const base = join(directory, `${nodeName}-peer`);
  return (
    `run ${sh`mokv cert peer ${nodeName} --dir=${directory}`}, then start with ` +
    String(sh`--peer-tls-cert-file=${base}.pem --peer-tls-key-file=${base}-key.pem`)
  );
}

function hostsOf({ names }: CertificateDetails): string[] {
  const hosts = names.filter(({ type }) => type !== 'uri').map(({ value }) => value);
  return hosts.filter((host) => host !== anyServerName);
}
