import { setImmediate } from 'node:timers/promises';
import { race } from '../shared/async/abort.ts';
import { MokvError } from '../shared/errors.ts';
import { toFileError } from '../shared/files/file-error.ts';
import { isUnderNohup } from '../supervisor/process/nohup.ts';
import { splitCommandLine, wantsJson } from './arguments/argv.ts';
import { type CommandContext, findCommand } from './command-context.ts';
import { commandTable } from './command-table.ts';
import { readEnvironment } from './environment.ts';
import { exitCodeOfSignal } from './exit-codes.ts';
import { reloadsOnSighup } from './nodes/sighup.ts';
import { errorReport } from './report-error.ts';
import { run } from './run.ts';

/** Runs the command in `process.argv` and exits with its exit code. */
export async function start(): Promise<never> {
  const interruption = new AbortController();
  const abandoned = abortAfter(interruption.signal, limits.interruptedOutputMs);
  const context = processContext(interruption, abandoned);
  exitOnUncaughtError(context);
  handleOutputErrors(context, interruption);
  const exit = await run(context);
  // A node must exit even if nothing reads its output.
  if (!reloadsOnSighup(context.argv)) await flushOutput(exit, abandoned);
  // Wait one event loop tick, because a failed write to stdout is reported asynchronously.
  if (exit === 0) await setImmediate();
  process.exit(exit);
}

/** Waits for the output that did not fit in a pipe, because `process.exit` would discard it. */
async function flushOutput(exit: number, abandoned: AbortSignal): Promise<void> {
  const pending = [process.stdout, process.stderr].filter((stream) => stream.writableLength > 0);
  // A closed pipe must not turn a failure into exit code 0.
  if (exit !== 0) process.stdout.removeAllListeners('error').on('error', () => undefined);
  const writes = pending.map((stream) => new Promise((resolve) => stream.write('', resolve)));
  await race(Promise.all(writes), abandoned);
  if (abandoned.aborted && process.stdout.writableLength > 0)
    process.exit(exitCodeOfSignal(abandoned.reason));
}

/** Returns a signal that aborts `ms` after `signal`, with the same reason. */
function abortAfter(signal: AbortSignal, ms: number): AbortSignal {
  const delayed = new AbortController();
  void race(signal).then(() => setTimeout(() => delayed.abort(signal.reason), ms));
  return delayed.signal;
}

const limits = {
  /** Ignore a second signal within this window: after a single Ctrl-C, both the terminal and npm send one. */
  duplicateSignalMs: 500,
  /** How long an interrupted command may wait for its output to be read. */
  interruptedOutputMs: 1000,
} as const;

function processContext(interruption: AbortController, abandoned: AbortSignal): CommandContext {
  const argv = process.argv.slice(2);
  let interruptedAt = Number.POSITIVE_INFINITY;
  const sighup = reloadsOnSighup(argv) ? [] : (['SIGHUP'] as const);
  for (const signal of ['SIGINT', 'SIGTERM', ...sighup] as const) {
    process.on(signal, () => {
      if (signal === 'SIGHUP' && isUnderNohup()) return;
      const sinceMs = performance.now() - interruptedAt;
      if (sinceMs > limits.duplicateSignalMs) process.exit(exitCodeOfSignal(signal));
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
    stdout: Object.assign(process.stdout, { abandoned }),
    stderr: process.stderr,
    signal: interruption.signal,
  };
}

function handleOutputErrors(context: CommandContext, interruption: AbortController): void {
  const { stdout, stderr } = context;
  // Treat EIO (a closed terminal) as SIGHUP without waiting for the real signal, so that a node running with a REPL
  // shuts down gracefully.
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EIO') interruption.abort('SIGHUP');
    else if (error.code !== 'EPIPE') throw toFileError(error, 'write', 'to stdout');
    else if (interruption.signal.reason !== 'SIGHUP') exitOnClosedPipe(context);
  });
  // If stderr fails, drop the message and unblock any waiting writer, so that the exit code is still correct.
  stderr.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EIO') interruption.abort('SIGHUP');
    stderr.emit('drain');
  });
}

/**
 * Handles a closed stdout pipe, as in `mokv list | head`. Most commands exit with 0. `mokv batch` fails instead,
 * because some of its operations may not have run.
 */
function exitOnClosedPipe({ argv, signal }: CommandContext): void {
  const { name } = splitCommandLine(argv);
  // The REPL handles a closed pipe itself, because its exit code depends on whether it has commands left to run.
  if (name === 'repl' || ((name === 'serve' || name === 'dev') && argv.includes('--repl'))) return;
  // Ctrl-C also terminates the reader, in which case the closed pipe does not mean that it has read enough.
  if (name !== 'batch') process.exit(signal.aborted ? exitCodeOfSignal(signal.reason) : 0);
  throw new MokvError('OUTCOME_UNKNOWN', 'stdout was closed, so the batch may be incomplete', {
    hint: 'redirect the results to a file, or suppress them with -q',
  });
}

/** Reports uncaught errors in mokv's format. Node's default handler would print the surrounding source code. */
function exitOnUncaughtError({ argv, commands, environment, stderr }: CommandContext): void {
  process.on('uncaughtException', (error) => {
    // A running node has its own handler, which shuts it down gracefully.
    if (process.listenerCount('uncaughtException') > 1) return;
    const { kind = 'client' } = findCommand({ commands }, splitCommandLine(argv).name ?? '') ?? {};
    const json = wantsJson(argv, environment);
    const { text, exit } = errorReport(error, environment, { kind, json });
    // Run the exit handlers first: the dashboard leaves the alternate screen on exit, which would erase the message.
    process.emit('exit', exit);
    process.removeAllListeners('exit');
    stderr.write(text);
    process.exit(exit);
  });
}
