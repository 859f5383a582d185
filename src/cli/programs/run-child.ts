import { type ChildProcess, spawn } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { existsSync, openSync } from 'node:fs';
import { constants } from 'node:os';
import { Readable, type Writable } from 'node:stream';
import { isatty } from 'node:tty';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { variablesOfChild } from '../environment.ts';
import { isStdinNull } from './nohup.ts';

export interface ChildOptions {
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** Added to mokv's environment. An undefined value removes the variable. */
  readonly variables?: Readonly<NodeJS.ProcessEnv>;
  /** What the program reads from stdin. Undefined: it shares stdin with mokv. */
  readonly input?: Uint8Array | Readable;
  /** Receives what it prints. Undefined: it shares stdout and stderr with mokv. */
  readonly output?: { readonly stdout: Writable; readonly stderr: Writable };
}

export interface Child {
  readonly process: ChildProcess;
  /** The exit code, or 128 + n after signal n. Rejects with USAGE if the program cannot be run. */
  readonly exitCode: Promise<number>;
}

/**
 * Runs the user's editor or pager, or a pipe of the REPL, and returns its exit code. Only the program itself is told
 * of an interruption, so that an editor keeps its unsaved text. Programs that mokv must be able to stop use `Launcher`.
 */
export async function runChild(options: ChildOptions, interruption: AbortSignal): Promise<number> {
  const child = startChild(options);
  using _ = addAbortListener(interruption, () => {
    const signal = signalOf(interruption);
    // The terminal has sent Ctrl-C to both processes.
    if (signal !== 'SIGINT' || !isatty(0)) child.process.kill(signal);
  });
  return await child.exitCode;
}

/** The signal that interrupted a command. */
export function signalOf({ reason }: AbortSignal): NodeJS.Signals {
  return reason === 'SIGTERM' || reason === 'SIGHUP' ? reason : 'SIGINT';
}

/** `detached` gives the program a session and process group of its own, without a controlling terminal. */
export function startChild(options: ChildOptions, detached = false): Child {
  const { words, variables = {}, input, output } = options;
  const [program = '', ...args] = words;
  const printed = output === undefined ? 'inherit' : 'pipe';
  // Node throws some failures, and emits the others.
  try {
    const child = spawn(program, args, {
      env: variablesOfChild(variables),
      stdio: [input === undefined ? sharedStdin() : 'pipe', printed, printed],
      detached,
    });
    connectStreams(child, options);
    return { process: child, exitCode: exitCodeOf(child, program) };
  } catch (error) {
    throw cannotRun(program, error);
  }
}

let writableNull: number | undefined;

/** A read-only /dev/null would make every command of a script look like a background job; see `isBackgroundJob`. */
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

async function exitCodeOf(child: ChildProcess, program: string): Promise<number> {
  try {
    const [code, signal] = (await once(child, 'close')) as [number | null, NodeJS.Signals | null];
    return code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
  } catch (error) {
    throw cannotRun(program, error);
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such program',
  ENOTDIR: 'there is no such program',
  EACCES: 'it is not executable',
};

function cannotRun(program: string, error: unknown): MokvError {
  const code = errnoCodeOf(error) ?? '';
  const why =
    code === 'ENOENT' && program.includes('/') && existsSync(program)
      ? 'its interpreter was not found; check its #! line, which must not end in CRLF'
      : (reasons[code] ?? messageOf(error));
  return new MokvError('USAGE', `cannot run ${quoted(program)}: ${why}`, { cause: error });
}
