import { hostname } from 'node:os';
import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Run } from '../../command-context.ts';
import type { CheckFailure, HealthCheck } from './health-check.ts';
import type { RunOptions } from './run-options.ts';
import { StatusReporter } from './status-reporter.ts';
import { pause } from './watched-keys.ts';
import { checkWritePermission } from './write-permission.ts';

const limits = {
  checksPerTtl: 3,
  /** Maximum check interval while unregistered, so a starting or recovering program is registered promptly. */
  unregisteredMsMax: 1000,
  /** Timeout for revoking the lease, so an unreachable cluster doesn't block shutdown. */
  revokeMs: 2000,
} as const;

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

/** Maintains the --register key. Unlike a lock, the key is simply recreated if it is lost. */
export class Registration {
  readonly #run: Run<RunOptions>;
  readonly #client: KvClient;
  readonly #key: string;
  readonly #notes: StatusReporter;
  #lease: Lease | undefined;
  #loop: RegistrationLoop | undefined;
  /** Resolves when the previous loop has removed the key. */
  #stopped: Promise<unknown> = Promise.resolve();

  constructor(run: Run<RunOptions>, client: KvClient, key: string) {
    this.#run = run;
    this.#client = client;
    this.#key = key;
    this.#notes = new StatusReporter(run);
  }

  /** Throws if the user can't write the key, or if registering would overwrite a permanent key. */
  async check(): Promise<void> {
    const { options, signal } = this.#run;
    const found = orFailure(this.#client.find(this.#key, { timeoutMs: options.timeout, signal }));
    await checkWritePermission(this.#run, this.#client, [this.#key]);
    const item = await found;
    if (item instanceof MokvError || item?.leaseId !== 0 || item.expiresAtMs) return;
    throw new MokvError(
      'USAGE',
      `key ${quoted(this.#key)} already exists and would be deleted when the program exits`,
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
    const intervalMs = this.#run.options.ttl / limits.checksPerTtl;
    const onFailure = this.#notes.onFailure(
      `cannot register ${quoted(this.#key)}, retrying`,
      signal,
    );
    for (let failures = 0; !signal.aborted; ) {
      const failure = await check(signal);
      if (signal.aborted) break;
      failures = failure ? failures + 1 : 0;
      if (failure) await this.#noteFailure(failure, failures);
      else await this.#register(signal).then(onRegistered, onFailure);
      const soonMs = Math.min(intervalMs, limits.unregisteredMsMax);
      await pause(this.#lease?.hasKey ? intervalMs : soonMs, signal);
    }
    await this.#deregister();
  }

  async #noteFailure({ summary, message }: CheckFailure, failures: number): Promise<void> {
    const { checkFailures = 1 } = this.#run.options;
    const key = quoted(this.#key);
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
    const { ttl, timeout, value = hostname() } = this.#run.options;
    const call = { timeoutMs: timeout, signal };
    if (this.#lease === undefined || this.#lease.keepAlive.signal.aborted) {
      const { id } = await this.#client.grantLease(Math.round(ttl), call);
      const keepAlive = new AbortController();
      this.#client.keepLeaseAlive(id, keepAlive.signal).catch(() => keepAlive.abort());
      this.#lease = { id, keepAlive, hasKey: false };
    }
    const lease = this.#lease;
    const holder = lease.hasKey ? await this.#holder(lease, call) : 0;
    if (holder === 0) {
      await this.#client.set(this.#key, value, { leaseId: lease.id, ...call });
      lease.hasKey = true;
    }
    // If another instance holds the key, only report the conflict. Otherwise the two instances would keep overwriting
    // each other, triggering a reload in every watcher each time.
    if (holder === 0 || holder === lease.id)
      this.#notes.report(`${quoted(this.#key)} is registered`);
    else
      this.#notes.report(
        `another instance has registered ${quoted(this.#key)}`,
        'use a different key for each instance',
      );
  }

  /**
   * Returns the key's lease ID, or 0 if the key was deleted or overwritten. Without read permission, assumes that our
   * lease still holds it.
   */
  async #holder(own: Lease, call: CallOptions): Promise<number> {
    const item = await orFailure(this.#client.find(this.#key, call), ['PERMISSION_DENIED']);
    return item instanceof MokvError ? own.id : (item?.leaseId ?? 0);
  }

  async #deregister(): Promise<void> {
    const lease = this.#lease;
    if (lease === undefined) return;
    this.#lease = undefined;
    lease.keepAlive.abort();
    // If the revoke fails, the lease will still expire after its TTL.
    await orFailure(this.#client.revokeLease(lease.id, { timeoutMs: limits.revokeMs }));
  }
}
