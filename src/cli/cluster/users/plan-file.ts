import { dirname, join } from 'node:path';
import type { CallLimits } from '../../../client/connection/call-limits.ts';
import type { Access } from '../../../client/contexts/access-file.ts';
import { publicAuthorities } from '../../../client/contexts/connection-environment.ts';
import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import type { Sourced } from '../../../client/contexts/resolve-security.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import type { Authority } from '../../../pki/authority.ts';
import { readAuthority } from '../../../pki/certificate-files.ts';
import { MokvError } from '../../../shared/errors.ts';
import { readPemFile } from '../../../shared/files/small-file.ts';
import { certificatesIn, type PemCertificate } from '../../../shared/formats/pem.ts';
import { isLoopback, parseHostPort } from '../../../shared/net/host-port.ts';
import type { Run } from '../../command-context.ts';
import { orFailure } from '../../errors.ts';
import type { FileOptions } from './credential-flags.ts';

interface FilePlan {
  readonly place: Omit<Access, 'user' | 'cert' | 'key' | 'token'>;
  /** Signs the certificate. Without it the file gets a token. */
  readonly authority: Authority | undefined;
}

/** Finds out where an access file leads, and which credential it can have. It changes nothing. */
export async function planFile(
  run: Run<FileOptions>,
  client: KvClient,
  call: CallLimits,
): Promise<FilePlan> {
  const { address, publicCa, credential, dir } = run.options;
  const { security, endpoints, production } = await resolveConnection(run.environment, run.options);
  // An old server, or a caller who is no administrator, is the first thing to hear of.
  await client.access.listSubjects(call);
  if (security.type === 'insecure')
    throw new MokvError('USAGE', 'without TLS there are no users, and no access files');
  if (publicCa && (address === undefined || credential === 'certificate' || dir !== undefined)) {
    throw new MokvError(
      'USAGE',
      '--public-ca needs the --address of a proxy, and only a token passes that',
    );
  }

  const [{ clusterId }, servers, { takesTokens, nodeId }] = await Promise.all([
    client.cluster.status(call),
    client.getServers(call),
    client.access.whoAmI(call),
  ]);
  const trusted = publicCa ? undefined : await trustedBy(security.cacert);
  const wantsToken = credential === 'token' || publicCa;
  const authority = wantsToken ? undefined : await authorityAtHand(run, security.cacert, trusted);
  if (authority === undefined && !takesTokens) throw noCredential(nodeId, wantsToken);
  const place = {
    endpoints:
      address ??
      reachable(
        endpoints.value,
        servers.map((one) => one.address),
      ),
    cluster: clusterId || undefined,
    serverName: publicCa ? undefined : security.serverName.value,
    production,
    // The file of the CA may hold its key, too.
    ca: trusted?.map(({ pem }) => pem).join(''),
  };
  return { place, authority };
}

function noCredential(node: string, wantsToken = false): MokvError {
  const turnOn = "set 'client-auth: [certificate, token]' on the nodes";
  const [also, hint] = wantsToken
    ? ['', turnOn]
    : [
        ', and the key of its CA is not here',
        `name the directory of ca-key.pem with --dir, or ${turnOn}`,
      ];
  return new MokvError('CONDITION_FAILED', `${node} takes no tokens${also}`, { hint });
}

async function trustedBy({
  value,
  content,
}: Sourced<string>): Promise<readonly PemCertificate[] | undefined> {
  if (value === publicAuthorities) return undefined;
  return certificatesIn(content ? { name: value, content: content() } : await readPemFile(value));
}

/** Only a CA that this client trusts will do: ~/.mokv may belong to another cluster. */
async function authorityAtHand(
  { environment: { home }, options: { dir, credential } }: Run<FileOptions>,
  cacert: Sourced<string>,
  trusted: readonly PemCertificate[] = [],
): Promise<Authority | undefined> {
  const usual = [dirname(cacert.value), ...(home ? [join(home, '.mokv')] : [])];
  for (const directory of dir === undefined ? usual : [dir]) {
    const reading = readAuthority(directory);
    const found = await (dir === undefined ? orFailure(reading) : reading);
    if (found instanceof MokvError) continue;
    if (trusted.some(({ certificate }) => certificate.raw.equals(found.certificate.raw)))
      return found;
  }
  if (dir === undefined && credential === undefined) return undefined;
  throw new MokvError('CONFIG', `the key of this cluster's CA is not in ${dir ?? usual[0]}`, {
    hint: 'name the directory of its ca-key.pem with --dir, or give --credential token',
  });
}

/** The caller's own endpoints may be a load balancer that the cluster does not know of, or a forward on this machine. */
function reachable(own: readonly string[], advertised: readonly string[]): string[] {
  const all = [...new Set([...own, ...advertised])].filter(parseHostPort);
  const remote = all.filter((one) => !isLoopback(parseHostPort(one)?.host ?? ''));
  return remote.length > 0 ? remote : all;
}
