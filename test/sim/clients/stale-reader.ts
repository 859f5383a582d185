import { api } from '../../../src/api/gen/messages.js';
import { StaleReads } from '../checkers/stale-reads.ts';
import type { RunningProcess } from '../world.ts';
import { get, itemOf } from './answers.ts';
import type { ClientOptions } from './client.ts';

type StaleReaderOptions = Pick<ClientOptions, 'rng' | 'world' | 'watch' | 'servers'>;

/** Issues stale reads against random nodes. */
export class StaleReader {
  readonly #options: StaleReaderOptions;
  readonly #checkers = new WeakMap<RunningProcess, StaleReads>();
  #isStopped = false;

  constructor(options: StaleReaderOptions) {
    this.#options = options;
    this.#readLater();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #readLater(): void {
    const { world, rng, servers } = this.#options;
    world.scheduler.after(rng.exponential(world.profile.workload.thinkMeanMs), () => {
      if (this.#isStopped) return;
      const { process } = rng.pick(servers());
      const key = this.#nextKey();
      process?.run(() => this.#read(process, key));
      this.#readLater();
    });
  }

  #nextKey(): string {
    const { rng, world } = this.#options;
    const kinds = [`k${rng.integer(0, world.profile.workload.keys - 1)}`, 'c0', 't0', 'x0'];
    return rng.pick(kinds);
  }

  #read(process: RunningProcess, key: string): void {
    const { world, watch } = this.#options;
    const { appliedIndex, revision } = process.replica.summary;
    const { hasCaughtUp } = process;
    const { leaderContactMs, acknowledgedAtStart } = watch.viewOf(process);
    // Until the node has caught up, the reported age is based on wall clocks, which are unreliable in the simulation.
    const hasAge = hasCaughtUp && !watch.leads(process);
    const silenceMs = hasAge ? process.machine.clock.now() - leaderContactMs : 0;
    get(process, { key, consistency: api.Consistency.CONSISTENCY_STALE }, (error, found) => {
      if (error !== undefined) {
        world.marks.hit('staleReadRejected');
        return;
      }
      if (appliedIndex < watch.commits.index) world.marks.hit('staleReadBehindLeader');
      this.#checkerOf(process).answered({
        appliedIndex,
        revision: found?.revision ?? revision,
        key,
        item: itemOf(found),
        ageMs: found === undefined ? silenceMs : (found.ageMs ?? 0),
        silenceMs,
        floor: hasCaughtUp ? acknowledgedAtStart : 0,
      });
    });
  }

  #checkerOf(process: RunningProcess): StaleReads {
    const { history } = this.#options.watch.committedLog;
    const checker = this.#checkers.get(process) ?? new StaleReads(process.machine.id, history);
    this.#checkers.set(process, checker);
    return checker;
  }
}
