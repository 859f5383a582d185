import { type ChildProcess, spawn } from 'node:child_process';
import { type EventEmitter, once } from 'node:events';
import { constants } from 'node:os';
import { Readable, type Writable } from 'node:stream';
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { isatty } from 'node:tty';
import { MokvError, messageOf } from '../shared/errors.ts';
import { errnoCodeOf } from '../shared/file-error.ts';
import { quoted } from '../shared/quoted.ts';
import { variablesOfChild } from './environment.ts';

const limits = {
  /** Time between SIGTERM and SIGKILL. */
  graceMs: 5000,
  /** Signals reach any thread, so Ctrl-C can arrive after the end of the program that it stopped. */
  lateSignalMs: 20,
} as const;

export interface ChildRun {
  /** The program and its arguments. */
  readonly words: readonly string[];
  readonly variables?: Readonly<Record<string, string | undefined>>;
  /** What the program reads from stdin. Undefined: it shares stdin with mokv. */
  readonly input?: Uint8Array | Readable;
  /** Takes what it prints. It then runs in a session of its own, where it cannot open the terminal. */
  readonly output?: { readonly stdout: Writable; readonly stderr: Writable };
  /** Passed on to the program; its abort reason is the name of the signal. */
  readonly interruption: AbortSignal;
  /** Ends the program, if necessary with SIGKILL. */
  readonly end?: AbortSignal;
  /** How long it has between SIGTERM and SIGKILL. */
  readonly graceMs?: number;
  /** Further signals for the program. */
  readonly signals?: EventEmitter<{ signal: [NodeJS.Signals] }>;
}

/**
 * Runs a program with stdin, stdout and stderr of mokv. Returns its exit code, or 128 + n after signal n. Throws
 * USAGE if it cannot be run.
 */
export async function runChild(run: ChildRun): Promise<number> {
  const child = start(run);
  const kill = (signal: NodeJS.Signals) =>
    run.output === undefined ? child.kill(signal) : killGroup(child, signal);
  let killer: NodeJS.Timeout | undefined;
  const passOn = (): void => {
    const { reason } = run.interruption;
    const signal = reason === 'SIGTERM' || reason === 'SIGHUP' ? reason : 'SIGINT';
    if (!isFromTerminal(signal)) kill(signal);
  };
  const end = (): void => {
    kill('SIGTERM');
    killer = setTimeout(() => kill('SIGKILL'), run.graceMs ?? limits.graceMs);
  };
  connectStreams(child, run);
  run.signals?.on('signal', kill);
  onAbort(run.interruption, passOn);
  if (run.end !== undefined) onAbort(run.end, end);
  try {
    const [code, signal] = (await once(child, 'close')) as [number | null, NodeJS.Signals | null];
    return code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
  } catch (error) {
    throw cannotRun(run, error);
  } finally {
    clearTimeout(killer);
    run.signals?.off('signal', kill);
    run.interruption.removeEventListener('abort', passOn);
    run.end?.removeEventListener('abort', end);
  }
}

/** A terminal sends these to both programs. If mokv passed them on, the child would receive them twice. */
export function isFromTerminal(signal: NodeJS.Signals): boolean {
  return (signal === 'SIGINT' || signal === 'SIGQUIT') && isatty(0);
}

/** Has a signal call only `listener`. Returns a function that gives it back to those who had it. */
export function takeSignal(signal: NodeJS.Signals, listener: () => void): () => void {
  const others = process.listeners(signal);
  process.on(signal, listener);
  for (const other of others) process.off(signal, other);
  return () => {
    for (const other of others) process.on(signal, other);
    process.off(signal, listener);
  };
}

/** While a program has the terminal, Ctrl-C reaches mokv too. It then calls `listener`, and does not end mokv. */
export async function takingCtrlC<Result>(
  work: () => Promise<Result>,
  listener: () => void = () => undefined,
): Promise<Result> {
  const giveBack = takeSignal('SIGINT', listener);
  try {
    return await work();
  } finally {
    await delay(limits.lateSignalMs);
    // In a process that was held up, timers come before the signals that wait.
    await nextTurn();
    giveBack();
  }
}

/** Node throws some failures, and emits the others. */
function start(run: ChildRun): ChildProcess {
  const [program = '', ...args] = run.words;
  const { input, output } = run;
  const printed = output === undefined ? 'inherit' : 'pipe';
  try {
    return spawn(program, args, {
      env: variablesOfChild(run.variables ?? {}),
      stdio: [input === undefined ? 'inherit' : 'pipe', printed, printed],
      detached: output !== undefined,
    });
  } catch (error) {
    throw cannotRun(run, error);
  }
}

function connectStreams(
  { stdin, stdout, stderr }: ChildProcess,
  { input, output }: ChildRun,
): void {
  stdin?.on('error', () => undefined); // the child may end without reading its stdin
  if (stdin && input instanceof Readable) input.pipe(stdin);
  else stdin?.end(input);
  if (output === undefined) return;
  stdout?.pipe(output.stdout, { end: false });
  stderr?.pipe(output.stderr, { end: false });
}

function killGroup({ pid, stdout, stderr }: ChildProcess, signal: NodeJS.Signals): void {
  // A program that has left the group may hold them open.
  stdout?.destroy();
  stderr?.destroy();
  try {
    if (pid !== undefined) process.kill(-pid, signal);
  } catch {
    // All of them have ended.
  }
}

function onAbort(signal: AbortSignal, listener: () => void): void {
  if (signal.aborted) listener();
  else signal.addEventListener('abort', listener, { once: true });
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such program',
  ENOTDIR: 'there is no such program',
  EACCES: 'it is not executable',
};

function cannotRun({ words: [program = ''] }: ChildRun, error: unknown): MokvError {
  const why = reasons[errnoCodeOf(error) ?? ''] ?? messageOf(error);
  return new MokvError('USAGE', `cannot run ${quoted(program)}: ${why}`, { cause: error });
}
