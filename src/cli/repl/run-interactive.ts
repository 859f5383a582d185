import { dirname, join } from 'node:path';
import { contextFilePath } from '../../client/contexts/context-file.ts';
import { resolveConnection } from '../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../shared/errors.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import type { CommandContext } from '../framework/command-context.ts';
import type { Environment } from '../framework/environment.ts';
import { exitCodeOfSignal } from '../framework/exit-codes.ts';
import { colorLevel, loadChalk } from '../framework/output/color.ts';
import { reportError } from '../framework/report-error.ts';
import { History, historyPath } from './editor/history.ts';
import { PromptScreen } from './editor/prompt-screen.ts';
import { InteractiveShell, PromptedInput } from './interactive-shell.ts';
import { TerminalOutput } from './output/terminal-output.ts';
import { readSettings, writeSettings } from './saved-settings.ts';
import { Session } from './session/session.ts';
import { defaultSettings } from './session/settings.ts';

/** Runs the interactive REPL until the user exits, and returns the exit code. */
export async function runInteractive(
  outer: CommandContext,
  home: HostPort | undefined,
): Promise<number> {
  const { environment, signal } = outer;
  const paint = await loadChalk(colorLevel({}, environment, outer.stdout));
  const screen = new TerminalOutput(outer.stdout, outer.stderr, paint);
  const connection = await resolveConnection(environment, {});
  const context: CommandContext = {
    ...outer,
    environment: { ...environment, currentContext: connection.context.value },
    stdout: screen.stdout,
    stderr: screen.stderr,
    // Each command gets its own stdin.
    get stdin() {
      return new PromptedInput((input) => shell.requestLine(input));
    },
  };
  const report = async (error: unknown): Promise<void> => {
    await reportError(error, context);
  };

  /** Report errors from the settings and history files but continue, since the REPL works without them. */
  const reportExpected = async (error: unknown): Promise<undefined> => {
    if (!(error instanceof MokvError)) throw error;
    await report(error);
  };
  const settingsFile = settingsPath(environment);
  const settings = (await readSettings(settingsFile).catch(reportExpected)) ?? defaultSettings();
  const session = new Session({
    context,
    connection,
    settings,
    home,
    isInteractive: true,
    terminal: { lend: (work) => shell.lend(work), page: (work) => shell.page(work) },
    saveSettings: () => writeSettings(settingsFile, settings),
    clearScreen: () => shell.clearScreen(),
  });
  const { commands } = session;
  const saved = await History.open(historyPath(environment), commands).catch(reportExpected);
  const history = saved ?? (await History.open(undefined, commands));
  // runShell has checked that both are terminals.
  const input = outer.stdin as NodeJS.ReadStream;
  const output = outer.stdout as NodeJS.WriteStream;
  const shell: InteractiveShell = new InteractiveShell({
    session,
    history,
    screen,
    promptScreen: new PromptScreen(output, await loadChalk(1), paint.level > 0),
    input,
    output,
    signal,
    report,
  });
  try {
    await shell.run();
    return signal.aborted ? exitCodeOfSignal(signal.reason) : 0;
  } finally {
    await session.close();
  }
}

/** Returns the settings file's path, or undefined if there is no home directory. */
function settingsPath(environment: Environment): string | undefined {
  const contexts = contextFilePath(environment);
  return contexts && join(dirname(contexts), 'replrc');
}
