import { type Command, Option } from 'commander';
import { clusterReasons } from '../../api/cluster-header.ts';
import {
  type AddressOptions,
  defaultEndpoints,
  type ResolvedConnection,
  resolveConnection,
} from '../../client/contexts/resolve-connection.ts';
import type { CallOptions } from '../../client/kv-api.ts';
import type { ClientOptions, KvClient } from '../../client/kv-client.ts';
import type { CallLimits } from '../../client/routing/call-limits.ts';
import type { AttemptTrace } from '../../client/routing/routed-calls.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/host-port.ts';
import { formatRtt } from '../../shared/quantity.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import type { CommandContext } from '../command-context.ts';
import type { Environment } from '../environment.ts';
import type { OutputOptions } from '../output/output.ts';
import { durationOption } from './flags.ts';

export interface ConnectionOptions extends AddressOptions {
  /** Milliseconds. */
  readonly timeout: number;
  readonly verbose?: boolean;
}

/** The options of a command that calls the cluster and prints the answer. */
export interface ClientCommandOptions extends ConnectionOptions, OutputOptions {}

/** Adds the flags for the endpoints and certificates. `timeout` is the default of --timeout. */
export function addConnectionOptions(
  command: Command,
  timeout = '5s',
  contextFlags = '-c, --context <context>',
): Command {
  return addOptions(command, contextFlags, { timeout, meaning: 'time for the whole command' });
}

/** Adds the same flags for a command that transfers data of any size. Use it with `withTransferClient`. */
export function addTransferOptions(command: Command): Command {
  const meaning = 'how long to wait while nothing moves';
  return addOptions(command, '-c, --context <context>', { timeout: '30s', meaning });
}

function addOptions(
  command: Command,
  contextFlags: string,
  { timeout, meaning }: { readonly timeout: string; readonly meaning: string },
): Command {
  addAddressOptions(command, contextFlags);
  command.addHelpText(
    'after',
    "\nEnvironment: MOKV_CONTEXT, MOKV_ENDPOINTS, MOKV_CACERT and so on stand for the\nflags: 'mokv help environment'.",
  );
  command.addOption(durationOption('--timeout', meaning, timeout));
  return command.option('-v, --verbose', 'tell on stderr which server was asked, and how it went');
}

function addAddressOptions(command: Command, contextFlags: string): void {
  command.optionsGroup('Connection:');
  command.option(contextFlags, "cluster and identity by name; see 'mokv context'");
  command.option(
    '-e, --endpoints <list>',
    `servers to try in order, also --addr (default: ${defaultEndpoints})`,
  );
  command.addOption(new Option('--addr <list>').hideHelp().conflicts('endpoints'));
  command.option('--cacert <file>', 'CA of the servers (default: ~/.mokv/ca.pem)');
  command.option('--cert <file>', 'your certificate (default: ~/.mokv/root-client.pem)');
  command.option('--key <file>', 'its key (default: ~/.mokv/root-client-key.pem)');
  command.option('--server-name <name>', 'name in the certificate of the server');
  command.option('--insecure', 'no TLS: for nodes that run with --insecure');
}

/**
 * Runs `use` with a client of the cluster that the options name. It closes the client afterwards, unless the client
 * comes from the pool of a shell.
 */
export function withClient<Result>(
  context: CommandContext,
  options: ConnectionOptions,
  use: (client: KvClient, call: CallLimits) => Promise<Result>,
): Promise<Result> {
  const call = { deadline: Date.now() + options.timeout, signal: context.signal };
  return withOpenClient(context, options, (client) => use(client, call));
}

/** Like withClient, but --timeout only limits the time without progress. A large transfer may take longer. */
export function withTransferClient<Result>(
  context: CommandContext,
  options: ConnectionOptions,
  use: (client: KvClient, call: CallOptions) => Promise<Result>,
): Promise<Result> {
  const call = { patienceMs: options.timeout, signal: context.signal };
  return withOpenClient(context, options, (client) => use(client, call));
}

async function withOpenClient<Result>(
  context: CommandContext,
  options: ConnectionOptions,
  use: (client: KvClient) => Promise<Result>,
): Promise<Result> {
  const { environment, clients } = context;
  const traceAloud = (attempt: AttemptTrace): void => {
    clients?.trace?.(attempt);
    context.stderr.write(traceLine(attempt));
  };
  const open = async (): Promise<KvClient> =>
    openClient(await resolveConnection(environment, options), {
      home: clients?.home,
      trace: options.verbose ? traceAloud : clients?.trace,
      // A pipeline is one attempt, which outlasts its command and carries the next ones unseen.
      pipeline: clients?.trace === undefined,
    });
  const client = await (clients?.open(targetName(environment, options), open) ?? open());
  try {
    return await use(client);
  } catch (error) {
    throw await withHintOfContext(error, environment, options);
  } finally {
    if (clients === undefined) client.close();
  }
}

/** Adds a hint if the context is pinned to another cluster: every further call would fail, too. */
async function withHintOfContext(
  error: unknown,
  environment: Environment,
  options: ConnectionOptions,
): Promise<unknown> {
  if (!(error instanceof MokvError) || error.metadata.reason !== clusterReasons.other) return error;
  const { context, clusterId } = await resolveConnection(environment, options);
  if (clusterId === undefined) return error;
  const { code, message, metadata } = error;
  return new MokvError(code, message, {
    hint: `correct its endpoints, or have it go on with that cluster: mokv context test ${context.value} --pin`,
    metadata,
    cause: error,
  });
}

type Named = Partial<
  Record<'context' | 'endpoints' | 'cacert' | 'cert' | 'key' | 'serverName', string | undefined>
> & { readonly insecure?: string | boolean | undefined };

/** The key of the client in the pool. Commands for the same cluster and the same user share a client. */
function targetName(environment: Environment, options: ConnectionOptions): string {
  const of = ({ context, endpoints, cacert, cert, key, serverName, insecure }: Named) => [
    ...[context, endpoints, cacert, cert, key, serverName, insecure],
  ];
  const { addr, verbose, pin } = options;
  return JSON.stringify([of(environment), of(options), addr, verbose, pin]);
}

/** The client library names its options in hints. The command line replaces these names by its flags. */
const flagNames = {
  timeout: '--timeout',
  certificates: '--cacert, --cert and --key',
  serverName: '--server-name',
  plainText: '--insecure',
  endpoint: '-e HOST:PORT',
};

/** Loads the client library, which no command needs before, and opens a client. The caller closes it. */
async function openClient(
  { endpoints, clusterId, security }: ResolvedConnection,
  options: ClientOptions,
): Promise<KvClient> {
  const [{ optionNames }, { readSecurity }, { KvClient }] = await Promise.all([
    import('../../client/option-names.ts'),
    import('../../client/connection/credentials.ts'),
    import('../../client/kv-client.ts'),
  ]);
  Object.assign(optionNames, flagNames);
  const addresses = endpoints.value.map(parseEndpoint);
  const routing = { ...options, clusterId, failFast: true };
  return new KvClient(addresses, await readSecurity(security), routing);
}

function traceLine({ server, ms, failure }: AttemptTrace): string {
  const answer = failure === undefined ? 'OK' : `${failure.code} ${failure.message}`;
  return `${escapeLine(`${server}: ${answer}`)} (${formatRtt(ms)})\n`;
}
