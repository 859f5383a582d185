import type { Command } from '../../../src/node/kv/commands/command.ts';
import { unrecordedPrefix } from '../history.ts';
import { keyOf } from './answers.ts';
import type { ClientOptions } from './client.ts';

const limits = {
  /** An event's size includes both the new and the previous value, so 32 touches fill a watch's queue. */
  valueBytes: 64 * 1024,
  touches: 10,
  rounds: 4,
  floodMeanMs: 15_000,
  roundMeanMs: 30,
  compactMeanMs: 3000,
  retainedRevisionsMax: 300,
} as const;

const key = keyOf(`${unrecordedPrefix}+`);

/** Generates megabytes of events from small log entries, and compacts the history. Does not wait for responses. */
export class HistoryClient {
  readonly #options: ClientOptions;
  #isStopped = false;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#after(limits.floodMeanMs / 4, () => this.#flood());
    this.#after(limits.compactMeanMs, () => this.#compact());
  }

  stop(): void {
    this.#isStopped = true;
  }

  #flood(): void {
    this.#propose({ type: 'set', key, value: Buffer.alloc(limits.valueBytes) });
    this.#after(limits.roundMeanMs, () => this.#touch(limits.rounds));
    this.#after(limits.floodMeanMs, () => this.#flood());
  }

  #touch(rounds: number): void {
    for (let count = 0; count < limits.touches; count += 1) {
      this.#propose({ type: 'touch', key, ttlMs: 0 });
    }
    if (rounds > 1) this.#after(limits.roundMeanMs, () => this.#touch(rounds - 1));
    else this.#propose({ type: 'delete', key });
  }

  #compact(): void {
    const { rng, watch } = this.#options;
    const kept = Math.floor(rng.magnitude(1, limits.retainedRevisionsMax));
    const revision = watch.committedLog.history.revision - kept;
    if (revision > 0) this.#propose({ type: 'compact', revision });
    this.#after(limits.compactMeanMs, () => this.#compact());
  }

  #propose(command: Command): void {
    const process = this.#options.watch.leaderOf();
    process?.run(() => process.replica.propose(command, () => {}));
  }

  #after(meanMs: number, work: () => void): void {
    const { world, rng } = this.#options;
    world.scheduler.after(rng.exponential(meanMs), () => {
      if (!this.#isStopped) work();
    });
  }
}
