import { LeasedKey, rejectPermanent } from '../../client/locks/registration.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { checkWritePermission } from '../keys/write-permission.ts';
import { StatusReporter } from '../status-reporter.ts';
import type { RegistrationOptions, SupervisorContext } from '../supervisor-context.ts';

export interface CheckFailure {
  /** A description that is identical each time the same failure occurs, used to suppress duplicate messages. */
  readonly summary: string;
  /** The summary plus the last line of the command's output. */
  readonly message: string;
}

/** Resolves with undefined if the service is healthy. */
export type HealthCheck = (signal: AbortSignal) => Promise<CheckFailure | undefined>;

/** The background loop that keeps the key registered. */
interface RegistrationLoop {
  readonly stopping: AbortController;
  readonly registered: Promise<void>;
  readonly stopped: Promise<void>;
}

/** Keeps the key registered while the service is healthy, and reports its status. */
export class Registration {
  readonly #context: SupervisorContext;
  readonly #options: RegistrationOptions;
  readonly #notes: StatusReporter;
  readonly #key: LeasedKey;
  #loop: RegistrationLoop | undefined;
  /** Resolves when the previous loop has removed the key. */
  #stopped: Promise<unknown> = Promise.resolve();

  constructor(context: SupervisorContext, options: RegistrationOptions) {
    this.#context = context;
    this.#options = options;
    this.#notes = new StatusReporter(context.reporter);
    this.#key = new LeasedKey(context.client, { ...options, ttlMs: context.options.ttlMs });
  }

  /** Throws if the user can't write the key, or if registering would overwrite a permanent key. */
  async check(): Promise<void> {
    const { client, options, signal } = this.#context;
    const { key } = this.#options;
    const found = orFailure(client.find(key, { timeoutMs: options.timeoutMs, signal }));
    await checkWritePermission(this.#context, [key]);
    const item = await found;
    if (item instanceof MokvError) return;
    rejectPermanent(item, 'delete the key or use a different one for --register');
  }

  /**
   * Keeps the key registered while the health check passes. Resolves when the key is first written, or after `stop`.
   */
  start(check: HealthCheck): Promise<void> {
    if (this.#loop === undefined) {
      const stopping = new AbortController();
      const { promise: registered, resolve } = Promise.withResolvers<void>();
      const kept = this.#stopped.then(() => this.#runLoop(check, stopping.signal, resolve));
      this.#loop = { stopping, registered, stopped: kept.then(resolve) };
    }
    return this.#loop.registered;
  }

  /** Removes the key. Returns true if it was registered. */
  async stop(): Promise<boolean> {
    const wasRegistered = this.#key.hasLease;
    this.#loop?.stopping.abort();
    this.#stopped = this.#loop?.stopped ?? this.#stopped;
    this.#loop = undefined;
    await this.#stopped;
    return wasRegistered;
  }

  async #runLoop(check: HealthCheck, signal: AbortSignal, onRegistered: () => void): Promise<void> {
    const key = quoted(this.#options.key);
    const onFailure = this.#notes.onFailure(`cannot register ${key}, retrying`, signal);
    for (let failures = 0; !signal.aborted;) {
      const failure = await check(signal);
      if (signal.aborted) break;
      failures = failure ? failures + 1 : 0;
      if (failure) await this.#noteFailure(failure, failures);
      else await this.#register(signal).then(onRegistered, onFailure);
      await this.#key.pause(signal);
    }
    await this.#key.remove();
  }

  async #noteFailure({ summary, message }: CheckFailure, failures: number): Promise<void> {
    const { checkFailures } = this.#options;
    const key = quoted(this.#options.key);
    if (this.#key.isWritten && failures < checkFailures) {
      this.#notes.report(
        `health check failed (${failures} of ${checkFailures} failures before ${key} is deregistered): ${message}`,
      );
      return;
    }
    this.#notes.report(`${key} is not registered: ${message}`, undefined, summary);
    await this.#key.remove();
  }

  async #register(signal: AbortSignal): Promise<void> {
    const refreshed = this.#key.refresh({ timeoutMs: this.#context.options.timeoutMs, signal });
    const conflict = await orFailure(refreshed, ['ALREADY_EXISTS']);
    if (conflict) this.#notes.report(conflict.message, conflict.hint);
    else this.#notes.report(`${quoted(this.#options.key)} is registered`);
  }
}
