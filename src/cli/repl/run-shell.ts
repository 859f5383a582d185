import { resolveConnection } from '../../client/contexts/resolve-connection.ts';
import { whenAborted } from '../../shared/async/abort.ts';
import { MokvError } from '../../shared/errors.ts';
import type { HostPort } from '../../shared/net/host-port.ts';
import type { CommandContext } from '../command-context.ts';
import { exitCodeOfSignal } from '../exit-codes.ts';
import { reportError } from '../report-error.ts';
import { runScriptText } from './interpreter.ts';
import { noInput } from './no-input.ts';
import type { ScriptText } from './run-script.ts';
import { Session } from './session.ts';

export interface ShellRun {
  /** Commands to run instead of those from stdin. */
  readonly commands: string | undefined;
  /** Continues after commands that fail. */
  readonly continues: boolean;
  /** The address of the node that runs in this process. */
  readonly home?: HostPort;
}

/** Runs a shell until its commands or its user end it, and returns the exit code. */
export async function runShell(context: CommandContext, shell: ShellRun): Promise<number> {
  const { stdin, stdout, environment } = context;
  const { commands, home } = shell;
  if (commands !== undefined) return runScriptIn(context, [commands], shell);
  if (stdin.isTTY && stdout.isTTY && environment.term !== 'dumb') {
    const { runInteractive } = await import('./run-interactive.ts');
    return runInteractive(context, home);
  }
  const lines = untilAborted(stdin, context.signal);
  // A command that read stdin would consume the commands after it.
  const taken = noInput(
    'there is no value, and stdin holds the commands',
    'give it as in: set KEY VALUE or set KEY @file',
  );
  return runScriptIn({ ...context, stdin: taken }, lines, shell);
}

/** Ends at the signal, even if the other end of stdin neither writes nor closes it. */
async function* untilAborted(
  chunks: AsyncIterable<string | Uint8Array>,
  signal: AbortSignal,
): AsyncGenerator<string | Uint8Array, void, void> {
  const aborted = whenAborted(signal);
  const source = chunks[Symbol.asyncIterator]();
  for (;;) {
    const next = await Promise.race([source.next(), aborted]);
    if (next === undefined || next.done) return;
    yield next.value;
  }
}

async function runScriptIn(
  context: CommandContext,
  chunks: ScriptText,
  { continues, home }: ShellRun,
): Promise<number> {
  const connection = await resolveConnection(context.environment, {});
  const session = new Session({ context, connection, home, isInteractive: false });
  try {
    const exit = await runScriptText(session, chunks, continues);
    if (exit === 0 && session.isInTransaction) return await reportOpenTransaction(context);
    return context.signal.aborted ? exitCodeOfSignal(context.signal.reason) : exit;
  } finally {
    await session.close();
  }
}

function reportOpenTransaction(context: CommandContext): Promise<number> {
  const hint = "'exec' sends it, 'discard' forgets it";
  const error = new MokvError('USAGE', 'the commands ended within a transaction', { hint });
  return reportError(error, context);
}
