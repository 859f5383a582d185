import { type ErrorCode, MokvError } from '../../shared/errors.ts';
import { nearestName } from '../../shared/text/nearest-name.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { ConfigEntry, RawValue } from './config-file.ts';
import {
  type ConfigKeyName,
  configFileKey,
  configKeyNames,
  environmentNameOf,
  flagNameOf,
} from './config-keys.ts';
import { expandPath } from './expand-path.ts';
import type { ManagedFile } from './managed-file.ts';

/** Where a setting's value came from. */
export type ConfigSource =
  | { readonly type: 'flag' }
  | { readonly type: 'environment' }
  | { readonly type: 'file'; readonly path: string; readonly line: number }
  | { readonly type: 'default' };

export type ConfigSources = Readonly<Record<ConfigKeyName, ConfigSource>>;

/** Describes the source in the output of `mokv serve --check-config`. */
export function describeSource(
  source: ConfigSource,
  key: ConfigKeyName | typeof configFileKey,
): string {
  switch (source.type) {
    case 'flag':
      return `flag ${flagNameOf(key)}`;
    case 'environment':
      return `env ${environmentNameOf(key)}`;
    case 'file':
      return `file ${source.path}:${source.line}`;
    case 'default':
      return 'default';
  }
}

/** Returns the error message prefix for an invalid value: the flag, variable or file line to correct. */
export function locate(source: ConfigSource, key: ConfigKeyName | typeof configFileKey): string {
  switch (source.type) {
    case 'flag':
      return flagNameOf(key);
    case 'environment':
      return environmentNameOf(key);
    case 'file':
      return `${source.path}:${source.line}: ${key}`;
    case 'default':
      return key;
  }
}

/** Returns `file:line: ` for whichever of `keys` appears last in the config file, or '' if none does. */
export function formatLinePrefix(sources: ConfigSources, keys: readonly ConfigKeyName[]): string {
  const written = keys.map((key) => sources[key]).filter((source) => source.type === 'file');
  const last = written.toSorted((a, b) => a.line - b.line).at(-1);
  return last === undefined ? '' : `${last.path}:${last.line}: `;
}

export interface ConfigInput {
  /** Flag values by setting name, e.g. `rpc-port`. Switches may be booleans. */
  readonly flags: Readonly<Record<string, RawValue | boolean | undefined>>;
  /** An empty variable counts as unset, as in other tools. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Undefined when HOME is not set. */
  readonly home: string | undefined;
  /** Undefined if the working directory has been deleted. */
  readonly cwd: string | undefined;
  readonly hostname: string;
  /** Whether to use managed.yaml. Embedded nodes don't. */
  readonly canBeManaged?: boolean;
  /** Used instead of managed.yaml, by a joining node that has not written the file yet. */
  readonly managedFile?: ManagedFile | undefined;
}

/** A setting's raw value, before validation. */
export interface RawSetting {
  readonly key: ConfigKeyName;
  readonly raw: RawValue;
  readonly source: ConfigSource;
}

export interface CheckedValue extends Omit<RawSetting, 'key'> {
  readonly value: unknown;
}

export type CheckedValues = ReadonlyMap<ConfigKeyName, CheckedValue>;

/** Returns the config file's absolute path, or undefined if none was specified. */
export function configFilePath({ flags, env, home, cwd }: ConfigInput): string | undefined {
  const flag = flags[configFileKey];
  const variable = env[environmentNameOf(configFileKey)];
  if (flag === undefined && !variable) return undefined;
  const source: ConfigSource = { type: flag === undefined ? 'environment' : 'flag' };
  const text = typeof flag === 'string' ? flag : (variable ?? '');
  const location = locate(source, configFileKey);
  if (text === '') throw invalidValueError(source, `${location}: expected a path, got ""`);
  const expanded = expandPath(text, { home, base: cwd });
  if (expanded.type === 'path') return expanded.path;
  throw invalidValueError(source, `${location}: ${expanded.reason}`);
}

export function settingsFromFlags({ flags }: ConfigInput): RawSetting[] {
  return configKeyNames.flatMap((key): RawSetting[] => {
    const value = flags[key];
    if (value === undefined) return [];
    const raw = typeof value === 'boolean' ? String(value) : value;
    return [{ key, raw, source: { type: 'flag' } }];
  });
}

export function settingsFromEnv({ env }: ConfigInput): RawSetting[] {
  return configKeyNames.flatMap((key): RawSetting[] => {
    const raw = env[environmentNameOf(key)];
    return raw ? [{ key, raw, source: { type: 'environment' } }] : [];
  });
}

/** @throws CONFIG for an unknown key, suggesting the closest match. */
export function settingsFromFile(path: string, entries: readonly ConfigEntry[]): RawSetting[] {
  return entries.map(({ key, value, line }): RawSetting => {
    const known = configKeyNames.find((name) => name === key);
    if (known === undefined) throw unknownKeyError(key, `${path}:${line}`);
    return { key: known, raw: value, source: { type: 'file', path, line } };
  });
}

function unknownKeyError(key: string, location: string): MokvError {
  const nearest = nearestName(key, configKeyNames);
  return new MokvError('CONFIG', `${location}: unknown key ${quoted(key)}`, {
    hint: nearest
      ? `did you mean ${nearest}?`
      : 'valid keys are the flag names listed by mokv serve --help',
  });
}

/** Creates a USAGE error for an invalid flag, or a CONFIG error for a value from any other source. */
export function invalidValueError(
  source: ConfigSource,
  message: string,
  hint = 'see mokv serve --help for all settings',
): MokvError {
  const code: ErrorCode = source.type === 'flag' ? 'USAGE' : 'CONFIG';
  return new MokvError(code, message, { hint });
}
