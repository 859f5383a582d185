import { join } from 'node:path';
import { DEFAULT_CIPHERS } from 'node:tls';
import type { HostPort } from '../../shared/net/host-port.ts';
import type { StateLimits } from '../kv/state-limits.ts';
import type { MemoryBudget } from '../memory/budget.ts';
import type { FoundMemory } from '../memory/find-memory.ts';
import type { TlsProtocol } from '../runtime/tls-protocol.ts';
import type { AdvertisedValues } from './advertised-addresses.ts';
import type { ConfigKeyName, ConfigValue } from './config-keys.ts';
import type { ConfigSources } from './config-source.ts';
import { durationMsOf } from './value-rules.ts';

export interface TlsFiles {
  readonly certFile: string;
  readonly keyFile: string;
  readonly caFile: string;
}

/** The certificates of the node, the CAs that it trusts, and the rules of access control. */
export interface NodeSecurity {
  readonly acl: { readonly modelFile: string; readonly policyFile: string };
  readonly serverTls: TlsFiles;
  readonly peerTls: TlsFiles;
  /** Whether a client may show a token or a password in place of a certificate. */
  readonly takesTokens: boolean;
  readonly tlsProtocol: TlsProtocol;
  /** Undefined if no revocation list is configured. */
  readonly crlFile: string | undefined;
}

/** The backups that the cluster makes by itself. */
export interface BackupSettings {
  readonly directory: string;
  readonly everyMs: number;
  readonly keep: number;
  /** A command for the shell; undefined if there is none. */
  readonly command: string | undefined;
}

/** The checked configuration of a node, with absolute paths. */
export interface NodeConfig {
  readonly dataDir: string;
  readonly nodeName: string;
  /** The address on which gossip listens. */
  readonly bindAddress: HostPort;
  /** The address on which clients and Raft are served: the host of bind-addr with rpc-port. */
  readonly rpcAddress: HostPort;
  /** The addresses of these listeners that the node sends to others. */
  readonly advertised: {
    readonly gossip: HostPort;
    /** The address for the other nodes. */
    readonly rpc: HostPort;
    readonly clients: HostPort;
  };
  /** Gossip addresses of members to join. */
  readonly startJoinAddresses: readonly HostPort[];
  readonly bootstrap: boolean;
  /** Names of the nodes that bootstrap the cluster together; empty if none are configured. */
  readonly founders: readonly string[];
  /** The name of the Kubernetes StatefulSet of this pod; undefined if there is none. */
  readonly statefulSet: string | undefined;
  /** The id of the cluster whose data is moved to a subdirectory, so that the node can join another one. */
  readonly setAside: string | undefined;
  /** Whether the node stays a non-voter after it has joined a cluster. */
  readonly nonVoter: boolean;
  /** Undefined if the node runs with `insecure`: without TLS and without users. */
  readonly security: NodeSecurity | undefined;
  /** Undefined when metrics-port is 0. */
  readonly metricsAddress: HostPort | undefined;
  readonly logLevel: ConfigValue<'log-level'>;
  readonly logFormat: ConfigValue<'log-format'>;
  /** Settings of the audit log. `writes` and `reads` are prefixes of keys, or `*` for all keys. */
  readonly audit: {
    /** The path of the file, or stdout or stderr. */
    readonly file: string;
    readonly writes: readonly string[];
    readonly reads: readonly string[];
  };
  /** Undefined if the node does not search for damage. */
  readonly verifyEveryMs: number | undefined;
  /** Undefined without backup-dir. */
  readonly backup: BackupSettings | undefined;
  readonly reflection: boolean;
  /** Undefined if gossip is not encrypted (`insecure-gossip`). */
  readonly gossipKeyFile: string | undefined;
  readonly leaveOnTerminate: boolean;
  readonly memory: MemoryBudget & FoundMemory;
  /** What this node wants; the cluster follows its lowest. */
  readonly stateLimits: StateLimits;
  readonly isSessionsLimitSet: boolean;
  /** 0 means no limit. Undefined if the memory of the members decides. */
  readonly storeBytesMax: number | undefined;
  /** Limits on the calls of users. */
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

export type WrittenValues = { readonly [Name in ConfigKeyName]: ConfigValue<Name> };

/** The values of all keys, with all advertised addresses filled in. */
export type ConfigValues = Omit<WrittenValues, keyof AdvertisedValues> & AdvertisedValues;

export function nodeConfigOf(
  values: ConfigValues,
  sources: ConfigSources,
  memory: NodeConfig['memory'],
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
    startJoinAddresses: values['start-join-addrs'],
    // A node that sets its data aside is about to join another cluster, so it does not bootstrap one.
    bootstrap: values.bootstrap && values['set-aside'] === '',
    founders: values['set-aside'] === '' ? values.founders : [],
    statefulSet: values.statefulset || undefined,
    setAside: values['set-aside'] || undefined,
    nonVoter: values['non-voter'],
    security: values.insecure ? undefined : securityOf(values),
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
      values['verify-every'] === 'never' ? undefined : durationMsOf(values['verify-every']),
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
    electionTimeoutMs: durationMsOf(values['election-timeout']),
  };
}

function backupOf(values: ConfigValues): BackupSettings {
  return {
    directory: values['backup-dir'],
    everyMs: durationMsOf(values['backup-every']),
    keep: values['backup-keep'],
    command: values['backup-command'] || undefined,
  };
}

function securityOf(values: ConfigValues): NodeSecurity {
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
    takesTokens: values['client-auth'].includes('token'),
    tlsProtocol: tlsProtocolOf(values),
    crlFile: values['tls-crl-file'] || undefined,
  };
}

function tlsProtocolOf(values: ConfigValues): TlsProtocol {
  const named = values['tls-ciphers'];
  // If a list has no cipher of TLS 1.3, Node.js does not speak TLS 1.3 at all.
  const others = named.some(isOfTls13) ? [] : DEFAULT_CIPHERS.split(':').filter(isOfTls13);
  return {
    minVersion: `TLSv${values['tls-min-version']}`,
    ciphers: named.length === 0 ? undefined : [...others, ...named].join(':'),
  };
}

export function isOfTls13(cipher: string): boolean {
  return cipher.startsWith('TLS_');
}

/** The default of audit-file. */
export function auditFileIn(dataDir: string): string {
  return join(dataDir, 'audit.log');
}
