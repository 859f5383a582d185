import { MokvError } from '../../../shared/errors.ts';
import { formatTtl } from '../../../shared/quantity.ts';
import { type ChildRun, runChild } from '../../run-child.ts';

const limits = { timeoutMs: 60_000, graceMs: 1000 } as const;

interface ShellCommand extends Pick<ChildRun, 'variables' | 'output'> {
  /** $1, $2 and so on. Nothing is ever put into the text of the command. */
  readonly parameters?: readonly string[];
  readonly timeoutMs?: number;
  readonly signal: AbortSignal;
}

/** Runs the command of a flag, and leaves stdin to the program. Throws UNHEALTHY if it fails or takes too long. */
export async function runShellCommand(
  flag: string,
  command: string,
  { parameters = [], timeoutMs = limits.timeoutMs, signal, ...child }: ShellCommand,
): Promise<void> {
  if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
  const ending = new AbortController();
  const end = (): void => ending.abort('SIGTERM');
  const timer = setTimeout(end, timeoutMs);
  signal.addEventListener('abort', end);
  try {
    const code = await runChild({
      ...child,
      words: ['/bin/sh', '-c', command, 'sh', ...parameters],
      input: new Uint8Array(0),
      interruption: ending.signal,
      end: ending.signal,
      graceMs: limits.graceMs,
    });
    if (signal.aborted) throw new MokvError('CANCELLED', 'interrupted');
    if (ending.signal.aborted)
      throw new MokvError('UNHEALTHY', `${flag} took more than ${formatTtl(timeoutMs)}`);
    if (code !== 0) throw new MokvError('UNHEALTHY', `${flag} ended with exit code ${code}`);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
  }
}
