import { setImmediate } from 'node:timers';

const limits = {
  /** Some 30 ms, if each is a call. */
  stepsPerTurn: 256,
} as const;

/**
 * Spreads the small steps of many connections over turns of the event loop, in their order. Node runs no timer until it
 * has served all connections that are ready, so a fleet that calls at once would keep the heartbeats of a leader back.
 */
export class Crowd {
  readonly #waiting: (() => void)[] = [];
  #steps = 0;

  /** Counts a step if it may be taken now. Otherwise it must be given to `later`. */
  mayStep(): boolean {
    if (this.#steps >= limits.stepsPerTurn) return false;
    this.#count(1);
    return true;
  }

  later(step: () => void): void {
    this.#waiting.push(step);
  }

  #count(steps: number): void {
    if (this.#steps === 0) setImmediate(this.#nextTurn);
    this.#steps += steps;
  }

  readonly #nextTurn = (): void => {
    this.#steps = 0;
    if (this.#waiting.length === 0) return;
    const due = this.#waiting.splice(0, limits.stepsPerTurn);
    this.#count(due.length);
    for (const step of due) step();
  };
}
