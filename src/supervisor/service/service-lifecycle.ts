import { Writable } from 'node:stream';
import { variableNames } from '../../client/contexts/connection-environment.ts';
import { LinkedAbortController, onAbort, race } from '../../shared/async/abort.ts';
import { within } from '../../shared/async/within.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { formatTtl } from '../../shared/text/quantity.ts';
import { Delivery, type DeliveryChanges } from '../delivery/delivery.ts';
import type { Launcher } from '../process/launcher.ts';
import { runHook } from '../process/run-hook.ts';
import type { Program } from '../process/supervised-program.ts';
import type { SupervisorContext } from '../supervisor-context.ts';
import { type HealthCheck, Registration } from './registration.ts';

const limits = {
  /** Minimum uptime before the reload signal, which would kill a program that hasn't installed its handler yet. */
  startMs: 1000,
  checkIntervalMs: 500,
  checkOutputCharsMax: 200,
} as const;

const credentialKeys = ['token', 'tokenFile', 'access', 'cert', 'key', 'context'] as const;
const withoutCredentials = Object.fromEntries(
  credentialKeys.map((key) => [variableNames[key], undefined]),
);

/** The process that consumes the keys: either the supervised program, across restarts, or an external daemon. */
export class Service {
  /** The files have changed since the service last loaded them. */
  isReloadDue = false;
  readonly delivery: Delivery;
  readonly registration: Registration | undefined;
  readonly #context: SupervisorContext;
  readonly #launcher: Launcher;
  readonly #exit = Promise.withResolvers<number | undefined>();
  #program: Program | undefined;
  /** Aborted when the current program exits, with an error as the reason. */
  #running = new AbortController();
  #restarting: Promise<void> | undefined;
  #isOnTrial = false;
  #hasExited = false;

  constructor(context: SupervisorContext, launcher: Launcher) {
    const { registration } = context.options;
    this.delivery = new Delivery(context, launcher);
    this.registration = registration && new Registration(context, registration);
    this.#context = context;
    this.#launcher = launcher;
  }

  get hasProgram(): boolean {
    return this.#context.options.words.length > 0;
  }

  get hasCheck(): boolean {
    return this.#context.options.check !== undefined;
  }

  /** Starts and registers the service. Resolves with the program's exit code, or on abort if there is no program. */
  async run(): Promise<number | undefined> {
    const { signal } = this.#context;
    if (this.hasProgram) this.#launch();
    void this.register();
    using _ = onAbort(signal, () => {
      void this.deregister();
      this.#exit.resolve(this.#program?.exited);
    });
    try {
      return await this.#exit.promise;
    } finally {
      this.#hasExited = true;
      await this.deregister();
    }
  }

  /** Registers the service. Resolves when the key is written, or when `deregister` is called. */
  async register(): Promise<void> {
    if (!this.#isStopping) await this.registration?.start(this.#check);
  }

  /** Returns true if the service was registered. */
  async deregister(): Promise<boolean> {
    return (await this.registration?.stop()) ?? false;
  }

  needsRestart(changed: DeliveryChanges): boolean {
    const { reloadSignal, reload } = this.#context.options;
    if (!this.hasProgram) return false;
    const hasCrashed = this.#isOnTrial && this.#running.signal.aborted;
    return hasCrashed || changed.variables || (changed.files && !(reloadSignal || reload));
  }

  /**
   * Restarts the program; never rejects. Concurrent calls share one restart, since the new process gets the latest
   * keys.
   */
  restart(): Promise<void> {
    this.#restarting ??= this.#restart().catch(this.#exit.reject);
    return this.#restarting;
  }

  /** Sends the reload signal or runs the reload hook if the files have changed. */
  async reload(signal: AbortSignal): Promise<void> {
    if (!this.isReloadDue) return;
    const { reloadSignal, reload } = this.#context.options;
    const program = this.#program;
    if (reloadSignal && program) {
      await within(Math.max(program.startedAt + limits.startMs - performance.now(), 0), signal);
      if (!signal.aborted && !this.#restarting) program.signal(reloadSignal);
    }
    const { variables } = this.delivery;
    if (reload) await runHook(this.#launcher, reload, { variables, signal });
    this.#markLoaded();
  }

  /**
   * Starts trying out new values in a rollout. Until `endTrial`, restarts don't register the service, and mokv keeps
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

  /** Rejects with UNHEALTHY if the health check does not pass in time. */
  async waitUntilHealthy(timeoutMs: number, signal: AbortSignal): Promise<void> {
    const deadline = performance.now() + timeoutMs;
    while (!signal.aborted) {
      const failure = await this.#check(signal);
      if (failure === undefined) return;
      if (performance.now() > deadline) {
        const message = `not healthy within ${formatTtl(timeoutMs)}: ${failure.message}`;
        throw new MokvError('UNHEALTHY', message);
      }
      await within(limits.checkIntervalMs, signal);
    }
  }

  get #isStopping(): boolean {
    return this.#hasExited || this.#context.signal.aborted;
  }

  /** Runs the health check once. Without one, every service counts as healthy. */
  readonly #check: HealthCheck = async (signal) => {
    const { check, ttlMs } = this.#context.options;
    const { variables } = this.delivery;
    if (check === undefined) return undefined;
    let printed = '';
    const output = new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        printed = `${printed}${chunk}`.slice(-limits.checkOutputCharsMax);
        done();
      },
    });
    try {
      await runHook(this.#launcher, check, { variables, output, timeoutMs: ttlMs, signal });
      return undefined;
    } catch (error) {
      const summary = messageOf(error);
      const lastLine = printed.trim().split('\n').at(-1);
      return { summary, message: lastLine ? `${summary}: ${lastLine}` : summary };
    }
  };

  #markLoaded(): void {
    this.isReloadDue = false;
    this.delivery.pendingReload?.clear();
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
    const { words, graceMs, withholdCredentials } = this.#context.options;
    const variables = {
      ...(withholdCredentials && withoutCredentials),
      ...this.delivery.variables,
    };
    const program = this.#launcher.startMain({ words, variables, graceMs });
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
