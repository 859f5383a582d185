import {
  configFileKey,
  configKeyNames,
  configKeys,
  defaultHelpOf,
  isSwitch,
} from '../../../node/config/config-keys.ts';
import { flag } from '../../framework/arguments/flags.ts';
import type { NodeFlags } from '../shared/nodes/child-node.ts';

/** The most commonly used settings, listed first in the help. */
const commonKeys: readonly (typeof configKeyNames)[number][] = [
  'data-dir',
  'node-name',
  'bind-addr',
  'rpc-port',
  'start-join-addrs',
  'insecure',
  'cert-dir',
  'log-level',
];

/** One flag per setting, shared by `serve` and `init`. */
export const configFlags = [
  ...[
    flag(`--${configFileKey} <path>`, 'path to the YAML config file'),
    ...commonKeys.map(configFlag),
  ].map((one) =>
    one.helpGroup('Common settings (also read from MOKV_* variables and the config file):'),
  ),
  ...configKeyNames
    .filter((key) => !commonKeys.includes(key))
    .map((key) => configFlag(key).helpGroup('Other configuration:')),
];

function configFlag(key: (typeof configKeyNames)[number]) {
  const { help, default: value } = configKeys[key];
  const shown = defaultHelpOf(key);
  const note = shown === value ? `default: ${shown}` : `by default ${shown}`;
  const description = shown === undefined ? help : `${help} (${note})`;
  return flag(`--${key} ${isSwitch(key) ? '[true|false]' : '<value>'}`, description);
}

/** Returns the values of `configFlags` by setting name. */
export function settingsOf(options: object): NodeFlags {
  const values: NodeFlags = { ...options };
  return Object.fromEntries(configFlags.map((one) => [one.name(), values[one.attributeName()]]));
}
