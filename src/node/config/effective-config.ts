import { shownSecretPath } from '../../shared/files/file-error.ts';
import { formatHostPort, type HostPort } from '../../shared/net/host-port.ts';
import { type ConfigKeyName, configKeyNames } from './config-keys.ts';
import { describeSource } from './config-source.ts';
import type { LoadedConfig } from './load-config.ts';
import type { ConfigValues } from './node-config.ts';

export type EffectiveValue = string | number | boolean | readonly string[];

/** Returns each setting's value and source for machine-readable output. */
export function effectiveConfig({
  values,
  sources,
}: LoadedConfig): Readonly<Record<string, { value: EffectiveValue; source: string }>> {
  return Object.fromEntries(
    configKeyNames.map((key) => {
      const source = describeSource(sources[key], key);
      return [key, { value: plainValue(values, key), source }];
    }),
  );
}

/** Like `effectiveConfig`, for the log and for clients. The backup command may have a password in it. */
export function publishedConfig(loaded: LoadedConfig): ReturnType<typeof effectiveConfig> {
  const command = loaded.values['backup-command'] && '(hidden)';
  return effectiveConfig({ ...loaded, values: { ...loaded.values, 'backup-command': command } });
}

/** Returns each setting's value as a one-line string, for operators querying a running node. */
export function configurationTexts(loaded: LoadedConfig): Readonly<Record<string, string>> {
  const entries = Object.entries(publishedConfig(loaded));
  return Object.fromEntries(entries.map(([key, { value }]) => [key, formatValue(value)]));
}

/** Renders one line per setting with its value and source, for `mokv serve --check-config`. */
export function renderEffective(loaded: LoadedConfig): string {
  const rows = Object.entries(effectiveConfig(loaded)).map(([key, { value, source }]) => {
    const text = formatValue(value);
    return [key, text === '' ? '-' : text, source] as const;
  });
  const keyWidth = Math.max(...rows.map(([key]) => key.length));
  const valueWidth = Math.max(...rows.map(([, value]) => value.length));
  return rows
    .map(
      ([key, value, source]) => `${key.padEnd(keyWidth)}  ${value.padEnd(valueWidth)}  ${source}`,
    )
    .join('\n');
}

function formatValue(value: EffectiveValue): string {
  return typeof value === 'object' ? value.join(', ') : String(value);
}

function plainValue(values: ConfigValues, key: ConfigKeyName): EffectiveValue {
  const value: string | number | boolean | ListItem | readonly ListItem[] | undefined = values[key];
  if (value === undefined) return 'never';
  if (key.endsWith('-key-file') && value !== '') return shownSecretPath(`${value}`);
  if (typeof value !== 'object') return value;
  return isList(value) ? value.map(formatListItem) : formatListItem(value);
}

type ListItem = string | HostPort;

function formatListItem(value: ListItem): string {
  return typeof value === 'string' ? value : formatHostPort(value);
}

function isList(value: ListItem | readonly ListItem[]): value is readonly ListItem[] {
  return Array.isArray(value);
}
