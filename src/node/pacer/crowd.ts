import { setImmediate } from 'node:timers';

const limits = {
  /**
   * Time budget for serving connections per event loop tick. Also how long they then pause while new connections are
   * accepted.
   */
  sliceMs: 10,
  /** Upper bound on the number of steps that fit in one slice. */
  stepsMax: 256,
} as const;

/**
 * Spreads work from many connections across event loop ticks, in FIFO order. Node runs no timers until it has served
 * every ready connection, so a burst from many clients would otherwise delay the leader's heartbeats.
 */
export class Crowd {
  readonly #now: () => number;
  readonly #waiting: (() => void)[] = [];
  /** When the first step of this tick ran, and when the last queued step ran. */
  #firstStepMs: number | undefined;
  #lastStepMs = Number.NEGATIVE_INFINITY;
  #hasAccepted = false;
  #isScheduled = false;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** Whether a step may run now. If not, queue it with `later`. */
  mayStep(): boolean {
    this.#schedule();
    return this.#waiting.length === 0 && !this.#hasAccepted && this.#hasTime();
  }

  later(step: () => void): void {
    this.#schedule();
    this.#waiting.push(step);
  }

  /**
   * Records an accepted connection. Node accepts one per tick, and peers wait behind clients in the kernel's accept
   * queue, so while connections are arriving, half of the time goes to ticks that run no steps.
   */
  noteAccepted(): void {
    this.#schedule();
    this.#hasAccepted = true;
  }

  #hasTime(): boolean {
    const nowMs = this.#now();
    this.#firstStepMs ??= nowMs;
    return nowMs - this.#firstStepMs < limits.sliceMs;
  }

  #schedule(): void {
    if (!this.#isScheduled) setImmediate(this.#endTurn);
    this.#isScheduled = true;
  }

  readonly #endTurn = (): void => {
    const rests = this.#hasAccepted && this.#now() - this.#lastStepMs < limits.sliceMs;
    this.#firstStepMs = undefined;
    this.#hasAccepted = false;
    this.#isScheduled = false;
    if (this.#waiting.length === 0) return;
    // One immediate per step: Node drains microtasks between immediates, so promise work counts against the slice too.
    const steps = rests ? 0 : Math.min(this.#waiting.length, limits.stepsMax);
    for (let step = 0; step < steps; step += 1) setImmediate(this.#stepInTime);
    this.#schedule();
  };

  readonly #stepInTime = (): void => {
    if (!this.#hasTime()) return;
    this.#waiting.shift()?.();
    this.#lastStepMs = this.#now();
  };
}
