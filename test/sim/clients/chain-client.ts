import { Chain } from '../../../src/node/kv/chain.ts';
import { check } from '../checkers/violation.ts';
import { unrecordedPrefix } from '../history.ts';
import type { RunningProcess } from '../world.ts';
import { keyOf } from './answers.ts';
import type { ClientOptions } from './client.ts';

const limits = {
  /** A chain lasts long enough for its node to lose the leadership and win it back. */
  writesMax: 40,
  writeMeanMs: 200,
} as const;

const write = { type: 'set', key: keyOf(`${unrecordedPrefix}~`), value: Buffer.alloc(0) } as const;

/** Adds writes to a chain on one node, as an import does, but also after one of them has failed. */
export class ChainClient {
  readonly #options: ClientOptions;
  #isStopped = false;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#after(() => this.#begin());
  }

  stop(): void {
    this.#isStopped = true;
  }

  #begin(): void {
    const process = this.#options.watch.leaderOf();
    if (process === undefined) this.#after(() => this.#begin());
    else this.#writeChain(process);
  }

  /** I39: no write of a chain is acknowledged if an earlier one failed. */
  #writeChain(process: RunningProcess): void {
    const chain = new Chain();
    let [firstFailed, lastApplied] = [Number.POSITIVE_INFINITY, -1];
    const add = (position: number): void => {
      const done = (error: Error | undefined): void => {
        if (error) firstFailed = Math.min(firstFailed, position);
        else lastApplied = Math.max(lastApplied, position);
        check(
          lastApplied < firstFailed,
          'I39',
          () =>
            `${process.machine.id} applied write ${lastApplied} of a chain, but not write ${firstFailed}`,
        );
      };
      process.run(() => process.replica.propose(write, done, chain));
      const isOver = position === limits.writesMax || !process.isAlive;
      this.#after(() => (isOver ? this.#begin() : add(position + 1)));
    };
    add(0);
  }

  #after(work: () => void): void {
    const { world, rng } = this.#options;
    world.scheduler.after(rng.exponential(limits.writeMeanMs), () => {
      if (!this.#isStopped) work();
    });
  }
}
