import { setTimeout as delay } from 'node:timers/promises';
import { within } from '../../shared/async/within.ts';
import { findProcess, type ProcessInfo } from '../../shared/process/process-table.ts';
import { HelperShell } from './helper-shell.ts';

const limits = {
  /**
   * How long to wait before checking whether other processes received the same signal as mokv. The delay is needed
   * because systemd and `timeout` signal mokv before its children.
   */
  broadcastDelayMs: 30,
  /**
   * If the helper process received a signal more than this long before mokv did, the two signals are considered
   * unrelated.
   */
  sameSignalMs: 500,
  replyTimeoutMs: 2000,
} as const;

const terminalSignals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGQUIT', 'SIGWINCH'];

/**
 * Prints the name of each signal received, and a dot for each input line. `signaled` distinguishes an interrupted
 * `read` from EOF.
 */
const script = `trap '' TSTP
for name in HUP INT QUIT TERM USR1 USR2 ALRM WINCH TTIN TTOU; do trap "echo SIG$name; signaled=1" $name; done
while signaled=; do if read -r line; then echo .; elif [ -z "$signaled" ]; then exit; fi; done`;

/**
 * Detects whether a signal was sent only to mokv and therefore needs forwarding. Node doesn't report a signal's sender,
 * so this runs a helper process that only receives broadcast signals. In mokv's process group, it detects terminal
 * signals and `kill -- -PGID`. In its own session, it detects a service manager signaling every process.
 */
export class SignalObserver {
  readonly #shell: HelperShell;
  readonly #isInOwnGroup: boolean;
  readonly #seenAt = new Map<string, number>();
  readonly #waiting: (() => void)[] = [];
  #isRunning = true;

  constructor({ isInOwnGroup }: { readonly isInOwnGroup: boolean }) {
    this.#isInOwnGroup = isInOwnGroup;
    this.#shell = new HelperShell(script, {
      detached: !isInOwnGroup,
      onLine: (line) => {
        if (line === '.') this.#waiting.shift()?.();
        else this.#seenAt.set(line, performance.now());
      },
    });
    void this.#shell.exited.then(() => {
      this.#isRunning = false;
      for (const resolve of this.#waiting) resolve();
    });
  }

  /** Resolves when the helper shell has installed its traps and reported every signal it has received so far. */
  async sync(): Promise<void> {
    if (!this.#isRunning) return;
    const reply = new Promise<void>((resolve) => this.#waiting.push(resolve));
    this.#shell.writeLine('');
    await within(limits.replyTimeoutMs, reply);
  }

  /** Whether the signal that mokv just received was also sent to other processes. */
  async hasSeen(signal: NodeJS.Signals): Promise<boolean> {
    const receivedAt = performance.now();
    await delay(limits.broadcastDelayMs);
    await this.sync();
    if (!this.#isRunning) return this.#isInOwnGroup && terminalSignals.includes(signal);
    const isSeen = this.lastSeenAt(signal) > receivedAt - limits.sameSignalMs;
    // Forget the signal so that it isn't matched again. SIGINT is the exception: under npm, a single Ctrl-C reaches
    // mokv twice, and both deliveries must be recognized as broadcasts.
    if (signal !== 'SIGINT') this.#seenAt.delete(signal);
    return isSeen;
  }

  lastSeenAt(signal: NodeJS.Signals): number {
    return this.#seenAt.get(signal) ?? Number.NEGATIVE_INFINITY;
  }

  /** Returns a predicate that tests whether a process receives the same broadcast signals as the helper shell. */
  recipients(): (info: ProcessInfo | undefined) => boolean {
    if (!this.#isInOwnGroup) return () => true;
    // If the process table is unavailable, all process group IDs default to 0, so every process matches.
    const ownGroup = findProcess(process.pid)?.group ?? 0;
    return (info) => (info?.group ?? 0) === ownGroup;
  }

  close(): Promise<void> {
    return this.#shell.close();
  }
}
