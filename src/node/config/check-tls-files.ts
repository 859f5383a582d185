import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { nodeIdOfCertificate } from '../../pki/certificate-names.ts';
import {
  type CertificateFacts,
  inspectCertificate,
  mayServe,
} from '../../pki/inspect-certificate.ts';
import { type PemBlock, parsePem, readPemFile } from '../../pki/pem-file.ts';
import { readSecretFile } from '../../pki/secret-file.ts';
import { MokvError } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/file-error.ts';
import { anyServerName } from '../../shared/names.ts';
import type { NodeConfig, TlsFiles } from './node-config.ts';
import { plainTextWarnings } from './warnings.ts';

const limits = { expiryWarningDays: 14, keyBytesMax: 1024 * 1024 } as const;

/**
 * Finds problems before the node starts that would otherwise show in the first TLS handshake, or when a certificate
 * expires. Rejects with CONFIG or FILE_PERMISSION naming the file; resolves with warnings, one line each. A node
 * without TLS reads no file, and its warnings explain what that means.
 */
export async function checkTlsFiles(config: NodeConfig, now: Date): Promise<readonly string[]> {
  if (config.security === undefined) return plainTextWarnings(config);
  const server = await checkPair(config.security.serverTls, now).catch(explainMissing);
  const peer = await checkPair(config.security.peerTls, now);
  refuseWrongPurpose(server, 'serverAuth');
  refuseWrongPurpose(peer, 'clientAuth');
  return [
    ...server.warnings,
    ...warningsOfHost(server, config),
    ...peer.warnings,
    ...warningsOfNodeName(peer, config.nodeName),
  ];
}

/** A configuration without TLS files means plain text to mökv, and the default files to mokv. */
function explainMissing(error: unknown): never {
  if (!(error instanceof MokvError) || errnoCodeOf(error.cause) !== 'ENOENT') throw error;
  throw new MokvError(error.code, error.message, {
    hint: "'mokv cert init' makes the files of a first node; --insecure runs without TLS and access rules, as mökv does without certificates",
    cause: error.cause,
  });
}

interface CheckedPair {
  readonly path: string;
  readonly keyPath: string;
  readonly certificate: X509Certificate;
  readonly facts: CertificateFacts;
  readonly warnings: readonly string[];
}

async function checkPair({ certFile, keyFile, caFile }: TlsFiles, now: Date): Promise<CheckedPair> {
  const [certificate, ...intermediates] = await readCertificates(certFile);
  const authorities = await readAuthorities(caFile);
  const key = await readKey(keyFile);
  if (!certificate.checkPrivateKey(key)) {
    throw new MokvError('CONFIG', `${keyFile} is not the key of ${certFile}`, {
      hint: 'give the two files that were made together',
    });
  }
  const facts = inspectCertificate(certificate, now);
  refuseWrongTime({ path: certFile, keyPath: keyFile, certificate, facts }, now);
  const isIssued = [...intermediates, ...authorities].some(
    (issuer) => certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey),
  );
  const warnings = [
    ...(isIssued ? [] : [`${certFile} comes from none of the CAs in ${caFile}`]),
    ...(facts.daysLeft < limits.expiryWarningDays
      ? [`${certFile} expires on ${facts.notAfter.toISOString()}`]
      : []),
  ];
  return { path: certFile, keyPath: keyFile, certificate, facts, warnings };
}

async function readCertificates(path: string): Promise<[X509Certificate, ...X509Certificate[]]> {
  const { blocks } = await readPemFile(path);
  const [first, ...rest] = blocks.map((block) => certificateOf(block, path));
  if (first === undefined) throw new MokvError('CONFIG', `${path} holds no certificate`);
  return [first, ...rest];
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

async function readKey(path: string): Promise<KeyObject> {
  const bytes = await readSecretFile(path, limits.keyBytesMax);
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

function refuseWrongTime(pair: Pair, now: Date): void {
  const { path, facts } = pair;
  const today = now.toISOString();
  if (now < facts.notBefore) {
    const from = facts.notBefore.toISOString();
    throw new MokvError('CONFIG', `${path} is not valid before ${from}, and now is ${today}`, {
      hint: 'set the clock of this machine',
    });
  }
  if (now > facts.notAfter) {
    const until = facts.notAfter.toISOString();
    throw new MokvError('CONFIG', `${path} expired on ${until}, and now is ${today}`, {
      hint: renewalHint(pair, hostsOf(facts)),
    });
  }
}

function refuseWrongPurpose(
  { path, facts }: CheckedPair,
  purpose: 'serverAuth' | 'clientAuth',
): void {
  if (mayServe(facts, purpose)) return;
  const found = facts.purposes.join(', ');
  throw new MokvError('CONFIG', `${path} is for ${found}, and ${purpose} is needed`, {
    hint: 'mokv cert inspect shows what a certificate is for',
  });
}

/**
 * Clients check that the certificate has the name of all servers or, with an older certificate, the host that they
 * called. If clients are sent another host than that of bind-addr, a mismatch is only a warning, because they may call
 * the node by a name that the certificate has.
 */
function warningsOfHost(pair: CheckedPair, { bindAddress, advertised }: NodeConfig): string[] {
  const { path, certificate, facts } = pair;
  const { host } = advertised.clients;
  if (certificate.checkHost(anyServerName, { subject: 'never' }) !== undefined) return [];
  const matches =
    isIP(host) === 0
      ? certificate.checkHost(host, { subject: 'never' })
      : certificate.checkIP(host);
  if (matches !== undefined) return [];
  const names = facts.names.map(({ value }) => value).join(', ') || 'no host';
  const hint = renewalHint(pair, [...hostsOf(facts), host]);
  if (host !== bindAddress.host) {
    return [`${path} is for ${names}, and clients are told to call ${host}: ${hint}`];
  }
  throw new MokvError('CONFIG', `${path} is for ${names}, and bind-addr says ${host}`, { hint });
}

function warningsOfNodeName({ path, certificate }: CheckedPair, nodeName: string): string[] {
  const nodeId = nodeIdOfCertificate(certificate);
  if (nodeId === nodeName) return [];
  if (nodeId === undefined) {
    return [`${path} names no node: the policy must allow its user the action peer on cluster`];
  }
  throw new MokvError('CONFIG', `${path} is for the node ${nodeId}, and node-name is ${nodeName}`, {
    hint: ownPairHint(path, nodeName),
  });
}

type Pair = Omit<CheckedPair, 'warnings'>;

/**
 * The command that replaces the certificate by one for these hosts. Without `--host` the new one would only be valid
 * for the hosts of the profile.
 */
function renewalHint(
  { path, keyPath, certificate, facts }: Pair,
  hosts: readonly string[],
): string {
  const directory = dirname(path);
  const base = basename(path, '.pem');
  const isOurs =
    (facts.kind === 'server' || facts.kind === 'peer') &&
    path === join(directory, `${base}.pem`) &&
    keyPath === join(directory, `${base}-key.pem`);
  if (!isOurs) return `have its CA make a new one for ${hosts.join(', ')}, and put it in its place`;
  const who = facts.kind === 'peer' ? `peer ${nodeIdOfCertificate(certificate)}` : 'server';
  return `mokv cert ${who} --dir ${directory} --name ${base} --host ${hosts.join(',')} --force`;
}

/** The new pair gets a file name of its own, because the other node may still need its pair. */
function ownPairHint(path: string, nodeName: string): string {
  const directory = dirname(path);
  const base = join(directory, `${nodeName}-peer`);
  return `mokv cert peer ${nodeName} --dir ${directory} makes one; start with --peer-tls-cert-file ${base}.pem --peer-tls-key-file ${base}-key.pem`;
}

function hostsOf({ names }: CertificateFacts): string[] {
  const hosts = names.filter(({ type }) => type !== 'uri').map(({ value }) => value);
  return hosts.filter((host) => host !== anyServerName);
}

function unreadable(message: string, cause: unknown): MokvError {
  return new MokvError('CONFIG', message, { cause });
}
