/** A scheduled function. Undefined once it was cancelled. */
export interface Event {
  readonly time: number;
  readonly sequence: number;
  run: (() => void) | undefined;
}

const limits = {
  /**
   * The delay of things that happen "soon": in the next turn of the event loop, or after bytes in a
   * socket. In milliseconds.
   */
  soonMs: 0.01,
  /** How many used positions at the start of the queue are freed together. */
  usedMax: 1024,
} as const;

/**
 * Virtual time in milliseconds. Events run in the order of their time and, at equal times, in the
 * order in which they were scheduled. Nothing else determines an order in the simulator.
 */
export class Scheduler {
  #now = 0;
  #sequence = 0;
  #executed = 0;
  readonly #heap: Event[] = [];
  /**
   * These events all have the same delay, so they are in order without a heap. They are half of all
   * events.
   */
  readonly #soon: Event[] = [];
  #soonDone = 0;
  #expectsReactions = false;
  #failure: { readonly error: unknown } | undefined;

  get now(): number {
    return this.#now;
  }

  get executed(): number {
    return this.#executed;
  }

  after(delayMs: number, run: () => void): Event {
    this.#sequence += 1;
    const time = this.#now + Math.max(0, delayMs);
    const event: Event = { time, sequence: this.#sequence, run };
    this.#push(event);
    return event;
  }

  soon(run: () => void): void {
    this.#sequence += 1;
    this.#soon.push({ time: this.#now + limits.soonMs, sequence: this.#sequence, run });
  }

  cancel(event: Event): void {
    event.run = undefined;
  }

  /** The present event has settled a promise or made one. All that follows from it runs before the next event. */
  expectReactions(): void {
    this.#expectsReactions = true;
  }

  /** Ends the run if this work rejects, as an event does that throws. */
  follow(work: Promise<unknown>): void {
    this.expectReactions();
    work.catch((error: unknown) => {
      this.#failure ??= { error };
    });
  }

  /** Runs all events up to this time, which is the present time afterwards. */
  async runUntil(time: number): Promise<void> {
    // Only within a reaction does the next tick wait for all other reactions.
    await Promise.resolve();
    do {
      await new Promise((resolve) => process.nextTick(resolve));
      this.#expectsReactions = false;
      if (this.#failure !== undefined) throw this.#failure.error;
    } while (this.#runToReactions(time));
    this.#now = time;
  }

  /** Returns false when no event is left that is due by then. */
  #runToReactions(time: number): boolean {
    for (let next = this.#take(time); next !== undefined; next = this.#take(time)) {
      if (next.run === undefined) continue;
      this.#now = next.time;
      this.#executed += 1;
      next.run();
      if (this.#expectsReactions) return true;
    }
    return false;
  }

  /** Returns the next event if it is due by then. */
  #take(time: number): Event | undefined {
    const timed = this.#heap.length > 0 ? this.#heap[0] : undefined;
    const soon = this.#soonDone < this.#soon.length ? this.#soon[this.#soonDone] : undefined;
    if (soon !== undefined && (timed === undefined || isBefore(soon, timed))) {
      if (soon.time > time) return undefined;
      this.#soonDone += 1;
      if (this.#soonDone === this.#soon.length || this.#soonDone > limits.usedMax) {
        this.#soon.splice(0, this.#soonDone);
        this.#soonDone = 0;
      }
      return soon;
    }
    if (timed === undefined || timed.time > time) return undefined;
    this.#pop();
    return timed;
  }

  #push(event: Event): void {
    const heap = this.#heap;
    let position = heap.length;
    heap.push(event);
    while (position > 0) {
      const parent = (position - 1) >> 1;
      const above = heap[parent];
      if (above === undefined || !isBefore(event, above)) break;
      heap[position] = above;
      position = parent;
    }
    heap[position] = event;
  }

  #pop(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let position = 0;
    for (;;) {
      const left = 2 * position + 1;
      if (left >= heap.length) break;
      const child = earlierOf(heap, left, left + 1);
      const below = heap[child];
      if (below === undefined || !isBefore(below, last)) break;
      heap[position] = below;
      position = child;
    }
    heap[position] = last;
  }
}

function earlierOf(heap: readonly Event[], left: number, right: number): number {
  if (right >= heap.length) return left;
  const a = heap[left];
  const b = heap[right];
  return a !== undefined && b !== undefined && isBefore(b, a) ? right : left;
}

function isBefore(a: Event, b: Event): boolean {
  return a.time < b.time || (a.time === b.time && a.sequence < b.sequence);
}
