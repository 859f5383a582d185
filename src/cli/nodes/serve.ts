import { openSync } from 'node:fs';
import { close, url } from 'node:inspector';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { type Command, Option } from 'commander';
import { checkTlsFiles } from '../../node/config/check-tls-files.ts';
import {
  configFileKey,
  configKeyNames,
  configKeys,
  defaultHelpOf,
  isSwitch,
} from '../../node/config/config-keys.ts';
import type { ConfigInput } from '../../node/config/config-source.ts';
import {
  configurationTexts,
  effectiveConfig,
  renderEffective,
} from '../../node/config/effective-config.ts';
import { type LoadedConfig, loadConfig } from '../../node/config/load-config.ts';
import { auditFileIn, type NodeConfig } from '../../node/config/node-config.ts';
import { provision } from '../../node/config/provision.ts';
import {
  createLogger,
  type LogDestination,
  type NodeLogger,
} from '../../node/observability/logger.ts';
import { reloadNode } from '../../node/start/reload-node.ts';
import { type RunningNode, startNode } from '../../node/start/start-node.ts';
import { refuseForeignData } from '../../node/storage/node-file.ts';
import { makePrivateDirectory } from '../../pki/private-file.ts';
import { fileErrorOf } from '../../shared/file-error.ts';
import { formatHostPort, type HostPort, isEveryAddress } from '../../shared/host-port.ts';
import type { CommandContext, SchemasOf } from '../command-context.ts';
import { configVariables, workingDirectory } from '../environment.ts';
import { ReportedExit } from '../exit-codes.ts';
import { addHelp } from '../help/command-help.ts';
import { isJson, type OutputOptions, write } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import { runShell, type ShellRun } from '../repl/run-shell.ts';
import { environmentFor } from '../repl/shell-environment.ts';
import { run } from '../run.ts';
import { version } from '../version.ts';
import { SighupHandler } from './sighup.ts';
import { keepHeapSteady } from './steady-heap.ts';
import { SystemdNotifier } from './systemd.ts';

/** LevelDB creates its files with the permissions that the umask leaves. */
const privateFiles = 0o077;

const stderr = 2;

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
  command.option('--check-config', 'print the effective configuration and where it comes from');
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
rules and log-level again; what is bad is logged, and the old one stays.`;

function configOption(key: (typeof configKeyNames)[number]): Option {
  const { help } = configKeys[key];
  const shown = defaultHelpOf(key);
  const description = shown === undefined ? help : `${help} (default: ${shown})`;
  return new Option(`--${key} ${isSwitch(key) ? '[true|false]' : '<value>'}`, description);
}

async function serve(
  context: CommandContext,
  command: Command,
  options: ServeOptions,
): Promise<void> {
  const flags = flagsOf(command);
  if (options.checkConfig) return printConfig(context, await load(context, flags), options);
  if (options.repl) {
    return runNodeWithShell(context, await load(context, flags), (inside, home) =>
      runShell(inside, { commands: undefined, continues: false, home }),
    );
  }
  // Listens before the first file is read, so that no change of a file goes unnoticed.
  const sighup = new SighupHandler();
  const loaded = await load(context, flags);
  const reload = { loaded, load: () => load(context, flags) };
  await runNode(context, loaded, {
    onStarted: (node, logger) => sighup.follow(() => reloadNode({ ...reload, node, logger })),
  });
}

/**
 * Runs a node with these flags. When the node has caught up, runs a shell that is connected to it.
 */
export async function serveWithShell(
  context: CommandContext,
  flags: ConfigInput['flags'],
  shell: ShellRun,
): Promise<void> {
  await runNodeWithShell(context, await load(context, flags), async (inside, home) => {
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

async function printConfig(
  { stdout }: CommandContext,
  loaded: LoadedConfig,
  options: ServeOptions,
): Promise<void> {
  const text = isJson(options.output)
    ? JSON.stringify(effectiveConfig(loaded))
    : renderEffective(loaded);
  await write(stdout, `${text}\n`);
}

/** Runs beside the node; the one that ends first ends the other. Resolves with the exit code. */
type Foreground = (signal: AbortSignal) => Promise<number>;

interface NodeRunOptions {
  readonly foreground?: Foreground;
  readonly onStarted?: (node: RunningNode, logger: NodeLogger) => void;
}

/**
 * Resolves after a clean stop: after a signal, when the node has left the cluster, or when the
 * foreground has ended. Rejects with the reason why the node could not start or failed; then it is
 * not drained, because a failed node must not answer anybody.
 */
async function runNode(
  { signal, stderr: { isTTY } }: CommandContext,
  loaded: LoadedConfig,
  { foreground, onStarted }: NodeRunOptions,
): Promise<number> {
  const isAlone = foreground === undefined;
  const config = isAlone ? loaded.config : withoutStreams(loaded.config);
  const logger = createLogger(
    config,
    isAlone ? { fileDescriptor: stderr, isTerminal: isTTY === true } : await logFileOf(config),
  );
  const { log } = logger;
  const failure = Promise.withResolvers<never>();
  const departure = Promise.withResolvers<string>();
  const onLeft = () => departure.resolve('left the cluster');
  process.once('uncaughtException', failure.reject);
  process.umask(privateFiles);
  keepHeapSteady();
  const systemd = SystemdNotifier.open(log);
  const ending = new AbortController();
  let beside: Promise<number> | undefined;
  try {
    await refuseForeignData(config.dataDir, config.nodeName);
    const made = await provision(loaded, new Date());
    if (made.length > 0)
      log.info({ made }, 'first start: certificates, ACL files and gossip key made');
    for (const warning of await checkTlsFiles(config, new Date())) log.warn({ warning }, 'TLS');
    log.info({ version, nodejs: process.version, config: effectiveConfig(loaded) }, 'starting');
    const start = startNode({
      ...{ config, logger, version, onLeft, onFailure: failure.reject },
      isUnknown: made.length > 0,
      configuration: configurationTexts(loaded),
    });
    const interrupted = signalled(signal).then(() => undefined);
    const node = await Promise.race([start, failure.promise, interrupted]);
    if (node === undefined) {
      // The node may still wait for a name, or load its data for minutes. Its disk tolerates an end
      // at any moment.
      log.info({ reason: signal.reason }, 'stopped before it had started');
      return 0;
    }
    closeStrayDebugger();
    onStarted?.(node, logger);
    systemd?.started(() => statusOf(node, config));
    beside = foreground?.(AbortSignal.any([signal, ending.signal]));
    const ends = [signalled(signal), departure.promise, failure.promise];
    const over = beside?.then(() => 'the shell has ended');
    const reason = await Promise.race(over === undefined ? ends : [...ends, over]);
    log.info({ reason }, 'stopping');
    systemd?.stopping();
    await node.stop();
    log.info({}, 'stopped');
  } finally {
    ending.abort('SIGTERM');
    await beside?.catch(() => undefined);
    await systemd?.close();
    logger.close();
  }
  return (await beside) ?? 0;
}

/** One line for `systemctl status`. */
function statusOf(node: RunningNode, { advertised }: NodeConfig): string {
  if (!node.isReady()) return 'not ready';
  return `ready at ${formatHostPort(advertised.clients)}`;
}

/** The shell owns the terminal, so audit records for stdout or stderr go to the default file. */
function withoutStreams(config: NodeConfig): NodeConfig {
  const { audit, dataDir } = config;
  if (audit.file !== 'stdout' && audit.file !== 'stderr') return config;
  return { ...config, audit: { ...audit, file: auditFileIn(dataDir) } };
}

/** The shell owns the terminal, so the log goes to a file. */
async function logFileOf({ dataDir }: NodeConfig): Promise<LogDestination> {
  const path = join(dataDir, 'mokv.log');
  await makePrivateDirectory(dataDir);
  try {
    return { fileDescriptor: openSync(path, 'a', 0o600), isTerminal: false };
  } catch (error) {
    throw fileErrorOf(error, 'write', path);
  }
}

/** Resolves with the name of the signal that ends the process. */
function signalled(signal: AbortSignal): Promise<unknown> {
  if (signal.aborted) return Promise.resolve(signal.reason);
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve(signal.reason), { once: true });
  });
}

/**
 * Closes the debugger that Node opens when SIGUSR1 arrives during its start, before mokv can handle
 * the signal. Keeps it when a flag of Node asks for it. It must be closed late, because Node may
 * open it again during the start.
 */
function closeStrayDebugger(): void {
  const flags = [...process.execArgv, configVariables().NODE_OPTIONS ?? ''];
  if (url() !== undefined && !flags.some((flag) => flag.includes('--inspect'))) close();
}
