import { idleMs } from './pipeline-stream.ts';

/** Commands and short scripts make fewer writes than this, and would not earn back the cost of a stream. */
const writesMin = 4;

/** Counts writes that follow each other so closely that a stream would have stayed open between them. */
export class WriteStreak {
  #writes = 0;
  #lastMs = Number.NEGATIVE_INFINITY;

  get isLong(): boolean {
    return this.#writes >= writesMin && this.#isUnbroken;
  }

  get #isUnbroken(): boolean {
    return performance.now() - this.#lastMs < idleMs;
  }

  /** Call when a write has been answered. */
  extend(): void {
    this.#writes = this.#isUnbroken ? this.#writes + 1 : 1;
    this.#lastMs = performance.now();
  }
}
