/** Runs a task again and again, never twice at the same time. Its timer keeps no process alive. */
export class RepeatedTask {
  readonly #run: () => Promise<number>;
  readonly #pauseMs: number;
  #timer: NodeJS.Timeout | undefined;
  #begunAt = Number.NEGATIVE_INFINITY;
  #isRunning = false;
  #isDue = false;
  #isClosed = false;

  /**
   * `run` resolves with the milliseconds until the next run, and never rejects. At least `pauseMs` pass between the
   * starts of two runs, however often `soon` is called.
   */
  constructor(run: () => Promise<number>, pauseMs: number) {
    this.#run = run;
    this.#pauseMs = pauseMs;
  }

  /** Schedules the next run after this time, instead of the time that was set before. */
  after(ms: number): void {
    if (this.#isClosed) return;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#begin(), ms).unref();
  }

  /** Runs the task as soon as `pauseMs` allows, because the result of the last run may be outdated. */
  soon(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    if (!this.#isRunning) this.after(this.#restMs);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  get #restMs(): number {
    return Math.max(this.#begunAt + this.#pauseMs - performance.now(), 0);
  }

  async #begin(): Promise<void> {
    this.#begunAt = performance.now();
    this.#isRunning = true;
    this.#isDue = false;
    const nextMs = await this.#run();
    this.#isRunning = false;
    this.after(this.#isDue ? this.#restMs : nextMs);
  }
}
