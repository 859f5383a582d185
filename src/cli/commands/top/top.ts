import { InvalidArgumentError } from 'commander';
import { unreachableHint } from '../../../client/connection/connection-failure.ts';
import { devSource, resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import { LinkedAbortController, race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { readClocks } from '../../../shared/time/steady-time.ts';
import { escapeLine } from '../../../terminal/escape-control.ts';
import { plain } from '../../../terminal/styled-text.ts';
import { describeConnection, shownContext } from '../../../terminal/target-line.ts';
import { LiveSource } from '../../../tui/source/live-source.ts';
import { unhealthyReason } from '../../../tui/state/selectors.ts';
import { initialState, views } from '../../../tui/state/state.ts';
import { createDashboardStore, type DashboardStore } from '../../../tui/state/store.ts';
import { subscriptionsOf, textSubscriptionsOf } from '../../../tui/state/subscriptions.ts';
import {
  awaitClients,
  awaitFirstResponse,
  printBatch,
  printChanges,
  printOnce,
  type TextOptions,
} from '../../../tui/text/run-text.ts';
import {
  withConnection,
  withMonitoringClient,
} from '../../framework/arguments/connection-options.ts';
import { flag, type OptionsOf, parseDuration } from '../../framework/arguments/flags.ts';
import { defineCommand, type OutputOptions, type Run } from '../../framework/command-context.ts';
import type { Environment } from '../../framework/environment.ts';
import { colorLevel } from '../../framework/output/color.ts';
import { isJson, write } from '../../framework/output/output.ts';
import { dashboardSchema } from './top-schema.ts';

const limits = { intervalMsMin: 500, intervalMsMax: 3_600_000 } as const;

const flags = [
  flag('--once', 'print the dashboard once and exit').conflicts(['batch', 'count']),
  flag('-b, --batch', 'print one line per interval'),
  flag('-n, --count <number>', 'exit after this many lines', parseCount),
  flag('-d, --interval <seconds>', 'refresh interval, e.g. 2 or 500ms', parseInterval).default(
    2000,
    '2s',
  ),
  flag('--check', 'like --once, but exit 8 if the cluster is unhealthy').conflicts([
    'batch',
    'count',
  ]),
  flag('--view <name>', 'open this view; only clients can also be printed').choices(views),
  flag('--write', 'start in write mode (W), which enables shortcuts that make changes'),
  flag('--read-only', 'disallow all changes, including typed commands').conflicts('write'),
  flag('--reveal', 'start with secrets shown (toggle with v)'),
  flag('--ascii', 'draw with ASCII only'),
  flag('--no-mouse', 'disable mouse capture (toggle with M)'),
];

export const command = defineCommand({
  sentence: 'Open a live dashboard to monitor the cluster, edit keys and run commands.',
  examples: [
    'mokv top',
    'mokv top --once',
    'mokv top --once --view clients',
    'mokv top -b -n 10 -d 5',
    'mokv top -o json | jq .nodes',
    'mokv top --check || page-oncall',
  ],
  exitCodes: [0, 2, 5, 6, 8],
  notes:
    'Without a terminal, prints one line per interval, as with -b. In the dashboard,\npress ? for help.',
  flags,
  schema: dashboardSchema,
  traits: ({ once }) => ({ isFollowing: !once }),
  action: runTop,
});

function parseCount(text: string): number {
  const count = Number(text);
  if (/^\d+$/.test(text) && count >= 1 && Number.isSafeInteger(count)) return count;
  throw new InvalidArgumentError('Expected a positive integer.');
}

/** Parses the refresh interval. A bare number means seconds, as in top(1). */
function parseInterval(text: string): number {
  const ms = /^\d+(\.\d+)?$/.test(text) ? Number(text) * 1000 : parseDuration(text);
  if (ms >= limits.intervalMsMin && ms <= limits.intervalMsMax) return ms;
  throw new InvalidArgumentError(
    'Expected an interval from 0.5 seconds to 1 hour, such as 2 or 500ms.',
  );
}

/** Runs until the output is complete or the user quits. Throws CANCELLED if interrupted by a signal. */
async function runTop(run: Run<typeof flags>): Promise<void> {
  const mode = topMode(run.options, {
    environment: run.environment,
    isTerminal: () => Boolean(run.stdout.isTTY && run.stdin.isTTY),
  });
  const { view = 'clients' } = run.options;
  if (mode !== 'screen' && view !== 'clients') {
    throw new MokvError('USAGE', `the ${view} view needs the interactive dashboard`, {
      hint: 'omit --view to print the summary, or use --view clients',
    });
  }
  if (mode === 'screen') run.expiry?.defer();
  // Load Ink before polling starts, because loading blocks the event loop. On a busy machine, in-flight polls would
  // time out and show healthy nodes as down.
  if (mode === 'screen') await import('../../../tui/run-screen.tsx');
  const store = await createStore(run);
  await withMonitoringClient(run, async (client) => {
    using shutdown = new LinkedAbortController(run.signal);
    const { signal } = shutdown;
    const source = new LiveSource({
      client,
      store,
      subscriptionsOf: mode === 'screen' ? subscriptionsOf : textSubscriptionsOf,
    });
    const polling = source.run(signal);
    const showing = show(run, mode, { store, source, signal });
    try {
      await race(polling, showing);
    } finally {
      shutdown.abort();
      // Wait for the dashboard to close, since an editor that it launched may still be using the terminal.
      if (mode === 'screen') await Promise.allSettled([showing]);
      await polling;
    }
  });
  if (run.signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  const reason = run.options.check ? unhealthyReason(store.getState()) : undefined;
  if (reason === undefined) return;
  throw new MokvError('UNHEALTHY', escapeLine(reason), {
    hint: "run 'mokv doctor' for suggested fixes",
  });
}

async function createStore(run: Run<typeof flags>): Promise<DashboardStore> {
  const { environment, options } = run;
  const connection = await resolveConnection(environment, options);
  const isDev = run.dashboardHost?.type === 'dev' || connection.endpoints.source === devSource;
  const store = createDashboardStore(
    initialState({
      setup: {
        clusterName: shownContext(connection) ?? (isDev ? 'dev' : ''),
        place: describeConnection(connection),
        isProduction: connection.production,
        charset: options.ascii ? 'ascii' : detectCharset(environment),
        host: run.dashboardHost?.type,
      },
      ...readClocks(),
      intervalMs: options.interval,
      mouse: options.mouse === false ? 'off' : 'on',
      writes: options.readOnly ? 'forbidden' : options.write ? 'on' : 'off',
    }),
  );
  if (options.reveal) store.dispatch({ type: 'secretsRevealed', isRevealed: true });
  // Choosing a view also starts what it needs, such as the watch of Changes.
  if (options.view) store.dispatch({ type: 'viewChosen', view: options.view });
  return store;
}

interface Dashboard {
  readonly store: DashboardStore;
  readonly source: LiveSource;
  readonly signal: AbortSignal;
}

async function show(run: Run<typeof flags>, mode: TopMode, dashboard: Dashboard): Promise<void> {
  if (mode === 'screen') return showScreen(run, dashboard);
  const { count = Number.POSITIVE_INFINITY, quiet, output, timeout } = run.options;
  const text: TextOptions = {
    store: dashboard.store,
    signal: dashboard.signal,
    format: isJson(output) ? 'json' : 'plain',
    isTerminal: run.stdout.isTTY === true,
    print: (chunk) => write(run.stdout, chunk),
  };
  await waitForFirstResponse(text, timeout);
  if (run.options.view === 'clients') await waitForClients(text);
  const columns = run.stdout.columns || defaultColumns;
  if (mode === 'once') return printOnce(text, columns);
  if (mode === 'changes') return printChanges(text);
  return printBatch(text, { count, columns, header: quiet ? 'hidden' : 'shown' });
}

/** Waits for the first response. Rejects on timeout or if permission is denied. */
async function waitForFirstResponse(text: TextOptions, timeoutMs: number): Promise<void> {
  if (!(await awaitFirstResponse(text, timeoutMs))) throw unreachableError(text.store);
  const { failure, latest } = text.store.getState().cluster;
  if (failure?.type === 'denied' && latest === undefined) {
    throw new MokvError('PERMISSION_DENIED', failure.message);
  }
}

/** Waits for the clients' rates. Rejects if no node reports them. */
async function waitForClients(text: TextOptions): Promise<void> {
  await awaitClients(text);
  const { failure, latest } = text.store.getState().clients;
  if (failure !== undefined) throw failure.cause;
  if (latest === undefined && !text.signal.aborted) throw unreachableError(text.store);
}

/** Width of piped output, enough to show every column. */
const defaultColumns = 160;

function unreachableError(store: DashboardStore): MokvError {
  const { connection } = store.getState();
  const stale = connection.type === 'stale' ? connection : undefined;
  const reason = stale?.reason ?? 'timed out waiting for a response';
  return new MokvError('UNAVAILABLE', reason, { hint: unreachableHint, cause: stale?.cause });
}

async function showScreen(
  run: Run<typeof flags>,
  { store, source, signal }: Dashboard,
): Promise<void> {
  const [{ runScreen }, { openCommandShell }] = await Promise.all([
    import('../../../tui/run-screen.tsx'),
    import('../../repl/dashboard-shell.ts'),
  ]);
  const environment = withConnection(run.environment, run.options);
  const shell = await openCommandShell({ ...run, environment, signal });
  const { dashboardHost: host } = run;
  if (host !== undefined && 'welcome' in host) {
    const [title = [], ...lines] = host.welcome.map((text) => plain(text, 'dim'));
    store.dispatch({ type: 'consoleNoted', title, lines });
  }
  const show = (): Promise<void> =>
    runScreen({
      store,
      source,
      stdin: process.stdin,
      stdout: process.stdout,
      colors: colorLevel(run.options, environment, run.stdout) === 0 ? 'off' : 'on',
      signal,
      shell,
      host,
      saveDirectory: process.cwd(),
    });
  try {
    await (host?.type === 'repl' ? host.lend(show) : show());
  } finally {
    await shell.close();
  }
}

/** The output mode of `mokv top`: a single page, one line per interval, changes only, or full screen. */
type TopMode = 'once' | 'batch' | 'changes' | 'screen';

interface Terminal {
  readonly environment: Pick<Environment, 'term' | 'screenReader'>;
  /** Whether both stdin and stdout are terminals. */
  readonly isTerminal: () => boolean;
}

export function topMode(
  { once, check, batch, count, output, view }: Partial<OptionsOf<typeof flags>> & OutputOptions,
  { environment, isTerminal }: Terminal,
): TopMode {
  if (once || check) return 'once';
  if (batch || count !== undefined || isJson(output)) return 'batch';
  if (environment.screenReader === 'true') return view === 'clients' ? 'once' : 'changes';
  return environment.term === 'dumb' || !isTerminal() ? 'batch' : 'screen';
}

/** Detects the charset with libc's precedence: LC_ALL, then LC_CTYPE, then LANG. Defaults to ASCII. */
export function detectCharset({
  lcAll,
  lcCtype,
  lang,
}: Pick<Environment, 'lcAll' | 'lcCtype' | 'lang'>): 'unicode' | 'ascii' {
  return /utf-?8/i.test(lcAll ?? lcCtype ?? lang ?? '') ? 'unicode' : 'ascii';
}
