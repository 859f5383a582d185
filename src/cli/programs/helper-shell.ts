import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';

interface HelperOptions {
  /** Gives it a session of its own, out of reach of signals to mokv's process group. */
  readonly detached: boolean;
  readonly env?: NodeJS.ProcessEnv;
  readonly onLine?: (line: string) => void;
}

/**
 * A small script that runs alongside mokv until its stdin closes. A shell starts in a millisecond and needs a megabyte,
 * unlike a second Node. Where there is no /bin/sh, it counts as having exited.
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
    child.stdin.on('error', () => undefined); // someone may have killed it
    createInterface({ input: child.stdout }).on('line', (line) => onLine?.(line));
  }

  writeLine(line: string): void {
    this.#child.stdin.write(`${line}\n`);
  }

  /** Waits for the exit, because the PID 1 of a container may not reap it. */
  async close(): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.exited;
  }
}
