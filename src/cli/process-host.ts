import { setImmediate } from 'node:timers/promises';
import { race } from '../shared/async/abort.ts';
import { toFileError } from '../shared/files/file-error.ts';
import { isUnderNohup } from '../supervisor/process/nohup.ts';
import { detectClosedPipe } from './closed-pipe.ts';
import { commandTable, folderCommandTable } from './command-table.ts';
import { run } from './dispatch.ts';
import { exitProcess } from './exit-process.ts';
import type { CommandContext, ParsedCommand } from './framework/command-context.ts';
import { readEnvironment } from './framework/environment.ts';
import { exitCodeOfSignal } from './framework/exit-codes.ts';
import { parseCommand } from './framework/parse-command.ts';
import { errorReport, reportFor } from './framework/report-error.ts';
import type { Traits } from './framework/traits.ts';

/** Runs the command in `process.argv` and exits with its exit code. */
export async function start(): Promise<never> {
  const interruption = new AbortController();
  const abandoned = abortAfter(interruption.signal, limits.interruptedOutputMs);
  const context = processContext(interruption.signal, abandoned);
  const parsing = parseCommand(context);
  handleSignals(interruption, parsing);
  let parsed: ParsedCommand | undefined;
  process.on('uncaughtException', (error) => exitOnUncaughtError(error, context, parsed));
  parsed = await parsing;
  handleOutputErrors(context, parsed, interruption);
  if (parsed.traits.isFollowing) detectClosedPipe();
  const exit = await run(context, parsed);
  // A node must exit even if nothing reads its output.
  if (!parsed.traits.isDaemon) await flushOutput(exit, abandoned);
  // Wait one event loop tick, because a failed write to stdout is reported asynchronously.
  if (exit === 0) await setImmediate();
  exitProcess(exit);
}

/** Waits for the output that did not fit in a pipe, because `process.exit` would discard it. */
async function flushOutput(exit: number, abandoned: AbortSignal): Promise<void> {
  const pending = [process.stdout, process.stderr].filter((stream) => stream.writableLength > 0);
  // A closed pipe must not turn a failure into exit code 0.
  if (exit !== 0) process.stdout.removeAllListeners('error').on('error', () => undefined);
  const writes = pending.map((stream) => new Promise((resolve) => stream.write('', resolve)));
  await race(Promise.all(writes), abandoned);
  if (abandoned.aborted && process.stdout.writableLength > 0)
    exitProcess(exitCodeOfSignal(abandoned.reason));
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

function handleSignals(interruption: AbortController, parsing: Promise<ParsedCommand>): void {
  let interruptedAt = Number.POSITIVE_INFINITY;
  const interrupt = (signal: NodeJS.Signals): void => {
    const sinceMs = performance.now() - interruptedAt;
    if (sinceMs > limits.duplicateSignalMs) exitProcess(exitCodeOfSignal(signal));
    if (interruption.signal.aborted) return;
    interruptedAt = performance.now();
    interruption.abort(signal);
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => interrupt(signal));
  process.on('SIGHUP', async () => {
    if (!(await parsing).traits.isDaemon && !isUnderNohup()) interrupt('SIGHUP');
  });
}

function processContext(signal: AbortSignal, abandoned: AbortSignal): CommandContext {
  return {
    argv: process.argv.slice(2),
    commands: commandTable,
    folderCommands: folderCommandTable,
    host: { name: 'shell' },
    environment: readEnvironment(),
    // A getter, because the first access opens stdin, which takes time and keeps the process alive.
    get stdin() {
      return process.stdin;
    },
    stdout: Object.assign(process.stdout, { abandoned }),
    stderr: process.stderr,
    signal,
  };
}

function handleOutputErrors(
  { stdout, stderr, signal }: CommandContext,
  { traits }: ParsedCommand,
  interruption: AbortController,
): void {
  const { onClosedPipe = stopOrDiscard } = traits;
  function stopOrDiscard(): void {
    // Ctrl-C also terminates the reader, which then has not read enough.
    if (signal.aborted) exitProcess(exitCodeOfSignal(signal.reason));
    if (stopsWhenUnread(traits)) exitProcess(0);
    stdout.write = () => true;
    stdout.emit('drain');
  }
  // Treat EIO (a closed terminal) as SIGHUP without waiting for the real signal, so that a node running with a REPL
  // shuts down gracefully.
  stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EIO') interruption.abort('SIGHUP');
    else if (error.code !== 'EPIPE') throw toFileError(error, 'write', 'to stdout');
    else if (signal.reason !== 'SIGHUP') onClosedPipe();
  });
  // If stderr fails, drop the message and unblock any waiting writer, so that the exit code is still correct.
  stderr.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EIO') interruption.abort('SIGHUP');
    stderr.emit('drain');
  });
}

/** In `mokv list | head`, the reader has read enough. Any other command must finish, so that its exit code is true. */
function stopsWhenUnread({ isFollowing, isPaged, changesData, hasVerdict }: Traits): boolean {
  return Boolean(isFollowing || (isPaged && !changesData && !hasVerdict));
}

/** Reports uncaught errors in mokv's format. Node's default handler would print the surrounding source code. */
function exitOnUncaughtError(
  error: unknown,
  { environment, stderr }: CommandContext,
  parsed: ParsedCommand | undefined,
): void {
  // A running node has its own handler, which shuts it down gracefully.
  if (process.listenerCount('uncaughtException') > 1) return;
  const { text, exit } = errorReport(error, environment, reportFor(parsed));
  // Run the exit handlers first: the dashboard leaves the alternate screen on exit, which would erase the message.
  process.emit('exit', exit);
  process.removeAllListeners('exit');
  stderr.write(text);
  exitProcess(exit);
}
