import { MokvError } from '../../shared/errors.ts';
import { type HostPort, isEveryAddress } from '../../shared/net/host-port.ts';
import { type ConfigKeyName, securityKeys } from './config-keys.ts';
import { type ConfigSources, describeSource, lineOf, locate, wrongValue } from './config-source.ts';
import { type ConfigValues, isOfTls13, type NodeConfig } from './node-config.ts';

const tlsKeys = [
  ...securityKeys,
  'client-auth',
  'tls-crl-file',
  'tls-min-version',
  'tls-ciphers',
] as const;

/** Refuses keys that are valid one by one, but not together. @throws USAGE or CONFIG. */
export function refuseContradictions(
  config: NodeConfig,
  values: ConfigValues,
  sources: ConfigSources,
): void {
  if (config.security === undefined) refuseSecurityKeys(sources);
  refuseHalfPair(sources, 'server-tls-cert-file', 'server-tls-key-file');
  refuseHalfPair(sources, 'peer-tls-cert-file', 'peer-tls-key-file');
  const found = contradictionOf(config);
  if (found !== undefined) {
    const { keys, message, hint } = found;
    const code = keys.every((key) => sources[key].type === 'flag') ? 'USAGE' : 'CONFIG';
    throw new MokvError(code, `${lineOf(sources, keys)}${message}`, { hint });
  }
  refuseIdleCiphers(values, sources);
  if (config.backup === undefined) refuseBackupKeys(sources);
}

interface Contradiction {
  readonly keys: readonly ConfigKeyName[];
  readonly message: string;
  readonly hint: string;
}

function contradictionOf(config: NodeConfig): Contradiction | undefined {
  const ofPod = config.statefulSet === undefined ? undefined : keyUnfitForPod(config);
  if (ofPod !== undefined) {
    return {
      keys: ['statefulset', ofPod],
      message: `statefulset and ${ofPod} contradict each other`,
      hint: `leave out ${ofPod}: the first pod founds the cluster, and the members follow the replicas`,
    };
  }
  if (config.bootstrap && config.startJoinAddresses.length > 0) {
    return {
      keys: ['bootstrap', 'start-join-addrs'],
      message:
        'bootstrap founds a new cluster and start-join-addrs joins one: a node does one of them',
      hint: 'set bootstrap on the first node of a cluster only',
    };
  }
  if (config.bootstrap && config.founders.length > 0) {
    return {
      keys: ['bootstrap', 'founders'],
      message: 'bootstrap founds a cluster of this node alone, and founders name several',
      hint: 'leave out bootstrap: the founders found the cluster when a majority of them is there',
    };
  }
  if (config.bootstrap && config.nonVoter) {
    return {
      keys: ['bootstrap', 'non-voter'],
      message: 'bootstrap founds a cluster, and a non-voter cannot be its only node',
      hint: 'give start-join-addrs to a non-voter',
    };
  }
  const conflict = listenerConflict(config);
  return conflict && { ...conflict, hint: 'give each listener a port of its own' };
}

function keyUnfitForPod(config: NodeConfig): ConfigKeyName | undefined {
  if (config.bootstrap) return 'bootstrap';
  if (config.founders.length > 0) return 'founders';
  return config.leaveOnTerminate ? 'leave-on-terminate' : undefined;
}

/**
 * Refuses TLS and ACL keys beside `insecure`. One of the two is a mistake, and a wrong guess could open a cluster that
 * should be protected.
 */
function refuseSecurityKeys(sources: ConfigSources): void {
  const given = tlsKeys.find((key) => sources[key].type !== 'default');
  if (given === undefined) return;
  const places = [
    describeSource(sources.insecure, 'insecure'),
    describeSource(sources[given], given),
  ];
  throw new MokvError(
    'CONFIG',
    `insecure and ${given} contradict each other (${places.join(', ')})`,
    {
      hint: 'leave out insecure to run with TLS and access control, or leave out every certificate and ACL file',
    },
  );
}

function refuseIdleCiphers(values: ConfigValues, sources: ConfigSources): void {
  const ciphers = values['tls-ciphers'];
  if (values['tls-min-version'] !== '1.3' || ciphers.length === 0 || ciphers.some(isOfTls13))
    return;
  const place = describeSource(sources['tls-ciphers'], 'tls-ciphers');
  throw new MokvError('CONFIG', `tls-ciphers names none of TLS 1.3 (${place})`, {
    hint: 'tls-min-version allows no other version: leave out tls-ciphers, or name TLS_AES_256_GCM_SHA384',
  });
}

/** Refuses the other backup keys without backup-dir, because whoever sets them expects backups. */
function refuseBackupKeys(sources: ConfigSources): void {
  const keys = ['backup-every', 'backup-keep', 'backup-command'] as const;
  const given = keys.find((key) => sources[key].type !== 'default');
  if (given === undefined) return;
  const source = sources[given];
  const message = `${locate(source, given)}: without backup-dir there are no backups`;
  throw wrongValue(source, message, `set backup-dir, or leave out ${given}`);
}

function refuseHalfPair(
  sources: ConfigSources,
  certificate: ConfigKeyName,
  key: ConfigKeyName,
): void {
  const certificateGiven = sources[certificate].type !== 'default';
  if (certificateGiven === (sources[key].type !== 'default')) return;
  const [given, missing] = certificateGiven ? [certificate, key] : [key, certificate];
  throw new MokvError('CONFIG', `${lineOf(sources, [given])}${given} is given without ${missing}`, {
    hint: 'give the certificate and the private key that was made with it',
  });
}

/** Returns two listeners that cannot be open at the same time, or undefined. */
function listenerConflict(config: NodeConfig): Omit<Contradiction, 'hint'> | undefined {
  const { bindAddress, rpcAddress, metricsAddress } = config;
  if (collide(bindAddress, rpcAddress)) {
    return {
      keys: ['bind-addr', 'rpc-port'],
      message: `bind-addr and rpc-port both take port ${rpcAddress.port}, and gossip uses TCP too`,
    };
  }
  if (metricsAddress === undefined) return undefined;
  const other = collide(metricsAddress, rpcAddress) ? 'rpc-port' : 'bind-addr';
  if (other === 'bind-addr' && !collide(metricsAddress, bindAddress)) return undefined;
  const message = `${other} and metrics-port both take port ${metricsAddress.port}`;
  return { keys: [other, 'metrics-port'], message };
}

function collide(a: HostPort, b: HostPort): boolean {
  const sameHost = a.host === b.host || isEveryAddress(a.host) || isEveryAddress(b.host);
  return sameHost && a.port === b.port;
}
