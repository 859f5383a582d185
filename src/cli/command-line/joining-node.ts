import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import type { ResolvedConnection } from '../../client/contexts/resolve-connection.ts';
import { issueIdentity } from '../../pki/authority.ts';
import {
  authorityBase,
  certificatePaths,
  isPresent,
  readAuthority,
  writeKeyedCertificate,
} from '../../pki/certificate-files.ts';
import { builtInProfiles } from '../../pki/profiles.ts';
import { nodeNameOfHost } from '../../shared/cluster/names.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatHostPort, type HostPort } from '../../shared/net/host-port.ts';
import { freePorts } from '../../shared/net/listen.ts';
import { configVariables } from '../environment.ts';
import type { NodeFlags } from '../nodes/child-node.ts';

/** A member whose gossip port has accepted a connection. */
export interface Seed {
  readonly member: HostPort;
  /** This machine's address on that connection, at which the members can presumably reach it. */
  readonly localHost: string;
}

/**
 * Prepares a non-voter that joins the member and leaves when it stops, with its files in `directory`. Its certificates,
 * ACL files and gossip key come from the directory of the CA that the REPL trusts. A MOKV_* variable overrides a flag.
 */
export async function joiningNodeFlags(
  directory: string,
  { member, localHost }: Seed,
  { security }: Pick<ResolvedConnection, 'security'>,
): Promise<NodeFlags> {
  const [rpc = 0, gossip = 0] = await freePorts(2);
  const name = nodeNameOfHost(`${hostname()}-repl-${process.pid}`);
  const flags = {
    'data-dir': join(directory, 'data'),
    'node-name': name,
    'bind-addr': formatHostPort({ host: localHost, port: gossip }),
    'rpc-port': `${rpc}`,
    'metrics-port': '0',
    'start-join-addrs': formatHostPort(member),
    bootstrap: false,
    'non-voter': true,
    'leave-on-terminate': true,
    ...(security.type === 'insecure'
      ? { insecure: true }
      : await securityFlags(security.cacert.value, directory, {
          nodeId: name,
          hosts: [localHost],
        })),
  };
  const entries = Object.entries(flags).filter(([key]) => fixed.has(key) || !isGiven(key));
  return Object.fromEntries(entries);
}

interface NodeNames {
  readonly nodeId: string;
  readonly hosts: readonly string[];
}

async function securityFlags(
  caFile: string,
  directory: string,
  names: NodeNames,
): Promise<Readonly<Record<string, string>>> {
  const home = dirname(caFile);
  const ownFiles = isGiven('peer-tls-cert-file') ? {} : await issueFiles(directory, home, names);
  return {
    'acl-model-file': join(home, 'model.conf'),
    'acl-policy-file': join(home, 'policy.csv'),
    'gossip-key-file': join(home, 'gossip.key'),
    'server-tls-ca-file': caFile,
    'peer-tls-ca-file': caFile,
    ...ownFiles,
  };
}

/** Flags that variables cannot change, because the node could not join and leave otherwise. */
const fixed: ReadonlySet<string> = new Set([
  'data-dir',
  'start-join-addrs',
  'bootstrap',
  'non-voter',
  'leave-on-terminate',
]);

async function issueFiles(
  directory: string,
  home: string,
  names: NodeNames,
): Promise<Readonly<Record<string, string>>> {
  if (!(await isPresent(certificatePaths({ directory: home, base: authorityBase }).key))) {
    throw new MokvError(
      'CONFIG',
      'a joining node needs certificates, and the CA key is not next to the CA certificate',
      {
        hint: "'mokv repl' without --join needs none; to join, set MOKV_PEER_TLS_CERT_FILE, MOKV_SERVER_TLS_CERT_FILE and their _KEY_FILE variables",
      },
    );
  }
  const authority = await readAuthority(home);
  const files: Record<string, string> = {};
  for (const type of ['server', 'peer'] as const) {
    const identity = { type, ...names };
    const profile = builtInProfiles[type];
    const issued = await issueIdentity(authority, identity, { profile, now: new Date() });
    const place = { directory, base: type };
    await writeKeyedCertificate(place, issued, 'replace');
    const { certificate, key } = certificatePaths(place);
    files[`${type}-tls-cert-file`] = certificate;
    files[`${type}-tls-key-file`] = key;
  }
  return files;
}

/** Whether a MOKV_* variable sets this configuration key. */
function isGiven(key: string): boolean {
  const variable = `MOKV_${key.replaceAll('-', '_').toUpperCase()}`;
  return Boolean(configVariables()[variable]);
}
