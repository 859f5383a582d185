import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';

/** Whether `slowDisk` works here. Says so when it does not, because tests are skipped then. */
export function canSlowDisks(): boolean {
  if (spawnSync('strace', [...delayBy(1), 'true']).status === 0) return true;
  process.stderr.write('the tests of slow disks are skipped: they need strace, and ptrace\n');
  return false;
}

/**
 * Holds up each sync and each synced append of a running process, as a slow disk would. The function that it returns
 * ends that, and so does the end of the process.
 */
export async function slowDisk(pid: number | undefined, ms: number): Promise<() => Promise<void>> {
  const strace = spawn('strace', [...delayBy(ms), `-p${pid}`]);
  const ended = once(strace, 'close');
  await once(strace.stderr, 'data'); // it has attached
  return async () => {
    strace.kill();
    await ended;
  };
}

function delayBy(ms: number): string[] {
  const calls = 'fsync,fdatasync,pwritev';
  return ['-f', '-o/dev/null', `-etrace=${calls}`, `-einject=${calls}:delay_exit=${ms}ms`];
}
