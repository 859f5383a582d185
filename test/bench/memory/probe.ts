import { join } from 'node:path';
import { keysService } from '../../../src/api/services.ts';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { messageOf } from '../../../src/shared/errors.ts';
import { until } from '../../support/poll.ts';
import { clientFilesIn } from '../systems/client-files.ts';
import { isStoreFull } from './filled-store.ts';
import { Tally } from './repeat.ts';

const plan = { writeEveryMs: 20, renewEveryMs: 100, leaseMs: 10_000, timeoutMs: 30_000 } as const;

export interface Sample {
  /** Unix time. */
  readonly startMs: number;
  readonly ms: number;
}

/**
 * A healthy application: it writes a small key, watches it, and renews a lease. Calls start on schedule, whether or not
 * the previous one has returned, so a stall counts for every call that it delays.
 */
export class Probe {
  readonly #home: string;
  readonly #samples = { writes: [] as Sample[], renewals: [] as Sample[] };
  readonly #failures = new Tally();
  readonly #remarks = new Tally();
  readonly #pending = new Set<Promise<void>>();
  /** The revisions that were acknowledged or watched, but not yet both. */
  readonly #unmatched = new Map<number, 'written' | 'watched'>();

  constructor(home: string) {
    this.#home = home;
  }

  async start(endpoints: string): Promise<void> {
    const kv = await connect(endpoints, {
      ...clientFilesIn(join(this.#home, '.mokv')),
      timeoutMs: plan.timeoutMs,
      trace: ({ method, failure }) => {
        if (method !== keysService.watch.path || failure === undefined) return;
        const tally = failure.code === 'RESOURCE_EXHAUSTED' ? this.#failures : this.#remarks;
        tally.add('interruptions of the watch', failure.message);
      },
    });
    const { id, revision } = await kv.grantLease(plan.leaseMs);
    this.#watch(kv, revision + 1).catch((error) =>
      this.#failures.add('lost watch', messageOf(error)),
    );
    const value = Buffer.alloc(100, 'p');
    const write = async () => this.#match((await kv.set('probe/key', value)).revision, 'written');
    setInterval(() => this.#measure('writes', write), plan.writeEveryMs);
    setInterval(() => this.#measure('renewals', () => kv.keepLease(id)), plan.renewEveryMs);
  }

  async latenciesSince(unixMs: number): Promise<Record<'writes' | 'renewals', Sample[]>> {
    await Promise.all(this.#pending);
    const since = (samples: Sample[]) => samples.filter(({ startMs }) => startMs >= unixMs);
    return { writes: since(this.#samples.writes), renewals: since(this.#samples.renewals) };
  }

  /** Reports on the time since the last check, once the watch has delivered every acknowledged write. */
  async check(): Promise<{ slowestWriteMs: number; failures: string[]; remarks: string[] }> {
    await Promise.all(this.#pending);
    const due = [...this.#unmatched].filter(([, side]) => side === 'written');
    const hasAll = () => due.every(([revision]) => !this.#unmatched.has(revision)) || undefined;
    await until('the watch to deliver all writes', hasAll).catch((error) =>
      this.#failures.add('lost watch', messageOf(error)),
    );
    this.#samples.renewals.length = 0;
    return {
      slowestWriteMs: this.#samples.writes.splice(0).reduce((max, { ms }) => Math.max(max, ms), 0),
      failures: this.#failures.take(),
      remarks: this.#remarks.take(),
    };
  }

  async #watch(kv: KvClient, fromRevision: number): Promise<void> {
    for await (const message of kv.watch({ prefix: 'probe/' }, { fromRevision })) {
      for (const event of message.type === 'changes' ? message.events : []) {
        if (event.type === 'set') this.#match(event.item.modRevision, 'watched');
      }
    }
  }

  #match(revision: number, side: 'written' | 'watched'): void {
    if (!this.#unmatched.delete(revision)) this.#unmatched.set(revision, side);
  }

  #measure(kind: 'writes' | 'renewals', call: () => Promise<unknown>): void {
    const begunMs = performance.now();
    const startMs = Date.now();
    const measured = call()
      .then(
        () => void this.#samples[kind].push({ startMs, ms: performance.now() - begunMs }),
        (error) => {
          // Some loads fill the store on purpose.
          if (kind === 'writes' && isStoreFull(error)) return;
          this.#failures.add(`failed ${kind} of the probe`, messageOf(error));
        },
      )
      .finally(() => this.#pending.delete(measured));
    this.#pending.add(measured);
  }
}
