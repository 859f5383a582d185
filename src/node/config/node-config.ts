import { join } from 'node:path';
import { DEFAULT_CIPHERS } from 'node:tls';
import type { HostPort } from '../../shared/net/host-port.ts';
import type { StateLimits } from '../kv/state-limits.ts';
import type { MemoryBudget } from '../runtime/memory/budget.ts';
import type { DetectedMemory } from '../runtime/memory/detect-memory.ts';
import type { TlsProtocol } from '../runtime/tls-protocol.ts';
import type { AdvertisedValues } from './advertised-addresses.ts';
import type { ConfigKeyName, ConfigValue } from './config-keys.ts';
import type { ConfigSources } from './config-source.ts';
import type { RememberedSettings } from './managed-file.ts';
import { parseDurationOrZero } from './value-rules.ts';

export interface TlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  readonly caFile: string;
}

/** The node's certificates, trusted CAs and access rules. */
export interface NodeSecurity {
  readonly acl: { readonly modelFile: string; readonly policyFile: string };
  readonly serverTls: TlsFiles;
  readonly peerTls: TlsFiles;
  /** Whether clients may use a token or password instead of a certificate. Undefined follows the cluster. */
  readonly acceptsTokens: boolean | undefined;
  readonly tlsProtocol: TlsProtocol;
  /** Undefined if no revocation list is configured. */
  readonly crlFile: string | undefined;
}

/** Scheduled backup settings. */
export interface BackupSettings {
  readonly directory: string;
  readonly everyMs: number;
  readonly keep: number;
  readonly keepDaily: number;
  /** Optional shell command to run after each backup. */
  readonly command: string | undefined;
}

/** What a node needs to renew its certificates and remember its settings, now or once managed.yaml is created. */
export interface ManagedConfig {
  /** The cert-dir. */
  readonly directory: string;
  /** An explicit TLS file setting, which leaves all certificates to the operator. */
  readonly exclusion: ConfigKeyName | undefined;
  /** Whether the node has neither start-join-addrs nor founders. */
  readonly isAlone: boolean;
  /** The settings of this start that belong in managed.yaml. */
  readonly settings: RememberedSettings;
  /** The settings in managed.yaml at startup. */
  readonly storedSettings: RememberedSettings;
  /** The other members' gossip addresses, as remembered at startup. */
  readonly members: readonly HostPort[];
  /** Names and addresses for the server certificate, except remembered tls-hosts, which can change at run time. */
  readonly hosts: readonly string[];
}

interface FoundingRecord {
  /** A file for each node, because several may share a cert-dir, and older releases reject new keys in managed.yaml. */
  readonly path: string;
  /** Whether a flag or variable asks for a new cluster. A config file does not, since it applies to every start. */
  readonly isOverridden: boolean;
}

/** A node's validated configuration, with absolute paths. */
export interface NodeConfig {
  readonly dataDir: string;
  readonly nodeName: string;
  /** Gossip listen address. */
  readonly bindAddress: HostPort;
  /** Listen address for client and Raft traffic: the bind-addr host with rpc-port. */
  readonly rpcAddress: HostPort;
  /** Addresses advertised to peers and clients. Don't cache them, because the `detected` ones change at run time. */
  readonly advertised: {
    gossip: HostPort;
    /** RPC address for peers. */
    rpc: HostPort;
    clients: HostPort;
  };
  /** The advertised addresses whose host no setting determines. Only membership/own-address.ts changes them. */
  readonly detected: readonly (keyof NodeConfig['advertised'])[];
  /** Gossip addresses of members to join. */
  readonly startJoinAddresses: readonly HostPort[];
  readonly bootstrap: boolean;
  /** Names of the nodes that bootstrap the cluster together; empty if none are configured. */
  readonly founders: readonly string[];
  /** Set for a node with TLS that bootstraps by itself (membership/founding-record.ts). */
  readonly foundingRecord?: FoundingRecord | undefined;
  /** Name of this pod's Kubernetes StatefulSet, if any. */
  readonly statefulSet: string | undefined;
  /** ID of the previous cluster, whose data is moved to a subdirectory so that the node can join another. */
  readonly setAside: string | undefined;
  /** Whether the node stays a non-voter after it has joined a cluster. */
  readonly nonVoter: boolean;
  readonly leaderPriority: number;
  readonly holdsVersion: boolean;
  /** Undefined in `insecure` mode (no TLS or authentication). */
  readonly security: NodeSecurity | undefined;
  /** Undefined if the node cannot become managed. */
  readonly managed?: ManagedConfig;
  /** Undefined when metrics-port is 0. */
  readonly metricsAddress: HostPort | undefined;
  readonly logLevel: ConfigValue<'log-level'>;
  readonly logFormat: ConfigValue<'log-format'>;
  /** Audit log settings. `writes` and `reads` are key prefixes, or `*` for all keys. */
  readonly audit: {
    /** A file path, `stdout` or `stderr`. */
    readonly file: string;
    readonly writes: readonly string[];
    readonly reads: readonly string[];
  };
  /** Undefined if corruption checks are disabled. */
  readonly verifyEveryMs: number | undefined;
  /** Undefined without backup-dir. */
  readonly backup: BackupSettings | undefined;
  readonly reflection: boolean;
  /** Undefined if gossip is not encrypted (`insecure-gossip`). */
  readonly gossipKeyFile: string | undefined;
  readonly leaveOnTerminate: boolean;
  readonly memory: MemoryBudget & DetectedMemory;
  /** This node's size limits for history and client sessions. The cluster uses the lowest values among its members. */
  readonly stateLimits: StateLimits;
  readonly isSessionsLimitSet: boolean;
  /** 0 means no limit. If undefined, the limit is derived from the members' memory. */
  readonly storeBytesMax: number | undefined;
  /** Limits on client calls and connections. */
  readonly limits: {
    readonly writesPerUserMax: number;
    readonly listsPerUserMax: number;
    readonly watchesPerUserMax: number;
    readonly watchesMax: number;
    readonly connectionsMax: number;
    readonly connectionsPerAddressMax: number;
  };
  /** Undefined if failed nodes are never removed. */
  readonly removeDeadAfterMs: number | undefined;
  readonly electionTimeoutMs: number;
}

export type ParsedValues = { readonly [Name in ConfigKeyName]: ConfigValue<Name> };

/** All setting values, with the advertised addresses resolved. */
export type ConfigValues = Omit<ParsedValues, keyof AdvertisedValues> & AdvertisedValues;

export function toNodeConfig(
  values: ConfigValues,
  sources: ConfigSources,
  { memory, detected }: Pick<NodeConfig, 'memory' | 'detected'>,
): NodeConfig {
  const metricsPort = values['metrics-port'];
  return {
    dataDir: values['data-dir'],
    nodeName: values['node-name'],
    bindAddress: values['bind-addr'],
    rpcAddress: { host: values['bind-addr'].host, port: values['rpc-port'] },
    advertised: {
      gossip: values['advertise-addr'],
      rpc: values['advertise-rpc-addr'],
      clients: values['advertise-client-addr'],
    },
    detected,
    startJoinAddresses: values['start-join-addrs'],
    // With `set-aside`, the node archives its old data in order to join another cluster, so it must not bootstrap a new
    // one.
    bootstrap: values.bootstrap && values['set-aside'] === '',
    founders: values['set-aside'] === '' ? values.founders : [],
    foundingRecord: foundingRecordOf(values, sources),
    statefulSet: values.statefulset || undefined,
    setAside: values['set-aside'] || undefined,
    nonVoter: values['non-voter'],
    leaderPriority: values['leader-priority'],
    holdsVersion: values['hold-version'],
    security: values.insecure ? undefined : securityOf(values, sources),
    metricsAddress:
      metricsPort === 0 ? undefined : { host: values['metrics-addr'], port: metricsPort },
    logLevel: values['log-level'],
    logFormat: values['log-format'],
    audit: {
      file: values['audit-file'],
      writes: values['audit-writes'],
      reads: values['audit-reads'],
    },
    verifyEveryMs:
      values['verify-every'] === 'never' ? undefined : parseDurationOrZero(values['verify-every']),
    backup: values['backup-dir'] === '' ? undefined : backupOf(values),
    reflection: values.reflection,
    gossipKeyFile: values['insecure-gossip'] ? undefined : values['gossip-key-file'],
    leaveOnTerminate: values['leave-on-terminate'],
    memory,
    stateLimits: {
      historyBytes: values['history-bytes-max'],
      sessionsBytes: values['sessions-bytes-max'],
    },
    isSessionsLimitSet: sources['sessions-bytes-max'].type !== 'default',
    storeBytesMax:
      sources['store-bytes-max'].type === 'default' ? undefined : values['store-bytes-max'],
    limits: {
      writesPerUserMax: values['writes-per-user-max'],
      listsPerUserMax: values['lists-per-user-max'],
      watchesPerUserMax: values['watches-per-user-max'],
      watchesMax: values['watches-max'],
      connectionsMax: values['connections-max'],
      connectionsPerAddressMax: values['connections-per-addr-max'],
    },
    removeDeadAfterMs: values['remove-dead-after'],
    electionTimeoutMs: parseDurationOrZero(values['election-timeout']),
  };
}

function backupOf(values: ConfigValues): BackupSettings {
  return {
    directory: values['backup-dir'],
    everyMs: parseDurationOrZero(values['backup-every']),
    keep: values['backup-keep'],
    keepDaily: values['backup-keep-daily'],
    command: values['backup-command'] || undefined,
  };
}

function securityOf(values: ConfigValues, sources: ConfigSources): NodeSecurity {
  return {
    acl: { modelFile: values['acl-model-file'], policyFile: values['acl-policy-file'] },
    serverTls: {
      certFile: values['server-tls-cert-file'],
      keyFile: values['server-tls-key-file'],
      caFile: values['server-tls-ca-file'],
    },
    peerTls: {
      certFile: values['peer-tls-cert-file'],
      keyFile: values['peer-tls-key-file'],
      caFile: values['peer-tls-ca-file'],
    },
    acceptsTokens:
      sources['client-auth'].type === 'default'
        ? undefined
        : values['client-auth'].includes('token'),
    tlsProtocol: tlsProtocolOf(values),
    crlFile: values['tls-crl-file'] || undefined,
  };
}

function tlsProtocolOf(values: ConfigValues): TlsProtocol {
  const named = values['tls-ciphers'];
  // Node.js disables TLS 1.3 if the list has no TLS 1.3 cipher, so add the defaults.
  const others = named.some(isTls13Cipher) ? [] : DEFAULT_CIPHERS.split(':').filter(isTls13Cipher);
  return {
    minVersion: `TLSv${values['tls-min-version']}`,
    ciphers: named.length === 0 ? undefined : [...others, ...named].join(':'),
  };
}

export function isTls13Cipher(cipher: string): boolean {
  return cipher.startsWith('TLS_');
}

/** Default path for audit-file. */
export function auditFileIn(dataDir: string): string {
  return join(dataDir, 'audit.log');
}

/** The gossip addresses to contact at startup: start-join-addrs and the remembered members. */
export function seedsOf({
  startJoinAddresses,
  managed,
}: Pick<NodeConfig, 'startJoinAddresses' | 'managed'>): readonly HostPort[] {
  return [...startJoinAddresses, ...(managed?.members ?? [])];
}

/** Whether the node creates a cluster without waiting for any other. */
export function foundsAlone(
  config: Pick<NodeConfig, 'nodeName' | 'bootstrap' | 'founders'>,
): boolean {
  return config.bootstrap || config.founders.join() === config.nodeName;
}

function foundingRecordOf(
  values: ConfigValues,
  sources: ConfigSources,
): FoundingRecord | undefined {
  const { 'node-name': nodeName, 'cert-dir': certDir, insecure, bootstrap } = values;
  if (insecure || !certDir || values['set-aside'] || !foundsAlone({ ...values, nodeName }))
    return undefined;
  return {
    path: join(certDir, `founded-by-${nodeName}`),
    isOverridden: bootstrap && ['flag', 'environment'].includes(sources.bootstrap.type),
  };
}
