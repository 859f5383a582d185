import { KeySource } from './key-source.ts';
import type { Channel, Load } from './load.ts';
import { Meter } from './meter.ts';
import type { LoadPlan, Measured } from './plan.ts';

/** A common server limit for concurrent calls per connection. */
const callersPerChannel = 128;

/** A closed-loop load: each caller starts a new call when its previous one completes. */
export class RunningLoad {
  readonly meter: Meter;
  readonly #plan: LoadPlan;
  readonly #load: Load;
  readonly #keys: KeySource;
  readonly #channels: Channel[] = [];
  readonly #over = Promise.withResolvers<void>();
  #callers = 0;
  #isEnding = false;

  constructor(plan: LoadPlan, load: Load) {
    this.meter = new Meter(plan.pids);
    this.#plan = plan;
    this.#load = load;
    this.#keys = new KeySource(plan.keys, plan.isEveryKeyOnce ? 'ascending' : 'scattered');
  }

  async begin(): Promise<void> {
    const { inFlight } = this.#plan;
    while (this.#channels.length * callersPerChannel < inFlight) {
      this.#channels.push(await this.#load.connect(this.#plan, this.#keys));
    }
    this.#callers = inFlight;
    for (const [at, channel] of this.#channels.entries()) {
      for (let caller = at; caller < inFlight; caller += this.#channels.length) this.#call(channel);
      channel.flush();
    }
  }

  /** Resolves when all callers have stopped. */
  get over(): Promise<void> {
    return this.#over.promise;
  }

  /** Stops the load. Calls still in flight count toward latency and failures, but not throughput. */
  async end(): Promise<Measured> {
    this.#isEnding = true;
    const counts = this.meter.counts();
    await this.over;
    for (const channel of this.#channels) channel.close();
    return { ...counts, ...this.meter.outcomes() };
  }

  #call(channel: Channel): void {
    const { pauseMs, isEveryKeyOnce } = this.#plan;
    let sentMs = 0;
    const send = channel.caller((failures) => {
      const nowMs = performance.now();
      this.meter.count(nowMs - sentMs, this.#load.operations, failures);
      if (pauseMs === undefined) next(nowMs);
      else {
        this.meter.recordLongWait(nowMs - sentMs);
        setTimeout(afterPause, pauseMs);
      }
    });
    const next = (nowMs: number): void => {
      if (this.#isEnding || (isEveryKeyOnce && this.#keys.isExhausted)) {
        this.#callers -= 1;
        if (this.#callers === 0) this.#over.resolve();
        return;
      }
      sentMs = nowMs;
      send();
    };
    const afterPause = (): void => {
      next(performance.now());
      channel.flush();
    };
    next(performance.now());
  }
}
