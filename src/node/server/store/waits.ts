/** How long a read or a write waits for the cluster when its deadline is later. */
export const waitMs = 30_000;

const limits = {
  /** How many waits that have ended may stay in the queue before it is cleaned up. */
  endedMax: 1024,
} as const;

export interface Wait<Listener> {
  readonly dueMs: number;
  /** Undefined after the wait has ended. */
  listener: Listener | undefined;
}

/** Limits how long listeners wait for the cluster. One timer is enough, because all wait for the same time. */
export class Waits<Listener> {
  readonly #late: (listener: Listener) => void;
  /** The oldest is first. Some may have ended already. */
  #queue: Wait<Listener>[] = [];
  #open = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `late` is called for each listener whose time is over. */
  constructor(late: (listener: Listener) => void) {
    this.#late = late;
  }

  begin(listener: Listener): Wait<Listener> {
    if (this.#queue.length > 2 * this.#open + limits.endedMax) this.#dropEnded();
    const wait = { dueMs: performance.now() + waitMs, listener };
    this.#queue.push(wait);
    this.#open += 1;
    this.#timer ??= setTimeout(() => this.#endLate(), waitMs).unref();
    return wait;
  }

  /** Returns the listener, unless the wait has ended before. */
  end(wait: Wait<Listener>): Listener | undefined {
    const { listener } = wait;
    wait.listener = undefined;
    if (listener !== undefined) this.#open -= 1;
    return listener;
  }

  /** To be called when the node has answered everybody: the timer would keep objects of the node in memory. */
  close(): void {
    clearTimeout(this.#timer);
  }

  #endLate(): void {
    const nowMs = performance.now();
    for (const wait of this.#queue) {
      if (wait.dueMs > nowMs) break;
      const listener = this.end(wait);
      if (listener !== undefined) this.#late(listener);
    }
    this.#dropEnded();
    const [first] = this.#queue;
    this.#timer = first && setTimeout(() => this.#endLate(), first.dueMs - nowMs).unref();
  }

  #dropEnded(): void {
    this.#queue = this.#queue.filter(({ listener }) => listener !== undefined);
  }
}
