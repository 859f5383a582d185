import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { compileCache } from './mokv-process.ts';

const limits = {
  /** How much recent output to keep for searches and test failure messages. */
  logChars: 1_000_000,
} as const;

export interface Program {
  readonly command: string;
  readonly args: readonly string[];
}

/** A child process that a test can start, kill, pause and restart. */
export class ProgramProcess {
  readonly #program: Program;
  #child: ChildProcess | undefined;
  #isPaused = false;
  #log = '';

  constructor(program: Program) {
    this.#program = program;
  }

  /** Whether the process is running and not paused. */
  get isRunning(): boolean {
    return this.#child !== undefined && !this.#isPaused;
  }

  /** Output since the process started: stderr, plus stdout unless it is consumed elsewhere. */
  get log(): string {
    return this.#log;
  }

  spawn(flags: readonly string[]): ChildProcess {
    const { command, args } = this.#program;
    // Without the compile cache, a TypeScript program takes more than twice as long to start.
    const env = { ...process.env, NODE_COMPILE_CACHE: compileCache };
    const child = spawn(command, [...args, ...flags], { stdio: 'pipe', env });
    this.#child = child;
    this.#log = '';
    child.stderr.on('data', (chunk: Buffer) => this.keep(chunk));
    child.stdin.on('error', () => {}); // the 'close' handler deals with process exit
    child.once('close', () => {
      if (this.#child === child) this.#child = undefined;
    });
    return child;
  }

  /** Suspends the process (SIGSTOP) until it is resumed. */
  pause(): void {
    this.#isPaused = true;
    this.#child?.kill('SIGSTOP');
  }

  resume(): void {
    this.#isPaused = false;
    this.#child?.kill('SIGCONT');
  }

  /** Sends SIGKILL and waits for the process to exit. */
  async kill(): Promise<void> {
    const child = this.#child;
    if (child === undefined) return;
    this.#child = undefined;
    this.#isPaused = false;
    const closed = once(child, 'close');
    child.kill('SIGKILL');
    await closed;
  }

  protected keep(output: Buffer): void {
    this.#log = (this.#log + output.toString()).slice(-limits.logChars);
  }
}
