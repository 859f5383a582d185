/** A scheduled callback. `run` is undefined once the event is canceled. */
export interface Event {
  readonly time: number;
  readonly sequence: number;
  run: (() => void) | undefined;
}

const limits = {
  /** The delay for `soon` events, in ms. Models the next event loop iteration or pending socket data. */
  soonMs: 0.01,
  /** How many consumed slots may accumulate at the head of the queue before they are freed. */
  usedMax: 1024,
} as const;

/**
 * A discrete-event scheduler with virtual time in milliseconds. Events run in time order, with ties broken by
 * scheduling order. This is the simulator's only source of ordering.
 */
export class Scheduler {
  #now = 0;
  #sequence = 0;
  #executed = 0;
  readonly #heap: Event[] = [];
  /** A FIFO fast path for `soon` events, which are half of all events. They share one delay, so no heap is needed. */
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

  /** Signals that the current event created or settled a promise, so microtasks must drain before the next event. */
  expectMicrotasks(): void {
    this.#expectsReactions = true;
  }

  /** Fails the run if `work` rejects, just as if an event had thrown. */
  follow(work: Promise<unknown>): void {
    this.expectMicrotasks();
    work.catch((error: unknown) => {
      this.#failure ??= { error };
    });
  }

  /** Runs all events due by `time`, then advances the clock to it. */
  async runUntil(time: number): Promise<void> {
    // Enter a microtask first: only from there does `nextTick` wait for the microtask queue to drain.
    await Promise.resolve();
    do {
      await new Promise((resolve) => process.nextTick(resolve));
      this.#expectsReactions = false;
      if (this.#failure !== undefined) throw this.#failure.error;
    } while (this.#runToReactions(time));
    this.#now = time;
  }

  /** Runs events until one needs microtasks drained. Returns false if no more events are due by `time`. */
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

  /** Dequeues the next event if it is due by `time`. */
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
