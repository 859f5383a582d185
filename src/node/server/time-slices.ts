import { promises as timers } from 'node:timers';

const limits = {
  /** How long a slice may hold the event loop. */
  sliceMs: 2,
  /** Steps between two looks at the clock. */
  stepsPerLook: 64,
  /** Work that has taken less does not pause: it may be nearly done, and timers count whole milliseconds. */
  pauseMsMin: 4,
  pauseMsMax: 50,
  /** The length of a pause, as a multiple of the work before it. */
  pausePerWork: 2,
  /** Others count as active for so long after one of their calls. */
  activeMs: 200,
  /**
   * The keys that bulk work writes in one entry, which every node applies in one step. While V8 marks the heap, that
   * step takes several times as long.
   */
  entryKeysAlone: 256,
  entryKeysBesideOthers: 128,
} as const;

/** Like the event loop, it is shared by all nodes of a process. */
let lastCallMs = Number.NEGATIVE_INFINITY;

/** To be called for the calls to which bulk work gives way. */
export function noteCall(): void {
  lastCallMs = performance.now();
}

function areOthersActive(): boolean {
  return performance.now() - lastCallMs < limits.activeMs;
}

/** How many keys bulk work may write at once now. */
export function bulkKeysMax(): number {
  return areOthersActive() ? limits.entryKeysBesideOthers : limits.entryKeysAlone;
}

/** Cuts long work into slices between which others are served. */
export class TimeSlices {
  #steps = 0;
  #endMs = performance.now() + limits.sliceMs;
  #busySinceMs = busyMs();
  /** What the slices since the last pause have taken. */
  #takenMs = 0;

  /** To be asked at each step: whether the slice must end before the following one. A long step counts as several. */
  isOver(steps = 1): boolean {
    this.#steps += steps;
    if (this.#steps < limits.stepsPerLook) return false;
    this.#steps = 0;
    return performance.now() >= this.#endMs;
  }

  /** Ends a slice of work that its caller waits for like for any other answer. */
  async next(): Promise<void> {
    await timers.setImmediate();
    this.#begin();
  }

  /**
   * Ends a slice of bulk work. While others are active, it pauses twice as long as it has taken, and so takes three
   * times as long at worst. A turn of the event loop is not enough for them: they also need the processors of this
   * machine, and the peers that are still applying what this work has written.
   */
  async giveWay(isWanted = areOthersActive()): Promise<void> {
    this.#takenMs = isWanted ? this.#takenMs + busyMs() - this.#busySinceMs : 0;
    if (this.#takenMs < limits.pauseMsMin) return this.next();
    await timers.setTimeout(Math.min(limits.pausePerWork * this.#takenMs, limits.pauseMsMax));
    this.#takenMs = 0;
    this.#begin();
  }

  #begin(): void {
    this.#endMs = performance.now() + limits.sliceMs;
    this.#busySinceMs = busyMs();
  }
}

/** A clock that stands while the event loop is idle, for instance while the work waits for a disk or a slow reader. */
function busyMs(): number {
  return performance.eventLoopUtilization().active;
}

/** Takes all steps of a generator, with pauses for other work, and resolves to what it returns. */
export async function inSlices<Result>(steps: Iterator<void, Result>): Promise<Result> {
  const slices = new TimeSlices();
  let step = steps.next();
  for (; !step.done; step = steps.next()) if (slices.isOver()) await slices.next();
  return step.value;
}
