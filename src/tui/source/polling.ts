import { within } from '../../shared/async/within.ts';

/** Runs polling loops with interruptible delays. */
export class Polling {
  #woken = Promise.withResolvers<void>();

  /** Resolves after `ms`, when the signal is aborted, or when `wake` is called. */
  async pause(ms: number, signal: AbortSignal): Promise<void> {
    await within(ms, this.#woken.promise, signal);
  }

  wake(): void {
    this.#woken.resolve();
    this.#woken = Promise.withResolvers();
  }

  /** @param job resolves with the milliseconds to wait before the next run. */
  async repeat(job: () => Promise<number>, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) await this.pause(await job(), signal);
  }
}
