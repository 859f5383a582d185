import { PassThrough } from 'node:stream';
import { variableNames } from '../../../client/contexts/connection-environment.ts';
import { resolveConnection } from '../../../client/contexts/resolve-connection.ts';
import type { Sourced } from '../../../client/contexts/resolve-security.ts';
import { LinkedAbortController } from '../../../shared/async/abort.ts';
import { withCtrlCIntercepted } from '../../../supervisor/process/intercept-signal.ts';
import { Launcher } from '../../../supervisor/process/launcher.ts';
import { runChild } from '../../../supervisor/process/run-child.ts';
import type { CommandContext, OutputStream } from '../../framework/command-context.ts';
import type { Environment } from '../../framework/environment.ts';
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
  const variables = await connectionVariables(environment);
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

/** Returns the variables that make `| xargs mokv delete` use the REPL's cluster and user, and no others. */
async function connectionVariables(
  environment: Environment,
): Promise<Record<string, string | undefined>> {
  const { context, endpoints, security } = await resolveConnection(environment, {});
  const settings: Partial<Record<string, Sourced<unknown> | string>> = {
    ...security,
    context,
    endpoints,
    tokenFile: 'token' in security ? security.token : undefined,
    token: undefined,
    insecure: 'source' in security ? { value: true, source: security.source } : undefined,
  };
  const used = Object.values(settings).map((one) => typeof one === 'object' && one.source);
  return Object.fromEntries(
    Object.entries(variableNames).map(([key, name]) => {
      if (key === 'certDir' || key === 'configHome' || used.includes(`env ${name}`))
        return [name, Reflect.get(environment, key)];
      const setting = settings[key];
      const isOwn = typeof setting === 'object' && !/^(default|context |env )/.test(setting.source);
      return [name, isOwn ? `${setting.value}` : undefined];
    }),
  );
}
