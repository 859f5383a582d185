import { nodeNameOfHost } from '../../shared/cluster/names.ts';
import { defaultGossipPort, defaultPort } from '../../shared/net/host-port.ts';
import type { ConfigKey, DefaultSituation } from './config-key.ts';
import { limitKeys } from './limit-keys.ts';
import {
  advertisedAddressRule,
  backupIntervalRule,
  choiceRule,
  ciphersRule,
  clientAuthRule,
  clusterIdRule,
  commandRule,
  countRule,
  deadServerTimeoutRule,
  electionTimeoutRule,
  fileOrStreamRule,
  hostPortRule,
  hostPortsRule,
  hostRule,
  keyPrefixesRule,
  logLevelRule,
  nodeNamesRule,
  nodeNameValueRule,
  optionalNameRule,
  optionalPathRule,
  optionalPortRule,
  pathRule,
  portRule,
  switchRule,
  tlsVersionRule,
  type ValueRule,
  verifyIntervalRule,
} from './value-rules.ts';

/**
 * All keys of the configuration, in the order in which they are shown. The key `rpc-port` is also the flag
 * `--rpc-port` and the environment variable `MOKV_RPC_PORT`. mökv does not have these keys: the advertised addresses,
 * founders, statefulset, set-aside, non-voter, insecure, the gossip keys, the tls-* keys, leave-on-terminate, remove-dead-after,
 * election-timeout, verify-every, cert-dir, metrics-addr, log-format, the audit and backup keys, reflection and the limits.
 */
export const configKeys = {
  'data-dir': {
    topic: 'node',
    rule: pathRule,
    default: '~/.mokv/data',
    help: 'directory for the Raft log and the snapshots',
  },
  'node-name': {
    topic: 'node',
    rule: nodeNameValueRule,
    default: ({ hostname }: DefaultSituation) => nodeNameOfHost(hostname),
    defaultHelp: "the machine's host name",
    help: 'name of this node; it must be unique in the cluster and must never change',
  },
  'bind-addr': {
    topic: 'node',
    rule: hostPortRule,
    default: `127.0.0.1:${defaultGossipPort}`,
    help: 'address that gossip listens on, with UDP and TCP; rpc-port listens on the same host',
  },
  'rpc-port': {
    topic: 'node',
    rule: portRule,
    default: `${defaultPort}`,
    help: 'port for clients (gRPC) and Raft, on the host of bind-addr',
  },
  'advertise-addr': {
    topic: 'node',
    rule: advertisedAddressRule,
    default: '',
    defaultHelp: "bind-addr, or this machine's own address when that is 0.0.0.0 or [::]",
    help: "address at which the other nodes reach this node's gossip, for example behind a port forward",
  },
  'advertise-rpc-addr': {
    topic: 'node',
    rule: advertisedAddressRule,
    default: '',
    defaultHelp: 'the host of advertise-addr with rpc-port',
    help: "address at which the other nodes reach this node's rpc-port",
  },
  'advertise-client-addr': {
    topic: 'node',
    rule: advertisedAddressRule,
    default: '',
    defaultHelp: 'advertise-rpc-addr',
    help: "address that clients are given for this node's rpc-port",
  },
  'start-join-addrs': {
    topic: 'cluster',
    rule: hostPortsRule,
    default: '',
    help: 'gossip addresses of members of the cluster to join, separated by commas',
  },
  bootstrap: {
    topic: 'cluster',
    rule: switchRule,
    default: ({ alone }: DefaultSituation) => String(alone),
    defaultHelp:
      'true if there is no configuration file and none of start-join-addrs, founders and statefulset is set',
    help: 'start a new cluster with this node as its first voter',
  },
  founders: {
    topic: 'cluster',
    rule: nodeNamesRule,
    default: '',
    help: 'names of the nodes that start a new cluster together; give each the same list, and start a majority of them',
  },
  statefulset: {
    topic: 'cluster',
    rule: optionalNameRule,
    default: '',
    help: 'name of the Kubernetes StatefulSet of this pod; the members then follow its replicas, and the node stops only when the cluster can spare it',
  },
  'set-aside': {
    topic: 'cluster',
    rule: clusterIdRule,
    default: '',
    help: 'id of the cluster that this node was in; the node moves those data to a subdirectory and joins another cluster as an empty node',
  },
  'non-voter': {
    topic: 'cluster',
    rule: switchRule,
    default: 'false',
    help: 'join as a member that holds all data but does not vote',
  },
  insecure: {
    topic: 'security',
    rule: switchRule,
    default: 'false',
    help: 'run without TLS, certificates and users; anyone who reaches rpc-port may do everything',
  },
  'cert-dir': {
    topic: 'security',
    rule: pathRule,
    default: '~/.mokv',
    help: 'directory in which the node looks for certificates, private keys and access rules by default',
  },
  'acl-model-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'model.conf' },
    help: 'Casbin model that the access rules follow',
  },
  'acl-policy-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'policy.csv' },
    help: 'access rules, as a Casbin policy',
  },
  'server-tls-cert-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'server.pem' },
    help: 'certificate that the node shows to clients',
  },
  'server-tls-key-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'server-key.pem' },
    help: 'private key for server-tls-cert-file',
  },
  'server-tls-ca-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'ca.pem' },
    help: 'certificates of the CAs that the node trusts for clients',
  },
  'peer-tls-cert-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'peer.pem' },
    help: 'certificate that the node shows to other nodes',
  },
  'peer-tls-key-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'peer-key.pem' },
    help: 'private key for peer-tls-cert-file',
  },
  'peer-tls-ca-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'ca.pem' },
    help: 'certificates of the CAs that the node trusts for other nodes',
  },
  'tls-crl-file': {
    topic: 'security',
    rule: optionalPathRule,
    default: '',
    help: 'revocation lists (CRLs) of the CAs; the node refuses clients and nodes with a revoked certificate',
  },
  'client-auth': {
    topic: 'security',
    rule: clientAuthRule,
    default: 'certificate',
    help: 'how clients prove who they are; token lets in tokens and passwords without a client certificate',
  },
  'tls-min-version': {
    topic: 'security',
    rule: tlsVersionRule,
    default: '1.2',
    help: 'lowest TLS version for connections with clients and other nodes',
  },
  'tls-ciphers': {
    topic: 'security',
    rule: ciphersRule,
    default: '',
    defaultHelp: 'the ciphers of Node.js',
    help: 'TLS ciphers for connections with clients and other nodes; TLS 1.3 keeps its default ciphers unless the list names one of them',
  },
  'gossip-key-file': {
    topic: 'gossip',
    rule: pathRule,
    default: { inCertDir: 'gossip.key' },
    help: 'file with the key that encrypts gossip (16, 24 or 32 bytes in base64); all members need the same key',
  },
  'insecure-gossip': {
    topic: 'gossip',
    rule: switchRule,
    default: ({ keyless }: DefaultSituation) => String(keyless),
    defaultHelp: 'true if insecure is set and gossip-key-file is not',
    help: 'do not encrypt gossip; anyone who reaches the gossip port may join and evict members',
  },
  'leave-on-terminate': {
    topic: 'cluster',
    rule: switchRule,
    default: 'false',
    help: 'leave the cluster when a signal stops the node',
  },
  'verify-every': {
    topic: 'cluster',
    rule: verifyIntervalRule,
    default: '10m',
    help: 'time between two searches for damage, in which a node compares its contents with the others and reads its files again; set the same on all nodes',
  },
  'remove-dead-after': {
    topic: 'cluster',
    rule: deadServerTimeoutRule,
    default: 'never',
    help: 'time after which the leader removes a node that it has not heard from, provided that at least three healthy voters remain',
  },
  'election-timeout': {
    topic: 'cluster',
    rule: electionTimeoutRule,
    default: '1s',
    help: 'time without a leader before an election, which the other timeouts follow; ten times the longest round trip between nodes',
  },
  'metrics-addr': {
    topic: 'observability',
    rule: hostRule,
    default: '127.0.0.1',
    help: 'host on which the node serves Prometheus metrics and health probes',
  },
  'metrics-port': {
    topic: 'observability',
    rule: optionalPortRule,
    default: '4000',
    help: 'port for the metrics and health probes; 0 turns them off',
  },
  'log-level': {
    topic: 'observability',
    rule: logLevelRule,
    default: 'info',
    help: 'lowest level of the messages that are logged',
  },
  'log-format': {
    topic: 'observability',
    rule: choiceRule('auto', 'json', 'text'),
    default: 'auto',
    help: 'format of the log; auto means text on a terminal and json elsewhere',
  },
  'audit-file': {
    topic: 'audit',
    rule: fileOrStreamRule,
    default: '',
    defaultHelp: 'audit.log in data-dir',
    help: 'where the node appends the audit log, which records who changed what: a file, stdout or stderr',
  },
  'audit-writes': {
    topic: 'audit',
    rule: keyPrefixesRule,
    default: '',
    help: 'key prefixes whose writes the audit log also records; * means all keys',
  },
  'audit-reads': {
    topic: 'audit',
    rule: keyPrefixesRule,
    default: '',
    help: 'key prefixes whose reads the audit log also records; * means all keys',
  },
  'backup-dir': {
    topic: 'backups',
    rule: optionalPathRule,
    default: '',
    help: 'directory for scheduled backups; setting it turns them on',
  },
  'backup-every': {
    topic: 'backups',
    rule: backupIntervalRule,
    default: '24h',
    help: 'time between two scheduled backups',
  },
  'backup-keep': {
    topic: 'backups',
    rule: countRule(1, 100_000),
    default: '7',
    help: 'number of backups to keep in backup-dir; older ones are removed',
  },
  'backup-command': {
    topic: 'backups',
    rule: commandRule,
    default: '',
    help: 'shell command that runs after each backup, for example to upload it',
  },
  reflection: {
    topic: 'node',
    rule: switchRule,
    default: 'false',
    help: 'turn on gRPC reflection, so that clients can list the services and their messages',
  },
  ...limitKeys,
} as const satisfies Readonly<Record<string, ConfigKey>>;

export type ConfigKeyName = keyof typeof configKeys;

export type ConfigValue<Name extends ConfigKeyName> =
  (typeof configKeys)[Name]['rule'] extends ValueRule<infer T> ? T : never;

export const configKeyNames = Object.keys(configKeys) as readonly ConfigKeyName[];

/** The files that a first start creates for a node with TLS. If one of them is configured, mokv creates none. */
export const securityKeys = [
  'acl-model-file',
  'acl-policy-file',
  'server-tls-cert-file',
  'server-tls-key-file',
  'server-tls-ca-file',
  'peer-tls-cert-file',
  'peer-tls-key-file',
  'peer-tls-ca-file',
] as const satisfies readonly ConfigKeyName[];

/** Whether the flag of the key can be given without a value, which means true. */
export function isSwitch(key: ConfigKeyName): boolean {
  return configKeys[key].rule === switchRule;
}

/** The flag and the environment variable that name the configuration file. The file itself has no such key. */
export const configFileKey = 'config-file';

/** The default of a key as help texts show it; undefined if there is nothing to show. */
export function defaultHelpOf(key: ConfigKeyName): string | undefined {
  const { default: value, defaultHelp }: ConfigKey = configKeys[key];
  if (typeof value === 'object') return `${value.inCertDir} in cert-dir`;
  return defaultHelp ?? (typeof value === 'string' && value !== '' ? value : undefined);
}

export function environmentNameOf(key: ConfigKeyName | typeof configFileKey): string {
  return `MOKV_${key.replaceAll('-', '_').toUpperCase()}`;
}

export function flagNameOf(key: ConfigKeyName | typeof configFileKey): string {
  return `--${key}`;
}
