import { PassThrough } from 'node:stream';
import { variableNames } from '../../../client/contexts/connection-environment.ts';
import { LinkedAbortController } from '../../../shared/async/abort.ts';
import { withCtrlCIntercepted } from '../../../supervisor/process/intercept-signal.ts';
import { Launcher } from '../../../supervisor/process/launcher.ts';
import { runChild } from '../../../supervisor/process/run-child.ts';
import type { CommandContext, OutputStream } from '../../framework/command-context.ts';
import { noteWriter } from '../../framework/output/output.ts';

/** The write end of a pipe to the program after a `|`. */
export interface Pipe {
  readonly input: OutputStream;
  /** Aborted when the program exits. Later writes are discarded. */
  readonly ended: AbortSignal;
  /** Aborted by Ctrl-C. */
  readonly signal: AbortSignal;
}

/** Writes to the pipe, and returns an exit code. */
type Feed = (pipe: Pipe) => Promise<number>;

/** Runs a /bin/sh command attached to the terminal. The caller must release the terminal first. */
export async function pipeAtTerminal(
  context: CommandContext,
  script: string,
  feed: Feed,
): Promise<number> {
  using stop = new LinkedAbortController(context.signal);
  const { signal } = stop;
  // The trap makes sh wait for a program that survives Ctrl-C, such as less.
  return await withCtrlCIntercepted(
    () => runPipe({ ...context, signal }, `trap : INT; ${script}`, feed),
    () => stop.abort('SIGINT'),
  );
}

/**
 * Returns the exit code of `feed` if it fails, otherwise the program's. If `output` is set, the program writes there
 * and has no terminal.
 */
export async function runPipe(
  { environment, signal }: CommandContext,
  script: string,
  feed: Feed,
  output?: Pick<CommandContext, 'stdout' | 'stderr'>,
): Promise<number> {
  const input = new PassThrough();
  const ended = new AbortController();
  // Export the connection settings so that `| xargs mokv delete` targets the REPL's cluster, not the default cluster.
  const keys = Object.keys(variableNames) as (keyof typeof variableNames)[];
  const variables = Object.fromEntries(keys.map((key) => [variableNames[key], environment[key]]));
  const child = { words: ['/bin/sh', '-c', script], variables, input };
  await using launcher = output && (await Launcher.open(signal, { report: noteWriter(output) }));
  const captured = output && launcher?.start({ ...child, output, end: signal }).exited;
  const program = (captured ?? runChild(child, signal)).finally(() => {
    ended.abort('SIGINT');
    input.unpipe().resume();
  });
  const fed = feed({ input, ended: ended.signal, signal }).finally(() => input.end());
  await Promise.allSettled([fed, program]);
  const exit = await program;
  return (await fed) || exit;
}
