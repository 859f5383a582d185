import { type Command, Option } from 'commander';
import { type CallLimits, callTimeoutMs } from '../../../client/connection/call-limits.ts';
import type { InheritedFlags } from '../../../client/contexts/connection-environment.ts';
import {
  defaultEndpoints,
  type ResolvedConnection,
  resolveConnection,
} from '../../../client/contexts/resolve-connection.ts';
import type { CallOptions } from '../../../client/kv-api.ts';
import type { ClientOptions, KvClient } from '../../../client/kv-client.ts';
import type { AttemptTrace } from '../../../client/routing/routing-options.ts';
import { savedPinOptions } from '../../../client/routing/saved-pin.ts';
import { ignoreMokvError, MokvError } from '../../../shared/errors.ts';
import { wrapError } from '../../../shared/failures.ts';
import { parseEndpoint } from '../../../shared/net/host-port.ts';
import { formatRtt } from '../../../shared/text/quantity.ts';
import { redactSecrets } from '../../../shared/text/secret-text.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import type { Declaration, Run } from '../command-context.ts';
import type { Environment } from '../environment.ts';
import { durationOption, type OptionsOf } from './flags.ts';
import type { noteFlag } from './write-options.ts';

/** Registers the flags that populate ConnectionOptions. */
export function addConnectionFlags(
  command: Command,
  { connection, timeout }: Pick<Declaration, 'connection' | 'timeout'>,
): Command {
  // Omit a short flag if the command already uses it, as `mokv repl -c` does.
  const short = (name: string): string =>
    command.options.some((own) => own.short === name) ? '' : `${name}, `;
  return command
    .optionsGroup('Connection:')
    .option(
      `${short('-c')}--context <context>`,
      "saved cluster and credentials; see 'mokv context'",
    )
    .option(
      '-e, --endpoints <list>',
      `servers to try in order; alias: --addr (default: ${defaultEndpoints})`,
    )
    .addOption(new Option('--addr <list>').hideHelp().conflicts('endpoints'))
    .option('--cacert <file>', 'CA certificate (default: ~/.mokv/ca.pem)')
    .option('--cert <file>', 'client certificate (default: ~/.mokv/root-client.pem)')
    .option('--key <file>', 'client private key (default: ~/.mokv/root-client-key.pem)')
    .option('--token-file <file>', 'authenticate with a token instead of a certificate')
    .option('--server-name <name>', 'name to expect in the server certificate')
    .option('--insecure', 'disable TLS, for nodes that run with --insecure')
    .addOption(
      timeout === undefined || connection === 'transfer'
        ? durationOption('--timeout', 'idle timeout', timeout ?? (connection ? '30s' : '5s'))
        : durationOption('--timeout', 'timeout for the whole command', timeout),
    )
    .option(`${short('-v')}--verbose`, 'log each request and its result to stderr');
}

type NoteOptions = Partial<OptionsOf<typeof noteFlag>>;

/**
 * Runs `use` with a client for the cluster selected by the options. Closes the client afterwards unless it belongs to
 * the REPL's pool. --timeout limits each wait for a response, so a job may have any size. A loop over calls must
 * therefore stop at an outage, or it would wait once for every call.
 */
export function withClient<Result>(
  run: Run<NoteOptions>,
  use: (client: KvClient, call: CallOptions) => Promise<Result>,
): Promise<Result> {
  const call = { patienceMs: run.options.timeout, signal: run.signal, note: run.options.note };
  return withOpenClient(run, (client) => use(client, call));
}

/** Like withClient, but all calls share one deadline. For commands that poll, or that continue without a silent node. */
export function withDeadline<Result>(
  run: Run<NoteOptions>,
  use: (client: KvClient, call: CallLimits) => Promise<Result>,
): Promise<Result> {
  const { timeout, note } = run.options;
  const call = { perfDeadline: performance.now() + timeout, signal: run.signal, note };
  return withOpenClient(run, (client) => use(client, call));
}

/** Like withClient, but the client's reads are excluded from the server's load statistics. */
export function withMonitoringClient<Result>(
  run: Run,
  use: (client: KvClient) => Promise<Result>,
): Promise<Result> {
  return withOpenClient(run, use, { monitoring: true });
}

/** The settings that each client was opened with. */
const connections = new WeakMap<KvClient, ResolvedConnection>();

/** Returns where this command's calls go. A REPL or dashboard keeps its client when the current context changes. */
export async function connectionInUse(run: Run): Promise<ResolvedConnection> {
  const pooled =
    run.clients &&
    (await withOpenClient(run, async (client) => connections.get(client)).catch(ignoreMokvError));
  return pooled ?? resolveConnection(run.environment, run.options);
}

async function withOpenClient<Result>(
  run: Run,
  use: (client: KvClient) => Promise<Result>,
  { monitoring = false }: Pick<ClientOptions, 'monitoring'> = {},
): Promise<Result> {
  const { environment, clients, options } = run;
  const key = poolKey(run, monitoring);
  const expiry = clients?.expiry ?? run.expiry;
  const traceToStderr = (attempt: AttemptTrace): void => {
    clients?.trace?.(attempt);
    run.stderr.write(formatTraceLine(attempt));
  };
  const open = async (): Promise<KvClient> => {
    const connection = await resolveConnection(environment, options);
    const opened = await openClient(
      connection,
      { key, expiry },
      {
        // Don't route reads to the REPL's in-process node when flags target another cluster.
        home: (options.context ?? options.endpoints ?? options.addr) ? undefined : clients?.home,
        trace: options.verbose ? traceToStderr : clients?.trace,
        // Disable pipelining when tracing. The trace logs each RPC, and pipelined commands share one streaming RPC, so
        // only the first would be logged.
        pipeline: clients?.trace === undefined,
        monitoring,
        program: monitoring ? 'mokv top' : programOf(run),
        // If --timeout is longer than the client's default timeout, raise the default too, so that it also covers
        // internal calls such as those that maintain a lock. Don't do this in the REPL, where later commands reuse the
        // client.
        timeoutMs: !clients && options.timeout > callTimeoutMs ? options.timeout : undefined,
      },
    );
    connections.set(opened, connection);
    return opened;
  };
  let client: KvClient | undefined;
  try {
    const opened = await (clients?.open(key, open) ?? open());
    client = opened;
    const work = (): Promise<Result> => use(opened);
    return await (run.masker?.whileConnected(run, { name: key, client }, work) ?? work());
  } catch (error) {
    throw expiry?.explain(key, error) ?? (await withConnectionHint(error, run));
  } finally {
    if (clients === undefined) await client?.close();
  }
}

/** Names the client in the Clients view. The commands of a REPL or a dashboard's console share one client. */
function programOf({ host, parsed }: Run): string {
  return `mokv ${{ shell: parsed?.entry?.name ?? '', repl: 'repl', dashboard: 'top' }[host.name]}`;
}

/**
 * Adds a hint that names the flag, variable or context pointing at an unreachable cluster. The client library
 * doesn't have this information.
 */
async function withConnectionHint(error: unknown, { environment, options }: Run): Promise<unknown> {
  if (!(error instanceof MokvError)) return error;
  if (error.code !== 'CONFIG' && error.code !== 'UNAVAILABLE') return error;
  const connection = await resolveConnection(environment, options);
  const { noClusterHint } = await import('./connection-hints.ts');
  const hint = noClusterHint(error, connection, environment);
  return hint === undefined ? error : wrapError(error, { hint });
}

/** The settings that select a cluster and a user. Each is both a flag and an environment variable. */
const connectionSettings = [
  'context',
  'endpoints',
  'cacert',
  'cert',
  'key',
  'tokenFile',
  'serverName',
  'insecure',
] as const;

/** Returns the environment for the commands of a REPL or dashboard that was started with these flags. */
export function withConnection(environment: Environment, flags: InheritedFlags): Environment {
  return { ...environment, inherited: [flags, ...(environment.inherited ?? [])] };
}

/** Returns the client pool key. Commands for the same cluster and user share a client. */
function poolKey({ environment, options }: Run, monitoring: boolean): string {
  const layers = [environment, options, ...(environment.inherited ?? [])];
  const values = layers.map((layer) => connectionSettings.map((name) => layer[name]));
  return JSON.stringify([values, options.addr, options.verbose, options.pin, monitoring]);
}

/** Maps client library option names to CLI flags, so that the library's error hints mention the flags. */
const flagNames = {
  timeout: '--timeout',
  certificates: '--cacert, --cert and --key',
  authority: '--cacert',
  serverName: '--server-name',
  plainText: '--insecure',
  endpoint: '-e HOST:PORT',
};

/** Lazily loads the client library and opens a client. The caller must close it. */
async function openClient(
  connection: ResolvedConnection,
  { key, expiry }: { readonly key: string; readonly expiry: Run['expiry'] },
  options: ClientOptions,
): Promise<KvClient> {
  const [{ optionNames }, { readSecurity }, { KvClient }, { HeldCredential }] = await Promise.all([
    import('../../../client/option-names.ts'),
    import('../../../client/connection/credentials.ts'),
    import('../../../client/kv-client.ts'),
    import('../held-credential.ts'),
  ]);
  Object.assign(optionNames, flagNames);
  const addresses = connection.endpoints.value.map(parseEndpoint);
  const pin = savedPinOptions(connection, (message, hint) => expiry?.add(message, hint));
  const routing = { ...options, ...pin, failFast: true };
  const [given, security] = [connection.security, await readSecurity(connection)];
  if (given.type === 'insecure' || security === 'insecure' || expiry === undefined)
    return new KvClient(addresses, security, routing);
  const origin = given.type === 'token' ? given.token : given.cert;
  const held = new HeldCredential(security, origin, () => expiry.check());
  expiry.track(key, held);
  return new KvClient(addresses, held.security, routing);
}

function formatTraceLine({ server, ms, failure }: AttemptTrace): string {
  const result = failure === undefined ? 'OK' : `${failure.code} ${redactSecrets(failure.message)}`;
  return `${escapeLine(`${server}: ${result}`)} (${formatRtt(ms)})\n`;
}
