import { MokvError } from '../../../shared/errors.ts';
import { formatTtl } from '../../../shared/text/quantity.ts';
import type { Launcher } from '../../programs/launcher.ts';
import type { ProgramOptions } from '../../programs/program.ts';

const limits = { timeoutMs: 60_000, graceMs: 1000 } as const;

interface ShellCommand extends Pick<ProgramOptions, 'variables' | 'output' | 'isProbe'> {
  /** The flag that gave the command, for messages. */
  readonly flag: string;
  readonly command: string;
  /** $1, $2 and so on. Nothing is ever put into the text of the command. */
  readonly parameters?: readonly string[];
  readonly timeoutMs?: number;
  readonly signal: AbortSignal;
}

/** Runs the command of a flag, and leaves stdin to the program. Throws UNHEALTHY if it fails or takes too long. */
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
  let isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    void hook.stop();
  }, timeoutMs);
  const code = await hook.exited.finally(() => clearTimeout(timer));
  if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  if (isLate) throw new MokvError('UNHEALTHY', `${flag} took more than ${formatTtl(timeoutMs)}`);
  if (code !== 0) throw new MokvError('UNHEALTHY', `${flag} failed with exit code ${code}`);
}
