/** Maximum time that a read or write waits for the cluster, even if its deadline is later. */
export const waitMs = 30_000;

const limits = {
  /** Number of finished entries tolerated in the queue before it is compacted. */
  endedMax: 1024,
} as const;

export interface Wait<Listener> {
  readonly dueMs: number;
  /** Undefined once the operation has completed or timed out. */
  listener: Listener | undefined;
}

/**
 * Times out operations that are waiting for the cluster. They all have the same timeout, so a single timer is enough.
 */
export class TimeoutQueue<Listener> {
  readonly #onTimeout: (listener: Listener) => void;
  /** Oldest first. May include finished entries. */
  #queue: Wait<Listener>[] = [];
  #open = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `onTimeout` is called for each listener that times out. */
  constructor(onTimeout: (listener: Listener) => void) {
    this.#onTimeout = onTimeout;
  }

  begin(listener: Listener): Wait<Listener> {
    if (this.#queue.length > 2 * this.#open + limits.endedMax) this.#dropEnded();
    const wait = { dueMs: performance.now() + waitMs, listener };
    this.#queue.push(wait);
    this.#open += 1;
    this.#timer ??= setTimeout(() => this.#expire(), waitMs).unref();
    return wait;
  }

  /** Ends the wait and returns its listener, or undefined if it had already ended. */
  end(wait: Wait<Listener>): Listener | undefined {
    const { listener } = wait;
    wait.listener = undefined;
    if (listener !== undefined) this.#open -= 1;
    return listener;
  }

  /** Call on shutdown, after all requests have completed. Otherwise the timer would keep the node in memory. */
  close(): void {
    clearTimeout(this.#timer);
  }

  #expire(): void {
    const nowMs = performance.now();
    for (const wait of this.#queue) {
      if (wait.dueMs > nowMs) break;
      const listener = this.end(wait);
      if (listener !== undefined) this.#onTimeout(listener);
    }
    this.#dropEnded();
    const [first] = this.#queue;
    this.#timer = first && setTimeout(() => this.#expire(), first.dueMs - nowMs).unref();
  }

  #dropEnded(): void {
    this.#queue = this.#queue.filter(({ listener }) => listener !== undefined);
  }
}
