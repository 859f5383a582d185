import { spawnSync } from 'node:child_process';
import { closeSync, constants, openSync } from 'node:fs';
import { isatty } from 'node:tty';
import { dispositionOf, findProcess } from '../../shared/process/process-table.ts';
import { type InterceptedSignal, interceptSignal } from './intercept-signal.ts';
import { isUnderNohup } from './nohup.ts';
import { SignalObserver } from './signal-observer.ts';
import { Program, type ProgramOptions, type Supervision } from './supervised-program.ts';
import { Watchdog } from './watchdog.ts';

/** Signals that mokv forwards without exiting, since programs use them for actions such as reloading. */
const relayedSignals = ['SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2', 'SIGALRM', 'SIGWINCH'] as const;
/**
 * Job control signals, which servers such as Gunicorn and Unicorn use to scale their workers. They are forwarded only
 * when there is no terminal, because on a terminal they must suspend mokv as usual.
 */
const jobControlSignals = ['SIGTTIN', 'SIGTTOU'] as const;

type Settings = Pick<Supervision, 'report' | 'keepChildren'>;

/**
 * Starts and supervises a command's child programs.
 *
 * Without a terminal, each program gets its own process group, so it only receives signals from mokv. Node can only
 * create a group along with a new session, which detaches the terminal. On a terminal, the program therefore stays in
 * mokv's group, and mokv forwards only signals that weren't sent to the whole group.
 */
export class Launcher {
  readonly #interruption: AbortSignal;
  readonly #settings: Settings;
  readonly #isUnderNohup = isUnderNohup();
  readonly #sharesTerminal = !this.#isUnderNohup && hasControllingTerminal();
  readonly #watchdog = new Watchdog();
  readonly #signalObserver = new SignalObserver({
    isInOwnGroup: this.#sharesTerminal || this.#isUnderNohup,
  });
  readonly #intercepted = new Map<NodeJS.Signals, InterceptedSignal>();
  #main: Program | undefined;
  /** Restored before each restart, in case a killed program leaves echo off. Empty if they could not be read. */
  #terminalModes: string | undefined;

  private constructor(interruption: AbortSignal, settings: Settings) {
    this.#interruption = interruption;
    this.#settings = settings;
  }

  static async open(interruption: AbortSignal, settings: Settings): Promise<Launcher> {
    const launcher = new Launcher(interruption, settings);
    await launcher.#signalObserver.sync();
    return launcher;
  }

  /** Starts a hook, such as a health check. Hooks with captured output never share the terminal. */
  start(options: ProgramOptions): Program {
    return new Program(options, {
      sharesTerminal: this.#sharesTerminal && options.output === undefined,
      keepChildren: this.#settings.keepChildren && !options.isProbe,
      signalObserver: this.#signalObserver,
      watchdog: this.#watchdog,
      onCtrlC: (wasKilledBySigint) => {
        this.#intercepted.get('SIGINT')?.callPrevious();
        if (wasKilledBySigint && this.#main) process.once('exit', reraiseSigint);
      },
      report: this.#settings.report,
    });
  }

  /** Starts the main program. From then on, signals sent to mokv are forwarded to it, including after restarts. */
  startMain(options: Omit<ProgramOptions, 'interruption'>): Program {
    if (this.#intercepted.size === 0) this.#interceptSignals();
    if (this.#terminalModes) stty(this.#terminalModes);
    this.#terminalModes ??= stty('-g') ?? '';
    this.#main = this.start({ ...options, interruption: this.#interruption });
    return this.#main;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const intercepted of this.#intercepted.values()) intercepted.restore();
    await Promise.all([this.#signalObserver.close(), this.#watchdog.close()]);
  }

  #interceptSignals(): void {
    const intercept = (name: NodeJS.Signals, handle: () => Promise<void>): void =>
      void this.#intercepted.set(
        name,
        interceptSignal(name, () => void handle()),
      );
    for (const name of [...relayedSignals, ...(this.#sharesTerminal ? [] : jobControlSignals)]) {
      intercept(name, () => this.#relay(name));
    }
    if (!this.#sharesTerminal) return;
    intercept('SIGINT', async () => {
      const isCtrlC = await this.#signalObserver.hasSeen('SIGINT');
      if (!(isCtrlC && this.#main?.isRunning)) this.#intercepted.get('SIGINT')?.callPrevious();
    });
  }

  async #relay(name: NodeJS.Signals): Promise<void> {
    const program = this.#main;
    if (name === 'SIGHUP' || name === 'SIGQUIT') program?.expectExit();
    const wasBroadcast = await this.#signalObserver.hasSeen(name);
    const info = program?.info;
    if (name === 'SIGHUP' && this.#isUnderNohup) {
      // Under nohup, ignore a SIGHUP sent to the whole process group, which indicates a terminal hangup. A SIGHUP sent
      // only to mokv is a reload request, so forward it unless it would kill the program.
      if (wasBroadcast || dispositionOf(info, name) === 'default') return;
    } else if (wasBroadcast && this.#signalObserver.recipients()(info)) return;
    program?.signal(name);
  }
}

/**
 * Re-raises SIGINT, because a calling script only stops on Ctrl-C if its command was killed by the signal. `$?` is 130
 * either way.
 */
function reraiseSigint(exitCode: number): void {
  if (exitCode !== 130) return;
  process.removeAllListeners('SIGINT');
  process.kill(process.pid, 'SIGINT');
}

/** Does nothing unless mokv is in the foreground of a terminal, since stty would suspend a background job. */
function stty(argument: string): string | undefined {
  if (!isatty(0) || !isatty(1) || !findProcess(process.pid)?.isForeground) return undefined;
  return spawnSync('stty', [argument], {
    stdio: ['inherit', 'pipe', 'ignore'],
    encoding: 'utf8',
  }).stdout?.trim();
}

function hasControllingTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', constants.O_RDONLY | constants.O_NONBLOCK));
    return true;
  } catch {
    return false;
  }
}
