import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { InvalidArgumentError } from 'commander';
import { readCredentials } from '../../../client/connection/credentials.ts';
import { devSource } from '../../../client/contexts/resolve-connection.ts';
import { KvClient } from '../../../client/kv-client.ts';
import { writeNewFile } from '../../../pki/private-file.ts';
import { race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import {
  createTemporaryDirectory,
  keepTemporaryDirectory,
} from '../../../shared/files/temporary-directory.ts';
import { parseEndpoint } from '../../../shared/net/host-port.ts';
import { count } from '../../../shared/text/quantity.ts';
import { shellWord } from '../../../shared/text/shell-word.ts';
import { withConnection } from '../../framework/arguments/connection-options.ts';
import { flag, numberUpTo, type OptionsOf } from '../../framework/arguments/flags.ts';
import {
  type CommandContext,
  defineCommand,
  type LocalRun,
} from '../../framework/command-context.ts';
import { ReportedExit } from '../../framework/exit-codes.ts';
import { printData, write } from '../../framework/output/output.ts';
import { withStatusLine } from '../../framework/output/progress.ts';
import { replTraits } from '../../framework/traits.ts';
import { openDashboard, openRepl, requireTerminal } from '../shared/nodes/foreground.ts';
import { rootFilesIn } from '../shared/nodes/root-files.ts';
import { endpointsOf, formatExports, registerCluster, unregisterCluster } from './connection.ts';
import { DevNodes, exitError } from './dev-nodes.ts';
import {
  configFileOf,
  type DevNode,
  isAnyListening,
  portsPerNode,
  prepareDevCluster,
} from './prepare-cluster.ts';
import type { Sample } from './sample.ts';

const limits = { nodesMax: 7, readyMs: 60_000, attemptMs: 2000, pollMs: 200 } as const;

interface Workspace {
  readonly directory: string;
  readonly isTemporary: boolean;
}

interface RunningCluster {
  readonly workspace: Workspace;
  readonly nodes: readonly DevNode[];
  readonly processes: DevNodes['processes'];
  /** Whether other mokv commands find this cluster without environment variables. */
  readonly isDiscoverable: boolean;
}

const flags = [
  flag('--top', 'open the dashboard, where you can kill and restart nodes').conflicts('repl'),
  flag('--repl', 'open the REPL'),
  flag('--sample', 'add sample keys, history, users, guards, a lock and light traffic'),
  flag('--nodes <count>', 'number of nodes, 1 to 7 (default: 3)', numberUpTo(limits.nodesMax)),
  flag('--port <port>', 'base port; each node gets ten ports (defaults to free ports)', parsePort),
  flag('--keep <directory>', 'keep the data in this directory and reuse it on the next run'),
  flag('--tokens', 'also enable token and password authentication'),
];

export const command = defineCommand({
  sentence: 'Run a temporary local cluster with TLS and access control, until Ctrl-C.',
  examples: [
    'mokv dev --sample --top   # with data and the dashboard: K kills a node, U restarts it',
    'mokv dev                  # in another terminal: mokv status',
    'mokv dev > dev.env        # if you have another cluster, too: . ./dev.env',
    'mokv dev --nodes 5 --port 9000',
    'mokv dev --keep ~/dev-cluster',
  ],
  exitCodes: [0, 2, 6, 8],
  flags,
  formats: ['plain', 'json'],
  connection: 'none',
  schema: ({ z }) => {
    const node = z.object({
      name: z.string(),
      rpcPort: z.int(),
      gossipPort: z.int(),
      metricsPort: z.int(),
      pid: z.int().optional(),
    });
    return z.object({
      directory: z.string(),
      endpoints: z.string(),
      cacert: z.string(),
      cert: z.string(),
      key: z.string(),
      nodes: z.array(node),
    });
  },
  traits: ({ repl }) => (repl ? replTraits : {}),
  action: dev,
});

function parsePort(text: string): number {
  const port = Number(text);
  const max = 65_535 - limits.nodesMax * portsPerNode;
  if (/^\d+$/.test(text) && port >= 1 && port <= max) return port;
  throw new InvalidArgumentError(`Expected a port from 1 to ${max}.`);
}

async function dev(run: LocalRun<typeof flags>): Promise<void> {
  if (run.options.top) requireTerminal(run, 'dev');
  const workspace = await createWorkspace(run.options);
  const children = new DevNodes(workspace.directory);
  const { processes } = children;
  // A second Ctrl-C or a closed stdout skips the `finally` block below, so also clean up on exit.
  const cleanUpOnExit = (): void => {
    children.killAll();
    unregisterCluster(run);
    removeIfTemporary(workspace);
  };
  process.once('exit', cleanUpOnExit);
  let ready: readonly DevNode[] = [];
  let sample: Sample | undefined;
  try {
    const { directory } = workspace;
    const nodes = await withStatusLine(run, 'starting', async (update) => {
      const { nodes: size, port: basePort, tokens, top } = run.options;
      const prepared = await prepareDevCluster({ directory, count: size, basePort, tokens });
      for (const { name } of prepared) children.spawn(name);
      update(`starting ${count(prepared.length, 'node')}`);
      // Load the dashboard now, or the screen would be blank while it loads.
      if (top) await import('../../../tui/run-screen.tsx');
      await raceNodeExit(processes, waitUntilReady(run, directory, prepared));
      ready = prepared;
      if (!run.options.sample) return prepared;
      update('adding the sample');
      sample = new (await import('./sample.ts')).Sample(directory, endpointsOf(prepared));
      await sample.start();
      if (!run.signal.aborted) return prepared;
      throw new MokvError('CANCELLED', 'interrupted while adding the sample');
    });
    const isDiscoverable = await registerCluster(run, directory, nodes);
    const cluster = { workspace, nodes, processes, isDiscoverable };
    if (run.options.top || run.options.repl) return await runForeground(run, cluster, children);
    await printCluster(run, cluster);
    await monitorNodes(run, workspace, processes);
  } finally {
    sample?.stop();
    unregisterCluster(run);
    await withStatusLine(run, 'stopping the nodes', () => children.close());
    // Keep the data if a node that the user restarted manually is still using it.
    if (!workspace.isTemporary || !(await isAnyListening(ready))) removeIfTemporary(workspace);
    else {
      await keepTemporaryDirectory(workspace.directory);
      await write(
        run.stderr,
        `a node is still running; keeping its data in ${workspace.directory}\n`,
      );
    }
    process.off('exit', cleanUpOnExit);
  }
}

async function createWorkspace({ keep }: OptionsOf<typeof flags>): Promise<Workspace> {
  if (keep !== undefined) return { directory: resolve(keep), isTemporary: false };
  return { directory: await createTemporaryDirectory('mokv-dev-'), isTemporary: true };
}

function removeIfTemporary({ directory, isTemporary }: Workspace): void {
  if (isTemporary) rmSync(directory, { recursive: true, force: true });
}

async function printCluster(
  run: LocalRun<typeof flags>,
  { workspace, nodes, processes, isDiscoverable }: RunningCluster,
): Promise<void> {
  const { directory, isTemporary } = workspace;
  const { cacert, cert, key } = rootFilesIn(directory);
  const endpoints = endpointsOf(nodes).join(',');
  const text = formatExports(directory, nodes);
  const started = nodes.map((node) => ({ ...node, pid: processes.get(node.name)?.pid }));
  const record = { directory, endpoints, cacert, cert, key, nodes: started };
  await printData(run, { text, record });
  if (run.options.quiet) return;
  const names = started.map(({ name, pid }) => `${name} (pid ${pid})`).join(', ');
  const end = isTemporary
    ? 'stops the nodes and deletes their data'
    : 'stops the nodes and keeps their data';
  const next = isDiscoverable
    ? `try '${programOf(run)} status'`
    : 'export the printed variables to connect';
  await write(
    run.stderr,
    `ready: ${names}; logs in ${directory}; Ctrl-C ${end}\nin another terminal, ${next}\n`,
  );
}

/** Runs the dashboard or the REPL until the user quits. */
async function runForeground(
  run: LocalRun<typeof flags>,
  { workspace: { directory }, nodes, isDiscoverable }: RunningCluster,
  children: DevNodes,
): Promise<void> {
  const path = join(directory, 'env');
  const text = `${formatExports(directory, nodes)}\n`;
  await writeNewFile({ path, text, access: 'public', ifPresent: 'replace', isTemporary: true });
  const elsewhere = isDiscoverable
    ? `You can also connect from other terminals. Logs: ${directory}`
    : `In other terminals, first run: . ${shellWord(path)}`;
  // Ignore the user's environment variables and current context, which may point to another cluster.
  const environment = withConnection(
    { ...run.environment, context: undefined, access: undefined },
    {
      endpoints: endpointsOf(nodes).join(','),
      serverName: 'localhost',
      source: devSource,
      ...rootFilesIn(directory),
    },
  );
  const context = { ...run, environment };
  const exit = run.options.top
    ? await openDashboard(context, run.options, {
        type: 'dev',
        welcome: ['K kills the leader, U restarts it. Or type: set greeting hello', elsewhere],
        control: (verb, name) => children.control(verb, name),
      })
    : await openRepl(context, run.options, ['The cluster stops when you quit.', elsewhere]);
  if (exit !== 0) throw new ReportedExit(exit);
}

/** Reports each node that exits. Rejects when all have exited. */
async function monitorNodes(
  context: CommandContext,
  { directory, isTemporary }: Workspace,
  processes: DevNodes['processes'],
): Promise<void> {
  const { signal, stderr } = context;
  const reports = [...processes].map(async ([name, child]) => {
    const { description } = await child.exited;
    if (signal.aborted) return;
    // A node that the user restarts outlives this process, even if this process is killed.
    if (isTemporary) await keepTemporaryDirectory(directory);
    const again = `${programOf(context)} serve --config-file ${shellWord(configFileOf(directory, name))}`;
    await write(stderr, `${name} ${description}; start it again with: ${again}\n`);
  });
  const allExited = Promise.all(reports).then(() => {
    if (!signal.aborted) throw new MokvError('UNAVAILABLE', 'all nodes have exited');
  });
  await race(signal, allExited);
}

function programOf({ environment }: CommandContext): string {
  return shellWord(environment.program ?? 'mokv');
}

/** Rejects when a node exits before `work` is done. */
async function raceNodeExit(processes: DevNodes['processes'], work: Promise<void>): Promise<void> {
  const failures = [...processes].map(async ([name, child]): Promise<never> => {
    throw await exitError(name, child);
  });
  // Once `work` has finished, later node exits are ignored.
  await race(work, ...failures);
}

/** Resolves when every node is a voter and ready. */
async function waitUntilReady(
  { signal }: CommandContext,
  directory: string,
  nodes: readonly DevNode[],
): Promise<void> {
  const credentials = await readCredentials(rootFilesIn(directory));
  const client = new KvClient(endpointsOf(nodes).map(parseEndpoint), credentials);
  const perfDeadline = performance.now() + limits.readyMs;
  try {
    for (;;) {
      const call = { perfDeadline: performance.now() + limits.attemptMs, signal };
      const missing = await notReadyReason(client, nodes.length, call);
      if (missing === undefined) return;
      if (performance.now() > perfDeadline) {
        const waited = `${limits.readyMs / 1000} s`;
        throw new MokvError('UNHEALTHY', `the cluster was not ready after ${waited}: ${missing}`);
      }
      await delay(limits.pollMs, undefined, { signal });
    }
  } finally {
    await client.close();
  }
}

/** Why the cluster is not ready; undefined when it is. */
async function notReadyReason(
  { cluster }: KvClient,
  count: number,
  call: { readonly perfDeadline: number; readonly signal: AbortSignal },
): Promise<string | undefined> {
  try {
    const { servers } = await cluster.leaderStatus(call);
    const voters = servers.filter(({ voter }) => voter).length;
    if (voters < count) return `${voters} of ${count} nodes are voters`;
    await cluster.checkReady(call);
    return undefined;
  } catch (error) {
    if (call.signal.aborted)
      throw new MokvError('CANCELLED', 'interrupted before the cluster was ready', {
        cause: error,
      });
    if (error instanceof MokvError) return error.message;
    throw error;
  }
}
