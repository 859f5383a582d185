import { MokvError } from '../../shared/errors.ts';
import { type HostPort, isWildcardAddress, parseHostPort } from '../../shared/net/host-port.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { interfaceAddresses } from './advertised-addresses.ts';
import type { RawValue } from './config-file.ts';
import { type ConfigKeyName, configKeys, tlsFileKeys } from './config-keys.ts';
import {
  type CheckedValues,
  type ConfigInput,
  type RawSetting,
  settingsFromFile,
} from './config-source.ts';
import { expandPath } from './expand-path.ts';
import {
  isSettingEntry,
  type ManagedFile,
  managedFileIn,
  type RememberedSettings,
  readManagedEntries,
  toManagedFile,
} from './managed-file.ts';
import type { ManagedConfig, NodeConfig } from './node-config.ts';
import { isCertificateHost } from './value-rules.ts';

/** Settings that apply to one start only, or that decide whether managed.yaml is read at all. */
const transientKeys: readonly ConfigKeyName[] = [
  'cert-dir',
  'insecure',
  'statefulset',
  'bootstrap',
  'founders',
  'start-join-addrs',
  'set-aside',
  'hold-version',
  'leave-on-terminate',
  'log-level',
  'log-format',
  ...tlsFileKeys,
];

/** Remembered even at their defaults, because the host name and HOME can change. */
const identityKeys: readonly ConfigKeyName[] = ['node-name', 'data-dir'];

/** The only other settings copied from a config file, where deleting a line should restore the default. */
const listenerKeys: readonly ConfigKeyName[] = ['bind-addr', 'rpc-port'];

/** What managed.yaml contributes to the configuration. */
export interface ManagedLayer {
  readonly directory: string;
  readonly file: ManagedFile | undefined;
  readonly settings: readonly RawSetting[];
  readonly members: readonly HostPort[];
}

/**
 * Reads managed.yaml, given the explicit settings. Resolves with undefined if the node does not use the identity in
 * cert-dir, as when several nodes share one directory.
 */
export async function readManagedLayer(
  { canBeManaged, home, managedFile }: ConfigInput,
  given: CheckedValues,
): Promise<ManagedLayer | undefined> {
  const others = ['insecure', 'statefulset', 'peer-tls-cert-file'] as const;
  if (!canBeManaged || others.some((key) => given.get(key)?.value)) return undefined;
  const certDir = String(given.get('cert-dir')?.value ?? configKeys['cert-dir'].default);
  const expanded = given.has('cert-dir')
    ? { path: certDir }
    : expandPath(certDir, { home, base: undefined });
  if (!('path' in expanded)) return undefined;
  const directory = expanded.path;
  const entries = managedFile
    ? Object.entries(managedFile.settings).map(([key, value], index) => ({
        key,
        value,
        line: index + 1,
      }))
    : await readManagedEntries(directory);
  if (entries === undefined) return { directory, file: undefined, settings: [], members: [] };
  const file = managedFile ?? toManagedFile(entries);
  const [owner, name] = [file.settings['node-name'], given.get('node-name')?.value];
  if (owner !== undefined && name !== undefined && owner !== name) return undefined;
  const path = managedFileIn(directory);
  return {
    directory,
    file,
    settings: settingsFromFile(path, entries.filter(isSettingEntry)).filter(
      ({ key }) => !given.has(key),
    ),
    members: file.members.map((address) => parseMember(address, path)),
  };
}

function parseMember(address: string, path: string): HostPort {
  const parsed = parseHostPort(address);
  if (parsed !== undefined) return parsed;
  throw new MokvError('CONFIG', `${path}: members: expected host:port, got ${quoted(address)}`);
}

/** Whether the node has joined a cluster or been joined, so it must not create a CA or a cluster by default. */
export function isClustered(file: ManagedFile | undefined): boolean {
  if (file === undefined) return false;
  return (
    file.members.length > 0 ||
    file.invitation !== undefined ||
    file.settings['non-voter'] === 'true'
  );
}

export function toManagedConfig(
  layer: ManagedLayer,
  checked: CheckedValues,
  config: NodeConfig,
  hostname: string,
): ManagedConfig {
  const { directory, members } = layer;
  const explicit: CheckedValues = new Map(
    [...checked].filter(
      ([key, { source }]) =>
        source.type !== 'default' && !layer.settings.some((one) => one.key === key),
    ),
  );
  const tlsHosts = (explicit.get('tls-hosts')?.value ?? []) as readonly string[];
  return {
    directory,
    members,
    exclusion: tlsFileKeys.find((key) => explicit.has(key)),
    isAlone: config.startJoinAddresses.length === 0 && config.founders.length === 0,
    settings: settingsToRemember(checked, layer),
    storedSettings: layer.file?.settings ?? {},
    hosts: [...ownHosts(config, hostname), ...tlsHosts],
  };
}

function settingsToRemember(
  checked: CheckedValues,
  { directory, file }: ManagedLayer,
): RememberedSettings {
  // Under hold-version, add no line that the previous release might reject.
  const isWithheld = (key: ConfigKeyName): boolean =>
    checked.get('hold-version')?.value === true &&
    'since' in configKeys[key] &&
    file?.settings[key] === undefined;
  const settings: Partial<Record<ConfigKeyName, RawValue>> = {};
  for (const [key, { raw, value, source }] of checked) {
    const isKept = source.type === 'file' ? listenerKeys.includes(key) : source.type !== 'default';
    if (transientKeys.includes(key) || isWithheld(key) || !(isKept || identityKeys.includes(key)))
      continue;
    settings[key] =
      configKeys[key].rule.form === 'path' ? portablePath(String(value), directory) : raw;
  }
  return settings;
}

/** Makes a path inside cert-dir relative, so that the directory can be moved or mounted elsewhere. */
function portablePath(path: string, directory: string): string {
  return path.startsWith(`${directory}/`) ? `.${path.slice(directory.length)}` : path;
}

/** The names and addresses at which clients can reach the node. */
function ownHosts({ nodeName, bindAddress, advertised }: NodeConfig, hostname: string): string[] {
  const { host: bound } = bindAddress;
  return [
    nodeName,
    hostname,
    hostname.replace(/\..*/, ''),
    ...Object.values(advertised).map(({ host }) => host),
    ...(isWildcardAddress(bound) ? interfaceAddresses(bound) : [bound]),
  ].filter(isCertificateHost);
}
