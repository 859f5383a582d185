import type { Pacer } from './pacer.ts';

/** Runs any number of periodic callbacks from one timer, in time slices. A timer each would wake the process for each. */
export class PacedTicker {
  readonly #pacer: Pacer;
  readonly #periodMs: number;
  readonly #callbacks = new Set<() => void>();
  #timer: NodeJS.Timeout | undefined;

  constructor(pacer: Pacer, periodMs: number) {
    this.#pacer = pacer;
    this.#periodMs = periodMs;
  }

  /** Runs the callback at each tick until the result is disposed. */
  add(callback: () => void): Disposable {
    if (this.#callbacks.size === 0)
      this.#timer = setInterval(() => void this.#runAll(), this.#periodMs).unref();
    this.#callbacks.add(callback);
    return {
      [Symbol.dispose]: () => {
        this.#callbacks.delete(callback);
        if (this.#callbacks.size === 0) clearInterval(this.#timer);
      },
    };
  }

  async #runAll(): Promise<void> {
    const slices = this.#pacer.slices('call');
    for (const callback of this.#callbacks) {
      callback();
      if (slices.isOver()) await slices.next();
    }
  }
}
