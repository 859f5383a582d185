import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { variablesOfChild } from '../../environment.ts';

const limits = {
  /** Before it is killed, the process gets the time that a slow disk needs for one sync. */
  killAfterMs: 6000,
  lineMs: 100,
} as const;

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
  const env = variablesOfChild({ NODE_OPTIONS: '' });
  // The first is the very program that runs, even if an upgrade has replaced its file.
  const program = ['/proc/self/exe', process.execPath].find((path) => existsSync(path));
  if (program === undefined) return;
  if ('execve' in process && typeof process.execve === 'function') {
    // The single executable takes no flags of Node, and goes by the name (src/cli/bundle/executable.ts).
    process.execve(program, [`mokv-exit-${exitCode}`, '--eval', `process.exit(${exitCode})`], env);
  }
  spawn(program, ['--eval', killer(exitCode)], { stdio: ['pipe', 'ignore', 'inherit'], env });
}

/** The script of that child, whose input ends with this process. Its message may hang, so it does not wait for it. */
function killer(exitCode: number): string {
  const line = `mokv: a call to a file has not returned, so SIGKILL takes the place of exit code ${exitCode}\\n`;
  return `process.stdin.on('end', () => process.kill(process.pid, 'SIGKILL')).resume();
setTimeout(() => {
  fs.write(2, '${line}', () => {});
  setTimeout(() => process.kill(${process.pid}, 'SIGKILL'), ${limits.lineMs});
}, ${limits.killAfterMs});`;
}
