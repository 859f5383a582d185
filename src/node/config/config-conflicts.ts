import { MokvError } from '../../shared/errors.ts';
import { defaultGossipPort, type HostPort, isWildcardAddress } from '../../shared/net/host-port.ts';
import { type ConfigKeyName, securityKeys } from './config-keys.ts';
import {
  type ConfigSources,
  describeSource,
  formatLinePrefix,
  invalidValueError,
  locate,
} from './config-source.ts';
import { type ConfigValues, isTls13Cipher, type NodeConfig } from './node-config.ts';

const tlsKeys = [
  ...securityKeys,
  'client-auth',
  'tls-hosts',
  'tls-crl-file',
  'tls-min-version',
  'tls-ciphers',
] as const;

/** Rejects settings that are valid individually but conflict with each other. @throws USAGE or CONFIG. */
export function rejectConflicts(
  config: NodeConfig,
  values: ConfigValues,
  sources: ConfigSources,
): void {
  if (config.security === undefined) rejectSecurityKeys(sources);
  rejectIncompletePair(sources, 'server-tls-cert-file', 'server-tls-key-file');
  rejectIncompletePair(sources, 'peer-tls-cert-file', 'peer-tls-key-file');
  const found = findConflict(config);
  if (found !== undefined) {
    const { keys, message, hint } = found;
    const code = keys.every((key) => sources[key].type === 'flag') ? 'USAGE' : 'CONFIG';
    throw new MokvError(code, `${formatLinePrefix(sources, keys)}${message}`, { hint });
  }
  rejectUnusableCiphers(values, sources);
  if (config.backup === undefined) rejectBackupKeys(sources);
}

interface Conflict {
  readonly keys: readonly ConfigKeyName[];
  readonly message: string;
  readonly hint: string;
}

function findConflict(config: NodeConfig): Conflict | undefined {
  const podConflict =
    config.statefulSet === undefined ? undefined : findStatefulSetConflict(config);
  if (podConflict !== undefined) {
    return {
      keys: ['statefulset', podConflict],
      message: `statefulset and ${podConflict} are mutually exclusive`,
      hint: `remove ${podConflict}: the first pod bootstraps the cluster, and membership tracks the replica count`,
    };
  }
  // A sole founder creates a single-node cluster anyway, and needs bootstrap to start over after losing its data.
  const bootstraps = config.bootstrap && config.founders.join() !== config.nodeName;
  if (bootstraps && config.startJoinAddresses.length > 0) {
    return {
      keys: ['bootstrap', 'start-join-addrs'],
      message:
        'bootstrap and start-join-addrs are mutually exclusive: a node either creates a cluster or joins one',
      hint: 'set bootstrap only on the first node, and start-join-addrs on the other nodes',
    };
  }
  if (bootstraps && config.founders.length > 0) {
    return {
      keys: ['bootstrap', 'founders'],
      message:
        'bootstrap and founders are mutually exclusive: bootstrap creates a single-node cluster',
      hint: 'remove bootstrap: the founding members create the cluster once all of them are running',
    };
  }
  if (config.bootstrap && config.nonVoter) {
    return {
      keys: ['bootstrap', 'non-voter'],
      message: 'bootstrap and non-voter are mutually exclusive: the first node must be a voter',
      hint: 'use start-join-addrs to add a non-voter to an existing cluster',
    };
  }
  const conflict = listenerConflict(config);
  return conflict && { hint: 'use a different port for each listener', ...conflict };
}

function findStatefulSetConflict(config: NodeConfig): ConfigKeyName | undefined {
  if (config.bootstrap) return 'bootstrap';
  if (config.founders.length > 0) return 'founders';
  return config.leaveOnTerminate ? 'leave-on-terminate' : undefined;
}

/**
 * Rejects TLS and ACL settings combined with `insecure`. Guessing which one the user meant could expose a cluster that
 * should be protected.
 */
function rejectSecurityKeys(sources: ConfigSources): void {
  const given = tlsKeys.find((key) => sources[key].type !== 'default');
  if (given === undefined) return;
  const places = [
    describeSource(sources.insecure, 'insecure'),
    describeSource(sources[given], given),
  ];
  throw new MokvError(
    'CONFIG',
    `insecure and ${given} are mutually exclusive (${places.join(', ')})`,
    {
      hint: 'remove insecure to run with TLS and access control, or remove all certificate and ACL settings',
    },
  );
}

function rejectUnusableCiphers(values: ConfigValues, sources: ConfigSources): void {
  const ciphers = values['tls-ciphers'];
  if (values['tls-min-version'] !== '1.3' || ciphers.length === 0 || ciphers.some(isTls13Cipher))
    return;
  const place = describeSource(sources['tls-ciphers'], 'tls-ciphers');
  throw new MokvError('CONFIG', `tls-ciphers contains no TLS 1.3 cipher (${place})`, {
    hint: 'tls-min-version requires TLS 1.3: remove tls-ciphers, or add TLS_AES_256_GCM_SHA384',
  });
}

/** Rejects backup settings without backup-dir, since the user expects backups that would never run. */
function rejectBackupKeys(sources: ConfigSources): void {
  const keys = ['backup-every', 'backup-keep', 'backup-keep-daily', 'backup-command'] as const;
  const given = keys.find((key) => sources[key].type !== 'default');
  if (given === undefined) return;
  const source = sources[given];
  const message = `${locate(source, given)}: requires backup-dir`;
  throw invalidValueError(source, message, `set backup-dir, or remove ${given}`);
}

function rejectIncompletePair(
  sources: ConfigSources,
  certificate: ConfigKeyName,
  key: ConfigKeyName,
): void {
  const certificateGiven = sources[certificate].type !== 'default';
  if (certificateGiven === (sources[key].type !== 'default')) return;
  const [given, missing] = certificateGiven ? [certificate, key] : [key, certificate];
  throw new MokvError(
    'CONFIG',
    `${formatLinePrefix(sources, [given])}${given} is set without ${missing}`,
    {
      hint: 'set both the certificate and its private key',
    },
  );
}

/** Finds two listeners that would bind the same address and port. */
function listenerConflict(
  config: NodeConfig,
): (Omit<Conflict, 'hint'> & Partial<Conflict>) | undefined {
  const { bindAddress, rpcAddress, metricsAddress } = config;
  if (collide(bindAddress, rpcAddress)) {
    return {
      keys: ['bind-addr', 'rpc-port'],
      message: `bind-addr and rpc-port both use port ${rpcAddress.port} (gossip also listens on TCP)`,
      hint: `bind-addr takes the gossip port (default: ${defaultGossipPort}); clients connect to rpc-port on the same host`,
    };
  }
  if (metricsAddress === undefined) return undefined;
  const other = collide(metricsAddress, rpcAddress) ? 'rpc-port' : 'bind-addr';
  if (other === 'bind-addr' && !collide(metricsAddress, bindAddress)) return undefined;
  const message = `${other} and metrics-port both use port ${metricsAddress.port}`;
  return { keys: [other, 'metrics-port'], message };
}

function collide(a: HostPort, b: HostPort): boolean {
  const sameHost = a.host === b.host || isWildcardAddress(a.host) || isWildcardAddress(b.host);
  return sameHost && a.port === b.port;
}
