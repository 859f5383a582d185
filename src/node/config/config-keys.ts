import { nodeNameOfHost } from '../../shared/cluster/names.ts';
import { defaultGossipPort, defaultPort } from '../../shared/net/host-port.ts';
import type { ConfigKey, DefaultsContext } from './config-key.ts';
import { limitKeys } from './limit-keys.ts';
import {
  advertisedAddressRule,
  backupIntervalRule,
  certificateHostsRule,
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
 * All settings, in display order. Each has a flag and an environment variable: `rpc-port` is also `--rpc-port` and
 * `MOKV_RPC_PORT`.
 *
 * Go mökv lacks these settings: the advertised addresses, founders, statefulset, set-aside, non-voter,
 * leader-priority, hold-version, insecure, the gossip and tls-* settings, leave-on-terminate, remove-dead-after,
 * election-timeout, verify-every, cert-dir, metrics-addr, log-format, the audit and backup settings, reflection and the
 * limits.
 */
export const configKeys = {
  'data-dir': {
    topic: 'node',
    rule: pathRule,
    default: '~/.mokv/data',
    help: 'directory for the Raft log and snapshots',
  },
  'node-name': {
    topic: 'node',
    rule: nodeNameValueRule,
    default: ({ hostname }: DefaultsContext) => nodeNameOfHost(hostname),
    defaultHelp: "the machine's host name",
    help: 'node name; must be unique in the cluster and must never change',
  },
  'bind-addr': {
    topic: 'node',
    rule: hostPortRule,
    default: `127.0.0.1:${defaultGossipPort}`,
    help: 'gossip listen address (UDP and TCP); rpc-port listens on the same host',
  },
  'rpc-port': {
    topic: 'node',
    rule: portRule,
    default: `${defaultPort}`,
    help: 'port for client (gRPC) and Raft traffic, on the bind-addr host',
  },
  'advertise-addr': {
    topic: 'node',
    rule: advertisedAddressRule,
    default: '',
    defaultHelp: "bind-addr, or this machine's address if bind-addr is 0.0.0.0 or [::]",
    help: 'gossip address to advertise to other nodes, e.g. when behind port forwarding',
  },
  'advertise-rpc-addr': {
    topic: 'node',
    rule: advertisedAddressRule,
    default: '',
    defaultHelp: 'the advertise-addr host with rpc-port',
    help: 'RPC address to advertise to other nodes',
  },
  'advertise-client-addr': {
    topic: 'node',
    rule: advertisedAddressRule,
    default: '',
    defaultHelp: 'advertise-rpc-addr',
    help: 'RPC address to advertise to clients',
  },
  'start-join-addrs': {
    topic: 'cluster',
    rule: hostPortsRule,
    default: '',
    help: 'comma-separated gossip addresses of existing members to join',
  },
  bootstrap: {
    topic: 'cluster',
    rule: switchRule,
    default: ({ mayBootstrap }: DefaultsContext) => String(mayBootstrap),
    defaultHelp:
      'true unless a config file, start-join-addrs, founders or statefulset is set, or the node remembers other members',
    help: 'start a new cluster with this node as its first voter',
  },
  founders: {
    topic: 'cluster',
    rule: nodeNamesRule,
    default: '',
    help: 'names of the nodes that bootstrap a new cluster together; use the same list on each and start all of them',
  },
  statefulset: {
    topic: 'cluster',
    rule: optionalNameRule,
    default: '',
    help:
      "name of this pod's Kubernetes StatefulSet; membership then tracks the replica count, " +
      'and shutdown waits until the node is safe to stop',
  },
  'set-aside': {
    topic: 'cluster',
    rule: clusterIdRule,
    default: '',
    help:
      "ID of this node's previous cluster or replaced data directory; moves that data " +
      'to a subdirectory so that the node can join as an empty node',
  },
  'non-voter': {
    topic: 'cluster',
    rule: switchRule,
    default: 'false',
    help: 'join as a member that holds all data but does not vote',
  },
  'leader-priority': {
    topic: 'cluster',
    rule: countRule(0, 100),
    default: '0',
    help: 'preference for this node as the leader; a voter with a higher value takes over once it has been healthy for 30s',
  },
  'hold-version': {
    topic: 'cluster',
    rule: switchRule,
    default: 'false',
    help:
      'keep the cluster version after an upgrade, so that all members can be rolled back; ' +
      'set it as a variable, which older releases ignore',
  },
  insecure: {
    topic: 'security',
    rule: switchRule,
    default: 'false',
    help: 'run without TLS or authentication; anyone who can reach rpc-port has full access',
  },
  'cert-dir': {
    topic: 'security',
    rule: pathRule,
    default: '~/.mokv',
    help: 'default directory for certificates, private keys and access rules',
  },
  'acl-model-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'model.conf' },
    help: 'Casbin model file for access control',
  },
  'acl-policy-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'policy.csv' },
    help: 'Casbin policy file with the access rules',
  },
  'server-tls-cert-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'server.pem' },
    help: 'certificate presented to clients',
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
    help: 'CA certificates used to verify clients',
  },
  'peer-tls-cert-file': {
    topic: 'security',
    rule: pathRule,
    default: { inCertDir: 'peer.pem' },
    help: 'certificate presented to other nodes',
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
    help: 'CA certificates used to verify other nodes',
  },
  'tls-hosts': {
    topic: 'security',
    rule: certificateHostsRule,
    default: '',
    help: "extra host names and addresses for a managed node's server certificate, e.g. a load balancer's",
  },
  'tls-crl-file': {
    topic: 'security',
    rule: optionalPathRule,
    default: '',
    help: 'certificate revocation lists (CRLs); clients and nodes with a revoked certificate are rejected',
  },
  'client-auth': {
    topic: 'security',
    rule: clientAuthRule,
    default: 'certificate',
    defaultHelp: "certificate, plus token after 'mokv token enable'",
    help: 'client authentication mode; with "certificate,token", clients may use a token or password instead',
  },
  'tls-min-version': {
    topic: 'security',
    rule: tlsVersionRule,
    default: '1.2',
    help: 'minimum TLS version for client and peer connections',
  },
  'tls-ciphers': {
    topic: 'security',
    rule: ciphersRule,
    default: '',
    defaultHelp: 'the Node.js defaults',
    help: 'TLS ciphers for client and peer connections; TLS 1.3 keeps its defaults unless the list includes a TLS 1.3 cipher',
  },
  'gossip-key-file': {
    topic: 'gossip',
    rule: pathRule,
    default: { inCertDir: 'gossip.key' },
    help: 'gossip encryption key file (16, 24 or 32 bytes in base64); all members need the same key',
  },
  'insecure-gossip': {
    topic: 'gossip',
    rule: switchRule,
    default: ({ keyless }: DefaultsContext) => String(keyless),
    defaultHelp: 'true if insecure is set and gossip-key-file is not',
    help: 'disable gossip encryption; anyone who can reach the gossip port can join and evict members',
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
    help:
      "interval between corruption checks, which compare the node's data with its peers and re-read its files; " +
      'use the same value on all nodes',
  },
  'remove-dead-after': {
    topic: 'cluster',
    rule: deadServerTimeoutRule,
    default: 'never',
    help: 'how long a node may be unreachable before the leader removes it, provided at least three healthy voters remain',
  },
  'election-timeout': {
    topic: 'cluster',
    rule: electionTimeoutRule,
    default: '1s',
    help:
      'how long to wait for the leader before starting an election; other timeouts scale with this value; ' +
      'use ten times the longest round trip between nodes',
  },
  'metrics-addr': {
    topic: 'observability',
    rule: hostRule,
    default: '127.0.0.1',
    help: 'listen host for Prometheus metrics and health probes',
  },
  'metrics-port': {
    topic: 'observability',
    rule: optionalPortRule,
    default: '4000',
    help: 'port for metrics and health probes; 0 disables them',
  },
  'log-level': {
    topic: 'observability',
    rule: logLevelRule,
    default: 'info',
    help: 'minimum log level',
  },
  'log-format': {
    topic: 'observability',
    rule: choiceRule('auto', 'json', 'text'),
    default: 'auto',
    help: 'log format; auto uses text on a terminal and json otherwise',
  },
  'audit-file': {
    topic: 'audit',
    rule: fileOrStreamRule,
    default: '',
    defaultHelp: 'audit.log in data-dir',
    help: 'audit log destination: a file, stdout or stderr',
  },
  'audit-writes': {
    topic: 'audit',
    rule: keyPrefixesRule,
    default: '',
    help: 'audit writes to keys with these prefixes; * means all keys',
  },
  'audit-reads': {
    topic: 'audit',
    rule: keyPrefixesRule,
    default: '',
    help: 'audit reads of keys with these prefixes; * means all keys',
  },
  'backup-dir': {
    topic: 'backups',
    rule: optionalPathRule,
    default: '',
    help: 'enable scheduled backups and store them in this directory',
  },
  'backup-every': {
    topic: 'backups',
    rule: backupIntervalRule,
    default: '24h',
    help: 'interval between scheduled backups',
  },
  'backup-keep': {
    topic: 'backups',
    rule: countRule(1, 100_000),
    default: '7',
    help: 'number of backups to keep in backup-dir; older ones are removed',
  },
  'backup-keep-daily': {
    topic: 'backups',
    rule: countRule(0, 100_000),
    default: '0',
    help: 'also keep the first backup of each of this many days (UTC)',
  },
  'backup-command': {
    topic: 'backups',
    rule: commandRule,
    default: '',
    help: 'shell command to run after each backup, e.g. to upload it',
  },
  reflection: {
    topic: 'node',
    rule: switchRule,
    default: 'false',
    help: 'enable gRPC reflection so that clients can list services and message types',
  },
  ...limitKeys,
} as const satisfies Readonly<Record<string, ConfigKey>>;

export type ConfigKeyName = keyof typeof configKeys;

export type ConfigValue<Name extends ConfigKeyName> =
  (typeof configKeys)[Name]['rule'] extends ValueRule<infer T> ? T : never;

export const configKeyNames = Object.keys(configKeys) as readonly ConfigKeyName[];

/** Settings for the files that a TLS node generates on first start. If any is set explicitly, none are generated. */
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

export const tlsFileKeys = securityKeys.filter((key) => key.includes('-tls-'));

/** Whether the setting is a boolean flag, which needs no value. */
export function isSwitch(key: ConfigKeyName): boolean {
  return configKeys[key].rule === switchRule;
}

/** Name of the flag and environment variable for the config file path. Not valid inside the file itself. */
export const configFileKey = 'config-file';

/** Holds an invitation. Not a setting, because settings are logged and shown to operators. */
export const joinVariable = 'MOKV_JOIN';

/** Returns a setting's default as shown in help, or undefined if there is none to show. */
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
