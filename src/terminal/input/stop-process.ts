import { within } from '../../shared/async/within.ts';

const limits = {
  /**
   * How long to wait for SIGCONT after sending SIGTSTP to suspend the process. In an orphaned process group, the kernel
   * ignores SIGTSTP, so the process keeps running and no SIGCONT arrives.
   */
  notStoppedMs: 300,
} as const;

/** Suspends the job like Ctrl-Z, and resolves when it is resumed. */
export async function stopProcess(): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  process.once('SIGCONT', resolve);
  process.kill(0, 'SIGTSTP');
  await within(limits.notStoppedMs, promise);
  process.off('SIGCONT', resolve);
}
