import { setImmediate } from 'node:timers';

const limits = {
  /** How long connections are served in one turn of the event loop, and how long they then wait for accepts. */
  sliceMs: 10,
  /** More steps do not fit into a slice. */
  stepsMax: 256,
} as const;

/**
 * Spreads the small steps of many connections over turns of the event loop, in their order. Node runs no timer until it
 * has served all connections that are ready, so a fleet that calls at once would keep the heartbeats of a leader back.
 */
export class Crowd {
  readonly #now: () => number;
  readonly #waiting: (() => void)[] = [];
  /** When the first step of this turn was taken, and the last of those that had waited. */
  #firstStepMs: number | undefined;
  #lastStepMs = Number.NEGATIVE_INFINITY;
  #hasAccepted = false;
  #isScheduled = false;

  constructor(now: () => number = () => performance.now()) {
    this.#now = now;
  }

  /** Whether a step may be taken now. Otherwise it must be given to `later`. */
  mayStep(): boolean {
    this.#schedule();
    return this.#waiting.length === 0 && !this.#hasAccepted && this.#hasTime();
  }

  later(step: () => void): void {
    this.#schedule();
    this.#waiting.push(step);
  }

  /**
   * Node accepts one connection in each turn, and peers wait behind clients in the queue of the kernel. So while
   * connections arrive, half of the time goes to turns without steps.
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
    // Node runs the promises of one immediate before the next, so their time counts, too.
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
