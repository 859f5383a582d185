import { reloadNode } from '../../../node/start/reload-node.ts';
import { LinkedAbortController } from '../../../shared/async/abort.ts';
import { flag } from '../../framework/arguments/flags.ts';
import { defineCommand, type LocalRun } from '../../framework/command-context.ts';
import { ReportedExit } from '../../framework/exit-codes.ts';
import { replTraits } from '../../framework/traits.ts';
import type { NodeFlags } from '../shared/nodes/child-node.ts';
import { abandonThreadsAtExit } from './abandon-threads.ts';
import { logFileOf, reportFailure, reportStart, stopRequested } from './attached.ts';
import { checkConfig } from './check-config.ts';
import { configFlags, settingsOf } from './config-flags.ts';
import type { JoinOption } from './join.ts';
import { joinFlag, joinIfInvited, takeJoinOption } from './join-option.ts';
import { loadNodeConfig } from './node-config.ts';
import { raceStop, runNode } from './run-node.ts';
import { SighupHandler } from './sighup.ts';

const serveFlags = [
  joinFlag,
  flag('--check-config', 'validate the configuration, print each value and its source, and exit'),
  flag('--top', 'open the dashboard; the node stops when you quit').conflicts('repl'),
  flag('--repl', 'open the REPL; the node stops when you quit'),
  flag('--attached [log-file]', 'run as the child process of another mokv command').hideHelp(),
  flag('--temporary', "run as the replica of 'mokv repl --join'").hideHelp(),
  ...configFlags,
];

export const command = defineCommand({
  sentence: 'Run a node (by default standalone, with its files in ~/.mokv).',
  examples: [
    'mokv serve',
    'mokv serve --top',
    'mokv serve --join @invitation',
    'mokv serve --config-file example/config.yaml',
    'mokv serve --config-file example/config.yaml --check-config',
  ],
  exitCodes: [0, 2, 69, 70, 74, 77, 78],
  notes: `Signals: SIGTERM and SIGINT shut down gracefully. SIGHUP reloads certificates, access
rules and log-level; invalid changes are logged and ignored.
Under systemd, use Type=notify and NotifyAccess=all.`,
  flags: serveFlags,
  formats: ['plain', 'json'],
  connection: 'none',
  schema: ({ z }) => {
    const value = z.union([z.string(), z.number(), z.boolean(), z.array(z.string())]);
    return z
      .record(z.string(), z.object({ value, source: z.string() }))
      .describe('with --check-config: every setting and its source');
  },
  traits: ({ repl, top }) => ({ isDaemon: !repl && !top, ...(repl && replTraits) }),
  action: serve,
});

async function serve(run: LocalRun<typeof serveFlags>): Promise<void> {
  const flags = settingsOf(run.options);
  const invitation = takeJoinOption(run.options.join);
  if (run.options.checkConfig) {
    if (invitation === undefined) return checkConfig(run, await loadNodeConfig(run, flags));
    return (await import('./join.ts')).checkJoinConfig(run, flags, invitation);
  }
  const { repl, top, attached } = run.options;
  if (repl || top) {
    const { serveWithDashboard, serveWithRepl } = await import('./serve-foreground.ts');
    return top ? serveWithDashboard(run, flags, invitation) : serveWithRepl(run, flags, invitation);
  }
  if (attached === undefined) return serveUntilStopped(run, flags, invitation);
  using stop = new LinkedAbortController(run.signal, stopRequested());
  try {
    await serveUntilStopped({ ...run, signal: stop.signal }, flags);
  } catch (error) {
    if (!(error instanceof ReportedExit)) await reportFailure(error);
    throw error;
  }
}

async function serveUntilStopped(
  run: LocalRun<typeof serveFlags>,
  given: NodeFlags,
  invitation?: JoinOption,
): Promise<void> {
  // Install the handler before reading any file, so that a SIGHUP during startup is not lost.
  const sighup = new SighupHandler();
  abandonThreadsAtExit();
  const { flags, notes } = await raceStop(run.signal, joinIfInvited(run, given, invitation));
  const loaded = await raceStop(run.signal, loadNodeConfig(run, flags));
  const { attached } = run.options;
  const logFile = attached === undefined ? undefined : logFileOf(loaded, attached);
  const exit = await runNode(run, loaded, {
    logFile,
    hasRedeemed: notes.length > 0,
    isTemporary: run.options.temporary,
    onStarted: (node, logger) => {
      for (const note of notes) logger.log.info({ note }, 'invitation redeemed');
      sighup.follow(() =>
        reloadNode({ loaded, load: () => loadNodeConfig(run, flags), node, logger }),
      );
      if (logFile !== undefined) void reportStart({ loaded, logFile, node, logger });
    },
    onFailed: attached === undefined ? undefined : reportFailure,
  });
  if (exit !== 0) throw new ReportedExit(exit);
}
