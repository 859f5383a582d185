import { api } from '../../../src/api/gen/messages.js';
import { StaleReads } from '../checkers/stale-reads.ts';
import type { RunningProcess } from '../world.ts';
import { get, itemOf } from './answers.ts';
import type { ClientOptions } from './client.ts';

type StaleReaderOptions = Pick<ClientOptions, 'dice' | 'world' | 'watch' | 'servers'>;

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
    const { world, dice, servers } = this.#options;
    world.scheduler.after(dice.exponential(world.profile.workload.thinkMeanMs), () => {
      if (this.#isStopped) return;
      const { process } = dice.pick(servers());
      const key = this.#nextKey();
      process?.run(() => this.#read(process, key));
      this.#readLater();
    });
  }

  #nextKey(): string {
    const { dice, world } = this.#options;
    const kinds = [`k${dice.integer(0, world.profile.workload.keys - 1)}`, 'c0', 't0', 'x0'];
    return dice.pick(kinds);
  }

  #read(process: RunningProcess, key: string): void {
    const { world, watch } = this.#options;
    const { appliedIndex, revision } = process.replica.summary;
    const { hasCaughtUp } = process;
    const { leaderSignMs, answeredAtStart } = watch.viewOf(process);
    // Until the node has caught up, the reported age is based on wall clocks, which are unreliable in the simulation.
    const hasAge = hasCaughtUp && !watch.leads(process);
    const silenceMs = hasAge ? process.machine.clock.now() - leaderSignMs : 0;
    get(process, { key, consistency: api.Consistency.CONSISTENCY_STALE }, (error, found) => {
      if (error !== undefined) {
        world.marks.hit('staleReadRefused');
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
        floor: hasCaughtUp ? answeredAtStart : 0,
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
