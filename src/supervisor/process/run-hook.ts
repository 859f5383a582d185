import type { Writable } from 'node:stream';
import { within } from '../../shared/async/within.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatTtl } from '../../shared/text/quantity.ts';
import type { Launcher } from './launcher.ts';

const limits = { timeoutMs: 60_000, graceMs: 1000 } as const;

/** A shell command that validates a change, reloads the service or checks its health. */
export interface Hook {
  /** What messages call the hook. */
  readonly name: string;
  readonly command: string;
}

interface HookOptions {
  readonly variables: Readonly<NodeJS.ProcessEnv>;
  /** Receives stdout and stderr. Set only for a probe, which is a hook without side effects. */
  readonly output?: Writable;
  /** Positional parameters ($1, $2, ...). Values are never interpolated into the command text. */
  readonly parameters?: readonly string[];
  readonly timeoutMs?: number;
  readonly signal: AbortSignal;
}

/** Runs a hook with empty stdin, so it can't consume the program's input. Throws UNHEALTHY on failure or timeout. */
export async function runHook(
  launcher: Launcher,
  { name, command }: Hook,
  { variables, output, parameters = [], timeoutMs = limits.timeoutMs, signal }: HookOptions,
): Promise<void> {
  if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  const hook = launcher.start({
    ...(output && { output: { stdout: output, stderr: output }, isProbe: true }),
    variables,
    words: ['/bin/sh', '-c', command, 'sh', ...parameters],
    input: new Uint8Array(0),
    end: signal,
    graceMs: limits.graceMs,
  });
  const hasTimedOut = (await within(timeoutMs, hook.exited)) === undefined;
  if (hasTimedOut) void hook.stop();
  const code = await hook.exited;
  if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  if (hasTimedOut)
    throw new MokvError('UNHEALTHY', `${name} timed out after ${formatTtl(timeoutMs)}`);
  if (code !== 0) throw new MokvError('UNHEALTHY', `${name} failed with exit code ${code}`);
}
