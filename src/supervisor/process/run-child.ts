import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, openSync } from 'node:fs';
import { constants } from 'node:os';
import { Readable, type Writable } from 'node:stream';
import { isatty } from 'node:tty';
import { onAbort } from '../../shared/async/abort.ts';
import { childEnvironment } from '../../shared/child-environment.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { isStdinNull } from './nohup.ts';

export interface ChildOptions {
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** Added to mokv's environment. An undefined value removes the variable. */
  readonly variables?: Readonly<NodeJS.ProcessEnv>;
  /** The program's stdin. If undefined, it is inherited from mokv. */
  readonly input?: Uint8Array | Readable;
  /** Destinations for the program's stdout and stderr. If undefined, they are inherited from mokv. */
  readonly output?: { readonly stdout: Writable; readonly stderr: Writable };
}

export interface Child {
  readonly process: ChildProcess;
  /** The exit code, or 128 + n after signal n. Rejects with USAGE if the program cannot be run. */
  readonly exitCode: Promise<number>;
}

/**
 * Runs an editor, pager or REPL pipe command and returns its exit code. Interruptions are forwarded only to the program
 * itself, so an editor can preserve unsaved text. Use `Launcher` for programs that mokv must be able to stop.
 */
export async function runChild(options: ChildOptions, interruption: AbortSignal): Promise<number> {
  const child = startChild(options);
  using _ = onAbort(interruption, () => {
    const signal = signalOf(interruption);
    // Don't forward Ctrl-C on a terminal, which has already sent it to the child.
    if (signal !== 'SIGINT' || !isatty(0)) child.process.kill(signal);
  });
  return await child.exitCode;
}

/** The signal that interrupted a command. */
export function signalOf({ reason }: AbortSignal): NodeJS.Signals {
  return reason === 'SIGTERM' || reason === 'SIGHUP' ? reason : 'SIGINT';
}

/** With `detached`, the program gets its own session and process group, and no controlling terminal. */
export function startChild(options: ChildOptions, detached = false): Child {
  const { words, variables = {}, input, output } = options;
  const [program = '', ...args] = words;
  const printed = output === undefined ? 'inherit' : 'pipe';
  // `spawn` throws some errors synchronously and emits others as events.
  try {
    const child = spawn(program, args, {
      env: childEnvironment(variables),
      stdio: [input === undefined ? sharedStdin() : 'pipe', printed, printed],
      detached,
    });
    connectStreams(child, options);
    return { process: child, exitCode: waitForExit(child, program) };
  } catch (error) {
    throw spawnError(program, error);
  }
}

let writableNull: number | undefined;

/**
 * Returns the stdin for a child program. Shells redirect a background job's stdin to a read-only /dev/null, which is
 * how `isBackgroundJob` detects such jobs. If mokv's own stdin is /dev/null, the child gets /dev/null opened read-write
 * instead, so that processes that merely inherit it are not mistaken for background jobs.
 */
function sharedStdin(): 'inherit' | number {
  if (!isStdinNull()) return 'inherit';
  writableNull ??= openSync('/dev/null', 'r+');
  return writableNull;
}

function connectStreams(
  { stdin, stdout, stderr }: ChildProcess,
  { input, output }: ChildOptions,
): void {
  stdin?.on('error', () => undefined); // the child may exit without reading its stdin
  if (stdin && input instanceof Readable) input.pipe(stdin);
  else stdin?.end(input);
  if (output === undefined) return;
  stdout?.pipe(output.stdout, { end: false });
  stderr?.pipe(output.stderr, { end: false });
}

async function waitForExit(child: ChildProcess, program: string): Promise<number> {
  try {
    const [code, signal] = (await once(child, 'close')) as [number | null, NodeJS.Signals | null];
    return code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
  } catch (error) {
    throw spawnError(program, error);
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'command not found',
  ENOTDIR: 'command not found',
  EACCES: 'it is not executable',
};

function spawnError(program: string, error: unknown): MokvError {
  const code = errnoCodeOf(error) ?? '';
  const why =
    code === 'ENOENT' && program.includes('/') && existsSync(program)
      ? 'its interpreter was not found; check its #! line, which must not end in CRLF'
      : (reasons[code] ?? messageOf(error));
  return new MokvError('USAGE', `cannot run ${quoted(program)}: ${why}`, { cause: error });
}
