import { dirname, join } from 'node:path';
import { type ErrorCode, MokvError } from '../../shared/errors.ts';
import { advertisedValues } from './advertised-addresses.ts';
import { checkValue } from './check-value.ts';
import { readConfigFile } from './config-file.ts';
import { type ConfigKey, type ConfigKeyName, configKeyNames, configKeys } from './config-keys.ts';
import {
  type ConfigInput,
  type ConfigSource,
  configFilePath,
  describeSource,
  locate,
  type WrittenValue,
  writtenEntries,
  writtenFlags,
  writtenVariables,
  wrongValue,
} from './config-source.ts';
import {
  auditFileIn,
  type ConfigValues,
  isOfTls13,
  listenerConflict,
  type NodeConfig,
  nodeConfigOf,
  type WrittenValues,
} from './node-config.ts';

export interface LoadedConfig {
  readonly config: NodeConfig;
  /** The values by their keys, and below where each value comes from. */
  readonly values: ConfigValues;
  readonly sources: ConfigSources;
  /**
   * cert-dir, in which certificates, ACL files and a gossip key are created if they are missing. Undefined if
   * there is a configuration file, if the node joins or founds a cluster with others (which need one common CA), if
   * any certificate or ACL file is configured, or if the node runs without TLS.
   */
  readonly provisionDirectory: string | undefined;
}

type ConfigSources = Readonly<Record<ConfigKeyName, ConfigSource>>;

/**
 * Flags override environment variables, which override the file, which overrides the defaults. Relative paths in the
 * file start from its directory, others from the working directory. Overridden values are checked, too. Rejects with
 * USAGE for a wrong flag, and with CONFIG or FILE_PERMISSION for anything else.
 */
export async function loadConfig(input: ConfigInput): Promise<LoadedConfig> {
  const file = configFilePath(input);
  const entries = file === undefined ? [] : writtenEntries(file, await readConfigFile(file));
  const checked = new Map<ConfigKeyName, CheckedValue>();
  const check = (written: WrittenValue): void => {
    const base = written.source.type === 'file' && file !== undefined ? dirname(file) : input.cwd;
    const value = checkValue(written, { home: input.home, base });
    checked.set(written.key, { value, source: written.source });
  };
  for (const written of entries) check(written);
  for (const written of writtenVariables(input)) check(written);
  for (const written of writtenFlags(input)) check(written);
  const alone =
    file === undefined && !isListed(checked, 'start-join-addrs') && !isListed(checked, 'founders');
  const keyless = checked.get('insecure')?.value === true && !checked.has('gossip-key-file');
  const situation = { hostname: input.hostname, alone, keyless };
  // Without HOME, cert-dir has no default. That only matters if a file in it is used.
  if (input.home === undefined && !checked.has('cert-dir') && !usesCertDir(checked)) {
    checked.set('cert-dir', { value: '', source: byDefault });
  }
  for (const key of configKeyNames.filter((name) => !checked.has(name))) {
    const given: ConfigKey['default'] = configKeys[key].default;
    if (typeof given !== 'object') {
      check({ key, raw: typeof given === 'string' ? given : given(situation), source: byDefault });
      continue;
    }
    const directory = String(checked.get('cert-dir')?.value);
    checked.set(key, { value: directory && join(directory, given.inCertDir), source: byDefault });
  }
  return assemble(checked, alone);
}

interface CheckedValue {
  readonly value: unknown;
  readonly source: ConfigSource;
}

const byDefault: ConfigSource = { type: 'default' };

type CheckedValues = ReadonlyMap<ConfigKeyName, CheckedValue>;

/** The files that a first start creates for a node with TLS. If one of them is configured, mokv creates none. */
const securityKeys = [
  'acl-model-file',
  'acl-policy-file',
  'server-tls-cert-file',
  'server-tls-key-file',
  'server-tls-ca-file',
  'peer-tls-cert-file',
  'peer-tls-key-file',
  'peer-tls-ca-file',
] as const satisfies readonly ConfigKeyName[];

const tlsKeys = [...securityKeys, 'tls-crl-file', 'tls-min-version', 'tls-ciphers'] as const;

function isListed(checked: CheckedValues, key: 'start-join-addrs' | 'founders'): boolean {
  const values = checked.get(key)?.value;
  return Array.isArray(values) && values.length > 0;
}

/** Whether the node reads a file whose path is left to the default. */
function usesCertDir(checked: CheckedValues): boolean {
  const isInsecure = checked.get('insecure')?.value === true;
  const isGossipPlain = checked.get('insecure-gossip')?.value ?? isInsecure;
  if (!isGossipPlain && !checked.has('gossip-key-file')) return true;
  return !isInsecure && securityKeys.some((key) => !checked.has(key));
}

/** Only a node that is alone may create its own certificates. */
function assemble(checked: CheckedValues, isAlone: boolean): LoadedConfig {
  const pick = (name: keyof CheckedValue): unknown =>
    Object.fromEntries([...checked].map(([key, one]) => [key, one[name]]));
  // The types are right because each value passed the schema of its key.
  const written = pick('value') as WrittenValues;
  const auditFile = written['audit-file'] || auditFileIn(written['data-dir']);
  const values = { ...written, ...advertisedValues(written), 'audit-file': auditFile };
  const sources = pick('source') as ConfigSources;
  const config = nodeConfigOf(values);
  refuseContradictions(config, sources);
  refuseIdleCiphers(values, sources);
  if (config.backup === undefined) refuseBackupKeys(sources);
  const untouched = securityKeys.every((key) => sources[key].type === 'default');
  const mayProvision = isAlone && untouched && config.security !== undefined;
  const provisionDirectory = mayProvision ? values['cert-dir'] : undefined;
  return { config, values, sources, provisionDirectory };
}

function refuseContradictions(config: NodeConfig, sources: ConfigSources): void {
  if (config.security === undefined) refuseSecurityKeys(sources);
  refuseHalfPair(sources, 'server-tls-cert-file', 'server-tls-key-file');
  refuseHalfPair(sources, 'peer-tls-cert-file', 'peer-tls-key-file');
  const refuse = (keys: readonly ConfigKeyName[], message: string, hint: string): never => {
    const code: ErrorCode = keys.every((key) => sources[key].type === 'flag') ? 'USAGE' : 'CONFIG';
    throw new MokvError(code, message, { hint });
  };
  if (config.bootstrap && config.startJoinAddresses.length > 0) {
    refuse(
      ['bootstrap', 'start-join-addrs'],
      'bootstrap founds a new cluster and start-join-addrs joins one: a node does one of them',
      'set bootstrap on the first node of a cluster only',
    );
  }
  if (config.bootstrap && config.founders.length > 0) {
    refuse(
      ['bootstrap', 'founders'],
      'bootstrap founds a cluster of this node alone, and founders name several',
      'leave out bootstrap: the founders found the cluster when a majority of them is there',
    );
  }
  if (config.bootstrap && config.nonVoter) {
    refuse(
      ['bootstrap', 'non-voter'],
      'bootstrap founds a cluster, and a non-voter cannot be its only node',
      'give start-join-addrs to a non-voter',
    );
  }
  const conflict = listenerConflict(config);
  if (conflict === undefined) return;
  refuse(conflict.keys, conflict.message, 'give each listener a port of its own');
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
  throw new MokvError('CONFIG', `${given} is given without ${missing}`, {
    hint: 'give the certificate and the private key that was made with it',
  });
}
