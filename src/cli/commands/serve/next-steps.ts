import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { CredentialFiles } from '../../../client/connection/credentials.ts';
import { variableNames } from '../../../client/contexts/connection-environment.ts';
import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import { suggestBindAddress } from '../../../node/config/advertised-addresses.ts';
import type { LoadedConfig } from '../../../node/config/load-config.ts';
import { readManagedFile } from '../../../node/config/managed-file.ts';
import type { NodeLogger } from '../../../node/observability/logger.ts';
import { localEndpoint } from '../../../node/security/managed/managed-directory.ts';
import type { RunningNode } from '../../../node/start/start-node.ts';
import { ignoreMokvError } from '../../../shared/errors.ts';
import { formatHostPort, isLoopback } from '../../../shared/net/host-port.ts';
import { sh } from '../../../shared/text/hint.ts';
import { shellWord } from '../../../shared/text/shell-word.ts';
import type { CommandContext } from '../../framework/command-context.ts';
import { configVariables, type Environment } from '../../framework/environment.ts';
import { rootFilesIn } from '../shared/nodes/root-files.ts';

const limits = {
  pollMs: 100,
  /** Delay that lets the last startup log lines print before the suggested commands. */
  settleMs: 600,
} as const;

interface FirstStart {
  readonly loaded: LoadedConfig;
  readonly node: Pick<RunningNode, 'isReady'>;
  readonly logger: Pick<NodeLogger, 'log' | 'print'>;
}

/** Prints suggested commands once a node with a new data directory is ready. Returns early if `signal` aborts. */
export async function printNextSteps(
  { stderr, environment }: CommandContext,
  { loaded, node, logger }: FirstStart,
  signal: AbortSignal,
): Promise<void> {
  const pause = (ms: number) => delay(ms, true, { signal }).catch(() => false);
  while (!node.isReady()) if (!(await pause(limits.pollMs))) return;
  if (!stderr.isTTY || loaded.config.logFormat === 'json') {
    logger.log.info({ next: statusCommand(loaded) }, 'ready for the first time');
  } else if (await pause(limits.settleMs)) logger.print(await formatSteps(loaded, environment));
}

type Setting = readonly [name: 'endpoints' | 'insecure' | 'cacert' | 'cert' | 'key', value: string];

/**
 * Finds root's credentials. Returns undefined without TLS, or if they are not on this machine, as is usual in
 * production.
 */
export function findRootFiles({
  config: { security },
  values,
}: LoadedConfig): CredentialFiles | undefined {
  if (security === undefined) return undefined;
  const cacert = security.serverTls.caFile;
  return [dirname(cacert), values['cert-dir']]
    .map((directory) => ({ ...rootFilesIn(directory), cacert }))
    .find(({ cert }) => existsSync(cert));
}

/** Returns the client settings for connecting to the node as root. */
function settingsOf(loaded: LoadedConfig): Setting[] {
  const { advertised, security } = loaded.config;
  const endpoints = ['endpoints', formatHostPort(advertised.clients)] as const;
  if (security === undefined) return [endpoints, ['insecure', 'true']];
  const root = findRootFiles(loaded);
  if (root === undefined) return [endpoints];
  return [endpoints, ['cacert', root.cacert], ['cert', root.cert], ['key', root.key]];
}

/**
 * Builds a `mokv status` command with explicit connection flags, because the person reading the log may have different
 * defaults.
 */
function statusCommand(loaded: LoadedConfig): string {
  const flags = settingsOf(loaded).map(([name, value]) =>
    name === 'insecure' ? '--insecure' : sh`--${name}=${value}`,
  );
  return `mokv status ${flags.join(' ')}`;
}

async function formatSteps(loaded: LoadedConfig, environment: Environment): Promise<string> {
  const settings = settingsOf(loaded);
  const inUse = await settingsInUse(environment);
  const isFound = inUse.endpoints?.split(',').includes(localEndpoint(loaded.config));
  // An exported MOKV_INSECURE would reach other programs, and conflicts with a context that has TLS settings.
  const flag = loaded.config.security === undefined ? ' --insecure' : '';
  const exports = settings
    .filter(([name]) => name !== 'insecure')
    .filter(([name, value]) => inUse[name] !== value && !(name === 'endpoints' && isFound))
    .map(([name, value]) => `export ${variableNames[name]}=${shellWord(value)}`);
  const mokv =
    configVariables().npm_command === 'exec'
      ? 'npx mokv'
      : shellWord(environment.program ?? 'mokv');
  const commands = ['set greeting hello', 'get greeting', 'status'].map(
    (rest) => `${mokv} ${rest}${flag}`,
  );
  const where =
    settings.length > 1 ? 'In another terminal' : "On a machine with root's certificate";
  const lines = [...exports, ...commands].map((line) => `  ${line}\n`);
  return `\n${loaded.config.nodeName} is ready. ${where}:\n\n${lines.join('')}\n${await formatInviteStep(loaded, mokv)}`;
}

async function formatInviteStep(
  { config: { managed, bindAddress } }: LoadedConfig,
  mokv: string,
): Promise<string> {
  if (managed === undefined || managed.exclusion !== undefined) return '';
  if (!(await readManagedFile(managed.directory).catch(ignoreMokvError))) return '';
  const restart = isLoopback(bindAddress.host)
    ? `restart with --bind-addr ${suggestBindAddress(bindAddress.port)} and `
    : '';
  return `To add a machine, ${restart}run: ${mokv} invite\n\n`;
}

/**
 * Returns the connection settings that a mokv command would use by default. Returns no settings if a saved context is
 * active, because the context may refer to another cluster.
 */
async function settingsInUse(
  environment: Environment,
): Promise<Partial<Record<Setting[0], string>>> {
  const found = await resolveConnection(environment, {}).catch(() => undefined);
  if (found === undefined || found.context.value !== undefined) return {};
  const { security } = found;
  const endpoints = found.endpoints.value.join();
  if (security.type !== 'tls') return { endpoints };
  const { cacert, cert, key } = security;
  return { endpoints, cacert: cacert.value, cert: cert.value, key: key.value };
}
