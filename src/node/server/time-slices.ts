import { promises as timers } from 'node:timers';

const limits = {
  /** How long a slice may hold the event loop. */
  sliceMs: 2,
  /** Steps between two looks at the clock. */
  stepsPerLook: 64,
} as const;

/** Cuts long work into slices between which others are served. */
export class TimeSlices {
  #steps = 0;
  #endMs = performance.now() + limits.sliceMs;

  /** To be asked at each step: whether to await `next` before the following one. A long step counts as several. */
  isOver(steps = 1): boolean {
    this.#steps += steps;
    if (this.#steps < limits.stepsPerLook) return false;
    this.#steps = 0;
    return performance.now() >= this.#endMs;
  }

  async next(): Promise<void> {
    await timers.setImmediate();
    this.#endMs = performance.now() + limits.sliceMs;
  }
}

/** Takes all steps of a generator, with pauses for other work, and resolves to what it returns. */
export async function inSlices<Result>(steps: Iterator<void, Result>): Promise<Result> {
  const slices = new TimeSlices();
  let step = steps.next();
  for (; !step.done; step = steps.next()) if (slices.isOver()) await slices.next();
  return step.value;
}
