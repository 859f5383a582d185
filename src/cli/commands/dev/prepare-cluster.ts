import { join } from 'node:path';
import { issueIdentity } from '../../../pki/authority.ts';
import {
  isPresent,
  readAuthority,
  writeCertificateAndKey,
} from '../../../pki/certificate-files.ts';
import { createIdentitySet } from '../../../pki/identity-set.ts';
import { writeNewFile } from '../../../pki/private-file.ts';
import { builtInProfiles } from '../../../pki/profiles.ts';
import { MokvError } from '../../../shared/errors.ts';
import { readSmallText } from '../../../shared/files/small-file.ts';
import { isPlainObject } from '../../../shared/formats/check-fields.ts';
import { tryParseJson } from '../../../shared/formats/json.ts';
import { freePorts, isListening } from '../../../shared/net/listen.ts';

/** One node of a development cluster; it listens on 127.0.0.1 only. */
export interface DevNode {
  readonly name: string;
  readonly rpcPort: number;
  readonly gossipPort: number;
  readonly metricsPort: number;
}

interface DevClusterRequest {
  readonly directory: string;
  /** Defaults to the size of the cluster already in the directory, or three. */
  readonly count: number | undefined;
  /** The first port to use. If undefined, free ports are chosen. */
  readonly basePort: number | undefined;
  readonly tokens?: boolean | undefined;
}

const defaultCount = 3;

/** Each node has a range of ports, of which rpc, gossip and metrics are the first three. */
export const portsPerNode = 10;

/**
 * Creates any missing certificates, ACL files and gossip key, and writes a config file for each node. An existing
 * cluster keeps its size and ports, because its members' addresses are stored in the Raft configuration.
 */
export async function prepareDevCluster(request: DevClusterRequest): Promise<readonly DevNode[]> {
  const { directory } = request;
  const now = new Date();
  const nodes = (await readExistingNodes(request)) ?? (await newNodes(request));
  const set = { directory, nodeId: 'n1', hosts: [], profiles: builtInProfiles, now };
  await createIdentitySet(set);
  for (const { name } of nodes.slice(1)) await ensurePeerCertificate(directory, name, now);
  for (const node of nodes) {
    const path = configFileOf(directory, node.name);
    const clientAuth = request.tokens ? 'client-auth: [certificate, token]\n' : '';
    const text = configText(directory, node, nodes) + clientAuth;
    await writeNewFile({ path, text, access: 'public', ifPresent: 'replace' });
  }
  const path = clusterFileOf(directory);
  const text = `${JSON.stringify({ nodes }, undefined, 2)}\n`;
  await writeNewFile({ path, text, access: 'public', ifPresent: 'replace' });
  return nodes;
}

export function configFileOf(directory: string, name: string): string {
  return join(directory, `${name}.yaml`);
}

function clusterFileOf(directory: string): string {
  return join(directory, 'cluster.json');
}

/** Reads the nodes of the existing cluster in the directory, or returns undefined if there is none. */
async function readExistingNodes(
  request: DevClusterRequest,
): Promise<readonly DevNode[] | undefined> {
  const path = clusterFileOf(request.directory);
  if (!(await isPresent(path))) return undefined;
  const text = await readSmallText(path);
  const nodes = parseNodes(text);
  if (nodes === undefined) {
    throw new MokvError('CONFIG', `${path} is not a valid development cluster file`, {
      hint: 'use a different directory',
    });
  }
  requireSameLayout(request, nodes);
  if (await isAnyListening(nodes)) {
    throw new MokvError(
      'UNAVAILABLE',
      `the ports of the cluster in ${request.directory} are in use`,
      {
        hint: "stop the 'mokv dev' or 'mokv serve' process that is running this cluster, or use a different directory",
      },
    );
  }
  return nodes;
}

function parseNodes(text: string): readonly DevNode[] | undefined {
  const value = tryParseJson(text);
  const nodes = isPlainObject(value) ? value.nodes : undefined;
  return Array.isArray(nodes) && nodes.length > 0 && nodes.every(isDevNode) ? nodes : undefined;
}

function isDevNode(value: unknown): value is DevNode {
  if (!isPlainObject(value)) return false;
  const { name, rpcPort, gossipPort, metricsPort } = value;
  const ports = [rpcPort, gossipPort, metricsPort];
  return (
    typeof name === 'string' &&
    /^n[1-7]$/.test(name) &&
    ports.every((port) => Number.isInteger(port))
  );
}

function requireSameLayout(request: DevClusterRequest, nodes: readonly DevNode[]): void {
  const { directory, count, basePort } = request;
  const sameCount = count === undefined || count === nodes.length;
  const samePort = basePort === undefined || basePort === nodes[0]?.rpcPort;
  if (sameCount && samePort) return;
  const held = `${nodes.length} nodes starting at port ${nodes[0]?.rpcPort}`;
  throw new MokvError(
    'CONFIG',
    `${directory} already contains a cluster of ${held}; its size and ports cannot be changed`,
    {
      hint: 'omit --nodes and --port, or use a different directory',
    },
  );
}

async function newNodes({ count, basePort }: DevClusterRequest): Promise<readonly DevNode[]> {
  const names = Array.from({ length: count ?? defaultCount }, (_, index) => `n${index + 1}`);
  const free = basePort === undefined ? await freePorts(names.length * 3) : [];
  return names.map((name, index) => {
    const first = (basePort ?? 0) + index * portsPerNode;
    const [rpcPort = first, gossipPort = first + 1, metricsPort = first + 2] = free.slice(
      index * 3,
      index * 3 + 3,
    );
    return { name, rpcPort, gossipPort, metricsPort };
  });
}

async function ensurePeerCertificate(directory: string, name: string, now: Date): Promise<void> {
  const place = { directory, base: `${name}-peer` };
  if (await isPresent(join(directory, `${place.base}.pem`))) return;
  const authority = await readAuthority(directory);
  const identity = { type: 'peer', nodeId: name, hosts: [] } as const;
  const issued = await issueIdentity(authority, identity, { profile: builtInProfiles.peer, now });
  await writeCertificateAndKey(place, issued, 'replace');
}

function configText(directory: string, node: DevNode, nodes: readonly DevNode[]): string {
  const { name } = node;
  const isBootstrap = name === nodes[0]?.name;
  const seeds = isBootstrap ? [] : nodes.filter((other) => other.name !== name);
  const peer = isBootstrap ? 'peer' : `${name}-peer`;
  const file = (base: string): string => JSON.stringify(join(directory, base));
  return `# Generated by 'mokv dev'. To restart this node, pass this file to 'mokv serve --config-file'.
data-dir: ${file(name)}
node-name: ${name}
bind-addr: 127.0.0.1:${node.gossipPort}
rpc-port: ${node.rpcPort}
metrics-port: ${node.metricsPort}
start-join-addrs: [${seeds.map(({ gossipPort }) => `127.0.0.1:${gossipPort}`).join(', ')}]
bootstrap: ${isBootstrap}
acl-model-file: ${file('model.conf')}
acl-policy-file: ${file('policy.csv')}
server-tls-cert-file: ${file('server.pem')}
server-tls-key-file: ${file('server-key.pem')}
server-tls-ca-file: ${file('ca.pem')}
peer-tls-cert-file: ${file(`${peer}.pem`)}
peer-tls-key-file: ${file(`${peer}-key.pem`)}
peer-tls-ca-file: ${file('ca.pem')}
gossip-key-file: ${file('gossip.key')}
`;
}

export async function isAnyListening(nodes: readonly DevNode[]): Promise<boolean> {
  const answers = nodes.map(({ rpcPort: port }) => isListening({ host: '127.0.0.1', port }));
  return (await Promise.all(answers)).includes(true);
}
