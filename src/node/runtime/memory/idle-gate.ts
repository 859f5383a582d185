import { performance } from 'node:perf_hooks';

const limits = {
  /** Event loop work that makes a poll due: a tenth of what a busy node does between two polls. */
  workMs: 10,
  /** Maximum consecutive skips, because other threads also allocate and free memory. */
  skipsMax: 9,
} as const;

/** Lets a memory poll skip runs while the event loop does too little work to allocate much. */
export class IdleGate {
  #activeMs = Number.NEGATIVE_INFINITY;
  #skips = 0;

  maySkip(): boolean {
    const { active } = performance.eventLoopUtilization();
    this.#skips += 1;
    if (active - this.#activeMs < limits.workMs && this.#skips <= limits.skipsMax) return true;
    this.#activeMs = active;
    this.#skips = 0;
    return false;
  }
}
