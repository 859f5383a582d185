/**
 * To wake a sleeping process costs more than what most of its timers do. So those that a node always has end on the
 * multiples of this time, and share their wake-ups.
 */
const beatMs = 50;

/** The delay closest to `ms` that ends on a beat. One that is shorter than a beat stays as it is. */
export function alignedMs(ms: number): number {
  if (ms < beatMs) return ms;
  const now = Math.floor(performance.now());
  return Math.round((now + ms) / beatMs) * beatMs - now;
}

/** Like `setInterval`, with aligned delays. */
export class Interval {
  /** The tests around an embedded node may fake these later, and would then drop the next run. */
  readonly #clock = { setTimeout, clearTimeout };
  #timer: NodeJS.Timeout;
  #hasRef = true;

  constructor(work: () => void, ms: number) {
    const run = (): void => {
      this.#timer = this.#clock.setTimeout(run, alignedMs(ms));
      if (!this.#hasRef) this.#timer.unref();
      work();
    };
    this.#timer = this.#clock.setTimeout(run, alignedMs(ms));
  }

  unref(): this {
    this.#hasRef = false;
    this.#timer.unref();
    return this;
  }

  close(): void {
    this.#clock.clearTimeout(this.#timer);
  }
}
