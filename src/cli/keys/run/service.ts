import { variableNames } from '../../../client/contexts/connection-environment.ts';
import { LinkedAbortController, onAbort, race } from '../../../shared/async/abort.ts';
import { MokvError } from '../../../shared/errors.ts';
import { formatTtl } from '../../../shared/text/quantity.ts';
import type { Run } from '../../command-context.ts';
import { exitCodeOfSignal } from '../../exit-codes.ts';
import type { Launcher } from '../../programs/launcher.ts';
import type { Program } from '../../programs/program.ts';
import type { Delivery, DeliveryChanges } from './delivery.ts';
import { type HealthCheck, runCheck } from './health-check.ts';
import type { Registration } from './registration.ts';
import { type RunOptions, rolloutTimes } from './run-options.ts';
import { runShellCommand } from './shell-command.ts';
import { pause } from './watched-keys.ts';

const limits = {
  /** Minimum uptime before sending --signal, which would kill a program that hasn't installed its handler yet. */
  startMs: 1000,
  checkIntervalMs: 500,
} as const;

const credentialKeys = ['token', 'tokenFile', 'access', 'cert', 'key', 'context'] as const;
const withoutCredentials = Object.fromEntries(
  credentialKeys.map((key) => [variableNames[key], undefined]),
);

export interface ServiceDeps {
  readonly words: readonly string[];
  readonly launcher: Launcher;
  readonly delivery: Delivery;
  readonly registration: Registration | undefined;
}

/** The process that consumes the keys: either the program after `--`, across restarts, or an external daemon. */
export class Service {
  /** The files have changed since the service last loaded them. */
  isReloadDue = false;
  readonly #run: Run<RunOptions>;
  readonly #parts: ServiceDeps;
  readonly #exit = Promise.withResolvers<number>();
  #program: Program | undefined;
  /** Aborted when the current program exits, with an error as the reason. */
  #running = new AbortController();
  #restarting: Promise<void> | undefined;
  #isOnTrial = false;
  #hasExited = false;

  constructor(run: Run<RunOptions>, parts: ServiceDeps) {
    this.#run = run;
    this.#parts = parts;
  }

  get hasProgram(): boolean {
    return this.#parts.words.length > 0;
  }

  /** Starts and registers the service. Resolves with mokv's exit code when the program exits, or after a signal. */
  async run(): Promise<number> {
    const { signal } = this.#run;
    if (this.hasProgram) this.#launch();
    void this.register();
    using _ = onAbort(signal, () => {
      void this.deregister();
      this.#exit.resolve(this.#program?.exited ?? exitCodeOfSignal(signal.reason));
    });
    try {
      return await this.#exit.promise;
    } finally {
      this.#hasExited = true;
      await this.deregister();
    }
  }

  /** Registers the service. Resolves when the --register key is written, or when `deregister` is called. */
  async register(): Promise<void> {
    if (!this.#isStopping) await this.#parts.registration?.start(this.#check);
  }

  /** Returns true if the service was registered. */
  async deregister(): Promise<boolean> {
    return (await this.#parts.registration?.stop()) ?? false;
  }

  needsRestart(changed: DeliveryChanges): boolean {
    const { signal, reload } = this.#run.options;
    if (!this.hasProgram) return false;
    const hasCrashed = this.#isOnTrial && this.#running.signal.aborted;
    return hasCrashed || changed.variables || (changed.files && !(signal || reload));
  }

  /**
   * Restarts the program; never rejects. Concurrent calls share one restart, since the new process gets the latest
   * keys.
   */
  restart(): Promise<void> {
    this.#restarting ??= this.#restart().catch(this.#exit.reject);
    return this.#restarting;
  }

  /** Sends --signal or runs --reload if the files have changed. */
  async reload(signal: AbortSignal): Promise<void> {
    if (!this.isReloadDue) return;
    const { options } = this.#run;
    const { launcher, delivery } = this.#parts;
    const program = this.#program;
    if (options.signal && program) {
      await pause(Math.max(program.startedAt + limits.startMs - performance.now(), 0), signal);
      if (!signal.aborted && !this.#restarting) program.signal(options.signal);
    }
    if (options.reload) {
      const { variables } = delivery;
      const hook = { flag: '--reload', command: options.reload, variables, signal };
      await runShellCommand(launcher, hook);
    }
    this.#markLoaded();
  }

  /**
   * Starts trying out new values for --rolling. Until `endTrial`, restarts don't register the service, and mokv keeps
   * running if the program exits.
   */
  beginTrial(): void {
    this.#isOnTrial = true;
  }

  endTrial(): void {
    this.#isOnTrial = false;
    if (this.#program && this.#running.signal.aborted) this.#exit.resolve(this.#program.exited);
    else void this.register();
  }

  /** Waits for `work`, but rejects with UNHEALTHY as soon as the program exits. */
  async whileRunning(
    signal: AbortSignal,
    work: (signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    using either = new LinkedAbortController(signal, this.#running.signal);
    await race(work(either.signal), either.signal);
    either.signal.throwIfAborted();
  }

  /** Rejects with UNHEALTHY if --check does not pass within --start-timeout. */
  async waitUntilHealthy(signal: AbortSignal): Promise<void> {
    const { startTimeout } = rolloutTimes(this.#run.options);
    const deadline = performance.now() + startTimeout;
    while (!signal.aborted) {
      const failure = await this.#check(signal);
      if (failure === undefined) return;
      if (performance.now() > deadline) {
        const message = `not healthy within ${formatTtl(startTimeout)}: ${failure.message}`;
        throw new MokvError('UNHEALTHY', message);
      }
      await pause(limits.checkIntervalMs, signal);
    }
  }

  get #isStopping(): boolean {
    return this.#hasExited || this.#run.signal.aborted;
  }

  readonly #check: HealthCheck = (signal) =>
    runCheck(this.#parts.launcher, this.#run.options, this.#parts.delivery.variables, signal);

  #markLoaded(): void {
    this.isReloadDue = false;
    this.#parts.delivery.pendingReload?.clear();
  }

  async #restart(): Promise<void> {
    // Deregister first, so no traffic is routed to a program that is shutting down.
    await this.deregister();
    if (this.#isStopping) return;
    await this.#program?.stop();
    await this.#program?.exited;
    if (this.#isStopping) return;
    this.#restarting = undefined;
    this.#launch();
    if (!this.#isOnTrial) void this.register();
  }

  #launch(): void {
    const { grace, withholdCredentials } = this.#run.options;
    const { launcher, words, delivery } = this.#parts;
    const variables = { ...(withholdCredentials && withoutCredentials), ...delivery.variables };
    const program = launcher.startMain({ words, variables, graceMs: grace });
    const running = new AbortController();
    this.#program = program;
    this.#running = running;
    this.#markLoaded();
    program.exited.then((code) => {
      running.abort(new MokvError('UNHEALTHY', `the program exited with code ${code}`));
      if (!this.#restarting && !this.#isOnTrial) this.#exit.resolve(code);
    }, this.#exit.reject);
  }
}
