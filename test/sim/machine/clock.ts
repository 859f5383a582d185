import type { Scheduler } from '../scheduler.ts';

/** A machine's clocks. The monotonic clock can run fast or slow, and the wall clock can jump. */
export class Clock {
  readonly #scheduler: Scheduler;
  #rate = 1;
  #read: number;
  #readAt = 0;
  #jumpMs = 0;
  /** Time that the uptime counts and the monotonic clock does not. */
  suspendedMs = 0;

  constructor(scheduler: Scheduler, startMs: number) {
    this.#scheduler = scheduler;
    this.#read = startMs;
    this.#readAt = scheduler.now;
  }

  get rate(): number {
    return this.#rate;
  }

  now(): number {
    return this.#read + (this.#scheduler.now - this.#readAt) * this.#rate;
  }

  wall(): number {
    return Math.round(epochMs + this.#scheduler.now + this.#jumpMs);
  }

  /** In seconds with two decimals, as on Linux. */
  uptime(): number {
    return Math.floor((this.now() + this.suspendedMs) / 10) / 100;
  }

  setRate(rate: number): void {
    this.#read = this.now();
    this.#readAt = this.#scheduler.now;
    this.#rate = rate;
  }

  jump(byMs: number): void {
    this.#jumpMs += byMs;
  }
}

const epochMs = 1_700_000_000_000;
