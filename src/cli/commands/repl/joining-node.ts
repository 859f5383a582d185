import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import type { ResolvedConnection } from '../../../client/contexts/resolve-connection.ts';
import { issueIdentity } from '../../../pki/authority.ts';
import {
  authorityBase,
  certificatePaths,
  isPresent,
  readAuthority,
  writeCertificateAndKey,
} from '../../../pki/certificate-files.ts';
import { builtInProfiles } from '../../../pki/profiles.ts';
import { nodeNameOfHost } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { formatHostPort, type HostPort } from '../../../shared/net/host-port.ts';
import { freePorts } from '../../../shared/net/listen.ts';
import { configVariables } from '../../framework/environment.ts';
import type { NodeFlags } from '../shared/nodes/child-node.ts';

/** A member whose gossip port has accepted a connection. */
export interface Seed {
  readonly member: HostPort;
  /** The local address of the connection, which the other members can presumably reach. */
  readonly localHost: string;
}

/**
 * Builds the flags for a temporary non-voter that stores its files in `directory` and leaves the cluster on shutdown.
 * The CA key, ACL files and gossip key are read from the directory of the REPL's CA certificate. MOKV_* variables
 * override these flags.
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
    temporary: true,
    ...(security.type === 'insecure'
      ? { insecure: true }
      : await securityFlags(security.cacert.value, directory, {
          nodeId: name,
          hosts: [localHost],
        })),
  };
  const entries = Object.entries(flags).filter(
    ([key]) => fixed.has(key) || !isSetInEnvironment(key),
  );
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
  const ownFiles = isSetInEnvironment('peer-tls-cert-file')
    ? {}
    : await issueFiles(directory, home, names);
  return {
    'acl-model-file': join(home, 'model.conf'),
    'acl-policy-file': join(home, 'policy.csv'),
    'gossip-key-file': join(home, 'gossip.key'),
    'server-tls-ca-file': caFile,
    'peer-tls-ca-file': caFile,
    ...ownFiles,
  };
}

/** Flags that environment variables can't override, because joining and leaving depend on them. */
const fixed: ReadonlySet<string> = new Set([
  'data-dir',
  'start-join-addrs',
  'bootstrap',
  'non-voter',
  'leave-on-terminate',
  'temporary',
]);

async function issueFiles(
  directory: string,
  home: string,
  names: NodeNames,
): Promise<Readonly<Record<string, string>>> {
  if (!(await isPresent(certificatePaths({ directory: home, base: authorityBase }).key))) {
    throw new MokvError(
      'CONFIG',
      'cannot issue certificates for the joining node: no CA key found next to the CA certificate',
      {
        hint:
          "run 'mokv repl' without --join, or set MOKV_PEER_TLS_CERT_FILE, MOKV_SERVER_TLS_CERT_FILE and " +
          'the matching _KEY_FILE variables',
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
    await writeCertificateAndKey(place, issued, 'replace');
    const { certificate, key } = certificatePaths(place);
    files[`${type}-tls-cert-file`] = certificate;
    files[`${type}-tls-key-file`] = key;
  }
  return files;
}

/** Whether a MOKV_* variable sets this configuration key. */
function isSetInEnvironment(key: string): boolean {
  const variable = `MOKV_${key.replaceAll('-', '_').toUpperCase()}`;
  return Boolean(configVariables()[variable]);
}
