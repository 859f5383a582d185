import { join } from 'node:path';
import { resolveConnection } from '../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../shared/errors.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import type { CommandContext } from '../command-context.ts';
import type { Environment } from '../environment.ts';
import { exitCodeOfSignal } from '../exit-codes.ts';
import { colorLevel, paintFor } from '../output/color.ts';
import { reportError } from '../report-error.ts';
import { History, historyPath } from './history.ts';
import { InteractiveShell, PromptedInput } from './interactive-shell.ts';
import { readSettings, writeSettings } from './saved-settings.ts';
import { Session } from './session.ts';
import { defaultSettings } from './settings.ts';
import type { Keyboard } from './terminal-input.ts';
import { TerminalOutput } from './terminal-output.ts';

/** Runs a shell at a terminal until the user leaves, and returns the exit code. */
export async function runInteractive(
  outer: CommandContext,
  home: HostPort | undefined,
): Promise<number> {
  const { environment, signal } = outer;
  const paint = await paintFor(colorLevel({}, environment, outer.stdout));
  const screen = new TerminalOutput(outer.stdout, outer.stderr, paint);
  const connection = await resolveConnection(environment, {});
  const context: CommandContext = {
    ...outer,
    environment: { ...environment, context: connection.context.value },
    stdout: screen.stdout,
    stderr: screen.stderr,
    // Each command has a stdin of its own.
    get stdin() {
      return new PromptedInput((input) => shell.requestLine(input));
    },
  };
  const report = async (error: unknown): Promise<void> => {
    await reportError(error, context);
  };

  const settingsFile = settingsPath(environment);
  const settings = await orReport(readSettings(settingsFile), report, defaultSettings);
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
  const withoutFile = () => History.open(undefined);
  const history = await orReport(History.open(historyPath(environment)), report, withoutFile);
  // runShell has checked that stdin is a terminal.
  const input = outer.stdin as Keyboard;
  const output = outer.stdout;
  const shell: InteractiveShell = new InteractiveShell({
    session,
    history,
    screen,
    paint,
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

/** Reports a bad file of the shell and goes on without it. */
async function orReport<Value>(
  value: Promise<Value>,
  report: (error: unknown) => Promise<void>,
  instead: () => Value | Promise<Value>,
): Promise<Value> {
  try {
    return await value;
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    await report(error);
    return instead();
  }
}

/** The file of the settings; undefined without a home directory. */
function settingsPath({ configHome, home }: Environment): string | undefined {
  const directory = configHome ?? (home === undefined ? undefined : join(home, '.config'));
  return directory === undefined ? undefined : join(directory, 'mokv', 'replrc');
}
