import type { CallOptions } from '../../client/kv-api.ts';
import { within } from '../../shared/async/within.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { checkWritePermission } from '../keys/write-permission.ts';
import { StatusReporter } from '../status-reporter.ts';
import type { RegistrationOptions, SupervisorContext } from '../supervisor-context.ts';

const limits = {
  checksPerTtl: 3,
  /** Maximum check interval while unregistered, so a starting or recovering program is registered promptly. */
  unregisteredMsMax: 1000,
  /** Timeout for revoking the lease, so an unreachable cluster doesn't block shutdown. */
  revokeMs: 2000,
} as const;

export interface CheckFailure {
  /** A description that is identical each time the same failure occurs, used to suppress duplicate messages. */
  readonly summary: string;
  /** The summary plus the last line of the command's output. */
  readonly message: string;
}

/** Resolves with undefined if the service is healthy. */
export type HealthCheck = (signal: AbortSignal) => Promise<CheckFailure | undefined>;

interface Lease {
  readonly id: number;
  /** Aborted when the lease is no longer being renewed. */
  readonly keepAlive: AbortController;
  hasKey: boolean;
}

/** The background loop that keeps the key registered. */
interface RegistrationLoop {
  readonly stopping: AbortController;
  readonly registered: Promise<void>;
  readonly stopped: Promise<void>;
}

/** Maintains the registered key. Unlike a lock, the key is simply recreated if it is lost. */
export class Registration {
  readonly #context: SupervisorContext;
  readonly #options: RegistrationOptions;
  readonly #notes: StatusReporter;
  #lease: Lease | undefined;
  #loop: RegistrationLoop | undefined;
  /** Resolves when the previous loop has removed the key. */
  #stopped: Promise<unknown> = Promise.resolve();

  constructor(context: SupervisorContext, options: RegistrationOptions) {
    this.#context = context;
    this.#options = options;
    this.#notes = new StatusReporter(context.reporter);
  }

  /** Throws if the user can't write the key, or if registering would overwrite a permanent key. */
  async check(): Promise<void> {
    const { client, options, signal } = this.#context;
    const { key } = this.#options;
    const found = orFailure(client.find(key, { timeoutMs: options.timeoutMs, signal }));
    await checkWritePermission(this.#context, [key]);
    const item = await found;
    if (item instanceof MokvError || item?.leaseId !== 0 || item.expiresAtMs) return;
    throw new MokvError(
      'USAGE',
      `key ${quoted(key)} already exists and would be deleted when the program exits`,
      { hint: 'delete the key or use a different one for --register' },
    );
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
    const wasRegistered = this.#lease !== undefined;
    this.#loop?.stopping.abort();
    this.#stopped = this.#loop?.stopped ?? this.#stopped;
    this.#loop = undefined;
    await this.#stopped;
    return wasRegistered;
  }

  async #runLoop(check: HealthCheck, signal: AbortSignal, onRegistered: () => void): Promise<void> {
    const intervalMs = this.#context.options.ttlMs / limits.checksPerTtl;
    const key = quoted(this.#options.key);
    const onFailure = this.#notes.onFailure(`cannot register ${key}, retrying`, signal);
    for (let failures = 0; !signal.aborted;) {
      const failure = await check(signal);
      if (signal.aborted) break;
      failures = failure ? failures + 1 : 0;
      if (failure) await this.#noteFailure(failure, failures);
      else await this.#register(signal).then(onRegistered, onFailure);
      const soonMs = Math.min(intervalMs, limits.unregisteredMsMax);
      await within(this.#lease?.hasKey ? intervalMs : soonMs, signal);
    }
    await this.#deregister();
  }

  async #noteFailure({ summary, message }: CheckFailure, failures: number): Promise<void> {
    const { checkFailures } = this.#options;
    const key = quoted(this.#options.key);
    if (this.#lease?.hasKey && failures < checkFailures) {
      this.#notes.report(
        `health check failed (${failures} of ${checkFailures} failures before ${key} is deregistered): ${message}`,
      );
      return;
    }
    this.#notes.report(`${key} is not registered: ${message}`, undefined, summary);
    await this.#deregister();
  }

  async #register(signal: AbortSignal): Promise<void> {
    const { client, options } = this.#context;
    const { key, value } = this.#options;
    const call = { timeoutMs: options.timeoutMs, signal };
    if (this.#lease === undefined || this.#lease.keepAlive.signal.aborted) {
      const { id } = await client.grantLease(Math.round(options.ttlMs), call);
      const keepAlive = new AbortController();
      client.keepLeaseAlive(id, keepAlive.signal).catch(() => keepAlive.abort());
      this.#lease = { id, keepAlive, hasKey: false };
    }
    const lease = this.#lease;
    const holder = lease.hasKey ? await this.#holder(lease, call) : 0;
    if (holder === 0) {
      await client.set(key, value, { leaseId: lease.id, ...call });
      lease.hasKey = true;
    }
    // If another instance holds the key, only report the conflict. Otherwise the two instances would keep overwriting
    // each other, triggering a reload in every watcher each time.
    if (holder === 0 || holder === lease.id) this.#notes.report(`${quoted(key)} is registered`);
    else
      this.#notes.report(
        `another instance has registered ${quoted(key)}`,
        'use a different key for each instance',
      );
  }

  /**
   * Returns the key's lease ID, or 0 if the key was deleted or overwritten. Without read permission, assumes that our
   * lease still holds it.
   */
  async #holder(own: Lease, call: CallOptions): Promise<number> {
    const found = this.#context.client.find(this.#options.key, call);
    const item = await orFailure(found, ['PERMISSION_DENIED']);
    return item instanceof MokvError ? own.id : (item?.leaseId ?? 0);
  }

  async #deregister(): Promise<void> {
    const lease = this.#lease;
    if (lease === undefined) return;
    this.#lease = undefined;
    // A lost lease is gone or about to expire, and after a rollback its ID may be in use again.
    if (lease.keepAlive.signal.aborted) return;
    lease.keepAlive.abort();
    // If the revoke fails, the lease will still expire after its TTL.
    await orFailure(this.#context.client.revokeLease(lease.id, { timeoutMs: limits.revokeMs }));
  }
}
