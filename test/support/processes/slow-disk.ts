import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { canRun } from '../prerequisites.ts';

/** Whether `slowDisk` works here. */
export function canSlowDisks(): boolean {
  return canRun('strace', 'the tests of slow disks', ['strace', ...delayBy(1), 'true']);
}

/**
 * Simulates a slow disk by delaying every fsync and synchronous append of a running process, until the returned
 * function is called or the process exits.
 */
export async function slowDisk(pid: number | undefined, ms: number): Promise<() => Promise<void>> {
  const strace = spawn('strace', [...delayBy(ms), `-p${pid}`]);
  const ended = once(strace, 'close');
  await once(strace.stderr, 'data'); // strace has attached
  return async () => {
    strace.kill();
    await ended;
  };
}

function delayBy(ms: number): string[] {
  const calls = 'fsync,fdatasync,pwritev';
  return ['-f', '-o/dev/null', `-etrace=${calls}`, `-einject=${calls}:delay_exit=${ms}ms`];
}
