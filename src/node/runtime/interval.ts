/**
 * Waking an idle process costs more than most timer callbacks, so periodic timers are aligned to multiples of this
 * interval to coalesce wakeups.
 */
const alignmentMs = 50;

/** Rounds a delay so that it expires on a multiple of `alignmentMs`. Shorter delays are unchanged. */
export function alignedMs(ms: number): number {
  if (ms < alignmentMs) return ms;
  const now = Math.floor(performance.now());
  return Math.round((now + ms) / alignmentMs) * alignmentMs - now;
}

/** Like `setInterval`, but aligns its ticks with other timers to reduce process wakeups. */
export class Interval {
  /**
   * Captured up front, because tests that embed a node may install fake timers later, which would drop the next run.
   */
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
