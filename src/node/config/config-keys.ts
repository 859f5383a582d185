import { nodeNameOfHost } from '../../shared/names.ts';
import {
  advertisedAddressRule,
  backupIntervalRule,
  choiceRule,
  ciphersRule,
  clusterIdRule,
  commandRule,
  countRule,
  deadServerTimeoutRule,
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
} from './value-rules.ts';

/** Facts that the default of a key may depend on. */
export interface DefaultSituation {
  readonly hostname: string;
  /** True if there is no configuration file and none of start-join-addrs, founders and statefulset is set. */
  readonly alone: boolean;
  /** True if the node runs without TLS and gossip-key-file is not set. */
  readonly keyless: boolean;
}

export interface ConfigKey<T = unknown> {
  readonly rule: ValueRule<T>;
  /** The default as text, in the form in which a user would write it, or the name of a file in cert-dir. */
  readonly default:
    | string
    | ((situation: DefaultSituation) => string)
    | { readonly inCertDir: string };
  /** Describes the default in help texts if its text alone does not explain it. */
  readonly defaultHelp?: string;
  readonly help: string;
}

/**
 * All keys of the configuration, in the order in which they are shown. The key `rpc-port` is also the flag
 * `--rpc-port` and the environment variable `MOKV_RPC_PORT`. mökv does not have these keys: the advertised addresses,
 * founders, statefulset, set-aside, non-voter, insecure, the gossip keys, the tls-* keys, leave-on-terminate, remove-dead-after,
 * cert-dir, metrics-addr, log-format, the audit and backup keys, reflection and the limits.
 */
export const configKeys = {
  'data-dir': {
    rule: pathRule,
    default: '~/.mokv/data',
    help: 'directory of the Raft log and the snapshots',
  },
  'node-name': {
    rule: nodeNameValueRule,
    default: ({ hostname }: DefaultSituation) => nodeNameOfHost(hostname),
    defaultHelp: "the machine's host name",
    help: 'name of this node, unique in the cluster and never changed',
  },
  'bind-addr': {
    rule: hostPortRule,
    default: '127.0.0.1:8401',
    help: 'where gossip listens; its host is also that of rpc-port',
  },
  'rpc-port': {
    rule: portRule,
    default: '8400',
    help: 'port for clients (gRPC) and Raft, on the host of bind-addr',
  },
  'advertise-addr': {
    rule: advertisedAddressRule,
    default: '',
    defaultHelp: "bind-addr, or this machine's own address when that is 0.0.0.0 or [::]",
    help: "where the other nodes reach this one's gossip, behind a port forward for example",
  },
  'advertise-rpc-addr': {
    rule: advertisedAddressRule,
    default: '',
    defaultHelp: 'the host of advertise-addr with rpc-port',
    help: 'where the other nodes reach rpc-port',
  },
  'advertise-client-addr': {
    rule: advertisedAddressRule,
    default: '',
    defaultHelp: 'advertise-rpc-addr',
    help: 'where clients are told to reach rpc-port',
  },
  'start-join-addrs': {
    rule: hostPortsRule,
    default: '',
    help: 'gossip addresses of members to join, separated by commas',
  },
  bootstrap: {
    rule: switchRule,
    default: ({ alone }: DefaultSituation) => String(alone),
    defaultHelp: 'true without a configuration file and without members to join',
    help: 'found a new cluster with this node as its first voter',
  },
  founders: {
    rule: nodeNamesRule,
    default: '',
    help: 'names of the nodes that found the cluster together, the same on all of them: a majority must be there',
  },
  statefulset: {
    rule: optionalNameRule,
    default: '',
    defaultHelp: 'none',
    help: 'name of the Kubernetes StatefulSet of this pod: the members follow its replicas, and a stop waits until the cluster can spare the node',
  },
  'set-aside': {
    rule: clusterIdRule,
    default: '',
    help: 'keep the data of this cluster in a subdirectory and join another one as an empty node',
  },
  'non-voter': {
    rule: switchRule,
    default: 'false',
    help: 'join as a node that holds everything and votes on nothing',
  },
  insecure: {
    rule: switchRule,
    default: 'false',
    help: 'no TLS, no certificates, no users: whoever reaches rpc-port may do everything',
  },
  'cert-dir': {
    rule: pathRule,
    default: '~/.mokv',
    help: 'directory of the certificates, keys and access rules that no other key names',
  },
  'acl-model-file': {
    rule: pathRule,
    default: { inCertDir: 'model.conf' },
    help: 'Casbin model of the access control',
  },
  'acl-policy-file': {
    rule: pathRule,
    default: { inCertDir: 'policy.csv' },
    help: 'Casbin policy: who may do what',
  },
  'server-tls-cert-file': {
    rule: pathRule,
    default: { inCertDir: 'server.pem' },
    help: 'certificate shown to clients',
  },
  'server-tls-key-file': {
    rule: pathRule,
    default: { inCertDir: 'server-key.pem' },
    help: 'its private key',
  },
  'server-tls-ca-file': {
    rule: pathRule,
    default: { inCertDir: 'ca.pem' },
    help: 'CA certificates that client certificates must come from',
  },
  'peer-tls-cert-file': {
    rule: pathRule,
    default: { inCertDir: 'peer.pem' },
    help: 'certificate shown to other nodes',
  },
  'peer-tls-key-file': {
    rule: pathRule,
    default: { inCertDir: 'peer-key.pem' },
    help: 'its private key',
  },
  'peer-tls-ca-file': {
    rule: pathRule,
    default: { inCertDir: 'ca.pem' },
    help: 'CA certificates that the certificates of other nodes must come from',
  },
  'tls-crl-file': {
    rule: optionalPathRule,
    default: '',
    defaultHelp: 'none',
    help: 'revocation lists (CRL) of the CAs: whose certificate is on one is refused, as a client and as a node',
  },
  'tls-min-version': {
    rule: tlsVersionRule,
    default: '1.2',
    help: 'the oldest version of TLS to speak with clients and other nodes',
  },
  'tls-ciphers': {
    rule: ciphersRule,
    default: '',
    defaultHelp: "Node's list",
    help: "ciphers to speak with them, by OpenSSL's names; those of TLS 1.3 stay as they are unless one is named",
  },
  'gossip-key-file': {
    rule: pathRule,
    default: { inCertDir: 'gossip.key' },
    help: 'key that encrypts gossip, the same on all members (base64 of 16, 24 or 32 bytes)',
  },
  'insecure-gossip': {
    rule: switchRule,
    default: ({ keyless }: DefaultSituation) => String(keyless),
    defaultHelp: 'false, and true with insecure unless gossip-key-file is given',
    help: 'gossip in plain text: whoever reaches the port may join and evict members',
  },
  'leave-on-terminate': {
    rule: switchRule,
    default: 'false',
    help: 'a signal that ends the node also takes it out of the cluster',
  },
  'remove-dead-after': {
    rule: deadServerTimeoutRule,
    default: 'never',
    help: 'the leader removes a node that it has not heard from for so long, if three healthy voters or more stay',
  },
  'metrics-addr': {
    rule: hostRule,
    default: '127.0.0.1',
    help: 'host that Prometheus metrics are served on',
  },
  'metrics-port': {
    rule: optionalPortRule,
    default: '4000',
    help: 'port of the metrics, 0 for none',
  },
  'log-level': {
    rule: logLevelRule,
    default: 'info',
    help: 'the least severe messages to log',
  },
  'log-format': {
    rule: choiceRule('auto', 'json', 'text'),
    default: 'auto',
    help: 'form of the log; auto is text on a terminal and json elsewhere',
  },
  'audit-file': {
    rule: fileOrStreamRule,
    default: '',
    defaultHelp: 'audit.log in data-dir',
    help: 'where it is recorded who changed what: a file that is appended to, stdout or stderr',
  },
  'audit-writes': {
    rule: keyPrefixesRule,
    default: '',
    help: 'prefixes of the keys whose writes are recorded, too, * for all',
  },
  'audit-reads': {
    rule: keyPrefixesRule,
    default: '',
    help: 'prefixes of the keys whose reads are recorded, * for all',
  },
  'backup-dir': {
    rule: optionalPathRule,
    default: '',
    defaultHelp: 'none',
    help: 'directory into which the cluster saves backups by itself',
  },
  'backup-every': {
    rule: backupIntervalRule,
    default: '24h',
    help: 'time from one backup to the next',
  },
  'backup-keep': {
    rule: countRule(1, 100_000),
    default: '7',
    help: 'backups to keep in backup-dir; older ones are removed',
  },
  'backup-command': {
    rule: commandRule,
    default: '',
    defaultHelp: 'none',
    help: 'shell command to run after each backup, to upload it for example',
  },
  reflection: {
    rule: switchRule,
    default: 'false',
    help: 'let clients ask for the gRPC services and their messages',
  },
  'store-bytes-max': {
    rule: countRule(0, 2 ** 40),
    default: '0',
    help: 'bytes of keys and values beyond which nothing more may be set, 0 for no limit',
  },
  'writes-per-user-max': {
    rule: countRule(1024, 8192),
    default: '4096',
    help: 'writes of one user that may wait for their commit',
  },
  'lists-per-user-max': {
    rule: countRule(1, 1000),
    default: '4',
    help: 'lists and ranges that one user may have under way',
  },
  'watches-per-user-max': {
    rule: countRule(1, 100_000),
    default: '1000',
    help: 'watches that one user may have open',
  },
  'watches-max': {
    rule: countRule(1, 100_000),
    default: '20000',
    help: 'watches that all users together may have open',
  },
  'connections-max': {
    rule: countRule(64, 1_000_000),
    default: '2048',
    help: 'connections to rpc-port that clients and other nodes together may have open',
  },
  'connections-per-addr-max': {
    rule: countRule(32, 1_000_000),
    // Programs for etcd open many: `etcdctl check perf` up to 1,000.
    default: '1024',
    help: 'those of them that may come from one IP address, such as that of a proxy',
  },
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
