import { hostname } from 'node:os';
import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Run } from '../../command-context.ts';
import { orFailure } from '../../errors.ts';
import { pause } from './followed-keys.ts';
import type { CheckFailure, HealthCheck } from './health-check.ts';
import { Notes } from './notes.ts';
import type { RunOptions } from './run-options.ts';
import { checkWritePermission } from './write-permission.ts';

const limits = {
  checksPerTtl: 3,
  /** A program that is starting or recovering is looked at sooner. */
  unregisteredMsMax: 1000,
  /** A cluster that is away must not hold up the end of the program. */
  revokeMs: 2000,
} as const;

interface Lease {
  readonly id: number;
  /** Aborted when it is no longer renewed. */
  readonly keeping: AbortController;
  hasKey: boolean;
}

/** The loop that keeps the key. */
interface Keeper {
  readonly stopping: AbortController;
  readonly registered: Promise<void>;
  readonly stopped: Promise<void>;
}

/** The key of --register. Unlike a lock, it is simply made again when it was lost. */
export class Registration {
  readonly #run: Run<RunOptions>;
  readonly #client: KvClient;
  readonly #key: string;
  readonly #notes: Notes;
  #lease: Lease | undefined;
  #keeper: Keeper | undefined;
  /** Resolves when the previous keeper has removed the key. */
  #stopped: Promise<unknown> = Promise.resolve();

  constructor(run: Run<RunOptions>, client: KvClient, key: string) {
    this.#run = run;
    this.#client = client;
    this.#key = key;
    this.#notes = new Notes(run);
  }

  /** Throws if the user may not write the key, or if that would end a key which is meant to last. */
  async check(): Promise<void> {
    const { options, signal } = this.#run;
    const found = orFailure(this.#client.find(this.#key, { timeoutMs: options.timeout, signal }));
    await checkWritePermission(this.#run, this.#client, [this.#key]);
    const item = await found;
    if (item instanceof MokvError || item?.leaseId !== 0 || item.expiresAtMs) return;
    throw new MokvError(
      'USAGE',
      `the key ${quoted(this.#key)} exists, and would end with the program`,
      { hint: 'give --register another key, or delete this one' },
    );
  }

  /** Keeps the key while the check succeeds. Resolves when the key is first written, or after `stop`. */
  start(check: HealthCheck): Promise<void> {
    if (this.#keeper === undefined) {
      const stopping = new AbortController();
      const { promise: registered, resolve } = Promise.withResolvers<void>();
      const kept = this.#stopped.then(() => this.#keep(check, stopping.signal, resolve));
      this.#keeper = { stopping, registered, stopped: kept.then(resolve) };
    }
    return this.#keeper.registered;
  }

  /** Removes the key. Resolves with whether it was there. */
  async stop(): Promise<boolean> {
    const wasRegistered = this.#lease !== undefined;
    this.#keeper?.stopping.abort();
    this.#stopped = this.#keeper?.stopped ?? this.#stopped;
    this.#keeper = undefined;
    await this.#stopped;
    return wasRegistered;
  }

  async #keep(check: HealthCheck, signal: AbortSignal, onRegistered: () => void): Promise<void> {
    const intervalMs = this.#run.options.ttl / limits.checksPerTtl;
    const onFailure = this.#notes.onFailure(
      `cannot register ${quoted(this.#key)}, trying again`,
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
    await this.#withdraw();
  }

  async #noteFailure({ summary, message }: CheckFailure, failures: number): Promise<void> {
    const { checkFailures = 1 } = this.#run.options;
    const key = quoted(this.#key);
    if (this.#lease?.hasKey && failures < checkFailures) {
      this.#notes.tell(
        `${key} stays registered after failure ${failures} of ${checkFailures}: ${message}`,
      );
      return;
    }
    this.#notes.tell(`${key} is not registered: ${message}`, undefined, summary);
    await this.#withdraw();
  }

  async #register(signal: AbortSignal): Promise<void> {
    const { ttl, timeout, value = hostname() } = this.#run.options;
    const call = { timeoutMs: timeout, signal };
    if (this.#lease === undefined || this.#lease.keeping.signal.aborted) {
      const { id } = await this.#client.grantLease(Math.round(ttl), call);
      const keeping = new AbortController();
      this.#client.keepLeaseAlive(id, keeping.signal).catch(() => keeping.abort());
      this.#lease = { id, keeping, hasKey: false };
    }
    const lease = this.#lease;
    const holder = lease.hasKey ? await this.#holder(lease, call) : 0;
    if (holder === 0) {
      await this.#client.set(this.#key, value, { leaseId: lease.id, ...call });
      lease.hasKey = true;
    }
    // Two that took the key from each other would keep all its readers reloading.
    if (holder === 0 || holder === lease.id) this.#notes.tell(`${quoted(this.#key)} is registered`);
    else
      this.#notes.tell(
        `somebody else has registered ${quoted(this.#key)}`,
        'give each instance a key of its own',
      );
  }

  /** The lease of the key; 0 if it was deleted or overwritten. Who may not read the key relies on the lease. */
  async #holder(own: Lease, call: CallOptions): Promise<number> {
    const item = await orFailure(this.#client.find(this.#key, call), ['PERMISSION_DENIED']);
    return item instanceof MokvError ? own.id : (item?.leaseId ?? 0);
  }

  async #withdraw(): Promise<void> {
    const lease = this.#lease;
    if (lease === undefined) return;
    this.#lease = undefined;
    lease.keeping.abort();
    // After a failure the lease ends when its time is over.
    await orFailure(this.#client.revokeLease(lease.id, { timeoutMs: limits.revokeMs }));
  }
}
