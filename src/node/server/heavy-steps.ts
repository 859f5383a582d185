import { setImmediate } from 'node:timers';

const limits = {
  /** How long the steps of one caller may hold the event loop. The last one may end later. */
  sliceMs: 2,
  /** To copy so many bytes of values into answers is a heavy step. */
  heavyBytesMin: 16 * 1024,
} as const;

export const { heavyBytesMin } = limits;

/** The callers who have taken a step since the last turn of the event loop, or wait for one. */
const callers = new Map<string, Steps>();

/**
 * Resolves when the caller may take a step that costs much more than a small call: to decode and submit a batch, or to
 * answer with a large value. A caller can have thousands of them due at once. They are taken one after the other, and
 * other callers are served between their slices.
 */
export function heavyStep(caller: string): Promise<void> {
  let steps = callers.get(caller);
  if (steps === undefined) {
    steps = new Steps(() => callers.delete(caller));
    callers.set(caller, steps);
  }
  return steps.next();
}

class Steps {
  readonly #waiting: (() => void)[] = [];
  readonly #ended: () => void;
  #sliceEndMs: number | undefined;
  #isTaking = false;

  constructor(ended: () => void) {
    this.#ended = ended;
    setImmediate(() => this.#nextSlice());
  }

  next(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.push(resolve);
    if (!this.#isTaking) void this.#take();
    return promise;
  }

  async #take(): Promise<void> {
    this.#isTaking = true;
    while (this.#waiting.length > 0 && this.#hasTime()) {
      this.#waiting.shift()?.();
      // A step goes on in promises, and counts until the last of them has run.
      await new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));
    }
    this.#isTaking = false;
  }

  #hasTime(): boolean {
    const nowMs = performance.now();
    this.#sliceEndMs ??= nowMs + limits.sliceMs;
    return nowMs < this.#sliceEndMs;
  }

  #nextSlice(): void {
    if (this.#waiting.length === 0) {
      this.#ended();
      return;
    }
    this.#sliceEndMs = undefined;
    setImmediate(() => this.#nextSlice());
    void this.#take();
  }
}
