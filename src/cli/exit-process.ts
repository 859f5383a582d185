import { existsSync } from 'node:fs';
import { childEnvironment } from '../shared/child-environment.ts';

/**
 * Like `process.exit`, but does not wait for work that cannot be canceled: a DNS lookup, which may take 10 s or more,
 * or after a signal (exit codes above 128), I/O on a pipe, which may block forever.
 */
export function exitProcess(exitCode: number): never {
  // Registered last, so that the other exit handlers still run.
  process.once('exit', () => {
    const blocking = exitCode > 128 ? /^(GetAddrInfoReq|FSReq)/ : /^GetAddrInfoReq/;
    if (process.getActiveResourcesInfo().some((name) => blocking.test(name)))
      exitWithoutThreads(exitCode);
  });
  process.exit(exitCode);
}

/**
 * Exits without waiting for the thread pool. Node.js has no `_exit`, so this uses `process.execve` to become a process
 * that exits immediately with `exitCode`.
 */
export function exitWithoutThreads(exitCode: number): void {
  // /proc/self/exe is the running binary, even if an upgrade has replaced the file.
  const program = ['/proc/self/exe', process.execPath].find((path) => existsSync(path));
  if (program === undefined || process.platform === 'win32') return;
  // A normal exit restores blocking mode, without which the next command on the same pipe would fail with EAGAIN.
  for (const stream of [process.stdin, process.stdout, process.stderr])
    (stream as { _handle?: { setBlocking?(isOn: boolean): void } })._handle?.setBlocking?.(true);
  // The single executable ignores Node.js flags and reads the exit code from argv[0] (src/cli/bundle/executable.ts).
  const words = [`mokv-exit-${exitCode}`, '--eval', `process.exit(${exitCode})`];
  process.execve?.(program, words, childEnvironment({ NODE_OPTIONS: '' }));
}
