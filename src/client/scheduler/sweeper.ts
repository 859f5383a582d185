import type { Scheduler } from './core/scheduler.ts';
import type { Request, ScheduledCall } from './operation.ts';

const limits = {
  /** Interval between deadline checks. It grows when more than `sweptMax` calls are pending. */
  sweepMs: 20,
  sweptMax: 10_000,
  /** If the timer has not fired for this long, the event loop was blocked. */
  busyMs: 200,
} as const;

interface Listeners {
  /** Returns whether the timer is needed even if no calls are pending. */
  onTick(): boolean;
  onOverdue(call: ScheduledCall): void;
}

/** Finds overdue calls. They share one timer, because a timer for each would cost more than the call itself. */
export class Sweeper {
  readonly #scheduler: Scheduler<Request>;
  readonly #listeners: Listeners;
  #timer: NodeJS.Timeout | undefined;
  #sweptMs = 0;
  #nextCheckMs = 0;
  #isBusy = false;

  constructor(scheduler: Scheduler<Request>, listeners: Listeners) {
    this.#scheduler = scheduler;
    this.#listeners = listeners;
  }

  /** The timer stops by itself. */
  start(): void {
    if (this.#timer !== undefined) return;
    this.#sweptMs = performance.now();
    this.#timer = setInterval(() => this.#sweep(), limits.sweepMs);
  }

  #sweep(): void {
    const scheduler = this.#scheduler;
    const nowMs = performance.now();
    const passedMs = nowMs - this.#sweptMs;
    this.#sweptMs = nowMs;
    const wasBusy = this.#isBusy;
    this.#isBusy = passedMs > limits.busyMs;
    // Skip one check after the event loop was blocked, so that the responses that have arrived are read first.
    if (this.#isBusy && !wasBusy) return;
    scheduler.onTimePassed(Math.min(passedMs, limits.busyMs));
    const isNeeded = this.#listeners.onTick();
    if (nowMs < this.#nextCheckMs) return;
    this.#nextCheckMs = nowMs + (limits.sweepMs * scheduler.count()) / limits.sweptMax;
    const calls = scheduler.cancellable();
    for (const call of calls) if (scheduler.isOverdue(call, nowMs)) this.#listeners.onOverdue(call);
    if (isNeeded || calls.length > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }
}
