import { MokvError } from '../../../shared/errors.ts';
import { formatTtl } from '../../../shared/text/quantity.ts';
import type { Launcher } from '../../programs/launcher.ts';
import type { ProgramOptions } from '../../programs/program.ts';

const limits = { timeoutMs: 60_000, graceMs: 1000 } as const;

interface ShellCommand extends Pick<ProgramOptions, 'variables' | 'output' | 'isProbe'> {
  /** The flag that specified the command, for error messages. */
  readonly flag: string;
  readonly command: string;
  /** Positional parameters ($1, $2, ...). Values are never interpolated into the command text. */
  readonly parameters?: readonly string[];
  readonly timeoutMs?: number;
  readonly signal: AbortSignal;
}

/**
 * Runs a hook command with empty stdin, so it can't consume the main program's input. Throws UNHEALTHY on failure or
 * timeout.
 */
export async function runShellCommand(
  launcher: Launcher,
  { flag, command, parameters = [], timeoutMs = limits.timeoutMs, signal, ...rest }: ShellCommand,
): Promise<void> {
  if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  const hook = launcher.start({
    ...rest,
    words: ['/bin/sh', '-c', command, 'sh', ...parameters],
    input: new Uint8Array(0),
    end: signal,
    graceMs: limits.graceMs,
  });
  let hasTimedOut = false;
  const timer = setTimeout(() => {
    hasTimedOut = true;
    void hook.stop();
  }, timeoutMs);
  const code = await hook.exited.finally(() => clearTimeout(timer));
  if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  if (hasTimedOut)
    throw new MokvError('UNHEALTHY', `${flag} timed out after ${formatTtl(timeoutMs)}`);
  if (code !== 0) throw new MokvError('UNHEALTHY', `${flag} failed with exit code ${code}`);
}
