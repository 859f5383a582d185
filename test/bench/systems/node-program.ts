import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';

/** Grace period before a stopping process is killed. */
const stopMs = 15_000;

const running = new Set<ChildProcess>();
// Never leave a server running after the benchmark exits.
process.once('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** A server process that logs to a file, so that no CPU is spent reading its output. */
export class NodeProgram {
  readonly #command: string;
  readonly #args: readonly string[];
  readonly #logFile: string;
  #child: ChildProcess;

  constructor(command: string, args: readonly string[], logFile: string) {
    this.#command = command;
    this.#args = args;
    this.#logFile = logFile;
    this.#child = this.#spawn();
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** @throws with the tail of the log if the process has exited. */
  assertRunning(): void {
    if (running.has(this.#child)) return;
    const words = readFileSync(this.#logFile, 'utf8').slice(-2000);
    throw new Error(`a node exited (${this.#child.signalCode ?? this.#child.exitCode}): ${words}`);
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const child = this.#child;
    if (!running.has(child)) return;
    const timer = setTimeout(() => child.kill('SIGKILL'), stopMs);
    child.kill(signal);
    await once(child, 'exit');
    clearTimeout(timer);
  }

  /** Suspends the process, so that its connections stay open and silent. SIGKILL still stops it. */
  freeze(): void {
    this.#child.kill('SIGSTOP');
  }

  /** Restarts the process with the same data after `stop`. */
  startAgain(): void {
    this.#child = this.#spawn();
  }

  #spawn(): ChildProcess {
    const log = openSync(this.#logFile, 'a');
    const { PATH, NODE_OPTIONS } = process.env;
    const env = { PATH, NODE_OPTIONS };
    const child = spawn(this.#command, this.#args, { env, stdio: ['ignore', log, log] });
    closeSync(log);
    child.on('error', () => undefined); // spawn errors are caught by the PID check below
    if (child.pid === undefined) throw new Error(`${this.#command} could not be started`);
    running.add(child);
    child.once('exit', () => running.delete(child));
    return child;
  }
}
