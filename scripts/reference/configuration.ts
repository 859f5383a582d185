import { type VariableKey, variableNames } from '../../src/cli/framework/environment.ts';
import { variableMeanings } from '../../src/cli/framework/help/topic-text.ts';
import { type ConfigKey, configTopics } from '../../src/node/config/config-key.ts';
import {
  type ConfigKeyName,
  configKeyNames,
  configKeys,
  defaultHelpOf,
} from '../../src/node/config/config-keys.ts';
import { code, inline, table } from './markdown.ts';

const introduction = `# Configuration

This page lists all node settings and the [client environment variables](#clients).

## Setting a key

Each setting can be specified in four ways, listed from highest to lowest precedence:

${table(
  ['Source', 'Example'],
  [
    ['Command-line flag', '`--rpc-port 8500`'],
    ['Environment variable', '`MOKV_RPC_PORT=8500`'],
    ['YAML config file', '`rpc-port: 8500`'],
    ['[Remembered](managed-nodes.md#remembered-settings)', '`mokv init --rpc-port 8500`'],
  ],
)}

- \`mokv serve\` reads a config file only if you set \`--config-file\` or \`MOKV_CONFIG_FILE\`. See
  [\`example/config.yaml\`](../../example/config.yaml) for a sample.
- Empty environment variables are treated as unset.
- Lists are comma-separated. The config file also accepts YAML lists.
- A boolean flag without a value means \`true\`.
- Relative paths in the config file are resolved against the file's directory, and other relative paths against the
  working directory. \`~\` and \`$HOME\` expand to the home directory.

## Checking a configuration

\`mokv serve --check-config\` prints each value with its source and reports startup errors without changing anything. It
is safe to run while the node is up, and does not treat a port or data directory in use as an error. It does not read
the Raft log or snapshots.

## Changing a running node

On \`SIGHUP\`, a node reloads its certificates, access rules and \`log-level\`. If a file is invalid, the node logs the
error and keeps the previous configuration. Changes to certificates and access rules are also detected automatically
within seconds.

All other settings require a restart. After \`SIGHUP\`, the node logs any changed settings that are pending a restart.`;

export function configurationPage(): string {
  const sections = Object.entries(configTopics).map(([topic, heading]) => {
    const rows = configKeyNames.filter((key) => configKeys[key].topic === topic).map(keyRow);
    return `## ${heading}\n\n${table(['Setting', 'Description', 'Values', 'Default'], rows)}`;
  });
  const variables = Object.entries(variableMeanings)
    .map(([key, meaning]) => [variableNames[key as VariableKey], meaning] as const)
    .filter(([name]) => /^(MOKV|ETCDCTL)_/.test(name))
    .map(([name, meaning]) => [code(name), inline(meaning)]);
  return `${introduction}

${sections.join('\n\n')}

## Clients

All other \`mokv\` commands read the variables below, and treat empty ones as unset. \`mokv help environment\` also
lists the standard ones that they honor, such as \`NO_COLOR\`, \`EDITOR\` and \`XDG_CONFIG_HOME\`.

The order of precedence is flags, environment variables, the current context, then defaults. A context selected with
\`--context\` has the precedence of a flag, so it overrides environment variables. Run \`mokv context show --resolved\` to
see the effective values and their sources.

${table(['Variable', 'Description'], variables)}
`;
}

function keyRow(key: ConfigKeyName): string[] {
  const { help, rule, default: value }: ConfigKey = configKeys[key];
  const shown = defaultHelpOf(key) ?? 'none';
  return [
    code(key),
    inline(help),
    inline(rule.expected),
    shown === value ? code(shown) : inline(shown),
  ];
}
