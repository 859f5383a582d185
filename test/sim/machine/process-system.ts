import type { DiskFailure } from '../faults/fault.ts';
import { systemError } from '../system/file-calls.ts';
import type { Directory } from '../system/files.ts';
import { currentSystem, type Sync, type System } from '../system/system.ts';
import type { RunningProcess, SimMachine, World } from '../world.ts';
import type { Clock } from './clock.ts';
import { partOf } from './data-directory.ts';

const limits = {
  /** A sync on a slow disk takes between this fraction and 100% of `slowMs`. */
  slowShareMin: 0.8,
  /** Probability that an armed crash fires at any given sync during startup. */
  crashChance: 0.15,
  turnMsMin: 0.01,
  turnMsMax: 10,
} as const;

/** The simulated OS for one process, from before it opens its storage until it dies. */
export class ProcessSystem implements System {
  readonly root: Directory;
  readonly clock: Clock;
  /** Undefined during startup, which takes no virtual time and has no disk errors injected. */
  process: RunningProcess | undefined;
  /** Whether a disk error has been injected, in which case the node is allowed to stop. */
  hasFailed = false;
  #isAlive = true;
  readonly #machine: SimMachine;
  readonly #world: World;
  /** Completion callbacks for in-flight syncs. */
  readonly #waiting = new Set<() => void>();

  constructor(machine: SimMachine, world: World) {
    this.root = machine.root;
    this.clock = machine.clock;
    this.#machine = machine;
    this.#world = world;
  }

  get isAlive(): boolean {
    return this.#isAlive;
  }

  /** Runs `work` in this system's context. Required for code that uses promises, files or timers. */
  enter<Result>(work: () => Result): Result {
    this.#world.scheduler.expectMicrotasks();
    return currentSystem.run(this, work);
  }

  die(): void {
    this.#isAlive = false;
  }

  turnMs(): number {
    return this.#world.rng.process.magnitude(limits.turnMsMin, limits.turnMsMax);
  }

  setTimer(delayMs: number, work: () => void): () => void {
    const { scheduler } = this.#world;
    let isCancelled = false;
    const event = scheduler.after(delayMs / this.clock.rate, () => {
      this.process?.run(() => isCancelled || this.enter(work));
    });
    return () => {
      // The flag cancels a timer that came due during a pause and has already left the scheduler.
      isCancelled = true;
      scheduler.cancel(event);
    };
  }

  isFull(path: string): boolean {
    const { process } = this;
    if (process === undefined || !this.#takeFailure(path, 'noSpace')) return false;
    if (this.#world.watch.leads(process)) this.#world.marks.hit('leaderHasNoSpace');
    return true;
  }

  sync(sync: Sync): Promise<void> {
    const { process } = this;
    const durationMs = process === undefined ? 0 : this.#durationMs(sync);
    return new Promise((resolve, reject) => {
      if (process === undefined && this.#crashesInStart()) return;
      if (process === undefined || durationMs === 0) {
        sync.end('written');
        resolve();
        return;
      }
      this.#wait(durationMs, () => {
        const part = partOf(sync.path);
        if (part !== 'other' && this.#machine.reached(crashPoints[part])) return;
        const isDropped = this.#takeFailure(sync.path, 'readWriteError');
        const hasFailed = isDropped || this.#takeFailure(sync.path, 'syncError');
        sync.end(isDropped ? 'dropped' : 'written');
        const answer = hasFailed ? () => reject(systemError('EIO', sync.path)) : resolve;
        process.run(() => this.enter(answer));
      });
    });
  }

  /** Completes pending slow syncs shortly after the disk recovers. */
  finishSlowSyncs(): void {
    for (const finish of this.#waiting) this.#world.scheduler.after(1, finish);
  }

  #crashesInStart(): boolean {
    const isChosen = this.#world.rng.disk.chance(limits.crashChance);
    return isChosen && this.#machine.reached('whileStarting');
  }

  #durationMs({ isDirty }: Sync): number {
    const { scheduler, rng, profile } = this.#world;
    const { slowMs, slowUntil, stalledUntil } = this.#machine.faults;
    if (scheduler.now < slowUntil) return slowMs * rng.disk.between(limits.slowShareMin, 1);
    const takesTime = isDirty || scheduler.now < stalledUntil;
    return takesTime ? rng.disk.exponential(profile.syncMeanMs) : 0;
  }

  #wait(durationMs: number, work: () => void): void {
    const { scheduler } = this.#world;
    const finish = (): void => {
      const stalledMs = this.#machine.faults.stalledUntil - scheduler.now;
      if (!this.#isAlive || !this.#waiting.has(finish)) return;
      if (stalledMs > 0) scheduler.after(stalledMs, finish);
      else {
        this.#waiting.delete(finish);
        work();
      }
    };
    this.#waiting.add(finish);
    scheduler.after(durationMs, finish);
  }

  /** Returns whether this error is armed for the file, and disarms it if so. */
  #takeFailure(path: string, error: DiskFailure['error']): boolean {
    const { faults } = this.#machine;
    if (faults.failure?.error !== error || faults.failure.of !== partOf(path)) return false;
    faults.failure = undefined;
    this.hasFailed = true;
    return true;
  }
}

const crashPoints = { log: 'whileSyncingLog', snapshot: 'whileSyncingSnapshot' } as const;
