import { exitWithoutThreads } from '../../exit-process.ts';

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
      exitWithoutThreads(exitCode);
    }
  });
}
