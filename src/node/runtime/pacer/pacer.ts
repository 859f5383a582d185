import { setImmediate, promises as timers } from 'node:timers';
import { ConnectionScheduler } from './connection-scheduler.ts';

export const pacing = {
  /** How long a task may block the event loop before yielding (one time slice). Its last step may overrun. */
  sliceMs: 2,
  /** Requests, commands and values above this size count as large. */
  smallBytesMax: 16 * 1024,
  /**
   * Maximum bytes that a bulk operation, such as an import, writes or applies at a time. This takes a few milliseconds
   * on each node.
   */
  bulkBytesMax: 256 * 1024,
  /** Keys that a bulk operation normally writes per log entry. Other clients' requests wait while it is applied. */
  bulkKeysMax: 256,
} as const;

const limits = {
  /**
   * The time window over which small client calls are counted as foreground traffic. Long-running tasks slow down while
   * there is such traffic.
   */
  activeMs: 200,
  /**
   * Converts the number of small calls in the last `activeMs` to a load factor, which scales how long bulk operations
   * pause. The factor reaches its maximum of 1 at 5,000 calls per second.
   */
  demandPerCall: 1 / 1000,
  /** Ratio of pause time to work time for a long-running task under full foreground load. */
  pausePerWork: 2,
  pauseMsMax: 50,
  /**
   * Minimum work time before a task pauses. A task that has run for less may be nearly done, and timers have only
   * millisecond resolution.
   */
  workMsMin: 4,
  /** Number of steps between clock checks. */
  stepsPerClockCheck: 64,
} as const;

/**
 * Determines how long a long-running task yields after each time slice. `call` tasks yield for one event loop tick.
 * `bulk` tasks also pause in proportion to this node's client traffic. `background` tasks pause even without local
 * traffic: all nodes run them at about the same time, and a busy follower could delay the leader's requests without
 * seeing any traffic itself.
 */
export type Priority = 'call' | 'bulk' | 'background';

/** Makes long-running work yield to small calls (docs/internals/decisions.md, "Bulk work yields"). */
export class Pacer {
  /** Monotonic milliseconds. */
  readonly now: () => number;
  readonly connectionScheduler = new ConnectionScheduler();
  /**
   * Queues of expensive work (see `heavyStep`), by caller. Includes only callers with work that is pending or ran in
   * this event loop tick.
   */
  readonly #callers = new Map<string, HeavySteps>();
  #lastCallMs = Number.NEGATIVE_INFINITY;
  /** A decaying counter that approximates the number of small calls per `activeMs` window, as of the latest call. */
  #calls = 0;

  constructor(now: () => number = () => performance.now()) {
    this.now = now;
  }

  /**
   * Records `count` calls or pipelined operations of `bytes` each as foreground traffic, which long-running tasks yield
   * to. Large calls are ignored. Do not record list requests: they run as long-running tasks, so they would throttle
   * themselves.
   */
  noteCall(bytes: number, count = 1): void {
    if (bytes > pacing.smallBytesMax) return;
    const nowMs = this.now();
    this.#calls = this.#callsAt(nowMs) + count;
    this.#lastCallMs = nowMs;
  }

  #callsAt(nowMs: number): number {
    return this.#calls * Math.max(1 - (nowMs - this.#lastCallMs) / limits.activeMs, 0);
  }

  get hasForegroundTraffic(): boolean {
    return this.now() - this.#lastCallMs < limits.activeMs;
  }

  /**
   * How long to pause after `workMs` of work. Under load, yielding for one event loop tick is not enough: other calls
   * also need CPU time on this machine, and they depend on peers that are still applying the bulk writes.
   */
  pauseMs(priority: Priority, workMs: number): number {
    if (priority === 'call') return 0;
    const demand = priority === 'bulk' ? this.#callsAt(this.now()) * limits.demandPerCall : 1;
    return Math.min(Math.min(demand, 1) * limits.pausePerWork * workMs, limits.pauseMsMax);
  }

  /** Starts time-slicing a task whose cost grows with the store or request size. */
  slices(priority: Priority): Slices {
    return new Slices(this, priority);
  }

  /**
   * Runs a generator to completion, yielding to the event loop after each time slice, and resolves to its return value.
   */
  async run<Result>(steps: Iterator<void, Result>): Promise<Result> {
    const slices = this.slices('call');
    let step = steps.next();
    for (; !step.done; step = steps.next()) if (slices.isOver()) await slices.next();
    return step.value;
  }

  /**
   * Resolves when the caller may run an expensive step, such as decoding and submitting a batch or sending a large
   * value. A caller can have thousands of steps pending, and they all share its time slices.
   */
  heavyStep(caller: string): Promise<void> {
    const steps = this.#callers.getOrInsertComputed(
      caller,
      () => new HeavySteps(this.now, () => this.#callers.delete(caller)),
    );
    return steps.next();
  }
}

/** Splits a long-running task into time slices so that other calls can run in between. */
export class Slices {
  readonly #pacer: Pacer;
  readonly #priority: Priority;
  #steps = 0;
  #endMs: number;
  /** The value of `busyMs` at the start of the current time slice. */
  #busySinceMs = busyMs();
  /** Work time accumulated since the last pause. */
  #workMs = 0;

  constructor(pacer: Pacer, priority: Priority) {
    this.#pacer = pacer;
    this.#priority = priority;
    this.#endMs = pacer.now() + pacing.sliceMs;
  }

  /** Counts a step and returns whether the time slice is used up. Pass a higher count for an expensive step. */
  isOver(steps = 1): boolean {
    this.#steps += steps;
    if (this.#steps < limits.stepsPerClockCheck) return false;
    this.#steps = 0;
    return this.#pacer.now() >= this.#endMs;
  }

  /** Ends the time slice and resolves when the next one starts. Work that has become urgent can override `priority`. */
  async next(priority: Priority = this.#priority): Promise<void> {
    const workMs = this.#workMs + busyMs() - this.#busySinceMs;
    const isDue = workMs >= limits.workMsMin;
    const pauseMs = isDue ? this.#pacer.pauseMs(priority, workMs) : 0;
    await (pauseMs >= 1 ? timers.setTimeout(pauseMs) : timers.setImmediate());
    this.#workMs = isDue ? 0 : workMs;
    this.#endMs = this.#pacer.now() + pacing.sliceMs;
    this.#busySinceMs = busyMs();
  }
}

/** A clock that stops while the event loop is idle, e.g. while waiting for a disk or a slow reader. */
function busyMs(): number {
  return performance.eventLoopUtilization().active;
}

/** Runs one caller's expensive steps sequentially, for at most one time slice per event loop tick. */
class HeavySteps {
  readonly #now: () => number;
  readonly #waiting: (() => void)[] = [];
  readonly #onIdle: () => void;
  #sliceEndMs: number | undefined;
  #isDraining = false;

  constructor(now: () => number, onIdle: () => void) {
    this.#now = now;
    this.#onIdle = onIdle;
    setImmediate(() => this.#nextSlice());
  }

  next(): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#waiting.push(resolve);
    if (!this.#isDraining) void this.#drain();
    return promise;
  }

  async #drain(): Promise<void> {
    this.#isDraining = true;
    while (this.#waiting.length > 0 && this.#hasTime()) {
      this.#waiting.shift()?.();
      // Wait for the microtask queue to drain, so that the step's promise continuations count against the time slice.
      await new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)));
    }
    this.#isDraining = false;
  }

  #hasTime(): boolean {
    const nowMs = this.#now();
    this.#sliceEndMs ??= nowMs + pacing.sliceMs;
    return nowMs < this.#sliceEndMs;
  }

  #nextSlice(): void {
    if (this.#waiting.length === 0) {
      this.#onIdle();
      return;
    }
    this.#sliceEndMs = undefined;
    setImmediate(() => this.#nextSlice());
    void this.#drain();
  }
}
