const limits = {
  /** Runs are aligned to multiples of their period, or to whole seconds if the period is longer. */
  gridMsMax: 1000,
  /** Shorter periods are used only while the process is busy, so they are not aligned. */
  gridMsMin: 50,
} as const;

interface Task {
  readonly work: (lateMs: number) => void;
  periodMs: number;
  dueMs: number;
  hasRef: boolean;
}

/**
 * Like `setInterval`, but all intervals share one timer and run together where their periods allow, because waking an
 * idle process costs more than most callbacks. The first run, and the run after a late one, may therefore come early.
 * Each wakeup visits every interval, so don't create one per connection.
 */
export class Interval {
  readonly #scheduler = currentScheduler();
  readonly #task: Task;

  /** `work` receives how late the shared timer fired for this run. */
  constructor(work: (lateMs: number) => void, periodMs: number) {
    this.#task = { work, periodMs, dueMs: Number.POSITIVE_INFINITY, hasRef: true };
    this.#scheduler.tasks.add(this.#task);
    this.#scheduler.update(this.#task);
  }

  /** Changes the period. Never postpones a run that is already scheduled. */
  setPeriod(periodMs: number): void {
    if (periodMs === this.#task.periodMs) return;
    this.#task.periodMs = periodMs;
    this.#scheduler.update(this.#task);
  }

  unref(): this {
    this.#task.hasRef = false;
    this.#scheduler.update(this.#task);
    return this;
  }

  close(): void {
    this.#scheduler.tasks.delete(this.#task);
    this.#scheduler.update(this.#task);
  }
}

/** Returns a function that starts `work` unless it is still running. `work` must not reject. */
export function withoutOverlap(work: () => Promise<void>): () => void {
  let isRunning = false;
  const finish = (): void => {
    isRunning = false;
  };
  return () => {
    if (isRunning) return;
    isRunning = true;
    void work().then(finish);
  };
}

/** Tests that embed a node may install fake timers later, so an interval stays with the timers that it started on. */
const schedulers = new WeakMap<typeof setTimeout, Scheduler>();

function currentScheduler(): Scheduler {
  return schedulers.getOrInsertComputed(setTimeout, () => new Scheduler());
}

class Scheduler {
  readonly tasks = new Set<Task>();
  readonly #clock = { setTimeout, clearTimeout, performance };
  #timer: NodeJS.Timeout | undefined;
  #timerDueMs: number | undefined;
  /** When the timer that fired last was due. Node.js timers can fire up to a millisecond early. */
  #reachedMs = 0;
  #isRunning = false;

  update(task: Task): void {
    task.dueMs = Math.min(task.dueMs, nextRunMs(task, this.#now()));
    if (!this.#isRunning) this.#updateTimer();
  }

  #now(): number {
    return Math.max(this.#clock.performance.now(), this.#reachedMs);
  }

  #updateTimer(): void {
    let dueMs = Number.POSITIVE_INFINITY;
    let hasRef = false;
    for (const task of this.tasks) {
      if (task.dueMs < dueMs) dueMs = task.dueMs;
      hasRef ||= task.hasRef;
    }
    if (dueMs !== this.#timerDueMs) this.#restartTimer(dueMs);
    if (hasRef) this.#timer?.ref();
    else this.#timer?.unref();
  }

  #restartTimer(dueMs: number): void {
    if (this.#timerDueMs !== undefined) this.#clock.clearTimeout(this.#timer);
    this.#timerDueMs = dueMs;
    if (this.tasks.size === 0) return;
    const delayMs = Math.max(Math.ceil(dueMs - this.#now()), 1);
    this.#timer = this.#clock.setTimeout(() => this.#run(dueMs), delayMs);
  }

  #run(dueMs: number): void {
    this.#reachedMs = dueMs;
    this.#timerDueMs = undefined;
    const nowMs = this.#now();
    this.#isRunning = true;
    try {
      for (const task of this.tasks) if (task.dueMs <= nowMs) runTask(task, nowMs);
    } finally {
      this.#isRunning = false;
      this.#updateTimer();
    }
  }
}

function runTask(task: Task, nowMs: number): void {
  try {
    task.work(nowMs - task.dueMs);
  } finally {
    task.dueMs = nextRunMs(task, nowMs);
  }
}

function nextRunMs({ periodMs }: Task, nowMs: number): number {
  const gridMs = periodMs < limits.gridMsMin ? 1 : Math.min(periodMs, limits.gridMsMax);
  return Math.floor((nowMs + periodMs) / gridMs) * gridMs;
}
