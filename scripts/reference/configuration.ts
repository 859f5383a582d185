import { type VariableKey, variableNames } from '../../src/cli/environment.ts';
import { variableMeanings } from '../../src/cli/help/topic-text.ts';
import { type ConfigKey, configTopics } from '../../src/node/config/config-key.ts';
import {
  type ConfigKeyName,
  configKeyNames,
  configKeys,
  defaultHelpOf,
} from '../../src/node/config/config-keys.ts';
import { code, inline, table } from './markdown.ts';

const introduction = `# Configuration

This page lists every setting of a node, and the environment variables of [clients](#clients).

## Setting a key

You can set each key in three ways. A flag overrides a variable, a variable overrides the file, and the file overrides
the default.

${table(
  ['Where', 'Example'],
  [
    ['a flag of `mokv serve`', '`--rpc-port 8500`'],
    ['an environment variable', '`MOKV_RPC_PORT=8500`'],
    ['a line of the YAML file', '`rpc-port: 8500`'],
  ],
)}

- A node reads a file only if \`--config-file\` or \`MOKV_CONFIG_FILE\` names it.
  [\`example/config.yaml\`](../../example/config.yaml) is such a file.
- An empty variable counts as unset.
- Separate the items of a list with commas. In the file, you can also write a YAML list.
- A flag for a key that is true or false means true if you give it no value.
- A relative path in the file starts from the directory of the file. Other relative paths start from the working
  directory. \`~\` and \`$HOME\` stand for the home directory.

## Checking a configuration

\`mokv serve --check-config\` prints each value and where it comes from. It reports the errors that a start would report,
and changes nothing. You can run it while the node runs, so it accepts a port or a data directory that is in use. It
does not read the Raft log or the snapshots.

## Changing a running node

On \`SIGHUP\`, a node reads its certificates, its access rules and \`log-level\` again. If a file has an error, the node
logs it and keeps what it had. The node also notices new certificates and access rules by itself, within seconds.

A change of any other key needs a restart. After \`SIGHUP\`, the log names the changed keys that are waiting for one.`;

export function configurationPage(): string {
  const sections = Object.entries(configTopics).map(([topic, heading]) => {
    const rows = configKeyNames.filter((key) => configKeys[key].topic === topic).map(keyRow);
    return `## ${heading}\n\n${table(['Key', 'Meaning', 'Values', 'Default'], rows)}`;
  });
  const variables = Object.entries(variableMeanings).map(([key, meaning]) => [
    code(variableNames[key as VariableKey]),
    inline(meaning),
  ]);
  return `${introduction}

${sections.join('\n\n')}

## Clients

The other commands of \`mokv\` read the variables below. An empty variable counts as unset.

A flag overrides a variable, a variable overrides the current context, and the context overrides the defaults. A context
that you name with \`--context\` counts as a flag, so it overrides the variables. \`mokv context show --resolved\` prints
the values in use and where they come from.

${table(['Variable', 'Meaning'], variables)}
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
