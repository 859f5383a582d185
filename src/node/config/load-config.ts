import { dirname, join } from 'node:path';
import { computeBudget, computeStateLimits } from '../runtime/memory/budget.ts';
import { checkUlimit } from '../runtime/memory/check-fit.ts';
import { detectMemory } from '../runtime/memory/detect-memory.ts';
import { openFilesMax } from '../runtime/open-files.ts';
import { advertisedValues, detectedAddresses, localAddressToward } from './advertised-addresses.ts';
import { checkValue } from './check-value.ts';
import { rejectConflicts } from './config-conflicts.ts';
import { readConfigFile } from './config-file.ts';
import type { ConfigKey } from './config-key.ts';
import {
  type ConfigKeyName,
  configFileKey,
  configKeyNames,
  configKeys,
  environmentNameOf,
  flagNameOf,
  joinVariable,
  securityKeys,
} from './config-keys.ts';
import {
  type CheckedValue,
  type CheckedValues,
  type ConfigInput,
  type ConfigSource,
  type ConfigSources,
  configFilePath,
  type RawSetting,
  settingsFromEnv,
  settingsFromFile,
  settingsFromFlags,
} from './config-source.ts';
import { computeFleetLimits } from './fleet-limits.ts';
import { isClustered, readManagedLayer, toManagedConfig } from './managed-config.ts';
import {
  auditFileIn,
  type ConfigValues,
  type NodeConfig,
  type ParsedValues,
  toNodeConfig,
} from './node-config.ts';

export interface LoadedConfig {
  readonly config: NodeConfig;
  /** Values by setting name. `sources` records where each came from. */
  readonly values: ConfigValues;
  readonly sources: ConfigSources;
  /**
   * The cert-dir in which to generate missing certificates, ACL files and the gossip key. Undefined if there is a
   * config file, the node is part of a multi-node cluster (which needs a shared CA), any certificate or ACL file is
   * configured, or TLS is disabled.
   */
  readonly provisionDirectory: string | undefined;
  /** The empty variables and flags that, with a value, could have kept the node from creating a cluster. */
  readonly emptyInputs: readonly string[];
}

/**
 * Loads the configuration. Precedence is flags, environment variables, config file, managed.yaml, defaults. Relative
 * paths in a file resolve against its directory, others against the working directory. Overridden values are validated
 * too. Rejects with USAGE for an invalid flag, and with CONFIG or FILE_PERMISSION otherwise.
 */
export async function loadConfig(input: ConfigInput): Promise<LoadedConfig> {
  const file = configFilePath(input);
  const entries = file === undefined ? [] : settingsFromFile(file, await readConfigFile(file));
  const checked = new Map<ConfigKeyName, CheckedValue>();
  const check = (written: RawSetting): void => {
    const base = written.source.type === 'file' ? dirname(written.source.path) : input.cwd;
    const value = checkValue(written, { home: input.home, base });
    // The file remains the source if a variable repeats it, because the variable alone cannot drop TLS.
    const isRepeated = written.key === 'insecure' && checked.get('insecure')?.value === value;
    if (isRepeated && written.source.type === 'environment') return;
    checked.set(written.key, { ...written, value });
  };
  [...entries, ...settingsFromEnv(input), ...settingsFromFlags(input)].forEach(check);
  const layer = await readManagedLayer(input, checked);
  layer?.settings.forEach(check);
  const isAlone = !isClustered(layer?.file) && !clusterKeys.some((key) => isSet(checked, key));
  const isStandalone = isAlone && file === undefined;
  const mayBootstrap = layer?.file?.mayBootstrap ? isAlone : isStandalone;
  const keyless = checked.get('insecure')?.value === true && !checked.has('gossip-key-file');
  const { memory, stateLimits } = resolveMemory(checked);
  const fleet = computeFleetLimits(
    memory,
    (await openFilesMax()).connections,
    checked.get('connections-max')?.value as number | undefined,
  );
  const situation = { hostname: input.hostname, mayBootstrap, keyless, memory, stateLimits, fleet };
  // Without HOME, cert-dir has no default, which is only an error if a file in it is needed.
  if (input.home === undefined && !checked.has('cert-dir') && !usesCertDir(checked)) {
    checked.set('cert-dir', { raw: '', value: '', source: defaultSource });
  }
  for (const key of configKeyNames.filter((name) => !checked.has(name))) {
    const given: ConfigKey['default'] = configKeys[key].default;
    if (typeof given !== 'object') {
      check({
        key,
        raw: typeof given === 'string' ? given : given(situation),
        source: defaultSource,
      });
      continue;
    }
    const directory = String(checked.get('cert-dir')?.value);
    checked.set(key, {
      raw: given.inCertDir,
      value: directory && join(directory, given.inCertDir),
      source: defaultSource,
    });
  }
  const emptyInputs = findEmptyInputs(input);
  if (layer === undefined)
    return { ...assemble(checked, isStandalone, memory, undefined), emptyInputs };
  const routed = await localAddressToward(layer.members.map(({ host }) => host));
  const loaded = assemble(checked, isStandalone, memory, routed);
  const managed = toManagedConfig(layer, checked, loaded.config, input.hostname);
  return { ...loaded, emptyInputs, config: { ...loaded.config, managed } };
}

const defaultSource: ConfigSource = { type: 'default' };

/** Settings that imply a multi-node cluster. */
const clusterKeys = ['start-join-addrs', 'founders', 'statefulset'] as const;

function findEmptyInputs({ env, flags }: ConfigInput): string[] {
  const keys = [
    ...clusterKeys,
    'bootstrap',
    'non-voter',
    configFileKey,
    'cert-dir',
    'data-dir',
  ] as const;
  const variables = keys.filter((key) => flags[key] === undefined).map(environmentNameOf);
  return [
    ...[joinVariable, ...variables].filter((name) => env[name] === ''),
    ...clusterKeys.filter((key) => flags[key] === '').map(flagNameOf),
  ];
}

/** Whether the setting has a non-empty value. */
function isSet(checked: CheckedValues, key: (typeof clusterKeys)[number]): boolean {
  return String(checked.get(key)?.value ?? '') !== '';
}

/**
 * Resolves the memory budget and the size limits for history and client sessions. The other default limits are derived
 * from these.
 */
function resolveMemory(checked: CheckedValues): Pick<NodeConfig, 'memory' | 'stateLimits'> {
  const sizeOf = (key: ConfigKeyName) => checked.get(key)?.value as number | undefined;
  const found = detectMemory(sizeOf('memory-max'));
  checkUlimit(found);
  const unset = computeStateLimits(found);
  return {
    memory: { ...found, ...computeBudget(found) },
    stateLimits: {
      historyBytes: sizeOf('history-bytes-max') ?? unset.historyBytes,
      sessionsBytes: sizeOf('sessions-bytes-max') ?? unset.sessionsBytes,
    },
  };
}

/** Whether the node reads any file from its default path in cert-dir. */
function usesCertDir(checked: CheckedValues): boolean {
  const isInsecure = checked.get('insecure')?.value === true;
  const isGossipPlain = checked.get('insecure-gossip')?.value ?? isInsecure;
  if (!isGossipPlain && !checked.has('gossip-key-file')) return true;
  return !isInsecure && securityKeys.some((key) => !checked.has(key));
}

/** Builds the final config. Only a standalone node may generate its own certificates. */
function assemble(
  checked: CheckedValues,
  isStandalone: boolean,
  memory: NodeConfig['memory'],
  routedHost: string | undefined,
): Omit<LoadedConfig, 'emptyInputs'> {
  const pick = (name: keyof CheckedValue): unknown =>
    Object.fromEntries([...checked].map(([key, one]) => [key, one[name]]));
  // The cast is safe because each value was validated against its setting's schema.
  const written = pick('value') as ParsedValues;
  const auditFile = written['audit-file'] || auditFileIn(written['data-dir']);
  const advertised = advertisedValues(
    written,
    routedHost === undefined ? undefined : () => routedHost,
  );
  const values = { ...written, ...advertised, 'audit-file': auditFile };
  const sources = pick('source') as ConfigSources;
  const config = toNodeConfig(values, sources, { memory, detected: detectedAddresses(written) });
  rejectConflicts(config, values, sources);
  const untouched = securityKeys.every((key) => sources[key].type === 'default');
  const mayProvision = isStandalone && untouched && config.security !== undefined;
  const provisionDirectory = mayProvision ? values['cert-dir'] : undefined;
  return { config, values, sources, provisionDirectory };
}
