import { InvalidArgumentError } from 'commander';
import { unreachableHint } from '../../client/connection/connection-failure.ts';
import { devSource, resolveConnection } from '../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../shared/errors.ts';
import { escapeLine } from '../../terminal/escape-control.ts';
import { plain } from '../../terminal/styled-text.ts';
import { LiveSource } from '../../tui/source/live-source.ts';
import { unhealthyReason } from '../../tui/state/selectors.ts';
import { initialState } from '../../tui/state/state.ts';
import { createDashboardStore, type DashboardStore } from '../../tui/state/store.ts';
import { noSubscriptions, subscriptionsOf } from '../../tui/state/subscriptions.ts';
import {
  printBatch,
  printChanges,
  printOnce,
  type TextOptions,
  whenAnswered,
} from '../../tui/text/run-text.ts';
import { withMonitoringClient } from '../arguments/connection-options.ts';
import { flag, type OptionsOf, parseDuration } from '../arguments/flags.ts';
import { defineCommand, type OutputOptions, type Run } from '../command-context.ts';
import type { Environment } from '../environment.ts';
import { colorLevel } from '../output/color.ts';
import { isJson, write } from '../output/output.ts';
import { shellEnvironment, shownContext } from '../repl/shell-environment.ts';
import { dashboardSchema } from './top-schema.ts';

const limits = { intervalMsMin: 500, intervalMsMax: 3_600_000 } as const;

const flags = [
  flag('--once', 'print one page and end').conflicts(['batch', 'count']),
  flag('-b, --batch', 'print a line for each interval'),
  flag('-n, --count <number>', 'end after so many lines', countOf),
  flag('-d, --interval <seconds>', 'how often to ask, also with a unit', intervalOf).default(
    2000,
    '2s',
  ),
  flag('--check', 'as --once, and exit with 8 when the cluster is unhealthy').conflicts([
    'batch',
    'count',
  ]),
  flag('--write', 'start as after W: single keys may change something'),
  flag('--read-only', 'allow no changes, typed or not').conflicts('write'),
  flag('--ascii', 'draw with ASCII only'),
  flag('--no-mouse', 'leave the mouse to the terminal; M toggles it'),
];

export const command = defineCommand({
  sentence: 'Watch the cluster live and work with its keys: search, edit, watch, any command.',
  examples: [
    'mokv top',
    'mokv top --once',
    'mokv top -b -n 10 -d 5',
    'mokv top -o json | jq .nodes',
    'mokv top --check || page-somebody',
  ],
  exitCodes: [0, 2, 5, 6, 8],
  notes:
    'Without a terminal it prints a line for each interval, as with -b. On the\nscreen ? is help.',
  flags,
  schema: dashboardSchema,
  action: runTop,
});

function countOf(text: string): number {
  const count = Number(text);
  if (/^\d+$/.test(text) && count >= 1 && Number.isSafeInteger(count)) return count;
  throw new InvalidArgumentError('It must be a number from 1.');
}

/** A number without a unit is in seconds, as for top(1). */
function intervalOf(text: string): number {
  const ms = /^\d+(\.\d+)?$/.test(text) ? Number(text) * 1000 : parseDuration(text);
  if (ms >= limits.intervalMsMin && ms <= limits.intervalMsMax) return ms;
  throw new InvalidArgumentError('It must be from 0.5 seconds to an hour, such as 2 or 500ms.');
}

/**
 * Shows the cluster until the output ends or the user quits. Throws CANCELLED when a signal ends
 * it.
 */
async function runTop(run: Run<typeof flags>): Promise<void> {
  const mode = topMode(run.options, {
    environment: run.environment,
    isTerminal: () => Boolean(run.stdout.isTTY && run.stdin.isTTY),
  });
  // Loading Ink blocks the event loop. On a busy machine, polls in flight would time out and show healthy nodes as down.
  if (mode === 'screen') await import('../../tui/run-screen.tsx');
  const store = await createStore(run, mode);
  await withMonitoringClient(run, async (client) => {
    const ending = new AbortController();
    const signal = AbortSignal.any([run.signal, ending.signal]);
    const source = new LiveSource({
      client,
      store,
      subscriptionsOf: mode === 'screen' ? subscriptionsOf : () => noSubscriptions,
    });
    const filling = source.run(signal);
    const showing = show(run, mode, { store, source, signal });
    try {
      await Promise.race([filling, showing]);
    } finally {
      ending.abort();
      // An editor may still have the terminal.
      if (mode === 'screen') await Promise.allSettled([showing]);
      await filling;
    }
  });
  if (run.signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  const reason = run.options.check ? unhealthyReason(store.getState()) : undefined;
  if (reason === undefined) return;
  throw new MokvError('UNHEALTHY', escapeLine(reason), {
    hint: "'mokv doctor' says how to fix it",
  });
}

async function createStore(run: Run<typeof flags>, mode: TopMode): Promise<DashboardStore> {
  const { environment, options } = run;
  const connection = await resolveConnection(environment, options);
  const isDev = run.dashboardHost?.type === 'dev' || connection.endpoints.source === devSource;
  // Scripts read the endpoint in the first line of a page.
  const unnamed = mode === 'screen' ? (isDev ? 'dev' : '') : (connection.endpoints.value[0] ?? '');
  return createDashboardStore(
    initialState({
      setup: {
        clusterName: shownContext(connection) ?? unnamed,
        isProduction: connection.production,
        charset: options.ascii ? 'ascii' : charsetOf(environment),
        host: run.dashboardHost?.type,
      },
      nowMs: Date.now(),
      intervalMs: options.interval,
      mouse: options.mouse === false ? 'off' : 'on',
      writes: options.readOnly ? 'forbidden' : options.write ? 'on' : 'off',
    }),
  );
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
  await firstAnswer(text, timeout);
  if (mode === 'once') return printOnce(text, run.stdout.columns ?? defaultColumns);
  if (mode === 'changes') return printChanges(text);
  return printBatch(text, { count, header: quiet ? 'hidden' : 'shown' });
}

/** Waits for the first answer. Rejects when none arrives in time, or when the user may not ask. */
async function firstAnswer(text: TextOptions, timeoutMs: number): Promise<void> {
  if (!(await whenAnswered(text, timeoutMs))) throw unreachable(text.store);
  const { failure, latest } = text.store.getState().cluster;
  if (failure?.type === 'denied' && latest === undefined) {
    throw new MokvError('PERMISSION_DENIED', failure.message);
  }
}

/** Wide enough for every column, for output that goes to a pipe. */
const defaultColumns = 160;

function unreachable(store: DashboardStore): MokvError {
  const { connection } = store.getState();
  const stale = connection.type === 'stale' ? connection : undefined;
  const reason = stale?.reason ?? 'no answer in time';
  return new MokvError('UNAVAILABLE', reason, { hint: unreachableHint, cause: stale?.cause });
}

async function showScreen(
  run: Run<typeof flags>,
  { store, source, signal }: Dashboard,
): Promise<void> {
  const [{ runScreen }, { openCommandShell }] = await Promise.all([
    import('../../tui/run-screen.tsx'),
    import('../repl/run-line.ts'),
  ]);
  const environment = await shellEnvironment(run.environment, run.options);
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

/**
 * How `mokv top` shows the cluster: one page, a line for each interval, each change, or the screen.
 */
type TopMode = 'once' | 'batch' | 'changes' | 'screen';

interface Terminal {
  readonly environment: Pick<Environment, 'term' | 'screenReader'>;
  /** Whether both streams are terminals. */
  readonly isTerminal: () => boolean;
}

export function topMode(
  { once, check, batch, count, output }: Partial<OptionsOf<typeof flags>> & OutputOptions,
  { environment, isTerminal }: Terminal,
): TopMode {
  if (once || check) return 'once';
  if (batch || count !== undefined || isJson(output)) return 'batch';
  if (environment.screenReader === 'true') return 'changes';
  return environment.term === 'dumb' || !isTerminal() ? 'batch' : 'screen';
}

/**
 * Finds the charset as the C library does: LC_ALL before LC_CTYPE before LANG, and ASCII without
 * any of them.
 */
export function charsetOf({
  lcAll,
  lcCtype,
  lang,
}: Pick<Environment, 'lcAll' | 'lcCtype' | 'lang'>): 'unicode' | 'ascii' {
  return /utf-?8/i.test(lcAll ?? lcCtype ?? lang ?? '') ? 'unicode' : 'ascii';
}
