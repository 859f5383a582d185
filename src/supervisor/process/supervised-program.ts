import { onAbort } from '../../shared/async/abort.ts';
import { childEnvironment } from '../../shared/child-environment.ts';
import { findProcess, nameOf, type ProcessInfo } from '../../shared/process/process-table.ts';
import { markEnvironment, ProcessTree } from '../../shared/process/process-tree.ts';
import { formatTtl } from '../../shared/text/quantity.ts';
import { type Child, type ChildOptions, signalOf, startChild } from './run-child.ts';
import type { SignalObserver } from './signal-observer.ts';
import type { Watchdog } from './watchdog.ts';

const limits = { graceMs: 5000 } as const;

export interface ProgramOptions extends ChildOptions {
  /**
   * On abort, the signal named by the abort reason is forwarded. The program may then take as long as it needs to exit.
   */
  readonly interruption?: AbortSignal;
  /** Aborting this signal calls `stop`. */
  readonly end?: AbortSignal;
  /** Time between SIGTERM and SIGKILL. */
  readonly graceMs?: number;
  /**
   * Upper limit on `graceMs` when mokv has died and the watchdog stops the program. Used for programs that must exit
   * before mokv's lease expires.
   */
  readonly orphanedMsMax?: number;
  /**
   * True for a command without side effects, such as a health check. Its child processes can be stopped before their
   * parents, which avoids zombies when mokv is PID 1.
   */
  readonly isProbe?: boolean;
}

export interface Supervision {
  /** The program stays in mokv's process group, and so keeps the controlling terminal. */
  readonly sharesTerminal: boolean;
  /** Stops only the program, not its descendants. */
  readonly keepChildren?: boolean | undefined;
  readonly signalObserver: SignalObserver;
  readonly watchdog: Watchdog;
  /** Called when the program has exited after a Ctrl-C. */
  readonly onCtrlC: (wasKilledBySigint: boolean) => void;
  readonly report: (message: string, hint?: string) => void;
}

/** A single run of a program and its descendants, started by `Launcher`. */
export class Program {
  /**
   * Resolves with the exit code. If the program was stopped, interrupted or killed, this also waits for its
   * descendants. A program that exits on its own may leave a daemon running.
   */
  readonly exited: Promise<number>;
  readonly startedAt = performance.now();
  readonly #options: ProgramOptions;
  readonly #supervision: Supervision;
  readonly #graceMs: number;
  readonly #child: Child;
  /** Undefined if the program could not be started. */
  readonly #tree: ProcessTree | undefined;
  /** Resolves when the signal that interrupted mokv has been forwarded to the program. */
  #forwarded: Promise<void> | undefined;
  #stoppedAt: number | undefined;
  #wasSignaled = false;

  constructor(options: ProgramOptions, supervision: Supervision) {
    this.#options = options;
    this.#supervision = supervision;
    this.#graceMs = options.graceMs ?? limits.graceMs;
    const { env, mark } = markEnvironment(childEnvironment(options.variables ?? {}));
    const isGroupLeader = !supervision.sharesTerminal;
    const graceMs = Math.min(this.#graceMs, options.orphanedMsMax ?? Number.POSITIVE_INFINITY);
    // The program is already running when `spawn` returns, and mokv may die in between.
    using _starting = supervision.watchdog.guard({ ...mark, graceMs });
    this.#child = startChild({ ...options, variables: env }, isGroupLeader);
    const { pid } = this.#child.process;
    if (pid === undefined) {
      this.exited = this.#child.exitCode;
      return;
    }
    const { keepChildren } = supervision;
    const root = { pid, isGroupLeader: isGroupLeader && !keepChildren, keepChildren, ...mark };
    this.#tree = new ProcessTree(root, () => this.isRunning);
    this.exited = this.#supervise(supervision.watchdog.guard({ ...root, graceMs }));
  }

  get isRunning(): boolean {
    const { pid, exitCode, signalCode } = this.#child.process;
    return pid !== undefined && exitCode === null && signalCode === null;
  }

  /** Undefined if the program has exited or the process table is unavailable. */
  get info(): ProcessInfo | undefined {
    const { pid } = this.#child.process;
    return pid !== undefined && this.isRunning ? findProcess(pid) : undefined;
  }

  /** Signals only the program, not its descendants. */
  signal(name: NodeJS.Signals): void {
    this.#child.process.kill(name);
  }

  /** Records that the program received a signal that may terminate it. If it exits, its descendants are stopped too. */
  expectExit(): void {
    this.#wasSignaled = true;
  }

  /** Sends SIGTERM and, after the grace period, SIGKILL. Resolves when the program and its descendants are gone. */
  async stop(): Promise<void> {
    this.#stoppedAt ??= performance.now();
    await this.#forwarded;
    const { isProbe } = this.#options;
    const { report } = this.#supervision;
    await this.#tree?.terminate({
      graceMs: this.#graceMs,
      leavesFirst: isProbe && process.pid === 1,
      onOrphans: (orphans) => {
        if (isProbe) return;
        const names = orphans.map((one) => `${nameOf(one)} (pid ${one.pid})`.trim());
        report(
          `sending SIGTERM to processes that the program started: ${names.join(', ')}`,
          'to leave them running, add --keep-children',
        );
      },
      onKill: (pids) => {
        if (isProbe) return;
        report(
          `sending SIGKILL after the grace period of ${formatTtl(this.#graceMs)}: pid ${pids.join(', ')}`,
        );
      },
      onStuck: (pids) =>
        report(
          `waiting for processes that survived SIGKILL: pid ${pids.join(', ')}`,
          'they may belong to another user or be blocked on disk I/O',
        ),
    });
    // Close the pipes, since a daemon that detached from the program may be holding them open.
    this.#child.process.stdout?.unpipe().destroy();
    this.#child.process.stderr?.unpipe().destroy();
  }

  async #supervise(guarded: Disposable): Promise<number> {
    using _guarded = guarded;
    const { interruption, end } = this.#options;
    using _interruption =
      interruption &&
      onAbort(interruption, () => {
        this.#forwarded = this.#forward(signalOf(interruption));
      });
    using _end = onAbort(end, () => void this.stop());
    const code = await this.#child.exitCode;
    if (interruption) await this.#noteCtrlC();
    const wasKilled = this.#child.process.signalCode !== null;
    const wasStopped = this.#stoppedAt !== undefined || this.#forwarded !== undefined;
    if (wasKilled || wasStopped || this.#wasSignaled) await this.stop();
    return code;
  }

  async #forward(signal: NodeJS.Signals): Promise<void> {
    const { signalObserver } = this.#supervision;
    const hasReceived = (await signalObserver.hasSeen(signal))
      ? signalObserver.recipients()
      : () => false;
    this.#tree?.interrupt(signal, hasReceived);
  }

  /**
   * Called after the program exits, to check whether the user pressed Ctrl-C and, if so, call `onCtrlC`. Reacting
   * earlier would be wrong, because an interactive program may handle Ctrl-C and keep running.
   */
  async #noteCtrlC(): Promise<void> {
    const { signalObserver, sharesTerminal, onCtrlC } = this.#supervision;
    // Wait until the `SignalObserver` helper process has reported every signal it received. This also gives mokv time to
    // handle a signal that was sent to both mokv and the program.
    await signalObserver.sync();
    // Ignore old Ctrl-C presses, meaning those more than `graceMs` before `stop` was called. The program survived them,
    // so they must not make mokv exit when it later stops the program for a restart.
    const since = Math.max(this.startedAt, (this.#stoppedAt ?? 0) - this.#graceMs);
    if (!sharesTerminal || this.#forwarded || signalObserver.lastSeenAt('SIGINT') < since) return;
    this.#tree?.interrupt('SIGINT', signalObserver.recipients());
    this.expectExit();
    onCtrlC(this.#child.process.signalCode === 'SIGINT');
  }
}
