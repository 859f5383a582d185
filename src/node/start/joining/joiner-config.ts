import { once } from 'node:events';
import { createServer, isIPv6 } from 'node:net';
import type { InvitationToken } from '../../../api/invitation-token.ts';
import { MokvError } from '../../../shared/errors.ts';
import {
  defaultGossipPort,
  formatHostPort,
  isLoopback,
  parseHostPort,
} from '../../../shared/net/host-port.ts';
import { listenOn } from '../../../shared/net/listen.ts';
import { resolver } from '../../../shared/net/resolver.ts';
import { type ConfigKeyName, securityKeys } from '../../config/config-keys.ts';
import { locate } from '../../config/config-source.ts';
import type { LoadedConfig } from '../../config/load-config.ts';
import {
  type ManagedFile,
  type RememberedSettings,
  readManagedFile,
} from '../../config/managed-file.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { sharedKeys } from '../../membership/invitations/member-files.ts';

/** Loads the configuration as if managed.yaml had these contents. */
export type ConfigLoader = (managedFile: ManagedFile) => Promise<LoadedConfig>;

const fileKeys = [...securityKeys, 'gossip-key-file'] as const;

/** Remembered settings that came with the previous cluster. */
const clusterKeys: readonly string[] = [
  ...sharedKeys,
  ...fileKeys,
  'tls-crl-file',
  'insecure-gossip',
];

/** Loads only what the operator specified, for a node that will not create a cluster. */
export function loadExplicitConfig(load: ConfigLoader): Promise<LoadedConfig> {
  return load({ settings: {}, members: [], invitation: '' });
}

export interface JoinerConfig {
  readonly loaded: LoadedConfig;
  /** What managed.yaml must store for later starts to get the same configuration. */
  readonly settings: RememberedSettings;
}

/** Resolves the configuration that the node will have once it has joined. `lastName` is from an earlier attempt. */
export async function loadJoinerConfig(
  load: ConfigLoader,
  token: InvitationToken,
  lastName: string | undefined,
): Promise<JoinerConfig> {
  const explicit = await loadExplicitConfig(load);
  rejectConflicts(explicit);
  const stored = (await readManagedFile(explicit.values['cert-dir']))?.settings ?? {};
  const { nodeName } = explicit.config;
  const isNamed = explicit.sources['node-name'].type !== 'default';
  const name = isNamed ? nodeName : token.replaces || (lastName ?? stored['node-name'] ?? nodeName);
  // Another node's settings, such as its advertised address on a cloned machine, must not carry over.
  const kept: RememberedSettings = Object.fromEntries(
    Object.entries(stored).filter(
      ([key]) => stored['node-name'] === name && !clusterKeys.includes(key),
    ),
  );
  const hosts = await resolveHosts(token);
  const settings = { ...kept, 'node-name': name, 'bind-addr': defaultBindAddress(hosts, kept) };
  // Until the leader sends the gossip addresses, these select the route that determines the advertised address.
  const members = hosts.map((host) => formatHostPort({ host, port: defaultGossipPort }));
  const loaded = await load({ settings, members, invitation: token.certificate.serialNumber });
  return { loaded, settings: { ...settings, ...loaded.config.managed?.settings } };
}

function resolveHosts({ addresses }: InvitationToken): Promise<string[]> {
  return Promise.all(
    addresses.map(async ({ host }) => {
      // A name that does not resolve is reported when it is dialed.
      const found = await resolver.resolve(host).catch(() => []);
      return (found.find(({ family }) => family === 4) ?? found[0])?.address ?? host;
    }),
  );
}

/** Listens on all interfaces, unless the whole cluster is on this machine. */
function defaultBindAddress(memberHosts: readonly string[], kept: RememberedSettings): string {
  const bound = parseHostPort(String(kept['bind-addr'])) ?? {
    host: '127.0.0.1',
    port: defaultGossipPort,
  };
  if (!isLoopback(bound.host) || memberHosts.every(isLoopback)) return formatHostPort(bound);
  return formatHostPort({
    ...bound,
    host: memberHosts.some((host) => isIPv6(host)) ? '::' : '0.0.0.0',
  });
}

function rejectConflicts({ values, sources }: LoadedConfig): void {
  const modes = ['insecure', 'statefulset', 'bootstrap', 'founders'] as const;
  const key: ConfigKeyName | undefined =
    modes.find((mode) => !['', 'false'].includes(String(values[mode]))) ??
    fileKeys.find((file) => sources[file].type !== 'default');
  if (key === undefined) return;
  throw new MokvError('CONFIG', `${locate(sources[key], key)} cannot be combined with --join`, {
    hint: `remove ${key}: an invited node joins an existing cluster, and gets its certificates, access rules and gossip key from it`,
  });
}

/** Rejects ports that are taken, before the node commits to them. */
export async function checkPortsAreFree({
  bindAddress,
  rpcAddress,
  metricsAddress,
}: NodeConfig): Promise<void> {
  for (const address of [rpcAddress, bindAddress, metricsAddress ?? []].flat()) {
    const server = createServer((socket) => socket.destroy());
    await listenOn(server, address);
    await once(server.close(), 'close');
  }
}
