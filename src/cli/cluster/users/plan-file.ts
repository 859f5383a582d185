import { dirname, join } from 'node:path';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { Access } from '../../../client/contexts/access-file.ts';
import { systemCa } from '../../../client/contexts/connection-environment.ts';
import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import type { Sourced } from '../../../client/contexts/resolve-security.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import type { LoadedAuthority } from '../../../pki/authority.ts';
import { readAuthority } from '../../../pki/certificate-files.ts';
import { MokvError } from '../../../shared/errors.ts';
import { readPemFile } from '../../../shared/files/small-file.ts';
import { type PemCertificate, parseCertificates } from '../../../shared/formats/pem.ts';
import { isLoopback, parseHostPort } from '../../../shared/net/host-port.ts';
import type { Run } from '../../command-context.ts';
import { orFailure } from '../../errors.ts';
import type { FileOptions } from './credential-flags.ts';

interface FilePlan {
  readonly connection: Omit<Access, 'user' | 'cert' | 'key' | 'token'>;
  /** The CA that signs the certificate. If undefined, a token is issued instead. */
  readonly authority: LoadedAuthority | undefined;
}

/** Determines the connection settings and credential type for an access file, without changing anything. */
export async function planFile(
  run: Run<FileOptions>,
  client: KvClient,
  call: CallLimits,
): Promise<FilePlan> {
  const { address, publicCa, credential, dir } = run.options;
  const { security, endpoints, production } = await resolveConnection(run.environment, run.options);
  // Fail early if the server is too old or the caller is not an administrator.
  await client.access.listSubjects(call);
  if (security.type === 'insecure')
    throw new MokvError('USAGE', 'users and access files require TLS');
  if (publicCa && (address === undefined || credential === 'certificate' || dir !== undefined)) {
    throw new MokvError(
      'USAGE',
      '--public-ca requires --address (the proxy address) and cannot be used with client certificates or --dir',
    );
  }

  const [{ clusterId }, servers, { takesTokens, nodeId }] = await Promise.all([
    client.cluster.status(call),
    client.getServers(call),
    client.access.whoAmI(call),
  ]);
  const trusted = publicCa ? undefined : await readTrustedCertificates(security.cacert);
  const wantsToken = credential === 'token' || publicCa;
  const authority = wantsToken ? undefined : await findLocalCa(run, security.cacert, trusted);
  if (authority === undefined && !takesTokens) throw noCredentialError(nodeId, wantsToken);
  const connection = {
    endpoints:
      address ??
      chooseEndpoints(
        endpoints.value,
        servers.map((one) => one.address),
      ),
    cluster: clusterId || undefined,
    serverName: publicCa ? undefined : security.serverName.value,
    production,
    // Copy only the certificates, because the CA file may also contain the private key.
    ca: trusted?.map(({ pem }) => pem).join(''),
  };
  return { connection, authority };
}

function noCredentialError(node: string, wantsToken = false): MokvError {
  const turnOn = "run 'mokv token enable'";
  const [also, hint] = wantsToken
    ? ['', turnOn]
    : [
        ', and its CA key was not found',
        `use --dir to specify the directory containing ca-key.pem, or ${turnOn}`,
      ];
  return new MokvError('CONDITION_FAILED', `${node} does not accept tokens${also}`, { hint });
}

async function readTrustedCertificates({
  value,
  content,
}: Sourced<string>): Promise<readonly PemCertificate[] | undefined> {
  if (value === systemCa) return undefined;
  return parseCertificates(
    content ? { name: value, content: content() } : await readPemFile(value),
  );
}

/** Finds the CA on disk. Only accepts a CA that this client trusts, because ~/.mokv may belong to another cluster. */
async function findLocalCa(
  { environment: { home }, options: { dir, credential } }: Run<FileOptions>,
  cacert: Sourced<string>,
  trusted: readonly PemCertificate[] = [],
): Promise<LoadedAuthority | undefined> {
  const defaultDirs = [dirname(cacert.value), ...(home ? [join(home, '.mokv')] : [])];
  for (const directory of dir === undefined ? defaultDirs : [dir]) {
    const reading = readAuthority(directory);
    const found = await (dir === undefined ? orFailure(reading) : reading);
    if (found instanceof MokvError) continue;
    if (trusted.some(({ certificate }) => certificate.raw.equals(found.certificate.raw)))
      return found;
  }
  if (dir === undefined && credential === undefined) return undefined;
  throw new MokvError('CONFIG', `CA key for this cluster not found in ${dir ?? defaultDirs[0]}`, {
    hint: 'use --dir to specify the directory containing ca-key.pem, or pass --credential token',
  });
}

/**
 * Merges the caller's endpoints, which may include a load balancer, with the advertised ones. Drops loopback addresses,
 * such as a local port forward, unless there are no others.
 */
function chooseEndpoints(own: readonly string[], advertised: readonly string[]): string[] {
  const all = [...new Set([...own, ...advertised])].filter(parseHostPort);
  const remote = all.filter((one) => !isLoopback(parseHostPort(one)?.host ?? ''));
  return remote.length > 0 ? remote : all;
}
