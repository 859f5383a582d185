import { setImmediate } from 'node:timers/promises';
import { MokvError } from '../shared/errors.ts';
import { fileErrorOf } from '../shared/files/file-error.ts';
import { splitCommandLine, wantsJson } from './arguments/argv.ts';
import { type CommandContext, findCommand } from './command-context.ts';
import { commandTable } from './command-table.ts';
import { readEnvironment } from './environment.ts';
import { exitCodeOfSignal } from './exit-codes.ts';
import { reloadsOnSighup } from './nodes/sighup.ts';
import { isUnderNohup } from './programs/nohup.ts';
import { errorReport } from './report-error.ts';
import { run } from './run.ts';

/** Runs the command line of this process and exits with its exit code. */
export async function start(): Promise<never> {
  const interruption = new AbortController();
  const context = processContext(interruption);
  endOnUncaughtError(context);
  endOnFailedOutput(context, interruption);
  const exit = await run(context);
  // A write that has failed says so only after this turn.
  if (exit === 0) await setImmediate();
  process.exit(exit);
}

const limits = {
  /** A terminal and npm both send a signal after one Ctrl-C. A second signal within this time does not count. */
  sameWishMs: 500,
} as const;

function processContext(interruption: AbortController): CommandContext {
  const argv = process.argv.slice(2);
  let interruptedAt = Number.POSITIVE_INFINITY;
  const sighup = reloadsOnSighup(argv) ? [] : (['SIGHUP'] as const);
  for (const signal of ['SIGINT', 'SIGTERM', ...sighup] as const) {
    process.on(signal, () => {
      if (signal === 'SIGHUP' && isUnderNohup()) return;
      const sinceMs = performance.now() - interruptedAt;
      if (sinceMs > limits.sameWishMs) process.exit(exitCodeOfSignal(signal));
      if (interruption.signal.aborted) return;
      interruptedAt = performance.now();
      interruption.abort(signal);
    });
  }
  return {
    argv,
    commands: commandTable,
    environment: readEnvironment(),
    // A getter, because the first access opens stdin, which takes time and keeps the process alive.
    get stdin() {
      return process.stdin;
    },
    stdout: process.stdout,
    stderr: process.stderr,
    signal: interruption.signal,
  };
}

function endOnFailedOutput(context: CommandContext, interruption: AbortController): void {
  const { stdout, stderr } = context;
  // A closed terminal counts as SIGHUP, which may come later: a node with a shell then stops in order.
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EIO') interruption.abort('SIGHUP');
    else if (error.code !== 'EPIPE') throw fileErrorOf(error, 'write', 'to stdout');
    else if (interruption.signal.reason !== 'SIGHUP') endOnClosedPipe(context);
  });
  // A message that nobody can read is dropped. Whoever waits for it goes on, so that the exit code stays true.
  stderr.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EIO') interruption.abort('SIGHUP');
    stderr.emit('drain');
  });
}

/** The reader has enough, as in `mokv list | head`. That is a success, unless changes remain to be made. */
function endOnClosedPipe({ argv }: CommandContext): void {
  const { name } = splitCommandLine(argv);
  // A shell knows whether commands remain.
  if (name === 'repl' || ((name === 'serve' || name === 'dev') && argv.includes('--repl'))) return;
  if (name !== 'batch') process.exit(0);
  throw new MokvError('OUTCOME_UNKNOWN', 'stdout was closed, and the batch may not be complete', {
    hint: 'write the results to a file, or leave them out with -q',
  });
}

/** Node itself would print the source around the error. */
function endOnUncaughtError({ argv, commands, environment, stderr }: CommandContext): void {
  process.on('uncaughtException', (error) => {
    // A running node listens, too, and stops in order.
    if (process.listenerCount('uncaughtException') > 1) return;
    const { kind = 'client' } = findCommand({ commands }, splitCommandLine(argv).name ?? '') ?? {};
    const json = wantsJson(argv, environment);
    const { text, exit } = errorReport(error, environment, { kind, json });
    // The dashboard leaves its screen on exit, and would take an earlier message with it.
    process.emit('exit', exit);
    process.removeAllListeners('exit');
    stderr.write(text);
    process.exit(exit);
  });
}
