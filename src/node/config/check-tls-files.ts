import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { basename, dirname, join } from 'node:path';
import { nodeIdOfCertificate } from '../../pki/certificate-names.ts';
import {
  type CertificateFacts,
  inspectCertificate,
  mayServe,
} from '../../pki/inspect-certificate.ts';
import { anyServerName } from '../../shared/cluster/names.ts';
import { MokvError, withHint } from '../../shared/errors.ts';
import { isMissingFile } from '../../shared/files/file-error.ts';
import {
  endsSoon,
  notAfterOf,
  notBeforeOf,
  validityOf,
} from '../../shared/net/certificate-validity.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { NodeConfig, NodeSecurity } from './node-config.ts';
import { readTlsFiles, type TlsContent } from './read-tls-files.ts';
import { plainTextWarnings } from './warnings.ts';

/**
 * Finds problems before the node starts that would otherwise show in the first TLS handshake, or when a certificate
 * expires. Rejects with CONFIG or FILE_PERMISSION naming the file; resolves with warnings, one line each. A node
 * without TLS reads no file, and its warnings explain what that means.
 */
export async function checkTlsFiles(config: NodeConfig, now: Date): Promise<readonly string[]> {
  const { security } = config;
  if (security === undefined) return plainTextWarnings(config);
  const server = await checkServerFiles(config, security, now).catch(explainMissing);
  const peer = await checkPeerFiles(config, security, now);
  return [...new Set([...server.warnings, ...peer.warnings])];
}

export interface CheckedFiles extends TlsContent {
  readonly warnings: readonly string[];
}

/** Reads what the node shows to clients, for a start and for a reload. */
export async function checkServerFiles(
  config: NodeConfig,
  { serverTls, tlsProtocol }: NodeSecurity,
  now: Date,
): Promise<CheckedFiles> {
  const content = await readTlsFiles(serverTls, tlsProtocol);
  const pair = usablePair(content, 'serverAuth', now);
  return { ...content, warnings: [...warningsOf(content, now), ...warningsOfHost(pair, config)] };
}

/** Reads what the node shows to other nodes, for a start and for a reload. */
export async function checkPeerFiles(
  { nodeName }: NodeConfig,
  { peerTls, tlsProtocol }: NodeSecurity,
  now: Date,
): Promise<CheckedFiles> {
  const content = await readTlsFiles(peerTls, tlsProtocol);
  const pair = usablePair(content, 'clientAuth', now);
  return {
    ...content,
    warnings: [...warningsOf(content, now), ...warningsOfNodeName(pair, nodeName)],
  };
}

/** Why those who have the same CA file refuse the certificate; undefined if they take it. */
export function trustDefectOf(content: TlsContent, now: Date): string | undefined {
  const { files, trustedChain, shown } = content;
  if (trustedChain.length === 0)
    return `${files.certFile} comes from none of the CAs in ${files.caFile}`;
  const invalid = [shown, ...trustedChain].find(
    (one) => one.ca && (now < notBeforeOf(one) || now > notAfterOf(one)),
  );
  if (invalid === undefined) return undefined;
  const span = `${notBeforeOf(invalid).toISOString()} to ${notAfterOf(invalid).toISOString()}`;
  return `${files.certFile} comes from the CA ${quoted(invalid.subject)}, which is valid from ${span}, not now`;
}

function warningsOf(content: TlsContent, now: Date): string[] {
  const { files, shown, authority } = content;
  const defect = trustDefectOf(content, now);
  const ending = [
    { what: files.certFile, certificate: shown },
    { what: `the CA in ${files.caFile}`, certificate: authority },
  ].filter(({ certificate }) => endsSoon(validityOf(certificate), now.getTime()));
  return [
    ...(defect === undefined ? [] : [defect]),
    ...ending.map(
      ({ what, certificate }) => `${what} expires on ${notAfterOf(certificate).toISOString()}`,
    ),
  ];
}

/** A configuration without TLS files means plain text to mökv, and the default files to mokv. */
function explainMissing(error: unknown): never {
  if (!isMissingFile(error)) throw error;
  throw withHint(
    error,
    "'mokv cert init' makes the files of a first node; --insecure runs without TLS and access rules, as mökv does without certificates",
  );
}

interface Pair {
  readonly path: string;
  readonly keyPath: string;
  readonly certificate: TlsContent['certificate'];
  readonly facts: CertificateFacts;
}

function usablePair(
  { files, certificate }: TlsContent,
  purpose: 'serverAuth' | 'clientAuth',
  now: Date,
): Pair {
  const facts = inspectCertificate(certificate, now);
  const pair = { path: files.certFile, keyPath: files.keyFile, certificate, facts };
  refuseWrongTime(pair, now);
  refuseWrongPurpose(pair, purpose);
  return pair;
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
      hint: expiryHint(pair),
    });
  }
}

function refuseWrongPurpose({ path, facts }: Pair, purpose: 'serverAuth' | 'clientAuth'): void {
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
function warningsOfHost(pair: Pair, { bindAddress, advertised }: NodeConfig): string[] {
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

function warningsOfNodeName({ path, certificate }: Pair, nodeName: string): string[] {
  const nodeId = nodeIdOfCertificate(certificate);
  if (nodeId === nodeName) return [];
  if (nodeId === undefined) {
    return [`${path} names no node: the policy must allow its user the action peer on cluster`];
  }
  throw new MokvError('CONFIG', `${path} is for the node ${nodeId}, and node-name is ${nodeName}`, {
    hint: hasAuthorityKey(path)
      ? ownPairHint(path, nodeName)
      : `set node-name to ${nodeId} if this is that node; else use the files that 'mokv cert node ${nodeName}' makes where the key of the CA is`,
  });
}

function expiryHint(pair: Pair): string {
  const directory = dirname(pair.path);
  if (!isOurs(pair)) return renewalHint(pair, hostsOf(pair.facts));
  if (hasAuthorityKey(pair.path)) return `mokv cert renew --dir ${directory}`;
  return `where the key of its CA is, 'mokv cert renew' makes a new one; put it and its key in ${directory}`;
}

/**
 * The command that replaces the certificate by one for these hosts. Without `--host` the new one would only be valid
 * for the hosts of the profile.
 */
function renewalHint(pair: Pair, hosts: readonly string[]): string {
  const { path } = pair;
  if (!isOurs(pair))
    return `have its CA make a new one for ${hosts.join(', ')}, and put it in its place`;
  return `mokv cert server --dir ${dirname(path)} --name ${basename(path, '.pem')} --host ${hosts.join(',')} --force`;
}

/** Whether `mokv cert` may have made it, by its kind and the names of its files. */
function isOurs({ path, keyPath, facts }: Pair): boolean {
  const isOfNode = facts.kind === 'server' || facts.kind === 'peer';
  return isOfNode && path.endsWith('.pem') && keyPath === path.replace(/\.pem$/, '-key.pem');
}

function hasAuthorityKey(certFile: string): boolean {
  return existsSync(join(dirname(certFile), 'ca-key.pem'));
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
