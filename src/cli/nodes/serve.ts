import { hostname } from 'node:os';
import type { Option } from 'commander';
import {
  configFileKey,
  configKeyNames,
  configKeys,
  defaultHelpOf,
  isSwitch,
} from '../../node/config/config-keys.ts';
import type { ConfigInput } from '../../node/config/config-source.ts';
import { type LoadedConfig, loadConfig } from '../../node/config/load-config.ts';
import { reloadNode } from '../../node/start/reload-node.ts';
import { formatHostPort, type HostPort, isEveryAddress } from '../../shared/host-port.ts';
import { flag } from '../arguments/flags.ts';
import type { CommandContext, Declaration, LocalRun } from '../command-context.ts';
import { configVariables, workingDirectory } from '../environment.ts';
import { ReportedExit } from '../exit-codes.ts';
import { runShell, type ShellRun } from '../repl/run-shell.ts';
import { environmentFor } from '../repl/shell-environment.ts';
import { run as runCommand } from '../run.ts';
import { checkConfig } from './serve/check-config.ts';
import { leaveThreadsAtExit } from './serve/leave-threads.ts';
import { type Foreground, runNode, unlessStopped } from './serve/run-node.ts';
import { SighupHandler } from './sighup.ts';

interface ServeOptions {
  readonly repl?: boolean;
  readonly checkConfig?: boolean;
  readonly [configKey: string]: string | boolean | undefined;
}

/** The keys that most nodes set. The help lists them first. */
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

const configFlags = [
  ...[
    flag(`--${configFileKey} <path>`, 'YAML file with configuration keys'),
    ...commonKeys.map(configFlag),
  ].map((one) =>
    one.helpGroup('Common configuration (also MOKV_* variables and keys in the file):'),
  ),
  ...configKeyNames
    .filter((key) => !commonKeys.includes(key))
    .map((key) => configFlag(key).helpGroup('Other configuration:')),
];

export const command: Declaration = {
  sentence: 'Run a node: by default a single one that keeps everything under ~/.mokv.',
  examples: [
    'mokv serve',
    'mokv serve --config-file example/config.yaml',
    'mokv serve --config-file example/config.yaml --check-config',
  ],
  exitCodes: [0, 2, 69, 70, 74, 77, 78],
  notes: `Signals: SIGTERM and SIGINT stop the node in order. SIGHUP reads certificates, access
rules and log-level again; what is bad is logged, and the old one stays.
Under systemd, the node reports to a unit with Type=notify and NotifyAccess=all.`,
  flags: [
    flag(
      '--check-config',
      'print each value and where it comes from, refuse what a start would, and change nothing',
    ),
    flag('--repl', 'run a shell in this terminal, inside the node, which ends with it'),
    ...configFlags,
  ],
  formats: ['plain', 'json'],
  connection: 'none',
  schema: ({ z }) => {
    const value = z.union([z.string(), z.number(), z.boolean(), z.array(z.string())]);
    return z
      .record(z.string(), z.object({ value, source: z.string() }))
      .describe('under --check-config: every configuration key');
  },
  action: serve,
};

function configFlag(key: (typeof configKeyNames)[number]): Option {
  const { help, default: value } = configKeys[key];
  const shown = defaultHelpOf(key);
  const note = shown === value ? `default: ${shown}` : `by default ${shown}`;
  const description = shown === undefined ? help : `${help} (${note})`;
  return flag(`--${key} ${isSwitch(key) ? '[true|false]' : '<value>'}`, description);
}

async function serve(run: LocalRun<ServeOptions>): Promise<void> {
  const flags = Object.fromEntries(
    configFlags.map((one) => [one.name(), run.options[one.attributeName()]]),
  );
  if (run.options.checkConfig) return checkConfig(run, await load(run, flags));
  if (run.options.repl) {
    return runNodeWithShell(run, await loadForStart(run, flags), (inside, home) =>
      runShell(inside, { commands: undefined, continues: false, home }),
    );
  }
  // Listens before the first file is read, so that no change of a file goes unnoticed.
  const sighup = new SighupHandler();
  const loaded = await loadForStart(run, flags);
  const reload = { loaded, load: () => load(run, flags) };
  const exit = await runNode(run, loaded, {
    onStarted: (node, logger) => sighup.follow(() => reloadNode({ ...reload, node, logger })),
  });
  if (exit !== 0) throw new ReportedExit(exit);
}

/**
 * Runs a node with these flags. When the node has caught up, runs a shell that is connected to it.
 */
export async function serveWithShell(
  context: CommandContext,
  flags: ConfigInput['flags'],
  shell: ShellRun,
): Promise<void> {
  await runNodeWithShell(context, await loadForStart(context, flags), async (inside, home) => {
    const exit = await runCommand({ ...inside, argv: ['wait', '--ready', '--quiet'] });
    return exit === 0 ? runShell(inside, { ...shell, home }) : exit;
  });
}

async function runNodeWithShell(
  context: CommandContext,
  loaded: LoadedConfig,
  shell: (inside: CommandContext, home: HostPort) => Promise<number>,
): Promise<void> {
  const { host, port } = loaded.config.rpcAddress;
  const home = { host: isEveryAddress(host) ? '127.0.0.1' : host, port };
  const environment = environmentFor(context.environment, {
    endpoints: formatHostPort(home),
    insecure: loaded.config.security === undefined,
  });
  const foreground: Foreground = (signal) => shell({ ...context, environment, signal }, home);
  const exit = await runNode(context, loaded, { foreground });
  if (exit !== 0) throw new ReportedExit(exit);
}

function loadForStart(context: CommandContext, flags: ConfigInput['flags']): Promise<LoadedConfig> {
  leaveThreadsAtExit();
  return unlessStopped(context.signal, load(context, flags));
}

function load({ environment }: CommandContext, flags: ConfigInput['flags']): Promise<LoadedConfig> {
  return loadConfig({
    flags,
    env: configVariables(),
    home: environment.home,
    cwd: workingDirectory(),
    hostname: hostname(),
  });
}
