import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';

const limits = {
  /** Where it can only be killed, the process gets the time of one sync of a slow disk. */
  killAfterMs: 6000,
} as const;

/** The very program that runs, even if an upgrade has replaced its file. */
const ownProgram = '/proc/self/exe';

let isStorageOpen = false;

/** While the storage is open, LevelDB may be in a call of which Node does not tell. */
export function noteStorage(state: 'open' | 'closed'): void {
  isStorageOpen = state === 'open';
}

/** `process.exit` waits for the threads of Node, and one that a disk holds may never return. */
export function leaveThreadsAtExit(): void {
  process.once('exit', (exitCode) => {
    const calls = process.getActiveResourcesInfo();
    if (isStorageOpen || calls.some((name) => /^(FS|Close|Get\w+Info)Req/.test(name))) {
      leaveThreads(exitCode);
    }
  });
}

/** Turns the process into one that does nothing but exit with this code. Where Node cannot do that, a child kills it. */
function leaveThreads(exitCode: number): void {
  if ('execve' in process && typeof process.execve === 'function' && existsSync(ownProgram)) {
    // The single executable takes no flags of Node, and goes by the name (src/cli/bundle/executable.ts).
    process.execve(
      ownProgram,
      [`mokv-exit-${exitCode}`, '--eval', `process.exit(${exitCode})`],
      {},
    );
  }
  // The child's input ends with this process.
  const script = `process.stdin.on('end', () => process.exit()).resume();
setTimeout(() => process.kill(${process.pid}, 'SIGKILL'), ${limits.killAfterMs});`;
  spawn(process.execPath, ['--eval', script], { stdio: ['pipe', 'ignore', 'ignore'], env: {} });
}
