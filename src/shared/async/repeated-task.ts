/** Runs a task repeatedly without overlap. Its timer does not keep the process alive. */
export class RepeatedTask {
  readonly #run: () => Promise<number>;
  readonly #pauseMs: number;
  #timer: NodeJS.Timeout | undefined;
  #startedAt = Number.NEGATIVE_INFINITY;
  #isRunning = false;
  #isDue = false;
  #isClosed = false;

  /**
   * `run` must resolve with the delay in milliseconds until the next run, and never reject. Runs start at least
   * `pauseMs` apart, no matter how often `runSoon` is called.
   */
  constructor(run: () => Promise<number>, pauseMs: number) {
    this.#run = run;
    this.#pauseMs = pauseMs;
  }

  /** Reschedules the next run for `ms` from now. */
  runAfter(ms: number): void {
    if (this.#isClosed) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#begin(), ms).unref();
  }

  /** Runs the task as soon as `pauseMs` allows. Use it when the last result may be stale. */
  runSoon(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    if (!this.#isRunning) this.runAfter(this.#remainingPauseMs);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  get #remainingPauseMs(): number {
    return Math.max(this.#startedAt + this.#pauseMs - performance.now(), 0);
  }

  async #begin(): Promise<void> {
    this.#startedAt = performance.now();
    this.#isRunning = true;
    this.#isDue = false;
    const nextMs = await this.#run();
    this.#isRunning = false;
    this.runAfter(this.#isDue ? this.#remainingPauseMs : nextMs);
  }
}
