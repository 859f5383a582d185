import { hostname } from 'node:os';
import { type Command, Option } from 'commander';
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
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { configVariables, workingDirectory } from '../environment.ts';
import { ReportedExit } from '../exit-codes.ts';
import { addHelp } from '../help/command-help.ts';
import type { OutputOptions } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import { runShell, type ShellRun } from '../repl/run-shell.ts';
import { environmentFor } from '../repl/shell-environment.ts';
import { run } from '../run.ts';
import { checkConfig } from './serve/check-config.ts';
import { leaveThreadsAtExit } from './serve/leave-threads.ts';
import { type Foreground, runNode, unlessStopped } from './serve/run-node.ts';
import { SighupHandler } from './sighup.ts';

interface ServeOptions extends OutputOptions {
  readonly repl?: boolean;
  readonly checkConfig?: boolean;
}

/** `mokv serve`: runs a node until a signal or a failure ends it. */
export function register(program: Command, context: CommandContext): void {
  const command = program.command('serve').optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Run a node: by default a single one that keeps everything under ~/.mokv.',
    examples: [
      'mokv serve',
      'mokv serve --config-file example/config.yaml',
      'mokv serve --config-file example/config.yaml --check-config',
    ],
    exitCodes: [0, 2, 69, 70, 74, 77, 78],
  });
  command.addHelpText('after', `\n${signalHelp}`);
  command.option(
    '--check-config',
    'print each value and where it comes from, refuse what a start would, and change nothing',
  );
  command.option('--repl', 'run a shell in this terminal, inside the node, which ends with it');
  command.optionsGroup('Configuration (also MOKV_* in the environment and keys in the file):');
  command.option(`--${configFileKey} <path>`, 'YAML file with these keys');
  for (const key of configKeyNames) command.addOption(configOption(key));
  addOutputOptions(command, ['plain', 'json']);
  command.action((options: ServeOptions) => serve(context, command, options));
}

export const schemas: SchemasOf = ({ z }) => {
  const value = z.union([z.string(), z.number(), z.boolean(), z.array(z.string())]);

  return {
    serve: {
      json: z
        .record(z.string(), z.object({ value, source: z.string() }))
        .describe('under --check-config: every configuration key'),
    },
  };
};

const signalHelp = `Signals: SIGTERM and SIGINT stop the node in order. SIGHUP reads certificates, access
rules and log-level again; what is bad is logged, and the old one stays.
Under systemd, the node reports to a unit with Type=notify and NotifyAccess=all.`;

function configOption(key: (typeof configKeyNames)[number]): Option {
  const { help, default: value } = configKeys[key];
  const shown = defaultHelpOf(key);
  const note = shown === value ? `default: ${shown}` : `by default ${shown}`;
  const description = shown === undefined ? help : `${help} (${note})`;
  return new Option(`--${key} ${isSwitch(key) ? '[true|false]' : '<value>'}`, description);
}

async function serve(
  context: CommandContext,
  command: Command,
  options: ServeOptions,
): Promise<void> {
  const flags = flagsOf(command);
  if (options.checkConfig) return checkConfig(context, await load(context, flags), options);
  if (options.repl) {
    return runNodeWithShell(context, await loadForStart(context, flags), (inside, home) =>
      runShell(inside, { commands: undefined, continues: false, home }),
    );
  }
  // Listens before the first file is read, so that no change of a file goes unnoticed.
  const sighup = new SighupHandler();
  const loaded = await loadForStart(context, flags);
  const reload = { loaded, load: () => load(context, flags) };
  const exit = await runNode(context, loaded, {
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
    const exit = await run({ ...inside, argv: ['wait', '--ready', '--quiet'] });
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

function flagsOf(command: Command): Record<string, string | boolean | undefined> {
  const given = command.options.map((option): [string, string | boolean | undefined] => [
    option.name(),
    command.getOptionValue(option.attributeName()),
  ]);
  return Object.fromEntries(given);
}
