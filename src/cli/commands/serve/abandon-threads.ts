import { spawn } from 'node:child_process';
import { childEnvironment } from '../../../shared/child-environment.ts';
import { exitWithoutThreads, ownProgram } from '../../exit-process.ts';

const limits = {
  /**
   * How long to wait before sending SIGKILL to this process if it hangs on exit. Allows for one fsync on a slow disk.
   */
  killAfterMs: 6000,
  lineMs: 100,
} as const;

let isStorageOpen = false;

/**
 * Records whether storage is open. While it is, LevelDB may have I/O in flight that `getActiveResourcesInfo` does not
 * report.
 */
export function setStorageState(state: 'open' | 'closed'): void {
  isStorageOpen = state === 'open';
}

/**
 * Installs an exit handler that keeps the process from hanging: `process.exit` waits for the thread pool, and a thread
 * blocked on disk I/O may never return.
 */
export function abandonThreadsAtExit(): void {
  process.once('exit', (exitCode) => {
    const calls = process.getActiveResourcesInfo();
    if (isStorageOpen || calls.some((name) => /^(FS|Close)Req/.test(name))) {
      abandonThreads(exitCode);
    }
  });
}

/**
 * Exits without waiting for threads. If execve is unavailable, a child process sends SIGKILL instead. That is a last
 * resort, because it changes the exit code and does not work on a container's PID 1.
 */
function abandonThreads(exitCode: number): void {
  exitWithoutThreads(exitCode);
  const program = ownProgram();
  if (program === undefined) return;
  const env = childEnvironment({ NODE_OPTIONS: '' });
  spawn(program, ['--eval', killerScript(exitCode)], { stdio: ['pipe', 'ignore', 'inherit'], env });
}

/**
 * Returns the script for the child that kills this process. The child exits when its stdin closes, and does not wait
 * for its stderr write, which may also hang.
 */
function killerScript(exitCode: number): string {
  const line = `mokv: file I/O is stuck, terminating with SIGKILL instead of exit code ${exitCode}\\n`;
  return `process.stdin.on('end', () => process.kill(process.pid, 'SIGKILL')).resume();
setTimeout(() => {
  fs.write(2, '${line}', () => {});
  setTimeout(() => process.kill(${process.pid}, 'SIGKILL'), ${limits.lineMs});
}, ${limits.killAfterMs});`;
}
