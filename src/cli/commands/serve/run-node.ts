import { close, url } from 'node:inspector';
import { basename, dirname } from 'node:path';
import { configurationTexts, publishedConfig } from '../../../node/config/effective-config.ts';
import type { LoadedConfig } from '../../../node/config/load-config.ts';
import { auditFileIn, type NodeConfig } from '../../../node/config/node-config.ts';
import { LineFile } from '../../../node/observability/line-file.ts';
import { createLogger, type NodeLogger } from '../../../node/observability/logger.ts';
import type { Logger } from '../../../node/runtime/logger.ts';
import { limitHeapGrowth } from '../../../node/runtime/memory/heap-growth.ts';
import { runtimeFlags } from '../../../node/runtime/runtime-flags.ts';
import { refreshMemberFiles } from '../../../node/start/joining/refresh-files.ts';
import type { StartNodeOptions } from '../../../node/start/node-parts.ts';
import { prepareStart } from '../../../node/start/prepare-start.ts';
import { type RunningNode, startNode } from '../../../node/start/start-node.ts';
import { DiskReserve } from '../../../node/storage/disk-reserve.ts';
import { readDataOwner } from '../../../node/storage/node-file.ts';
import { makePrivateDirectory } from '../../../pki/private-file.ts';
import { race } from '../../../shared/async/abort.ts';
import { within } from '../../../shared/async/within.ts';
import { MokvError } from '../../../shared/errors.ts';
import { rethrowFileError } from '../../../shared/files/file-error.ts';
import { formatHostPort } from '../../../shared/net/host-port.ts';
import { commit, version } from '../../../shared/version.ts';
import { flagChange } from '../../bundle/flag-change.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import { errorReport, reportFor } from '../../framework/report-error.ts';
import { setStorageState } from './abandon-threads.ts';
import { printNextSteps } from './next-steps.ts';
import { SystemdNotifier } from './systemd.ts';

const limits = {
  /** How long a startup step may continue after a stop signal. */
  stepMs: 3000,
  /** Size at which the log file is rotated. One rotated file is kept. */
  logFileBytes: 10 * 1024 * 1024,
} as const;

/** LevelDB has no option for file modes, so this umask keeps its files private. */
const privateUmask = 0o077;

const stderr = 2;

interface NodeRunOptions {
  /** Set when the parent process owns the terminal. Otherwise the node logs to stderr. */
  readonly logFile: string | undefined;
  /** Whether this process has redeemed an invitation, so that the cluster's files are current. */
  readonly hasRedeemed: boolean;
  readonly isTemporary: boolean | undefined;
  readonly onStarted: (node: RunningNode, logger: NodeLogger) => void;
  readonly onFailed: ((error: unknown) => Promise<void>) | undefined;
}

type NodeParts = Pick<StartNodeOptions, 'config' | 'logger' | 'reserve'>;

/**
 * Runs a node until it is signaled, leaves the cluster or fails, and resolves with the exit code. A failed node skips
 * the graceful shutdown, because it must not send any more responses.
 */
export async function runNode(
  context: CommandContext,
  loaded: LoadedConfig,
  options: NodeRunOptions,
): Promise<number> {
  const { logFile } = options;
  const config = logFile === undefined ? loaded.config : withoutStreams(loaded.config);
  const reserve = new DiskReserve();
  const destination =
    logFile === undefined
      ? { file: new LineFile(stderr, reserve), isTerminal: context.stderr.isTTY === true }
      : { file: await openLogFile(logFile, reserve), isTerminal: false };
  const logger = createLogger(config, destination);
  let lastText = '';
  try {
    await runUntilStopped(context, loaded, { ...options, config, logger, reserve });
    return 0;
  } catch (error) {
    await options.onFailed?.(error);
    // Write the error through the logger, so that a blocked stderr cannot delay the exit.
    const { text, exit } = errorReport(error, context.environment, reportFor(context.parsed));
    lastText = text;
    return exit;
  } finally {
    await logger.close(lastText);
  }
}

async function runUntilStopped(
  context: CommandContext,
  loaded: LoadedConfig,
  { hasRedeemed, isTemporary, onStarted, config, logger, reserve }: NodeRunOptions & NodeParts,
): Promise<void> {
  const { signal } = context;
  const { log } = logger;
  const failure = Promise.withResolvers<never>();
  const departure = Promise.withResolvers<string>();
  const onLeft = () => departure.resolve('left the cluster');
  let node: RunningNode | undefined;
  process.on('uncaughtException', (error) => (node?.fail ?? failure.reject)(error));
  process.umask(privateUmask);
  flagChange.publish(undefined);
  limitHeapGrowth(config.memory);
  makeGlobalsPlain();
  const systemd = SystemdNotifier.open(log);
  const ending = new AbortController();
  try {
    const made = await raceStop(signal, prepareStart({ ...loaded, config }, log));
    logCreatedFiles(log, made);
    if (!hasRedeemed) await raceStop(signal, refreshMemberFiles(config, log, signal));
    const isFirst = (await readDataOwner(config.dataDir)) === undefined;
    log.info(
      { version, commit, nodejs: process.version, config: publishedConfig(loaded) },
      'starting',
    );
    setStorageState('open');
    const start = startNode({
      ownsProcess: true,
      isTemporary,
      config,
      logger,
      reserve,
      onLeft,
      onFailure: failure.reject,
      hasNewIdentity: made.length > 0,
      configuration: configurationTexts(loaded),
    });
    start.catch(() => setStorageState('closed'));
    node = await race(start, failure.promise, signal);
    if (node === undefined) {
      // The node was stopped during startup. Do not wait for startup to finish, because it may be stuck on DNS or need
      // minutes to load data. Exiting now is safe, because storage is crash-safe.
      log.info({ reason: signal.reason }, 'stopped before it had started');
      return;
    }
    closeStrayDebugger();
    onStarted(node, logger);
    systemd?.started(statusOf(node, config, isFirst));
    if (isFirst) void printNextSteps(context, { loaded, node, logger }, ending.signal);
    const reason = (await race(signal, departure.promise, failure.promise)) ?? signal.reason;
    log.info({ reason }, 'stopping');
    systemd?.stopping();
    await race(failure.promise, node.stop());
    setStorageState('closed');
    log.info({}, 'stopped');
  } finally {
    ending.abort();
    await systemd?.close();
  }
}

/**
 * Replaces the getters behind the globals that every call uses with plain values, which V8 compiles to constants.
 * Embedded nodes don't call this, because it affects the whole process.
 */
function makeGlobalsPlain(): void {
  for (const name of ['Buffer', 'performance', 'process'] as const)
    Object.defineProperty(globalThis, name, { value: globalThis[name], writable: true });
}

function logCreatedFiles(log: Logger, paths: readonly string[]): void {
  if (paths[0] === undefined) return;
  const facts = { directory: dirname(paths[0]), made: paths.map((path) => basename(path)) };
  log.info(facts, 'first start: certificates, ACL files and gossip key made');
}

/** Returns a function that formats the status line shown by `systemctl status`. */
function statusOf(
  node: RunningNode,
  { advertised, founders }: NodeConfig,
  isFirst: boolean,
): () => string {
  let note =
    isFirst && founders.length > 0 ? `; a new cluster needs all of ${founders.join(', ')}` : '';
  return () => {
    const state = node.readiness();
    if (state.type === 'notReady') return `not ready: ${state.reason}${note}`;
    note = '';
    return `ready at ${formatHostPort(advertised.clients)}`;
  };
}

/**
 * Redirects audit records from stdout or stderr to the default audit file, because the parent process owns the
 * terminal.
 */
function withoutStreams(config: NodeConfig): NodeConfig {
  const { audit, dataDir } = config;
  if (audit.file !== 'stdout' && audit.file !== 'stderr') return config;
  return { ...config, audit: { ...audit, file: auditFileIn(dataDir) } };
}

async function openLogFile(path: string, reserve: DiskReserve): Promise<LineFile> {
  await makePrivateDirectory(dirname(path));
  const file = new LineFile(path, reserve, { rotateBytes: limits.logFileBytes });
  await file.ensureOpen().catch(rethrowFileError('write', path));
  return file;
}

/**
 * Rejects with CANCELLED if a startup step is still running shortly after a stop signal, which indicates stuck file
 * I/O.
 */
export async function raceStop<Result>(
  signal: AbortSignal,
  step: Promise<Result>,
): Promise<Result> {
  const finished = step.then(() => true);
  if ((await race(finished, signal)) || (await within(limits.stepMs, finished))) return step;
  throw new MokvError('CANCELLED', 'startup canceled: timed out waiting for file I/O');
}

/**
 * Closes the inspector that Node.js opens if SIGUSR1 arrives before mokv installs its handler, unless --inspect was
 * passed. Call this after startup, because Node.js may reopen the inspector until then.
 */
function closeStrayDebugger(): void {
  if (url() !== undefined && !runtimeFlags().includes('--inspect')) close();
}
