import { hostname } from 'node:os';
import { Writable } from 'node:stream';
import type { CallOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import type { Run } from '../../command-context.ts';
import { orFailure, unreachableCodes } from '../../errors.ts';
import { pause } from './followed-keys.ts';
import { Notes } from './notes.ts';
import type { RunOptions } from './run-options.ts';
import { runShellCommand } from './shell-command.ts';
import type { Variables } from './variables.ts';

const limits = {
  checksPerTtl: 3,
  /** A program that is starting or recovering is looked at sooner. */
  unregisteredMsMax: 1000,
  /** A cluster that is away must not hold up the end of the program. */
  revokeMs: 2000,
  outputCharsMax: 200,
} as const;

interface Lease {
  readonly id: number;
  /** Aborted when it is no longer renewed. */
  readonly keeping: AbortController;
  hasKey: boolean;
}

/** The key of --register. Unlike a lock, it is simply made again when it was lost. */
export class Registration {
  readonly #run: Run<RunOptions>;
  readonly #client: KvClient;
  readonly #key: string;
  readonly #notes: Notes;
  #lease: Lease | undefined;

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
    await this.#checkRight();
    const item = await found;
    if (item instanceof MokvError || item?.leaseId !== 0 || item.expiresAtMs) return;
    throw new MokvError(
      'USAGE',
      `the key ${quoted(this.#key)} exists, and would end with the program`,
      { hint: 'give --register another key, or delete this one' },
    );
  }

  /** A server checks the rights also for the branch that it does not take. */
  async #checkRight(): Promise<void> {
    const { options, signal } = this.#run;
    const failure = [{ type: 'set', key: this.#key, value: '' }] as const;
    const tried = this.#client.txn(
      { compares: [], success: [], failure },
      { timeoutMs: options.timeout, signal },
    );
    await orFailure(tried, [...unreachableCodes, 'OUTCOME_UNKNOWN', 'RESOURCE_EXHAUSTED']);
  }

  /** Keeps the key while the check succeeds, and removes it at the signal. It never rejects. */
  async keep(variables: Variables, signal: AbortSignal): Promise<void> {
    const intervalMs = this.#run.options.ttl / limits.checksPerTtl;
    while (!signal.aborted) {
      let pauseMs = Math.min(intervalMs, limits.unregisteredMsMax);
      try {
        if (await this.#isHealthy(variables, signal)) {
          await this.#register(signal);
          pauseMs = intervalMs;
        } else await this.#withdraw();
      } catch (error) {
        if (!signal.aborted)
          this.#notes.failed(`cannot register ${quoted(this.#key)}, trying again`, error);
      }
      await pause(pauseMs, signal);
    }
    await this.#withdraw();
  }

  async #isHealthy(variables: Variables, signal: AbortSignal): Promise<boolean> {
    const { check, ttl } = this.#run.options;
    if (check === undefined) return true;
    let said = '';
    const stderr = new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        said = `${said}${chunk}`.slice(-limits.outputCharsMax);
        done();
      },
    });
    try {
      await runShellCommand('--check', check, {
        variables,
        signal,
        timeoutMs: ttl,
        output: { stdout: stderr, stderr },
      });
      return true;
    } catch (error) {
      const state = `${quoted(this.#key)} is not registered: ${messageOf(error)}`;
      const lastLine = said.trim().split('\n').at(-1);
      if (!signal.aborted)
        this.#notes.tell(lastLine ? `${state}: ${lastLine}` : state, undefined, state);
      return false;
    }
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
