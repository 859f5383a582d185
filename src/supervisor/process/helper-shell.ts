import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';

interface HelperOptions {
  /** Runs the shell in its own session, so it doesn't receive signals sent to mokv's process group. */
  readonly detached: boolean;
  readonly env?: NodeJS.ProcessEnv;
  readonly onLine?: (line: string) => void;
}

/**
 * A small shell script that runs alongside mokv until its stdin closes. A shell is used instead of a second Node
 * process because it starts in about a millisecond, uses about 1 MB of memory and survives `pkill node`. If /bin/sh is
 * missing, the helper is treated as having exited.
 */
export class HelperShell {
  readonly exited: Promise<void>;
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;

  constructor(script: string, { detached, env = {}, onLine }: HelperOptions) {
    const child = spawn('/bin/sh', ['-c', script], {
      stdio: ['pipe', 'pipe', 'ignore'],
      detached,
      env,
    });
    this.#child = child;
    this.exited = new Promise((resolve) => {
      child.once('error', () => resolve()).once('close', () => resolve());
    });
    child.stdin.on('error', () => undefined); // the shell may have been killed
    createInterface({ input: child.stdout }).on('line', (line) => onLine?.(line));
  }

  writeLine(line: string): void {
    this.#child.stdin.write(`${line}\n`);
  }

  /** Kills the shell and waits for it to exit, because a container's PID 1 may not reap orphans. */
  async close(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.exited;
  }
}
