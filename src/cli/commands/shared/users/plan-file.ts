import { dirname, join } from 'node:path';
import type { mokv } from '../../../../api/gen/messages.js';
import type { CallLimits } from '../../../../client/connection/call-limits.ts';
import type { Access } from '../../../../client/contexts/access-file.ts';
import { systemCa } from '../../../../client/contexts/connection-environment.ts';
import { resolveConnection } from '../../../../client/contexts/resolve-connection.ts';
import type { Sourced } from '../../../../client/contexts/resolve-security.ts';
import type { KvClient } from '../../../../client/kv-client.ts';
import type { LoadedAuthority } from '../../../../pki/authority.ts';
import { readUserAuthority } from '../../../../pki/ca-directory.ts';
import { canceled } from '../../../../shared/cluster/rotation-steps.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { orFailure } from '../../../../shared/failures.ts';
import { readCredentialFile } from '../../../../shared/files/small-file.ts';
import { type PemCertificate, parseCertificates } from '../../../../shared/formats/pem.ts';
import {
  isLoopback,
  isWildcardAddress,
  parseEndpoint,
  parseHostPort,
} from '../../../../shared/net/host-port.ts';
import type { Run } from '../../../framework/command-context.ts';
import type { FileOptions } from './credential-flags.ts';

export interface FilePlan {
  readonly connection: Omit<Access, 'user' | 'cert' | 'key' | 'token'>;
  /** Who signs the certificate. If undefined, a token is issued instead. */
  readonly signer: LoadedAuthority | 'cluster' | undefined;
  /** Whether to issue a token if the cluster turns out to be unable to sign. */
  readonly allowsToken: boolean;
}

/** Determines the connection settings and credential type for an access file, without changing anything. */
export async function planFile(
  run: Run<FileOptions>,
  client: KvClient,
  call: CallLimits,
): Promise<FilePlan> {
  const { address, publicCa, credential, dir } = run.options;
  const { security, endpoints, production } = await resolveConnection(run.environment, run.options);
  // Fail early if the caller is not an administrator.
  await client.access.listSubjects(call);
  if (security.type === 'insecure')
    throw new MokvError('USAGE', 'users and access files require TLS');
  if (publicCa && (address === undefined || credential === 'certificate' || dir !== undefined)) {
    throw new MokvError(
      'USAGE',
      '--public-ca requires --address (the proxy address) and cannot be used with client certificates or --dir',
    );
  }

  const [status, servers, caller] = await Promise.all([
    client.cluster.status(call),
    client.getServers(call),
    client.access.whoAmI(call),
  ]);
  const own = publicCa ? undefined : readTrustedCertificates(security.cacert);
  const trusted = own && status.managed ? await applyRotation(own, client, call) : own;
  const wantsToken = credential === 'token' || publicCa;
  if (wantsToken && !caller.takesTokens)
    throw new MokvError('CONDITION_FAILED', `${caller.nodeId} does not accept tokens`, {
      hint: "run 'mokv token enable'",
    });
  const choice = wantsToken
    ? { signer: undefined, allowsToken: true }
    : chooseSigner(run.options, caller, {
        local: await findLocalCa(run, security.cacert, acceptedBy(status, trusted)),
        clusterSigns: status.managed === true && trusted !== undefined,
      });
  const connection = {
    endpoints:
      address ??
      chooseEndpoints(
        endpoints.value,
        servers.map((one) => one.address),
      ),
    cluster: status.clusterId || undefined,
    serverName: publicCa ? undefined : security.serverName.value,
    production,
    // Copy only the certificates, because the CA file may also contain the private key.
    ca: trusted?.map(({ pem }) => pem).join(''),
  };
  return { connection, ...choice };
}

function chooseSigner(
  { credential, ttl }: FileOptions,
  { takesTokens, tokenId, nodeId }: mokv.v1.WhoAmIResponse,
  {
    local,
    clusterSigns,
  }: { readonly local: LoadedAuthority | undefined; readonly clusterSigns: boolean },
): Omit<FilePlan, 'connection'> {
  const allowsToken = takesTokens && credential === undefined;
  if (local !== undefined) return { signer: local, allowsToken };
  // A caller with a token may be behind a TLS proxy, which client certificates cannot pass.
  if (allowsToken && (!clusterSigns || tokenId !== '' || ttl === 0))
    return { signer: undefined, allowsToken };
  if (clusterSigns) return { signer: 'cluster', allowsToken };
  if (credential !== undefined) throw noCaKeyError('on this machine');
  throw new MokvError(
    'CONDITION_FAILED',
    `${nodeId} does not accept tokens, and its CA key was not found`,
    {
      hint: "use --dir to specify the directory containing ca-key.pem, or run 'mokv token enable'",
    },
  );
}

function noCaKeyError(where: string): MokvError {
  return new MokvError('CONFIG', `CA key for this cluster not found ${where}`, {
    hint: 'use --dir to specify the directory containing ca-key.pem, or pass --credential token',
  });
}

/** Drops the CAs that the node doesn't accept for clients, since a CA file may cover several clusters. */
function acceptedBy(
  { tlsFiles }: mokv.v1.StatusResponse,
  trusted: readonly PemCertificate[] = [],
): readonly PemCertificate[] {
  const accepted = tlsFiles.find(({ use }) => use === 'server')?.authorities;
  const both = trusted.filter(({ certificate }) => accepted?.includes(certificate.fingerprint256));
  // Nothing matches if the CA was reissued with the same key.
  return both.length > 0 ? both : trusted;
}

function readTrustedCertificates({
  value,
  content,
}: Sourced<string>): readonly PemCertificate[] | undefined {
  if (value === systemCa) return undefined;
  return parseCertificates({ name: value, content: content?.() ?? readCredentialFile(value) });
}

/** The caller's own access file may lack the cluster's new CA, or still contain the one that it has dropped. */
async function applyRotation(
  own: readonly PemCertificate[],
  { access }: KvClient,
  call: CallLimits,
): Promise<readonly PemCertificate[]> {
  const rotation = await orFailure(access.getRotation(call));
  if (rotation instanceof MokvError) {
    if (rotation.code === 'CONDITION_FAILED') return own;
    throw rotation;
  }
  if (rotation.step === canceled)
    return own.filter(({ certificate }) => `${certificate}` !== rotation.certificate);
  if (rotation.trustedMs === 0) return own;
  const next = parseCertificates({
    name: 'the new CA',
    content: Buffer.from(rotation.certificate),
  });
  const dropped = rotation.step === 'drop' ? rotation.oldFingerprint : undefined;
  const kept = own.filter(
    ({ certificate }) =>
      `${certificate}` !== rotation.certificate && certificate.fingerprint256 !== dropped,
  );
  return [...kept, ...next];
}

/** Finds the CA on disk. Only accepts a CA in `trusted`, because ~/.mokv may belong to another cluster. */
async function findLocalCa(
  { environment: { home }, options: { dir } }: Run<FileOptions>,
  cacert: Sourced<string>,
  trusted: readonly PemCertificate[],
): Promise<LoadedAuthority | undefined> {
  const defaultDirs = [dirname(cacert.value), ...(home ? [join(home, '.mokv')] : [])];
  for (const directory of dir === undefined ? defaultDirs : [dir]) {
    const reading = readUserAuthority(directory);
    const found = await (dir === undefined ? orFailure(reading) : reading);
    if (found instanceof MokvError) continue;
    if (trusted.some(({ certificate }) => certificate.raw.equals(found.certificate.raw)))
      return found;
  }
  if (dir === undefined) return undefined;
  throw noCaKeyError(`in ${dir}`);
}

/**
 * Merges the caller's endpoints, which may include a load balancer, with the advertised ones. Drops loopback addresses,
 * such as a local port forward, unless there are no others.
 */
function chooseEndpoints(own: readonly string[], advertised: readonly string[]): string[] {
  const all = [...new Set([...own, ...advertised])].filter(parseHostPort);
  const remote = all.filter((one) => !isLocalOnly(one));
  return remote.length > 0 ? remote : all;
}

export function isLocalOnly(endpoint: string): boolean {
  const { host } = parseEndpoint(endpoint);
  return isLoopback(host) || isWildcardAddress(host);
}
