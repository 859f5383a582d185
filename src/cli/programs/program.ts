import { addAbortListener } from 'node:events';
import { findProcess, type ProcessInfo } from '../../shared/processes/process-table.ts';
import { markEnvironment, ProcessTree } from '../../shared/processes/process-tree.ts';
import { formatTtl } from '../../shared/text/quantity.ts';
import { variablesOfChild } from '../environment.ts';
import { type Child, type ChildOptions, signalOf, startChild } from './run-child.ts';
import type { SignalWitness } from './signal-witness.ts';
import type { Watchdog } from './watchdog.ts';

const limits = { graceMs: 5000 } as const;

export interface ProgramOptions extends ChildOptions {
  /** Its reason, the name of a signal, is forwarded. The program itself may then take as long as it needs. */
  readonly interruption?: AbortSignal;
  /** Stops the program, as `stop` does. */
  readonly end?: AbortSignal;
  /** Time between SIGTERM and SIGKILL. */
  readonly graceMs?: number;
  /** Limits that time if mokv dies, for a program that must be gone before a lease expires. */
  readonly orphanedMsMax?: number;
  /** The command changes nothing, so it may be stopped in whichever way leaves no zombies. */
  readonly isProbe?: boolean;
}

export interface Supervision {
  /** The program stays in mokv's process group, and so keeps the controlling terminal. */
  readonly sharesTerminal: boolean;
  readonly witness: SignalWitness;
  readonly watchdog: Watchdog;
  /** Called when the program has exited after a Ctrl-C. */
  readonly onCtrlC: (wasKilledByIt: boolean) => void;
  readonly report: (message: string, hint?: string) => void;
}

/** One run of a program, with its descendants. `Launcher` starts it. */
export class Program {
  /**
   * Resolves with the exit code. If the program was stopped, interrupted or killed, its descendants are gone by then.
   * A program that exits by itself may leave a daemon behind.
   */
  readonly exited: Promise<number>;
  readonly startedAt = performance.now();
  readonly #options: ProgramOptions;
  readonly #supervision: Supervision;
  readonly #child: Child;
  /** Undefined if the program could not be started. */
  readonly #tree: ProcessTree | undefined;
  /** Resolves when an interruption has been forwarded. */
  #forwarded: Promise<void> | undefined;
  #stoppedAt: number | undefined;
  #wasSignaled = false;

  constructor(options: ProgramOptions, supervision: Supervision) {
    this.#options = options;
    this.#supervision = supervision;
    const { env, mark } = markEnvironment(variablesOfChild(options.variables ?? {}));
    const isGroupLeader = !supervision.sharesTerminal;
    this.#child = startChild({ ...options, variables: env }, isGroupLeader);
    const { pid } = this.#child.process;
    if (pid === undefined) {
      this.exited = this.#child.exitCode;
      return;
    }
    const root = { pid, isGroupLeader, ...mark };
    const graceMs = Math.min(this.#graceMs, options.orphanedMsMax ?? Number.POSITIVE_INFINITY);
    this.#tree = new ProcessTree(root, () => this.isRunning);
    this.exited = this.#supervise(supervision.watchdog.guard({ ...root, graceMs }));
  }

  get isRunning(): boolean {
    const { pid, exitCode, signalCode } = this.#child.process;
    return pid !== undefined && exitCode === null && signalCode === null;
  }

  /** Undefined after the exit, or if the system does not list its processes. */
  get info(): ProcessInfo | undefined {
    const { pid } = this.#child.process;
    return pid !== undefined && this.isRunning ? findProcess(pid) : undefined;
  }

  get #graceMs(): number {
    return this.#options.graceMs ?? limits.graceMs;
  }

  /** Sends a signal to the program alone. */
  signal(name: NodeJS.Signals): void {
    this.#child.process.kill(name);
  }

  /** Notes a signal that may ask the program to quit. If the program exits, its descendants are stopped too. */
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
      onKill: (pids) => {
        if (isProbe) return;
        report(
          `sending SIGKILL after the grace period of ${formatTtl(this.#graceMs)}: pid ${pids.join(', ')}`,
        );
      },
      onStuck: (pids) =>
        report(
          `waiting for processes that survived SIGKILL: pid ${pids.join(', ')}`,
          'they may belong to another user, or be blocked on a disk',
        ),
    });
    // A daemon that has escaped may hold them open.
    this.#child.process.stdout?.destroy();
    this.#child.process.stderr?.destroy();
  }

  async #supervise(guarded: Disposable): Promise<number> {
    using _guarded = guarded;
    const { interruption, end } = this.#options;
    using _interruption =
      interruption &&
      addAbortListener(interruption, () => {
        this.#forwarded = this.#forward(signalOf(interruption));
      });
    using _end = end && addAbortListener(end, () => void this.stop());
    const code = await this.#child.exitCode;
    if (interruption) await this.#noteCtrlC();
    const wasKilled = this.#child.process.signalCode !== null;
    const wasStopped = this.#stoppedAt !== undefined || this.#forwarded !== undefined;
    if (wasKilled || wasStopped || this.#wasSignaled) await this.stop();
    return code;
  }

  async #forward(signal: NodeJS.Signals): Promise<void> {
    const { witness } = this.#supervision;
    const hasReceived = (await witness.hasSeen(signal)) ? witness.recipients() : () => false;
    this.#tree?.interrupt(signal, hasReceived);
  }

  /** An interactive program may survive Ctrl-C, so the key counts as an interruption only once the program has exited. */
  async #noteCtrlC(): Promise<void> {
    const { witness, sharesTerminal, onCtrlC } = this.#supervision;
    // This also lets mokv handle a signal that was sent to both processes.
    await witness.sync();
    // A Ctrl-C that the program survived long ago must not turn a restart into an exit.
    const since = Math.max(this.startedAt, (this.#stoppedAt ?? 0) - this.#graceMs);
    if (!sharesTerminal || this.#forwarded || witness.lastSeenAt('SIGINT') < since) return;
    this.#tree?.interrupt('SIGINT', witness.recipients());
    this.expectExit();
    onCtrlC(this.#child.process.signalCode === 'SIGINT');
  }
}
