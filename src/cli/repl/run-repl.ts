import { resolveConnection } from '../../client/contexts/resolve-connection.ts';
import { race } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import type { CommandContext } from '../framework/command-context.ts';
import { exitCodeOfSignal } from '../framework/exit-codes.ts';
import { reportError } from '../framework/report-error.ts';
import { runScriptText } from './interpreter/interpreter.ts';
import type { ScriptText } from './interpreter/run-script.ts';
import { noInput, Session } from './session/session.ts';

export interface ShellRun {
  /** Commands to run instead of reading stdin. */
  readonly commands: string | undefined;
  /** Whether to continue after a command fails. */
  readonly continueOnError: boolean;
  /** The address of the node that runs in this process. */
  readonly home?: HostPort;
}

/** Runs the REPL until the input ends or the user exits, and returns the exit code. */
export async function runShell(context: CommandContext, shell: ShellRun): Promise<number> {
  const { stdin, stdout, environment } = context;
  const { commands, home } = shell;
  if (commands !== undefined) return runScriptIn(context, [commands], shell);
  if (stdin.isTTY && stdout.isTTY && environment.term !== 'dumb') {
    const { runInteractive } = await import('./run-interactive.ts');
    return runInteractive(context, home);
  }
  const lines = untilAborted(stdin, context.signal);
  // The script is read from stdin, so don't let its commands read stdin: they would consume the rest of the script.
  const unavailableStdin = noInput(
    'cannot read a value from stdin: the script is being read from it',
    "use 'set KEY VALUE' or 'set KEY @file'",
  );
  return runScriptIn({ ...context, stdin: unavailableStdin }, lines, shell);
}

/** Yields chunks until the signal is aborted, even if stdin stays open and idle. */
async function* untilAborted(
  chunks: AsyncIterable<string | Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<string | Uint8Array, void, void> {
  const source = chunks[Symbol.asyncIterator]();
  for (;;) {
    const next = await race(source.next(), signal);
    if (next === undefined || next.done) return;
    yield next.value;
  }
}

async function runScriptIn(
  context: CommandContext,
  chunks: ScriptText,
  { commands, continueOnError, home }: ShellRun,
): Promise<number> {
  const connection = await resolveConnection(context.environment, {});
  const session = new Session({ context, connection, home, isInteractive: false });
  try {
    const isTyped = commands !== undefined;
    const exit = await runScriptText(session, chunks, { continueOnError, isTyped });
    if (exit === 0 && session.isInTransaction) return await reportOpenTransaction(context);
    return context.signal.aborted ? exitCodeOfSignal(context.signal.reason) : exit;
  } finally {
    await session.close();
  }
}

function reportOpenTransaction(context: CommandContext): Promise<number> {
  const hint = "finish with 'exec' to commit or 'discard' to abort";
  const error = new MokvError('USAGE', 'the script ended with an open transaction', { hint });
  return reportError(error, context);
}
