import { setImmediate } from 'node:timers';

const limits = {
  /**
   * Time budget for serving connections in each event loop tick. While new connections are arriving, serving then
   * pauses for up to the same time so that they can be accepted.
   */
  sliceMs: 10,
  /** Maximum number of queued callbacks (steps) to run in one event loop tick. */
  stepsMax: 256,
} as const;

/**
 * Spreads work from many connections across event loop ticks, in FIFO order. Node runs no timers until it has served
 * every ready connection, so a burst from many clients would otherwise delay the leader's heartbeats.
 *
 * Handshakes have their own queue, so that a lease renewal never waits behind a reconnect storm. When both queues have
 * work, each gets half of the time, because the reconnecting clients have leases to renew too.
 */
export class ConnectionScheduler {
  readonly #now: () => number;
  readonly #waiting: (() => void)[] = [];
  readonly #handshakes: (() => void)[] = [];
  /** When the first callback (step) ran in the current event loop tick. */
  #firstStepMs: number | undefined;
  /** When the most recent queued step finished. */
  #lastStepMs = Number.NEGATIVE_INFINITY;
  #hasAccepted = false;
  #isScheduled = false;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** Whether a connection's work may run immediately. If not, queue it with `later`. */
  mayStep(): boolean {
    this.#schedule();
    return this.#waiting.length === 0 && !this.#hasAccepted && this.#usedMs() < limits.sliceMs;
  }

  later(step: () => void): void {
    this.#schedule();
    this.#waiting.push(step);
  }

  handshakeLater(step: () => void): void {
    this.#schedule();
    this.#handshakes.push(step);
  }

  /**
   * Records an accepted connection. While connections are arriving, queued work is paused half of the time to keep
   * event loop ticks short. Node accepts only one connection per tick, so long ticks would leave cluster peers waiting
   * behind clients in the kernel's accept queue.
   */
  noteAccepted(): void {
    this.#schedule();
    this.#hasAccepted = true;
  }

  #usedMs(): number {
    const nowMs = this.#now();
    this.#firstStepMs ??= nowMs;
    return nowMs - this.#firstStepMs;
  }

  #schedule(): void {
    if (!this.#isScheduled) setImmediate(this.#endTick);
    this.#isScheduled = true;
  }

  readonly #endTick = (): void => {
    const yieldsToAccepts = this.#hasAccepted && this.#now() - this.#lastStepMs < limits.sliceMs;
    this.#firstStepMs = undefined;
    this.#hasAccepted = false;
    this.#isScheduled = false;
    if (this.#waiting.length + this.#handshakes.length === 0) return;
    if (!yieldsToAccepts) this.#scheduleSteps();
    this.#schedule();
  };

  /**
   * Schedules each step with its own `setImmediate`. Node drains microtasks between them, so a step's promise callbacks
   * also count against the time budget.
   */
  #scheduleSteps(): void {
    const steps = Math.min(this.#waiting.length, limits.stepsMax);
    const stepsMs = this.#handshakes.length === 0 ? limits.sliceMs : limits.sliceMs / 2;
    for (let step = 0; step < steps; step += 1) setImmediate(this.#run, this.#waiting, stepsMs);
    // One handshake always runs, so that busy connections cannot keep out new ones.
    for (let step = 0; step < this.#handshakes.length; step += 1)
      setImmediate(this.#run, this.#handshakes, step === 0 ? Infinity : limits.sliceMs);
  }

  readonly #run = (queue: (() => void)[], budgetMs: number): void => {
    if (this.#usedMs() >= budgetMs) return;
    queue.shift()?.();
    this.#lastStepMs = this.#now();
  };
}
