import { setImmediate, promises as timers } from 'node:timers';
import { Crowd } from './crowd.ts';

export const pacing = {
  /** How long a slice of work may hold the event loop. Its last step may end later. */
  sliceMs: 2,
  /** A request, a command or a value with more bytes is large. */
  smallBytesMax: 16 * 1024,
  /** The bytes that bulk work writes or applies at once: a few milliseconds of work on every node. */
  bulkBytesMax: 256 * 1024,
  /** The keys that it writes in one entry. */
  bulkKeysMax: 256,
} as const;

const limits = {
  /** Others count as active for so long after one of their small calls. */
  activeMs: 200,
  /** The share of a node that one small call in that time asks for. So 5,000 calls a second want all of it. */
  demandPerCall: 1 / 1000,
  /** The length of a pause if others want all of the node, as a multiple of the work before it. */
  pausePerWork: 2,
  pauseMsMax: 50,
  /** Slices that have taken less do not pause: the work may be nearly done, and timers count whole milliseconds. */
  workMsMin: 4,
  /** Steps between two looks at the clock. */
  stepsPerLook: 64,
} as const;

/**
 * How long work gives way after a slice. That of a `call` yields for one turn of the event loop. `bulk` work also
 * pauses, the longer the more others call. `background` work always pauses: all nodes do it at about the same time,
 * and a follower does not see who waits for it.
 */
export type Priority = 'call' | 'bulk' | 'background';

/** Decides when the long work of a node gives way to small calls (docs/internals/decisions.md, "Bulk work gives way"). */
export class Pacer {
  /** Monotonic milliseconds. */
  readonly now: () => number;
  readonly crowd = new Crowd();
  /** The callers who have taken a heavy step since the last turn of the event loop, or wait for one. */
  readonly #callers = new Map<string, HeavySteps>();
  #lastCallMs = Number.NEGATIVE_INFINITY;
  /** The small calls up to the last one. Each counts less as it ages, so these are about those of `activeMs`. */
  #calls = 0;

  constructor(now: () => number = () => performance.now()) {
    this.now = now;
  }

  /** Takes note of a call, or of operations of a pipeline with so many bytes each. Nothing gives way to large ones. */
  noteCall(bytes: number, count = 1): void {
    if (bytes > pacing.smallBytesMax) return;
    const nowMs = this.now();
    this.#calls = this.#callsAt(nowMs) + count;
    this.#lastCallMs = nowMs;
  }

  #callsAt(nowMs: number): number {
    return this.#calls * Math.max(1 - (nowMs - this.#lastCallMs) / limits.activeMs, 0);
  }

  get areOthersActive(): boolean {
    return this.now() - this.#lastCallMs < limits.activeMs;
  }

  /**
   * The pause after so much work. A turn of the event loop is not enough for many others: they also need the processors
   * of this machine, and the peers that are still applying what the work has written.
   */
  pauseMs(priority: Priority, workMs: number): number {
    if (priority === 'call') return 0;
    const demand = priority === 'bulk' ? this.#callsAt(this.now()) * limits.demandPerCall : 1;
    return Math.min(Math.min(demand, 1) * limits.pausePerWork * workMs, limits.pauseMsMax);
  }

  /** Begins work that grows with the store or with a request. */
  slices(priority: Priority): Slices {
    return new Slices(this, priority);
  }

  /** Takes all steps of a generator in the slices of a call, and resolves to what it returns. */
  async run<Result>(steps: Iterator<void, Result>): Promise<Result> {
    const slices = this.slices('call');
    let step = steps.next();
    for (; !step.done; step = steps.next()) if (slices.isOver()) await slices.next();
    return step.value;
  }

  /**
   * Resolves when the caller may take a step that costs much more than a small call: to decode and submit a batch, or
   * to answer with a large value. A caller can have thousands of them due at once, which share its slices.
   */
  heavyStep(caller: string): Promise<void> {
    let steps = this.#callers.get(caller);
    if (steps === undefined) {
      steps = new HeavySteps(this.now, () => this.#callers.delete(caller));
      this.#callers.set(caller, steps);
    }
    return steps.next();
  }
}

/** Cuts one piece of long work into slices, between which others are served. */
export class Slices {
  readonly #pacer: Pacer;
  readonly #priority: Priority;
  #steps = 0;
  #endMs: number;
  /** When the slice began, by `busyMs`. */
  #busySinceMs = busyMs();
  /** What the slices since the last pause have taken. */
  #workMs = 0;

  constructor(pacer: Pacer, priority: Priority) {
    this.#pacer = pacer;
    this.#priority = priority;
    this.#endMs = pacer.now() + pacing.sliceMs;
  }

  /** Counts a step, and says whether the slice must end before the next one. A long step counts as several. */
  isOver(steps = 1): boolean {
    this.#steps += steps;
    if (this.#steps < limits.stepsPerLook) return false;
    this.#steps = 0;
    return this.#pacer.now() >= this.#endMs;
  }

  /** Ends the slice, and resolves when the next one begins. Work that has become urgent names another priority. */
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

/** A clock that stands while the event loop is idle, for instance while the work waits for a disk or a slow reader. */
function busyMs(): number {
  return performance.eventLoopUtilization().active;
}

/** The heavy steps of one caller, taken one after the other for a slice of each turn of the event loop. */
class HeavySteps {
  readonly #now: () => number;
  readonly #waiting: (() => void)[] = [];
  readonly #ended: () => void;
  #sliceEndMs: number | undefined;
  #isTaking = false;

  constructor(now: () => number, ended: () => void) {
    this.#now = now;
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
    const nowMs = this.#now();
    this.#sliceEndMs ??= nowMs + pacing.sliceMs;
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
